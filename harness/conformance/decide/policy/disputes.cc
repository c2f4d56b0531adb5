#include "harness/conformance/decide/policy/disputes.h"

#include <algorithm>

#include "harness/scenario/json_cursor.h"
#include "reference/base/assign.h"

namespace atrest::policy {
namespace {

using scenario::JsonCursor;

// A dispute that the comparison with the reference has found and no entry explains.
constexpr char kUnregistered[] = "unregistered";

Dispute ParseDispute(JsonCursor cursor) {
  Dispute dispute;
  dispute.id = cursor.Need("id").Text();
  dispute.claim = cursor.Need("claim").Text();
  dispute.document = cursor.Need("document").Text();
  dispute.server = cursor.Need("server").Text();
  dispute.source = cursor.Need("source").Text();
  for (const JsonCursor& item : cursor.Need("scenarios").Items())
    dispute.scenarios.push_back(item.Text());
  if (const auto facts = cursor.Find("facts")) {
    auto pattern = suite::FactPattern::Parse(dispute.claim + ' ' + facts->Text());
    if (!pattern.ok()) facts->Fail(pattern.status().message());
    dispute.facts = std::move(pattern).value();
  }
  if (dispute.facts.has_value() == dispute.scenarios.empty())
    cursor.Fail("scenarios and facts are given together or not at all");
  cursor.Finish();
  return dispute;
}

bool Explains(const Dispute& dispute, const verdict::Verdict& verdict) {
  const verdict::Finding& finding = verdict.primary;
  if (!dispute.facts || std::ranges::count(dispute.scenarios, verdict.scenario) == 0) return false;
  return finding.lacks_facts ? finding.requirement == dispute.claim
                             : dispute.facts->Matches(finding, {});
}

}  // namespace

Result<Disputes> Disputes::Parse(const std::string& file, std::string_view json) {
  try {
    const auto document = scenario::ParseJson(file, json);
    Disputes disputes;
    for (const JsonCursor& item : JsonCursor(file, document).Items()) {
      Dispute dispute = ParseDispute(item);
      if (std::ranges::find(disputes.all_, dispute.id, &Dispute::id) != disputes.all_.end())
        item.Fail("the id " + dispute.id + " is given twice");
      disputes.all_.push_back(std::move(dispute));
    }
    return disputes;
  } catch (const scenario::LoadError& error) {
    return Status(Code::kInvalid, error.message);
  }
}

Result<Disputes> Disputes::Load(env::FileSystem& files, const std::string& root) {
  constexpr char kFile[] = "scenarios/disputes.json";
  constexpr uint64_t kFileMax = 16u << 20;
  if (!files.Exists(root + "/" + kFile)) return Disputes();
  ATREST_ASSIGN(const auto json, env::ReadWhole(files, root + "/" + kFile, kFileMax));
  return Parse(kFile, AsText(json));
}

std::string Disputes::Explaining(const verdict::Verdict& verdict) const {
  const bool fails =
      verdict.kind == verdict::Kind::kFail && verdict.suite == verdict::Suite::kConformance;
  if (!fails && verdict.kind != verdict::Kind::kDisputed) return "";
  const auto found = std::ranges::find_if(
      all_, [&](const Dispute& dispute) { return Explains(dispute, verdict); });
  if (found != all_.end()) return found->id;
  return fails ? "" : kUnregistered;
}

}  // namespace atrest::policy
