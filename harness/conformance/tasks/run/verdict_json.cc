#include "harness/conformance/tasks/run/verdict_json.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "harness/base/packed_json.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/decide/policy/failure.h"
#include "harness/scenario/verdict/circumstances.h"
#include "harness/conformance/tasks/run/recurrence_json.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/enumeration.h"
#include "harness/scenario/verdict/failed_case.h"

namespace atrest::verdict {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(CrashPoint, step, call, states, bad, weakest)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(CrashTimeline, points, states, bad, left_out, unencrypted)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(CrashExample, cause, model, states, points, workload, calls,
                                   dropped, acknowledged, served, log, unencrypted, replay, summary,
                                   report, is_comparison, bare_message, group)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Listing, reason, defect, is_supplied)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Unobserved, why, kind, is_of_survey)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Impact, stream, consumer, sequences, first_step, last_step,
                                   facts, facts_from)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Event, facts, streams, warnings)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(History, events)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Steps, trace, trace_steps, changes, log)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(FailedCase, subject, members, is_elsewhere_too,
                                                is_of_control, disturbance, steps, replay)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(HistoryGroup, summary, history, count, is_harm,
                                                defect, file, cause)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StepCounts, effect, taken, effective, unconfirmed)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Effects, effective, unconfirmed, idle_histories,
                                   unconfirmed_histories, steps, left_out, why_left_out)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(UncoveredPairs, count, names)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Pairs, histories, covered, values, uncovered)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Enumeration, depth, histories, tried, groups,
                                                seconds, effects, pairs)

}  // namespace atrest::verdict

