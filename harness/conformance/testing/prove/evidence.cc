#include "harness/conformance/testing/prove/evidence.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/packed_json.h"
#include "harness/scenario/verdict/enum_names.h"

namespace atrest::prove {

using Json = nlohmann::json;

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Kill, check, by_property, quick, suite, kind, oracle,
                                   requirement, eye, cases, seed, target_seed, message)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Evidence, executed, scenarios, cases, kills, undecided, trouble,
                                   seconds)

const char* NameOf(Eye eye) {
  constexpr verdict::Named<Eye> kNames[] = {
      {Eye::kClient, "client"}, {Eye::kDisk, "disk"}, {Eye::kNonces, "nonces"}};
  return verdict::NameIn(kNames, eye);
}

bool IsFailure(const Kill& kill) { return kill.kind == verdict::NameOf(verdict::Kind::kFail); }

void Evidence::Add(Kill kill) {
  const bool is_known = std::ranges::any_of(kills, [&](const Kill& other) {
    return other.check == kill.check && other.oracle == kill.oracle &&
           other.requirement == kill.requirement && other.kind == kill.kind;
  });
  if (!is_known) kills.push_back(std::move(kill));
}

void Merge(const Evidence& more, Evidence& evidence) {
  evidence.executed = evidence.executed || more.executed;
  evidence.scenarios += more.scenarios;
  evidence.cases += more.cases;
  for (const Kill& kill : more.kills) evidence.Add(kill);
  evidence.undecided.insert(more.undecided.begin(), more.undecided.end());
  if (evidence.trouble.empty()) evidence.trouble = more.trouble;
  evidence.seconds += more.seconds;
}

// Texts are the target's and may hold bytes that are not UTF-8, which CBOR takes as they are.
std::string Packed(const Evidence& evidence) {
  return PackedJson(Json(evidence));
}

Result<Evidence> Unpacked(const std::string& bytes) {
  try {
    return UnpackedJson(bytes).get<Evidence>();
  } catch (const Json::exception& broken) {
    return Status(Code::kInvalid, std::string("no evidence: ") + broken.what());
  }
}

}  // namespace atrest::prove
