#include "harness/conformance/report/json_reporter.h"

#include <nlohmann/json.hpp>

#include "harness/base/print_json.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/conformance/report/crash_report.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/report/scorecard.h"
#include "harness/scenario/verdict/enumeration.h"
#include "harness/scenario/verdict/failed_case.h"

namespace atrest::report {
namespace {

using Json = nlohmann::ordered_json;

void AddOptionalMembers(const verdict::Finding& finding, Json& json) {
  if (finding.recurrence.attempts > 0) json["recurrence"] = RecurrenceJson(finding.recurrence);
  if (!finding.beyond_baseline.empty()) json["beyond_baseline"] = finding.beyond_baseline;
  if (!finding.on_baseline.empty() && finding.recurrence.baseline_seen == 0)
    json["on_baseline"] = finding.on_baseline;
  if (!finding.folder.empty()) json["folder"] = finding.folder;
  if (finding.is_without_change) json["without_change"] = true;
  for (const verdict::Impact& impact : finding.impacts) {
    if (impact.effect == verdict::Effect::kNone) continue;
    json["effects"].push_back({{"effect", verdict::NameIn(verdict::kEffects, impact.effect)},
                               {"stream", impact.stream},
                               {"consumer", impact.consumer},
                               {"sequences", impact.sequences}});
  }
}

Json ToJson(const verdict::Verdict& verdict, const policy::Mode& mode) {
  const auto rule = policy::RuleOf(verdict, mode);
  Json findings = Json::array();
  for (const verdict::Finding& finding : verdict.findings) {
    findings.push_back({{"suite", verdict::NameOf(finding.suite)},
                        {"oracle", verdict::NameOf(finding.oracle)},
                        {"requirement", finding.requirement},
                        {"message", finding.message},
                        {"known", finding.known},
                        {"defect", finding.defect},
                        {"rule", policy::NameOfRule(policy::RuleOf({verdict, finding}, mode))}});
    if (finding.failed_case) {
      findings.back()["trace"] = finding.failed_case->steps.trace;
      findings.back()["replay"] = finding.failed_case->replay;
    }
    if (finding.crash) findings.back()["crash"] = CrashJson(*finding.crash);
    AddOptionalMembers(finding, findings.back());
  }
  Json json = {{"id", verdict.scenario},
               {"title", verdict.title},
               {"suite", verdict::NameOf(verdict.suite)},
               {"level", verdict::NameOf(verdict.level)},
               {"requirements", verdict.requirements},
               {"verdict", verdict::ShownKind(verdict)},
               {"oracle", verdict::NameOf(verdict.primary.oracle)},
               {"requirement", verdict.primary.requirement},
               {"message", verdict.primary.message},
               {"dispute", verdict.dispute},
               {"known", verdict.primary.known},
               {"defect", verdict.primary.defect},
               {"rule", rule ? policy::NameOfRule(*rule) : ""},
               {"findings", findings},
               {"unchecked", verdict.unchecked},
               {"self", verdict.self},
               {"seconds", verdict.seconds},
               {"trace", verdict.trace},
               {"log", verdict.log},
               {"replay", verdict.replay}};
  AddOptionalMembers(verdict.primary, json);
  return json;
}

Json ToJson(const ScenarioCounts& counts) {
  return {{"scenarios", counts.total()},   {"passed", counts.passed},
          {"failed", counts.failed},       {"known", counts.known},
          {"undecided", counts.undecided}, {"disputed", counts.disputed},
          {"skipped", counts.skipped},     {"differs", counts.differs}};
}

Json ToJson(const std::vector<ScoredFailure>& failures) {
  Json json = Json::array();
  for (const ScoredFailure& failure : failures) {
    json.push_back({{"summary", failure.summary},
                    {"requirement", failure.requirement},
                    {"suite", verdict::NameOf(failure.suite)},
                    {"defect", failure.defect},
                    {"fails_run", failure.fails_run},
                    {"scenarios", failure.scenarios}});
  }
  return json;
}

Json ToJson(const RowBound& bound) {
  const verdict::Effects& effects = bound.effects;
  Json steps = Json::object();
  for (const auto& [name, step] : effects.steps) {
    steps[name] = {{"effect", step.effect},
                   {"taken", step.taken},
                   {"effective", step.effective},
                   {"unconfirmed", step.unconfirmed}};
  }
  return {{"depth", bound.depth},
          {"histories", bound.histories},
          {"tried", bound.tried},
          {"text", bound.Text()},
          {"effective", effects.effective},
          {"unconfirmed", effects.unconfirmed},
          {"left_out", effects.left_out},
          {"steps", steps},
          {"idle_histories", effects.idle_histories},
          {"unconfirmed_histories", effects.unconfirmed_histories},
          {"skipped_trials", bound.skipped}};
}

Json ToJson(const verdict::Pairs& pairs) {
  Json uncovered = Json::array();
  for (const auto& [reason, alike] : pairs.uncovered)
    uncovered.push_back({{"reason", reason}, {"count", alike.count}, {"names", alike.names}});
  return {{"histories", pairs.histories},
          {"covered", pairs.covered},
          {"values", pairs.values},
          {"uncovered", uncovered}};
}

Json ToJson(const verdict::Enumeration& enumeration) {
  Json groups = Json::array();
  for (const verdict::HistoryGroup& group : enumeration.groups) {
    groups.push_back({{"summary", group.summary},
                      {"is_harm", group.is_harm},
                      {"count", group.count},
                      {"shortest", group.history},
                      {"defect", group.defect},
                      {"file", group.file}});
  }
  return {{"depth", enumeration.depth}, {"histories", enumeration.histories},
          {"tried", enumeration.tried}, {"effective", enumeration.effects.effective},
          {"differences", groups},      {"seconds", enumeration.seconds},
          {"pairs", ToJson(enumeration.pairs)}};
}

Json ToJson(const Scorecard& card, const ScorecardRules& rules) {
  Json json = {{"complete", card.is_complete},
               {"counts", ToJson(card.counts)},
               {"rows", Json::array()},
               {"failures", ToJson(card.failures)},
               {"differences", ToJson(card.differences)},
               {"known_defects", Json::array()}};
  for (const ScoredRow& row : card.rows) {
    json["rows"].push_back({{"id", row.id},
                            {"title", row.title},
                            {"result", NameOf(row.result)},
                            {"unsupported", row.is_unsupported},
                            {"text", row.text},
                            {"counts", ToJson(row.counts)},
                            {"defects", row.defects}});
    if (!row.missing.empty()) json["rows"].back()["missing"] = row.missing;
    if (row.bound) json["rows"].back()["bound"] = ToJson(*row.bound);
    if (!row.comparison.empty()) json["rows"].back()["comparison"] = row.comparison;
  }
  for (const ScoredFix& fix : card.fixes) {
    json["fixes"].push_back({{"defect", fix.defect},
                             {"summary", fix.summary},
                             {"partial", fix.is_partial},
                             {"scenarios", fix.scenarios}});
  }
  const std::string page = rules.page_url.empty() ? ScorecardRules().page : rules.page;
  for (const ScoredDefect& scored : card.defects) {
    const suite::Defect& defect = scored.defect;
    json["known_defects"].push_back({{"id", defect.id},
                                     {"cost", suite::NameOf(defect.cost)},
                                     {"summary", defect.summary},
                                     {"link", defect.id.empty() ? "" : page + '#' + defect.id},
                                     {"scenarios", scored.scenarios}});
  }
  return json;
}

}  // namespace

nlohmann::ordered_json RecurrenceJson(const verdict::Recurrence& recurrence) {
  return {{"flaky", recurrence.is_race()},
          {"seen", recurrence.seen},
          {"attempts", recurrence.attempts},
          {"baseline_seen", recurrence.baseline_seen},
          {"baseline_attempts", recurrence.baseline_attempts}};
}

nlohmann::ordered_json ToDocument(const verdict::RunSummary& summary, const ScorecardRules& rules) {
  std::vector<std::string> departures;
  for (const verdict::Departure& departure : summary.departures)
    departures.push_back(departure.text);
  Json document = {{"format", "atrest-report-1"},
                   {"harness", summary.harness_version},
                   {"target", summary.target},
                   {"target_version", summary.target_version},
                   {"configuration", summary.configuration},
                   {"started_at", summary.started_at},
                   {"seconds", summary.seconds},
                   {"calibration", summary.calibration},
                   {"exit", static_cast<int>(policy::ExitCodeOf(summary))},
                   {"known_failures", summary.known_failures},
                   {"departures", departures},
                   {"notices", NoticesOf(summary)},
                   {"scorecard", ToJson(ScorecardOf(summary, rules), rules)},
                   {"scenarios", Json::array()}};
  for (const verdict::Verdict& verdict : summary.verdicts) {
    Json& entry = document["scenarios"].emplace_back(ToJson(verdict, policy::ModeOf(summary)));
    entry["for_other_server"] = verdict.is_for_other_server;
    if (!rules.rows.empty())
      entry["row"] = rules.rows[policy::RowOfVerdict(verdict, policy::ModeOf(summary), rules)].id;
    if (verdict.primary.crash) entry["crash"] = CrashJson(*verdict.primary.crash);
    if (verdict.timeline) entry["timeline"] = CrashJson(*verdict.timeline);
    if (verdict.enumeration) entry["enumeration"] = ToJson(*verdict.enumeration);
  }
  return document;
}

void JsonReporter::RunEnded(const verdict::RunSummary& summary) {
  // A target's texts may be any bytes; a report must be valid JSON all the same.
  out_ << JsonText(ToDocument(summary, rules()), 2) << '\n';
}

}  // namespace atrest::report