namespace atrest::runner {
namespace {

using Json = nlohmann::json;
using verdict::Kind;

constexpr std::array kKinds = {
    Kind::kPass,    Kind::kRejectedAsExpected, Kind::kFail,      Kind::kSkipped,     Kind::kTimeout,
    Kind::kCrashed, Kind::kDisputed,           Kind::kUndecided, Kind::kHarnessError};

bool ParseKind(const std::string& text, Kind& kind) {
  const auto* const found =
      std::ranges::find_if(kKinds, [&](Kind each) { return text == verdict::NameOf(each); });
  if (found == kKinds.end()) return false;
  kind = *found;
  return true;
}

// Bytes as numbers: JSON text may hold no others than UTF-8.
Json ToJson(const verdict::ShownRecord& record) {
  Json parts = Json::array();
  for (const verdict::RecordPart& part : record.parts) {
    parts.push_back({{"kind", part.kind},
                     {"bytes", std::vector<uint8_t>(part.bytes.begin(), part.bytes.end())},
                     {"left_out", part.left_out}});
  }
  return {
      {"name", record.name}, {"file", record.file}, {"offset", record.offset}, {"parts", parts}};
}

verdict::ShownRecord RecordFrom(const Json& document) {
  verdict::ShownRecord record{document.at("name"), document.at("file"), document.at("offset"), {}};
  for (const Json& part : document.at("parts")) {
    const auto bytes = part.at("bytes").get<std::vector<uint8_t>>();
    record.parts.push_back(
        {part.at("kind"), std::string(bytes.begin(), bytes.end()), part.at("left_out")});
  }
  return record;
}

// Such members may be absent.
template <typename T>
Json WithMember(Json document, const char* name, const std::shared_ptr<const T>& value) {
  if (value) document[name] = *value;
  return document;
}

template <typename T>
std::shared_ptr<const T> MemberOf(const Json& document, const char* name) {
  return document.contains(name) ? std::make_shared<const T>(document.at(name).get<T>()) : nullptr;
}

constexpr verdict::Named<verdict::Harm> kHarmNames[] = {{verdict::Harm::kNone, "none"},
                                                        {verdict::Harm::kLoss, "loss"},
                                                        {verdict::Harm::kExposure, "exposure"}};
constexpr verdict::Named<verdict::Obstacle> kObstacleNames[] = {
    {verdict::Obstacle::kOther, ""},
    {verdict::Obstacle::kMissingFeature, "missing-feature"},
    {verdict::Obstacle::kUnimplemented, "unimplemented"},
    {verdict::Obstacle::kSetup, "setup"},
    {verdict::Obstacle::kUnjudged, "unjudged"},
    {verdict::Obstacle::kOwnFault, "own-fault"},
    {verdict::Obstacle::kUnreached, "unreached"}};

Json ToJson(const verdict::Impact& impact) {
  Json json = impact;
  json["effect"] = verdict::NameIn(verdict::kEffects, impact.effect);
  json["bounds"] = Json::array();
  for (const verdict::Bound bound : impact.bounds) json["bounds"].push_back(NameOf(bound));
  if (!impact.warnings.empty()) json["warnings"] = impact.warnings;
  if (impact.may_be_late) json["may_be_late"] = true;
  return json;
}

bool ReadImpact(const Json& json, verdict::Impact& impact) {
  impact = json.get<verdict::Impact>();
  impact.warnings = json.value("warnings", std::vector<std::string>());
  impact.may_be_late = json.value("may_be_late", false);
  for (const Json& name : json.at("bounds")) {
    const auto bound = verdict::BoundNamed(name.get<std::string>());
    if (!bound) return false;
    impact.bounds.insert(*bound);
  }
  return verdict::FindIn(verdict::kEffects, json.at("effect").get<std::string>(), impact.effect);
}

// The members that a primary finding has in its verdict's own object, and an additional one in its.
Json CommonMembersOf(const verdict::Finding& finding) {
  Json json = {{"oracle", verdict::NameOf(finding.oracle)},
               {"requirement", finding.requirement},
               {"message", finding.message},
               {"known", finding.known},
               {"defect", finding.defect},
               {"check", verdict::NameOf(finding.check)},
               {"place", finding.place},
               {"expected", finding.expected},
               {"seen", finding.seen},
               {"symptom", finding.symptom},
               {"cause", finding.cause},
               {"file", finding.file},
               {"record", finding.record}};
  if (!finding.lacks_facts) json["evidence"] = finding.evidence;
  if (!finding.trigger.empty()) json["trigger"] = finding.trigger;
  if (finding.count > 0) json["count"] = finding.count;
  if (finding.harm) json["harm"] = verdict::NameIn(kHarmNames, *finding.harm);
  for (const verdict::Impact& impact : finding.impacts) json["impacts"].push_back(ToJson(impact));
  json["step"] = finding.step;
  // The verdict of a saved scenario has not been decided, so only pipes and results carry these.
  if (!finding.known.empty()) json["accepted_by"] = policy::NameOfRule(finding.accepted_by);
  if (finding.recurrence.attempts > 0) json["recurrence"] = finding.recurrence;
  if (!finding.beyond_baseline.empty()) json["beyond_baseline"] = finding.beyond_baseline;
  if (!finding.listing.reason.empty()) json["listing"] = finding.listing;
  if (!finding.beyond_defect.empty()) json["beyond_defect"] = finding.beyond_defect;
  if (finding.is_disputed) json["is_disputed"] = true;
  if (finding.is_harmless) json["is_harmless"] = true;
  if (finding.is_of_other_releases) json["is_of_other_releases"] = true;
  if (finding.is_layout) json["is_layout"] = true;
  if (finding.is_without_change) json["is_without_change"] = true;
  if (!finding.on_baseline.empty()) json["on_baseline"] = finding.on_baseline;
  if (!finding.intent.empty()) json["intent"] = finding.intent;
  if (!finding.replay.empty()) json["regression_replay"] = finding.replay;
  if (!finding.folder.empty()) json["folder"] = finding.folder;
  if (finding.offset) json["offset"] = *finding.offset;
  json = WithMember(std::move(json), "case", finding.failed_case);
  return WithMember(std::move(json), "crash", finding.crash);
}

// Runs that earlier releases saved lack most members. Returns false if a name is unknown.
bool ReadCommonMembers(const Json& json, verdict::Finding& finding) {
  finding.requirement = json.at("requirement");
  finding.message = json.at("message");
  finding.known = json.at("known");
  finding.defect = json.value("defect", "");
  std::string accepted_by = json.value("accepted_by", "listed");
  // Up to 0.11, `replay` has saved a failure under this rule, which now counts like any other.
  if (accepted_by == "not-asked") {
    finding.known.clear();
    accepted_by = "listed";
  }
  const auto rule = policy::RuleNamed(accepted_by);
  if (!rule) return false;
  finding.accepted_by = *rule;
  finding.recurrence = json.value("recurrence", verdict::Recurrence());
  finding.beyond_baseline = json.value("beyond_baseline", "");
  finding.listing = json.value("listing", verdict::Listing());
  finding.beyond_defect = json.value("beyond_defect", "");
  finding.is_disputed = json.value("is_disputed", false);
  finding.is_harmless = json.value("is_harmless", false);
  finding.is_of_other_releases = json.value("is_of_other_releases", false);
  finding.is_layout = json.value("is_layout", false);
  finding.is_without_change = json.value("is_without_change", false);
  finding.on_baseline = json.value("on_baseline", "");
  finding.intent = json.value("intent", "");
  finding.replay = json.value("regression_replay", "");
  finding.folder = json.value("folder", "");
  finding.place = json.value("place", "");
  finding.expected = json.value("expected", "");
  finding.seen = json.value("seen", "");
  finding.symptom = json.value("symptom", "");
  // Up to 0.11, the server's words were only a part of the message.
  finding.lacks_facts = !json.contains("evidence");
  finding.evidence = json.value("evidence", finding.message);
  finding.trigger = json.value("trigger", "");
  finding.count = json.value("count", uint64_t{0});
  finding.cause = json.value("cause", "");
  finding.file = json.value("file", "");
  finding.record = json.value("record", "");
  finding.crash = MemberOf<verdict::CrashExample>(json, "crash");
  finding.failed_case = MemberOf<verdict::FailedCase>(json, "case");
  if (json.contains("offset")) finding.offset = json.at("offset").get<uint64_t>();
  finding.step = json.value("step", size_t{0});
  for (const Json& item : json.value("impacts", Json::array())) {
    if (!ReadImpact(item, finding.impacts.emplace_back())) return false;
  }
  const auto check = verdict::CheckNamed(json.value("check", ""));
  if (!check) return false;
  finding.check = *check;
  const std::string harm = json.value("harm", json.value("is_loss", false) ? "loss" : "");
  return (harm.empty() || verdict::FindIn(kHarmNames, harm, finding.harm.emplace())) &&
         verdict::Parse(json.at("oracle"), finding.oracle);
}

Json ToJson(const std::vector<verdict::Finding>& findings) {
  Json items = Json::array();
  for (const verdict::Finding& finding : findings) {
    Json& item = items.emplace_back(CommonMembersOf(finding));
    item["level"] = verdict::NameOf(finding.level);
    item["suite"] = verdict::NameOf(finding.suite);
  }
  return items;
}

bool ReadFindings(const Json& document, std::vector<verdict::Finding>& findings) {
  for (const Json& item : document.value("findings", Json::array())) {
    verdict::Finding& finding = findings.emplace_back();
    if (!ReadCommonMembers(item, finding) || !verdict::Parse(item.at("suite"), finding.suite) ||
        !verdict::Parse(item.value("level", "MUST"), finding.level))
      return false;
  }
  return true;
}

}  // namespace

Json ToJson(const verdict::Verdict& verdict) {
  Json records = Json::array();
  for (const verdict::ShownRecord& record : verdict.records) records.push_back(ToJson(record));
  Json document = CommonMembersOf(verdict.primary);
  document.update(Json{{"records", records},
                       {"findings", ToJson(verdict.findings)},
                       {"unchecked", verdict.unchecked},
                       {"has_recording_gaps", verdict.has_recording_gaps},
                       {"is_imitation", verdict.is_imitation},
                       {"has_log", verdict.has_log},
                       {"has_refused_conversion", verdict.has_refused_conversion},
                       {"is_for_other_server", verdict.is_for_other_server},
                       {"needs_older_server", verdict.needs_older_server},
                       {"scenario", verdict.scenario},
                       {"title", verdict.title},
                       {"suite", verdict::NameOf(verdict.suite)},
                       {"level", verdict::NameOf(verdict.level)},
                       {"requirements", verdict.requirements},
                       {"kind", verdict::NameOf(verdict.kind)},
                       {"obstacle", verdict::NameIn(kObstacleNames, verdict.obstacle)},
                       {"feature", verdict.feature},
                       {"dispute", verdict.dispute},
                       {"trace", verdict.trace},
                       {"trace_steps", verdict.trace_steps},
                       {"changes", verdict.changes},
                       {"sightings", verdict.sightings},
                       {"log", verdict.log},
                       {"replay", verdict.replay},
                       {"attempts", verdict.attempts},
                       {"self", verdict.self},
                       {"seconds", verdict.seconds}});
  if (!verdict.fixes.empty()) document["fixes"]["findings"] = ToJson(verdict.fixes);
  document = WithMember(std::move(document), "enumeration", verdict.enumeration);
  return WithMember(std::move(document), "timeline", verdict.timeline);
}

Result<verdict::Verdict> VerdictFrom(const Json& document) {
  verdict::Verdict verdict;
  try {
    verdict.scenario = document.at("scenario");
    verdict.title = document.at("title");
    verdict.requirements = document.at("requirements").get<std::vector<std::string>>();
    verdict.dispute = document.at("dispute");
    verdict.trace = document.at("trace").get<std::vector<std::string>>();
    verdict.log = document.at("log").get<std::vector<std::string>>();
    // A run that an older release kept lacks these.
    verdict.unchecked = document.value("unchecked", std::vector<std::string>());
    verdict.trace_steps = document.value("trace_steps", std::vector<size_t>());
    verdict.changes = document.value("changes", std::set<size_t>());
    verdict.sightings = document.value("sightings", std::set<std::string>());
    verdict.has_recording_gaps = document.value("has_recording_gaps", false);
    verdict.is_for_other_server = document.value("is_for_other_server", false);
    verdict.needs_older_server = document.value("needs_older_server", false);
    verdict.is_imitation = document.value("is_imitation", false);
    verdict.has_log = document.value("has_log", false);
    verdict.has_refused_conversion = document.value("has_refused_conversion", false);
    verdict.feature = document.value("feature", "");
    verdict.attempts = document.value("attempts", "");
    verdict.timeline = MemberOf<verdict::CrashTimeline>(document, "timeline");
    verdict.enumeration = MemberOf<verdict::Enumeration>(document, "enumeration");
    verdict.history = MemberOf<verdict::History>(document, "history");
    if (document.contains("unobserved"))
      verdict.unobserved = document.at("unobserved").get<verdict::Unobserved>();
    for (const Json& record : document.value("records", Json::array()))
      verdict.records.push_back(RecordFrom(record));
    verdict.replay = document.at("replay");
    verdict.self = document.at("self");
    verdict.seconds = document.at("seconds");
    if (verdict::Parse(document.at("suite"), verdict.suite) &&
        verdict::Parse(document.at("level"), verdict.level) &&
        ParseKind(document.at("kind"), verdict.kind) &&
        verdict::FindIn(kObstacleNames, document.value("obstacle", ""), verdict.obstacle) &&
        ReadCommonMembers(document, verdict.primary) && ReadFindings(document, verdict.findings) &&
        ReadFindings(document.value("fixes", Json::object()), verdict.fixes) &&
        ReadFindings(document.value("survey", Json::object()), verdict.survey)) {
      if (verdict.primary.failed_case) verdict.primary.suite = verdict.suite;
      return verdict;
    }
  } catch (const Json::exception& error) {
    return Status(Code::kInvalid, std::string("not a verdict: ") + error.what());
  }
  return Status(Code::kInvalid, "not a verdict: an unknown suite, level, kind or oracle");
}

Json ToJsonWithSurvey(const verdict::Verdict& verdict) {
  Json document = ToJson(verdict);
  document["survey"]["findings"] = ToJson(verdict.survey);
  if (verdict.unobserved) document["unobserved"] = *verdict.unobserved;
  return WithMember(std::move(document), "history", verdict.history);
}

std::string Packed(const verdict::Verdict& verdict, bool has_survey) {
  return PackedJson(has_survey ? ToJsonWithSurvey(verdict) : ToJson(verdict));
}

Result<verdict::Verdict> Unpacked(const std::string& bytes) {
  const Json document = UnpackedJson(bytes);
  if (document.is_discarded()) return Status(Code::kInvalid, "not a verdict: cut short");
  return VerdictFrom(document);
}

}  // namespace atrest::runner
