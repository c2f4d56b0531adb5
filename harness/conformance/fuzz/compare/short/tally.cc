#include "harness/conformance/fuzz/compare/short/tally.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "harness/conformance/runner/summary.h"
#include "harness/scenario/print.h"
#include "harness/scenario/verdict/enumeration.h"
#include "reference/base/assign.h"

namespace atrest::compare {
namespace {

std::string CountedHistories(size_t count) {
  return std::to_string(count) + (count == 1 ? " history" : " histories");
}

Result<std::string> SaveHistory(const DeviationGroup& group, const std::string& history,
                                const std::string& folder, env::FileSystem& files) {
  scenario::Scenario saved = group.example.scenario;
  saved.title += " (" + history + ")";
  const verdict::Finding& harm = *group.deviation.harm;
  if (std::ranges::count(saved.requirements, harm.requirement) == 0 && !harm.requirement.empty())
    saved.requirements.push_back(harm.requirement);
  if (group.deviation.expectation) {
    saved.expectations = {*group.deviation.expectation};
    saved.expectations.front().step = saved.steps[harm.step].label = "compared";
  }
  std::string name = history;
  std::erase_if(name, [](char c) { return c == ':' || c == ','; });
  std::ranges::replace(name, ' ', '-');
  std::string path = folder + "/" + name + ".json";
  for (int number = 2; files.Exists(path); ++number)
    path = folder + "/" + name + "-" + std::to_string(number) + ".json";
  ATREST_TRY(files.MakeDirectories(folder));
  ATREST_TRY(env::ReplaceWhole(files, path, AsBytes(scenario::PrintScenario(saved))));
  return path;
}

// A list matches the message, so that has the history but not the count, which the bound changes.
verdict::Finding FindingOfGroup(const DeviationGroup& group, const verdict::HistoryGroup& shown) {
  verdict::Finding finding = *group.deviation.harm;
  finding.seen = verdict::SeenOf(finding) + " (in " + CountedHistories(group.count) +
                 (group.count == 1 ? ": \"" : ", of which the shortest is \"") + shown.history +
                 "\")";
  finding.message = "after \"" + shown.history + "\": " + finding.message;
  finding.cause = "short histories: " + group.deviation.kind;
  return finding;
}

// New harm comes first, so that it is the trial's own failure.
int RankOfGroup(const DeviationGroup* group) {
  const auto& harm = group->deviation.harm;
  if (!harm) return 3;
  if (harm->suite != verdict::Suite::kConformance) return 2;
  return group->is_new_harm() ? 0 : 1;
}

void NoteWhatWasNotTried(const TrialTally& tally, verdict::Verdict& verdict) {
  const bool has_failed = verdict.kind == verdict::Kind::kFail;
  verdict::Verdict ending = tally.ending.value_or(verdict::Verdict());
  if (!tally.ending && tally.tried < tally.histories) {
    ending.kind = verdict::Kind::kUndecided;
    ending.primary.message = CountedHistories(tally.histories - tally.tried) +
                             " could not be tried: " + tally.why_untried;
  } else if (!tally.ending && tally.histories == 0) {
    ending.kind = verdict::Kind::kSkipped;
    ending.obstacle = verdict::Obstacle::kUnimplemented;
    ending.primary.message = "unimplemented: " + tally.why_unsupported;
  } else if (!tally.ending && !tally.has_read_back) {
    ending.kind = verdict::Kind::kUndecided;
    ending.primary.message =
        "neither store has delivered a message that was stored before a restart";
  }
  if (ending.kind == verdict::Kind::kPass) return;
  if (has_failed && verdict.primary.known.empty())
    return verdict.unchecked.push_back("Not every history was tried: " + ending.primary.message);
  if (has_failed) verdict.findings.push_back(verdict.primary);
  verdict.kind = ending.kind;
  verdict.primary = {.message = ending.primary.message};
  verdict.obstacle = ending.obstacle;
  verdict.feature = ending.feature;
  verdict.has_refused_conversion = ending.has_refused_conversion;
}

}  // namespace

void TrialTally::Add(const ShortHistory& history, const HistoryAssessment& assessment,
                     bool is_disturbed) {
  constexpr size_t kAllHarmMax = 20'000;
  for (const Deviation& deviation : assessment.deviations) {
    auto group = std::ranges::find_if(
        groups, [&](const DeviationGroup& it) { return it.deviation.kind == deviation.kind; });
    if (group == groups.end()) group = groups.insert(group, {history, deviation});
    if (group->count == 0 || history.steps.size() < group->shortest.steps.size())
      *group = {history, deviation, assessment, group->count, group->is_undisturbed};
    ++group->count;
    group->is_undisturbed = group->is_undisturbed || !is_disturbed;
    if (deviation.harm && all_harm.size() < kAllHarmMax) all_harm.push_back(*deviation.harm);
  }
}

void TrialTally::End(verdict::Kind kind, const std::string& why) {
  ending.emplace().kind = kind;
  ending->primary.message = why;
}

verdict::Verdict VerdictOfTally(const Trial& trial, const TrialTally& tally,
                                const Vocabulary& words, const TallyReport& report,
                                env::FileSystem& files) {
  verdict::Verdict verdict;
  verdict.scenario = trial.head.id;
  verdict.title = trial.head.title;
  verdict.requirements = trial.head.requirements;
  verdict.replay = report.command + report.target_arguments;
  verdict.survey = tally.all_harm;
  verdict::Enumeration enumeration{report.depth, tally.histories, tally.tried, {}, report.seconds};
  for (const auto& [phase, seconds] : report.seconds) verdict.seconds += seconds;
  std::vector<const DeviationGroup*> groups;
  groups.reserve(tally.groups.size());
  for (const DeviationGroup& group : tally.groups) groups.push_back(&group);
  std::ranges::stable_sort(groups, {}, RankOfGroup);
  const std::string folder = report.keep + "/" + trial.head.id;
  Status saved = report.keep.empty() ? Status() : files.RemoveAll(folder);
  for (const DeviationGroup* group : groups) {
    const auto& harm = group->deviation.harm;
    verdict::HistoryGroup& shown = enumeration.groups.emplace_back(
        verdict::HistoryGroup{group->deviation.summary, Describe(group->shortest, words),
                              group->count, harm.has_value()});
    if (!harm) continue;
    shown.defect = harm->defect;
    if (!report.keep.empty() && saved.ok()) {
      const auto path = SaveHistory(*group, shown.history, folder, files);
      saved = path.status();
      if (path.ok()) shown.file = path.value();
    }
    if (verdict.kind == verdict::Kind::kFail || harm->suite != verdict::Suite::kConformance) {
      verdict.findings.push_back(FindingOfGroup(*group, shown));
      continue;
    }
    verdict.kind = verdict::Kind::kFail;
    verdict.primary = FindingOfGroup(*group, shown);
    verdict.trace = group->example.verdict.trace;
    verdict.trace.resize(std::min(verdict.trace.size(), harm->step + 1));
    if (!shown.file.empty())
      verdict.replay = "atrest replay " + runner::Quoted(shown.file) + report.target_arguments;
  }
  if (!saved.ok()) verdict.unchecked.push_back("The histories were not saved: " + saved.message());
  NoteWhatWasNotTried(tally, verdict);
  if (verdict.kind != verdict::Kind::kSkipped)
    verdict.enumeration = std::make_shared<const verdict::Enumeration>(std::move(enumeration));
  return verdict;
}

}  // namespace atrest::compare
