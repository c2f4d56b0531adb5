#include "harness/conformance/fuzz/campaign/campaign_report.h"

#include <algorithm>
#include <csignal>
#include <functional>
#include <iomanip>
#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/base/print_json.h"
#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/conformance/policy/baseline.h"
#include "harness/conformance/policy/exit_code.h"
#include "harness/conformance/report/json_reporter.h"
#include "harness/conformance/runner/summary.h"

namespace atrest::campaign {
namespace {

using Json = nlohmann::ordered_json;
using verdict::Kind;

const generate::Property& PropertyOf(const Failure& failure) {
  return generate::Properties()[failure.property];
}

std::string ReplayCommand(const Report& report, const Reduced& reduced) {
  return "atrest replay " + runner::Quoted(reduced.file) + " --target " +
         runner::Quoted(report.target) + report.more_arguments + report.replay_arguments;
}

double CasesPerSecond(const JobsOutcome& outcome) {
  return outcome.seconds > 0 ? static_cast<double>(outcome.tally.cases) / outcome.seconds : 0;
}

Json ToJson(const Report& report, size_t index) {
  const Failure& failure = report.outcome->tally.failure(index);
  Json json = {{"suite", verdict::NameOf(failure.suite)},
               {"kind", failure.kind.str()},
               {"oracle", NameOf(failure.oracle)},
               {"requirement", failure.requirement.str()},
               {"about", failure.about.str()},
               {"disputed", failure.disputed()},
               {"rule", policy::NameOfRule(failure.rule)},
               {"fails_run", failure.fails_run()},
               {"defect", failure.defect.str()},
               {"count", failure.count},
               {"first_seed", failure.seed},
               {"property", PropertyOf(failure).id},
               {"step", failure.step},
               {"message", failure.message.str()},
               {"again", AgainCommand(report, failure)}};
  if (failure.recurrence.attempts > 0)
    json["recurrence"] = report::RecurrenceJson(failure.recurrence);
  const auto reduced = report.reduced.find(index);
  if (reduced == report.reduced.end()) return json;
  if (!reduced->second.trouble.empty()) json["trouble"] = reduced->second.trouble;
  json["file"] = reduced->second.file;
  json["steps"] = reduced->second.steps;
  json["reproduced"] = reduced->second.reproduced;
  json["minimal"] = reduced->second.complete;
  if (!reduced->second.report.empty()) json["report"] = reduced->second.report;
  json["replay"] = ReplayCommand(report, reduced->second);
  return json;
}

std::string SummaryOf(const Report& report, const std::string& defect) {
  const auto found = report.summaries.find(defect);
  return found == report.summaries.end() ? "" : found->second;
}

// The most frequent come first.
std::vector<std::pair<std::string, uint64_t>> DefectCountsOf(const Tally& tally) {
  const auto counts = tally.defects();
  std::vector<std::pair<std::string, uint64_t>> ordered(counts.begin(), counts.end());
  std::ranges::stable_sort(ordered, std::greater(), [](const auto& one) { return one.second; });
  return ordered;
}

Json KnownDefectsOf(const Report& report) {
  Json json = Json::array();
  for (const auto& [id, cases] : DefectCountsOf(report.outcome->tally))
    json.push_back({{"id", id}, {"cases", cases}, {"summary", SummaryOf(report, id)}});
  return json;
}

Json PropertiesOf(const Tally& tally) {
  Json json = Json::array();
  const auto& all = generate::Properties();
  for (size_t i = 0; i < all.size(); ++i) {
    const Tally::OfProperty& seen = tally.properties[i];
    if (seen.cases == 0) continue;
    json.push_back({{"id", all[i].id}, {"cases", seen.cases}, {"broken", seen.broken}});
  }
  return json;
}

// The coverage is about options and features, which the properties with node faults do not vary.
bool HasOnlyNodeFaults(const Tally& tally) {
  const auto& all = generate::Properties();
  uint64_t cases = 0;
  for (size_t i = 0; i < all.size(); ++i) {
    if (all[i].node_faults != generate::NodeFaults::kNone) cases += tally.properties[i].cases;
  }
  return cases > 0 && cases == tally.cases;
}

Json CoverageOf(const Report& report) {
  Json unseen = Json::array();
  size_t seen = 0;
  const auto pairs = report.outcome->tally.coverage.Pairs(report.capabilities, report.features);
  for (const auto& pair : pairs) {
    if (pair.seen > 0) {
      ++seen;
    } else {
      unseen.push_back({pair.a, pair.b});
    }
  }
  return {{"seen", seen}, {"possible", pairs.size()}, {"unseen", unseen}};
}

void PrintFailure(const Report& report, size_t index, std::ostream& out) {
  const Failure& failure = report.outcome->tally.failure(index);
  out << '\n'
      << HeadingOf(failure) << ": " << failure.count << (failure.count == 1 ? " case" : " cases")
      << ", first seed " << failure.seed << " of " << PropertyOf(failure).id << "\n  "
      << report::Printable(failure.message.str()) << '\n';
  if (failure.recurrence.attempts > 0)
    out << "  " << policy::CountsText(failure.recurrence) << '\n';
  if (report.is_verbose) out << "  rule: " << policy::NameOfRule(failure.rule) << '\n';
  out << "  again: " << AgainCommand(report, failure) << '\n';
  const auto found = report.reduced.find(index);
  if (found == report.reduced.end()) return;
  const Reduced& reduced = found->second;
  if (!reduced.trouble.empty()) {
    out << "  not reduced: " << reduced.trouble << "\n  replay: " << ReplayCommand(report, reduced)
        << '\n';
    return;
  }
  out << "  " << reduced.steps << " steps"
      << (!reduced.reproduced ? ", not seen again"
          : reduced.complete  ? ", minimal"
                              : ", the best within the limits")
      << " (" << reduced.executions << " executions)\n  replay: " << ReplayCommand(report, reduced)
      << '\n';
  if (!reduced.report.empty()) out << "  report: " << reduced.report << '\n';
}

// Prints the first lines of `text`, each within the width of a screen.
void PrintFirstLines(const Report& report, const std::string& text, size_t lines_max,
                     std::ostream& out) {
  constexpr size_t kColumns = 100;
  std::istringstream lines(text);
  size_t count = 0;
  for (std::string line; std::getline(lines, line); ++count) {
    if (!report.is_verbose && line.size() > kColumns)
      line = line.substr(0, line.rfind(' ', kColumns - 4)) + " ...";
    if (report.is_verbose || count < lines_max) out << line << '\n';
  }
  if (!report.is_verbose && count > lines_max)
    out << "  and " << count - lines_max << " more, which --verbose shows\n";
}

std::string KnownDefectsText(const Report& report) {
  std::string text;
  for (const auto& [id, cases] : DefectCountsOf(report.outcome->tally))
    text += "  " + id + " in " + Counted(cases, "case") + ": " + SummaryOf(report, id) + '\n';
  return text.empty() ? "" : "known defects:\n" + text;
}

// Counts only what fails the run, as the last line and the exit code do.
std::string BrokenPropertiesText(const Tally& tally) {
  const auto& all = generate::Properties();
  size_t asked = 0;
  size_t clean = 0;
  std::string lines;
  for (size_t i = 0; i < all.size(); ++i) {
    const Tally::OfProperty& seen = tally.properties[i];
    if (seen.cases == 0) continue;
    ++asked;
    if (seen.failed + seen.unanswered == 0) {
      ++clean;
      continue;
    }
    lines += std::string("  ") + all[i].id + ": " +
             std::to_string(seen.failed > 0 ? seen.failed : seen.unanswered) + " of " +
             std::to_string(seen.cases) +
             (seen.failed > 0 ? " cases\n" : " cases without an answer\n");
  }
  return "properties: " + std::to_string(clean) + " of " + std::to_string(asked) +
         " have no new failure\n" + lines;
}

std::string ResultText(const Report& report) {
  using verdict::ExitCode;
  const Tally& tally = report.outcome->tally;
  const ExitCode code = ExitCodeOf(report);
  const bool is_open = code == ExitCode::kUndecided || code == ExitCode::kNothingRun ||
                       code == ExitCode::kHarnessFailed;
  std::string word = is_open ? "UNDECIDED" : "FAILED";
  if (code == ExitCode::kAsExpected) word = "passed";
  if (code >= ExitCode::kHungUp) word = "INTERRUPTED";
  std::string cause;
  if (is_open && tally.cases == tally.undecided + tally.skipped) cause = "no case was decided; ";
  if (code == ExitCode::kHarnessFailed) cause = "the harness failed; ";
  return word + ", exit " + std::to_string(static_cast<int>(code)) + ": " + cause +
         KindsText(report, tally) + '\n';
}

std::string FailingSeedsText(const Tally& tally) {
  std::string text;
  for (const size_t index : InOrder(tally)) {
    const Failure& failure = tally.failure(index);
    if (failure.fails_run())
      text += "seed " + std::to_string(failure.seed) + ": " + HeadingOf(failure) + '\n';
  }
  return text;
}

}  // namespace

std::string AgainCommand(const Report& report, const Failure& failure) {
  const bool is_history = PropertyOf(failure).history != generate::Property::History::kNone;
  return "atrest fuzz --target " + runner::Quoted(report.target) + report.more_arguments +
         report.fuzz_arguments + " --property " + PropertyOf(failure).id + " --seed " +
         std::to_string(failure.seed) + " --cases 1 --steps " +
         std::to_string(is_history ? report.history_steps : report.steps);
}

std::string HeadingOf(const Failure& failure) {
  using verdict::Rule;
  std::string heading = failure.is_new() ? "" : failure.defect.str() + ", ";
  if (failure.rule == Rule::kBaseline) heading += "also in the baseline, ";
  if (failure.disputed() || failure.rule == Rule::kFlaky || failure.rule == Rule::kRegression)
    heading += policy::NameOfRule(failure.rule) + std::string(", ");
  return heading + report::Printable(shrink::Show(failure.fingerprint()));
}

std::string KindsText(const Report& report, const Tally& tally) {
  using verdict::Rule;
  constexpr std::pair<Rule, const char*> kOthers[] = {
      {Rule::kUnanswered, " without an answer"},
      {Rule::kBaseline, " also in the baseline"},
      {Rule::kFlaky, " flaky"},
      {Rule::kNeedsStrict, " that only --strict counts"}};
  std::map<Rule, size_t> kinds;
  size_t of_defects = 0;
  for (size_t i = 0; i < tally.failure_count(); ++i) {
    const Failure& failure = tally.failure(i);
    ++(failure.rule == Rule::kNew && !failure.is_new() ? of_defects : kinds[failure.rule]);
  }
  std::string text = Counted(kinds[Rule::kNew] + kinds[Rule::kRegression],
                             report.has_baseline ? "regression" : "new failure");
  if (of_defects > 0)
    text += ", " + std::to_string(of_defects) + " of known defects, which count on this target";
  for (const auto& [rule, words] : kOthers) {
    if (kinds[rule] > 0) text += ", " + std::to_string(kinds[rule]) + words;
  }
  return text;
}

std::vector<size_t> InOrder(const Tally& tally) {
  std::vector<size_t> order(tally.failure_count());
  for (size_t i = 0; i < order.size(); ++i) order[i] = i;
  std::ranges::sort(order, [&](size_t a, size_t b) {
    const Failure& first = tally.failure(a);
    const Failure& second = tally.failure(b);
    const auto key = [](const Failure& failure) {
      return std::tuple(failure.defect.str(), !failure.fails_run(), failure.is_cleared(),
                        failure.disputed(), failure.suite, failure.requirement.str(),
                        std::string(NameOf(failure.oracle)), failure.kind.str(),
                        failure.about.str(), failure.rule);
    };
    return key(first) < key(second);
  });
  return order;
}

void PrintReport(const Report& report, std::ostream& out) {
  const JobsOutcome& outcome = *report.outcome;
  const Tally& tally = outcome.tally;
  size_t new_kinds = 0;
  for (const size_t index : InOrder(tally)) {
    const Failure& failure = tally.failure(index);
    if (failure.is_new()) ++new_kinds;
    if (failure.is_new() || report.is_verbose || report.reduced.contains(index))
      PrintFailure(report, index, out);
  }
  out << "\nsummary\n";
  PrintFirstLines(report, KnownDefectsText(report), 6, out);
  PrintFirstLines(report, BrokenPropertiesText(tally), 3, out);
  const auto pairs = tally.coverage.Pairs(report.capabilities, report.features);
  if (!pairs.empty() && !HasOnlyNodeFaults(tally))
    PrintFirstLines(report, generate::CoverageText(pairs), 2, out);
  out << tally.cases << " cases, " << tally.steps << " steps in " << std::fixed
      << std::setprecision(1) << outcome.seconds << " s (" << std::setprecision(0)
      << CasesPerSecond(outcome) << " cases a second); " << new_kinds << " kinds of failures, "
      << Counted(tally.defects().size(), "known defect") << ", " << tally.undecided
      << " cases undecided, " << tally.skipped << " skipped"
      << (outcome.interrupted ? "; interrupted" : "") << '\n';
  if (tally.undecided > 0) out << "undecided, for one: " << tally.undecided_why.str() << '\n';
  for (const auto& [sentence, cases] : tally.unchecked())
    out << "Not checked in " << Counted(cases, "case") << ": " << report::Printable(sentence) << '\n';
  if (!outcome.failed.ok()) out << "ended early: " << outcome.failed.message() << '\n';
  if (tally.dropped > 0) out << tally.dropped << " failures of further kinds\n";
  PrintFirstLines(report, FailingSeedsText(tally), 3, out);
  PrintFirstLines(report, ResultText(report), 1, out);
}

std::string JsonOf(const Report& report) {
  const JobsOutcome& outcome = *report.outcome;
  const Tally& tally = outcome.tally;
  Json options = Json::object();
  for (const auto& [name, value] : report.options) options[name] = value;
  Json failures = Json::array();
  for (const size_t index : InOrder(tally)) failures.push_back(ToJson(report, index));
  const Json json = {{"options", options},
                     {"cases", tally.cases},
                     {"steps", tally.steps},
                     {"undecided", tally.undecided},
                     {"undecided_for_one", tally.undecided_why.str()},
                     {"skipped", tally.skipped},
                     {"cut_short", tally.cut_short},
                     {"unchecked", tally.unchecked()},
                     {"harness_errors", tally.harness_errors},
                     {"interrupted", outcome.interrupted},
                     {"ended_early", outcome.failed.message()},
                     {"seconds", outcome.seconds},
                     {"cases_per_second", CasesPerSecond(outcome)},
                     {"failures", failures},
                     {"known_defects", KnownDefectsOf(report)},
                     {"dropped", tally.dropped},
                     {"properties", PropertiesOf(tally)},
                     {"coverage", CoverageOf(report)}};
  return JsonText(json, 2) + '\n';
}

verdict::ExitCode ExitCodeOf(const Report& report) {
  const Tally& tally = report.outcome->tally;
  if (report.signal == SIGHUP) return verdict::ExitCode::kHungUp;
  if (report.signal == SIGTERM) return verdict::ExitCode::kTerminated;
  if (!report.outcome->failed.ok()) return verdict::ExitCode::kHarnessFailed;
  const bool has_no_answer = tally.cases == tally.undecided + tally.skipped;
  policy::Totals totals{.has_unanswered = has_no_answer && tally.undecided > 0,
                        .has_run_nothing = has_no_answer};
  // Nobody knows of which suite those are for which there was no room: the gravest.
  if (tally.dropped > 0) totals.failing.insert(verdict::Suite::kConformance);
  for (size_t i = 0; i < tally.failure_count(); ++i) {
    const Failure& failure = tally.failure(i);
    if (!failure.fails_run()) continue;
    totals.has_run_nothing = false;
    if (failure.kind == verdict::NameOf(Kind::kHarnessError)) {
      totals.has_errors = true;
    } else if (failure.rule == verdict::Rule::kUnanswered) {
      totals.has_unanswered = true;
    } else {
      totals.failing.insert(failure.suite);
    }
  }
  // A case without an answer casts no doubt on the failure of another.
  if (!totals.failing.empty()) totals.has_unanswered = false;
  // Ctrl-C keeps a failure that has been found, but an unfinished campaign has not passed.
  if (report.signal != 0 && totals.failing.empty()) return verdict::ExitCode::kInterrupted;
  return policy::ExitCodeOf(totals, {});
}

}  // namespace atrest::campaign
