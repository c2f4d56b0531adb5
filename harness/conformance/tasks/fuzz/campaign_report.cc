#include "harness/conformance/tasks/fuzz/campaign_report.h"

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>

#include "harness/base/print_json.h"
#include "harness/conformance/report/json_reporter.h"
#include "harness/conformance/tasks/fuzz/difference_report.h"
#include "harness/conformance/tasks/run/summary.h"

namespace atrest::campaign {
namespace {

using Json = nlohmann::ordered_json;
using verdict::Kind;

const generate::Property& PropertyOf(const Failure& failure) {
  return generate::Properties()[failure.property];
}

double CasesPerSecond(const JobsOutcome& outcome) {
  return outcome.seconds > 0 ? static_cast<double>(outcome.tally.cases) / outcome.seconds : 0;
}

Json ToJson(const Report& report, const Failure& failure, const std::string& property,
            const std::string& again, const Reduced& reduced) {
  Json json = {{"suite", verdict::NameOf(failure.suite)},
               {"kind", failure.kind},
               {"oracle", NameOf(failure.oracle)},
               {"requirement", failure.requirement},
               {"about", failure.about},
               {"disputed", failure.disputed()},
               {"rule", policy::NameOfRule(failure.rule)},
               {"fails_run", failure.fails_run()},
               {"defect", failure.defect},
               {"count", failure.count},
               {"first_seed", failure.seed},
               {"property", property},
               {"step", failure.step},
               {"message", failure.message},
               {"again", again}};
  if (failure.recurrence.attempts > 0)
    json["recurrence"] = report::RecurrenceJson(failure.recurrence);
  if (reduced.file.empty()) return json;
  if (!reduced.trouble.empty()) json["trouble"] = reduced.trouble;
  json["file"] = reduced.file;
  json["steps"] = reduced.steps;
  json["reproduced"] = reduced.reproduced;
  json["minimal"] = reduced.complete;
  if (!reduced.report.empty()) json["report"] = reduced.report;
  json["replay"] = ReplayCommand(report, reduced);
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

}  // namespace

std::string ReplayCommand(const Report& report, const Reduced& reduced) {
  return "atrest replay " + runner::Quoted(reduced.file) + " --target " +
         runner::Quoted(report.target) + report.more_arguments + report.replay_arguments;
}

std::string AgainCommand(const Report& report, const Failure& failure) {
  const bool is_history = PropertyOf(failure).history != generate::Property::History::kNone;
  return "atrest fuzz --target " + runner::Quoted(report.target) + report.more_arguments +
         report.fuzz_arguments + " --property " + PropertyOf(failure).id + " --seed " +
         std::to_string(failure.seed) + " --cases 1 --steps " +
         std::to_string(is_history ? report.history_steps : report.steps) +
         runner::AttemptsArgument(failure.attempts);
}

std::vector<Failure> LackOfEvidence(const Report& report) {
  const Tally& tally = report.outcome->tally;
  std::vector<Failure> failures;
  const auto add = [&](const std::string& why, uint64_t seed) {
    if (why.empty()) return;
    failures.push_back(
        Failure::Of({.kind = verdict::NameOf(Kind::kUndecided), .requirement = "", .about = ""},
                    verdict::Rule::kUnanswered, why, seed));
  };
  add(report.why_untested, report.seed);
  const auto explains_it = [&](size_t index) {
    return tally.failure(index).is_difference() && tally.failure(index).blames_target();
  };
  const std::string why = tally.compared.WhyInconclusive();
  if (!why.empty() && std::ranges::none_of(InOrder(tally), explains_it)) {
    add(why, report.seed);
    failures.back().difference.is_of_round = true;
  }
  if (2 * tally.undecided > tally.cases - tally.skipped)
    add("most cases are inconclusive: " + tally.undecided_why, tally.undecided_seed);
  return failures;
}

bool IsShownInFull(const Report& report, const Failure& failure) {
  return failure.fails_run() || report.is_verbose || failure.rule == verdict::Rule::kImprovement;
}

std::vector<size_t> InOrder(const Tally& tally) {
  std::vector<size_t> order(tally.failure_count());
  for (size_t i = 0; i < order.size(); ++i) order[i] = i;
  std::ranges::sort(order, [&](size_t a, size_t b) {
    const Failure& first = tally.failure(a);
    const Failure& second = tally.failure(b);
    const auto key = [](const Failure& failure) {
      return std::tuple(failure.defect, !failure.fails_run(), failure.is_cleared(),
                        failure.disputed(), !failure.difference.is_harm,
                        failure.is_difference() && failure.recurrence.is_race(), failure.suite,
                        failure.requirement,
                        std::string(NameOf(failure.oracle)), failure.kind,
                        failure.about, failure.difference.cause, failure.rule);
    };
    return key(first) < key(second);
  });
  return order;
}

std::string JsonOf(const Report& report) {
  const JobsOutcome& outcome = *report.outcome;
  const Tally& tally = outcome.tally;
  Json options = Json::object();
  for (const auto& [name, value] : report.options) options[name] = value;
  Json failures = Json::array();
  for (const Failure& lack : LackOfEvidence(report)) {
    const char* const property = lack.difference.is_of_round ? kDenseProperty : "";
    failures.push_back(ToJson(report, lack, property, "", {}));
  }
  for (const size_t index : InOrder(tally)) {
    const Failure& failure = tally.failure(index);
    const Reduced reduced = report.ReducedOf(index);
    if (!failure.is_difference()) {
      failures.push_back(
          ToJson(report, failure, PropertyOf(failure).id, AgainCommand(report, failure), reduced));
    } else if (failure.fails_run()) {
      failures.push_back(ToJson(report, failure, kDenseProperty,
                                report.repeat_difference(failure, reduced), reduced));
    }
  }
  Json json = {{"options", options},
               {"exit", static_cast<int>(Conclude(ConclusionOf(report)).code)},
               {"cases", tally.cases},
               {"steps", tally.steps},
               {"undecided", tally.undecided},
               {"undecided_for_one", tally.undecided_why},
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
  if (report.repeat_difference) json["comparison"] = JsonOfComparison(report);
  return JsonText(json, 2) + '\n';
}

}  // namespace atrest::campaign
