#include "harness/conformance/tasks/exhaustive/tally.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/decide/engine/parts.h"
#include "harness/conformance/oracles/peer/result_facts.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/verdict/missing_controls.h"
#include "harness/scenario/verdict/stable_text.h"

namespace atrest::enumeration {
namespace {

constexpr size_t kSurveyMax = 20'000;

std::string CountedHistories(size_t count) { return Counted(count, "history", "histories"); }

std::vector<std::string> NamesIn(const StoreBench& store) {
  std::vector<std::string> names;
  names.reserve(store.histories.size());
  for (const ShortHistory& history : store.histories) names.push_back(history.name);
  return names;
}

// A history that begins empty is simpler than any that needs a prelude, or pairs values.
size_t LengthOf(const ShortHistory& history, const Vocabulary& words) {
  constexpr size_t kLengthOfPrelude = 100;
  if (history.is_paired())
    return kLengthOfPrelude * (1 + history.values.size()) + history.steps.size();
  return history.steps.size() + (words.kinds[history.kind].prelude.empty() ? 0 : kLengthOfPrelude);
}

std::string DisturbanceOf(const ExhaustiveTestTally::Store& store, size_t history) {
  if (store.control.is_disturbed || store.changed.is_disturbed) return "the server was disturbed";
  const auto is_timed = [&](size_t step) { return store.bench.words.steps[step].is_timed; };
  const bool has_timer = history != StepOwner::kAll &&
                         std::ranges::any_of(store.bench.histories[history].steps, is_timed);
  return has_timer ? "the history depends on elapsed time" : "";
}

// New harm comes first, so that it is the test's own failure. That of the control is not its
// subject.
int RankOf(const std::optional<verdict::Finding>& harm) {
  if (!harm) return 5;
  if (harm->suite != verdict::Suite::kConformance) return 4;
  return (harm->known.empty() ? 0 : 2) + (harm->failed_case->is_of_control ? 1 : 0);
}

void AddPlace(const verdict::HistoryGroup& group, verdict::Finding& finding) {
  const verdict::FailedCase& failed = *finding.failed_case;
  const std::string control = failed.is_of_control ? verdict::kInControl : "";
  if (failed.subject.empty()) {
    finding.seen = verdict::SeenOf(finding) + " (" + control + "in " + group.history + ")";
    finding.message.insert(0, control + verdict::kInWholeStore);
    return;
  }
  finding.seen = verdict::SeenOf(finding) + " (" + control + "in " + CountedHistories(group.count) +
                 (group.count == 1 ? ": \"" : ", of which the shortest is \"") + group.history +
                 "\")";
  finding.message.insert(0, control + "after \"" + group.history + "\": ");
}

}  // namespace

std::string TextOfEnd(const CourseRecord& record) {
  const RecordedStep& last = *record.steps.back();
  const compare::Facts facts = compare::ResultFacts(/*is_jetstream=*/false).Of(last.seen.front());
  return std::string(scenario::KindOf(last.step->action).name) + ": " + facts.front().Shown();
}

std::string TextOfEnd(const CourseRecord& record, std::span<const ShortHistory> histories,
                      const Vocabulary& words) {
  const size_t owner = histories.size() == 1 ? 0 : record.steps.back()->owner.history;
  return (owner == StepOwner::kAll ? "" : "after \"" + Describe(histories[owner], words) + "\", ") +
         TextOfEnd(record);
}

void ExhaustiveTestTally::ReplaceLargerEnd(const std::string& end, const std::string& member) {
  std::erase_if(groups_, [&](const Group& larger) {
    return larger.end == end && std::ranges::contains(larger.failed.members, member);
  });
}

void ExhaustiveTestTally::Add(const Store& store, size_t history, const Deviation& deviation) {
  const StoreBench& bench = store.bench;
  const bool is_of_store = history == StepOwner::kAll;
  const bool is_of_control = deviation.harm && deviation.harm->failed_case->is_of_control;
  const CourseRecord& record = is_of_control ? store.control : store.changed;
  const bool is_end = deviation.harm && record.is_broken && deviation.step == record.steps.back();
  const std::string end = is_end ? verdict::StableText(TextOfEnd(record)) : "";
  if (is_end) ReplaceLargerEnd(end, bench.histories.front().name);
  // Each failed store has a group of its own, since only its own parts can replace it.
  auto group = std::ranges::find_if(groups_, [&](const Group& it) {
    return it.kind == deviation.kind && it.end.empty() && !is_of_store;
  });
  if (group == groups_.end()) group = groups_.insert(group, {deviation.kind});
  const std::string name = is_of_store ? "" : bench.histories[history].name;
  const size_t steps = is_of_store ? SIZE_MAX : LengthOf(bench.histories[history], bench.words);
  const size_t count = group->shown.count + 1;
  const bool is_elsewhere_too = group->failed.is_elsewhere_too ||
                                (count > 1 && !std::ranges::contains(group->failed.members, name));
  if (count == 1 || steps < group->steps) {
    group->shown = {deviation.summary,
                    is_of_store ? "a store of " + CountedHistories(bench.histories.size())
                                : Describe(bench.histories[history], bench.words)};
    group->steps = steps;
    group->harm = deviation.harm;
    group->end = is_of_store ? end : "";
    if (deviation.harm) group->failed = *deviation.harm->failed_case;
    group->failed.subject = name;
    group->failed.members = NamesIn(bench);
    group->failed.disturbance = DisturbanceOf(store, history);
    if (deviation.harm && saves_)
      group->failed.print = store.printer.For(record, deviation, group->shown.history);
  }
  group->shown.count = count;
  group->failed.is_elsewhere_too = is_elsewhere_too;
  group->is_undisturbed = group->is_undisturbed || DisturbanceOf(store, history).empty();
  if (!deviation.harm || is_of_store || survey_.size() == kSurveyMax) return;
  survey_.push_back(*deviation.harm);
  survey_.back().failed_case =
      std::make_shared<const verdict::FailedCase>(verdict::FailedCase{name});
}

void ExhaustiveTestTally::End(verdict::Kind kind, const std::string& why) {
  ending.emplace().kind = kind;
  ending->primary.message = why;
}

verdict::Verdict ExhaustiveTestTally::Ending(bool is_whole) const {
  verdict::Verdict verdict = ending.value_or(verdict::Verdict());
  if (ending) return verdict;
  if (tried < histories) {
    verdict.kind = has_hung ? verdict::Kind::kTimeout : verdict::Kind::kUndecided;
    verdict.primary.message =
        CountedHistories(histories - tried) + " could not be tried: " + why_untried;
  } else if (unmade_change) {
    verdict = *unmade_change;
  } else if (histories == 0) {
    verdict.kind = verdict::Kind::kSkipped;
    verdict.obstacle = verdict::Obstacle::kUnimplemented;
    verdict.primary.message = "unimplemented: " + why_unsupported;
  } else if (!has_read_back && is_whole) {
    verdict.kind = verdict::Kind::kUndecided;
    verdict.primary.message =
        "neither store has delivered a message that was stored before a restart";
  }
  return verdict;
}

verdict::Verdict ExhaustiveTestTally::Conclude(verdict::Enumeration enumeration,
                                               bool is_whole) const {
  verdict::Verdict verdict = Ending(is_whole);
  verdict.scenario = test_.head.id;
  verdict.title = test_.head.title;
  verdict.requirements = test_.head.requirements;
  verdict.survey = survey_;
  enumeration.histories = histories;
  enumeration.tried = tried;
  enumeration.effects = effects;
  enumeration.effects.why_left_out = why_unsupported;
  enumeration.pairs = pairs.Conclude();
  if (has_read_back && !has_control && !HasKey(test_.control.before)) {
    verdict.unchecked.emplace_back(HasKey(test_.changed.before) ? verdict::kSearchIsBlind
                                                                : verdict::kCopiesAreHidden);
  }
  verdict.unchecked.append_range(unrecorded);
  for (const auto& [phase, seconds] : enumeration.seconds) verdict.seconds += seconds;
  std::vector<Group> groups = groups_;
  std::ranges::stable_sort(groups, {}, [](const Group& it) { return RankOf(it.harm); });
  std::vector<verdict::Finding> violations;
  for (Group& group : groups) {
    verdict::HistoryGroup& shown = enumeration.groups.emplace_back(group.shown);
    if (!group.harm) continue;
    shown.is_harm = true;
    shown.defect = group.harm->defect;
    shown.cause = group.harm->cause;
    if (group.is_undisturbed) group.failed.disturbance.clear();
    verdict::Finding& finding = violations.emplace_back(*group.harm);
    finding.failed_case = std::make_shared<const verdict::FailedCase>(std::move(group.failed));
    // A leak is about encryption even without the change, so it stays in its categories.
    finding.is_without_change = finding.failed_case->is_of_control &&
                                scenario::IsOfJetstream(test_.head) &&
                                finding.oracle != verdict::Oracle::kDisk;
    AddPlace(shown, finding);
  }
  verdict = engine::WithViolations(std::move(verdict), std::move(violations));
  if (verdict.kind != verdict::Kind::kSkipped)
    verdict.enumeration = std::make_shared<const verdict::Enumeration>(std::move(enumeration));
  return verdict;
}

}  // namespace atrest::enumeration
