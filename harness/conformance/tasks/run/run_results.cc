#include "harness/conformance/tasks/run/run_results.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/input_file.h"
#include "harness/base/limits.h"
#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/conformance/execute/observation_json.h"
#include "harness/conformance/tasks/run/verdict_json.h"
#include "harness/scenario/verdict/enum_names.h"
#include "reference/base/assign.h"
#include "reference/base/bytes.h"

namespace atrest::verdict {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Departure, scenario, text)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ListedFailure, scenarios, requirement, defect, is_certain)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RunSummary, target, target_version, harness_version,
                                   configuration, started_at, seconds, trouble, calibration,
                                   known_failures, departures, claims, planned, interrupted,
                                   notices, own_name, has_own_format, left_out, late_error)

}  // namespace atrest::verdict

namespace atrest::runner {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Piece, id, shard, requirements, is_for_other_server)

namespace {

constexpr char kResultsFormat[] = "atrest-results-1";
constexpr verdict::Named<verdict::Evidence> kEvidenceNames[] = {
    {verdict::Evidence::kAnyScenario, "any-scenario"},
    {verdict::Evidence::kOwnFormat, "own-format"},
    {verdict::Evidence::kStreaming, "stan"},
    {verdict::Evidence::kJetstream, "jetstream"}};

// A server's texts may be any bytes, and the entry of a list must match them exactly.
void EncodeTexts(nlohmann::json& value) {
  if (value.is_string()) {
    value = BytesToJson(value.get_ref<const std::string&>());
  } else if (value.is_structured()) {
    for (nlohmann::json& part : value) EncodeTexts(part);
  }
}

// The parser has bounded the depth.
void DecodeTexts(nlohmann::json& value) {
  if (!value.is_structured()) return;
  if (value.size() == 1 && value.contains("hex") && value.at("hex").is_string()) {
    if (const auto bytes = FromHex(value.at("hex").get<std::string>()))
      value = std::string(AsText(*bytes));
    return;
  }
  for (nlohmann::json& part : value) DecodeTexts(part);
}

// Up to 0.11, the member `strict` was also set in every CI job, which had `exact` in its place.
bool WasStrict(const nlohmann::json& summary) {
  return summary.at("is_ci").get<bool>() ? summary.at("configuration").contains("exact")
                                         : summary.at("strict").get<bool>();
}

// Throws nlohmann::json::exception.
Result<RunResults> ResultsFrom(const nlohmann::json& json) {
  RunResults results;
  results.head = HeadFrom(json.at("head"));
  ATREST_ASSIGN(results.shard, suite::Shard::Parse(json.at("shard").get<std::string>()));
  json.at("identity").get_to(results.identity);
  json.at("pieces").get_to(results.pieces);
  json.at("is_whole").get_to(results.is_whole);
  json.at("needs_own_list").get_to(results.needs_own_list);
  json.at("asked_rows").get_to(results.asked_rows);
  json.at("summary").get_to(results.summary);
  results.summary.strict =
      json.contains("is_strict") ? json.at("is_strict").get<bool>() : WasStrict(json.at("summary"));
  results.summary.is_question = json.value("is_question", false);
  if (json.contains("listed")) json.at("listed").get_to(results.summary.listed);
  json.at("list_notices").get_to(results.list_notices);
  if (!verdict::FindIn(kEvidenceNames, json.at("evidence").get<std::string>(),
                       results.summary.evidence))
    return Status(Code::kInvalid, "the kind of evidence is unknown");
  for (const nlohmann::json& item : json.at("verdicts")) {
    ATREST_ASSIGN(verdict::Verdict verdict, VerdictFrom(item));
    results.summary.verdicts.push_back(std::move(verdict));
  }
  return results;
}

}  // namespace

RunResults ResultsOfWholeRun(const KeptHead& head, verdict::RunSummary summary) {
  RunResults results{.head = head, .summary = std::move(summary)};
  for (const verdict::Verdict& verdict : results.summary.verdicts)
    results.pieces.push_back(
        {verdict.scenario, 0, verdict.requirements, verdict.is_for_other_server});
  return results;
}

std::string PrintResults(const RunResults& results) {
  nlohmann::json json = {
      {"format", kResultsFormat},
      {"head", ToJson(results.head)},
      {"shard", std::to_string(results.shard.index) + "/" + std::to_string(results.shard.count)},
      {"identity", results.identity},
      {"pieces", results.pieces},
      {"is_whole", results.is_whole},
      {"needs_own_list", results.needs_own_list},
      {"asked_rows", results.asked_rows},
      {"summary", results.summary},
      {"is_strict", results.summary.strict},
      {"is_question", results.summary.is_question},
      {"evidence", verdict::NameIn(kEvidenceNames, results.summary.evidence)},
      {"listed", results.summary.listed},
      {"list_notices", results.list_notices},
      {"verdicts", nlohmann::json::array()}};
  for (const verdict::Verdict& verdict : results.summary.verdicts)
    json["verdicts"].push_back(ToJsonWithSurvey(verdict));
  EncodeTexts(json);
  return JsonText(json) + '\n';
}

Result<RunResults> ReadResults(env::FileSystem& files, const std::string& path) {
  const auto fail = [&](const std::string& why) {
    return Status(Code::kInvalid, path + ": " + why);
  };
  ATREST_ASSIGN(const Bytes bytes, input::ReadFile(files, path, limits::kResultsBytes));
  if (bytes.empty()) return fail("is empty, so its run has not ended");
  ATREST_TRY(CheckJsonLimits(AsText(bytes)).WithPrefix(path + ": "));
  auto document = ParseJsonMessage(AsText(bytes));
  if (!document.ok()) return fail("is not JSON, or is cut short");
  nlohmann::json& json = document.value();
  if (!json.contains("format") || json.at("format") != kResultsFormat)
    return fail("is not what `atrest run` saves with --results or --keep");
  try {
    DecodeTexts(json);
    auto results = ResultsFrom(json);
    if (!results.ok()) return fail(results.status().message());
    results.value().path = path;
    return results;
  } catch (const nlohmann::json::exception& error) {
    return fail(error.what());
  }
}

}  // namespace atrest::runner
