#include "harness/conformance/report/short_histories.h"

#include <format>
#include <set>
#include <tuple>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/report/console_text.h"
#include "harness/scenario/verdict/skip_reasons.h"

namespace atrest::report {
namespace {

std::string TextOfEffects(const verdict::Effects& effects) {
  std::string text;
  if (!effects.steps.empty()) text = ", and " + std::to_string(effects.effective) + " took effect";
  std::vector<std::string> untried;
  for (const auto& [name, step] : effects.steps) {
    if (step.taken == 0) untried.push_back(name);
    if (step.taken == 0 || step.effective > 0) continue;
    const bool is_hidden = step.unconfirmed > 0;
    text.append(is_hidden ? "; it is not confirmed that the step " : "; the step ").append(name);
    text.append(is_hidden ? " " : " never ").append(step.effect);
  }
  if (!untried.empty()) text += "; they do not test " + Join(untried);
  if (effects.left_out == 0) return text;
  return text + "; the target cannot perform " + std::to_string(effects.left_out) + " more (" +
         effects.why_left_out + ")";
}

std::string TextOfPairs(const verdict::Pairs& pairs, const std::string& shortest) {
  if (pairs.histories == 0) return "";
  size_t all = pairs.covered;
  for (const auto& [reason, alike] : pairs.uncovered) all += alike.count;
  return "; they include every sequence " + shortest + ", and cover " +
         std::to_string(pairs.covered) + " of " + Counted(all, "pair") +
         " of settings, operations and the change";
}

std::string ReasonToSkip(const verdict::Verdict& verdict) {
  const std::string& message = verdict.primary.message;
  return message.starts_with(verdict::kUnimplemented)
             ? message.substr(sizeof verdict::kUnimplemented - 1)
             : message;
}

// The reason, if a known defect has cost the test most of its pairs, and otherwise "".
std::string ReasonForEarlyEnd(const verdict::Verdict& verdict) {
  const verdict::Pairs& pairs = verdict.enumeration->pairs;
  for (const verdict::HistoryGroup& group : verdict.enumeration->groups) {
    const auto lost = pairs.uncovered.find(verdict::KeepsClusterFromStarting(group.defect));
    if (lost != pairs.uncovered.end() && lost->second.count > pairs.covered) return lost->first;
  }
  return "";
}

}  // namespace

std::string RowBound::Text() const {
  const std::string count = std::to_string(histories);
  std::string text = "no operation sequence was tried";
  if (histories > 0) {
    const std::string shortest = "of up to " + Counted(depth, "step");
    text =
        (tried == histories ? "all " + count : "only " + std::to_string(tried) + " of " + count) +
        " operation sequences " + (pairs.histories == 0 ? shortest + " " : "") + "were tried" +
        TextOfEffects(effects) + TextOfPairs(pairs, shortest);
  }
  std::map<std::string, std::vector<std::string>> by_reason;
  for (const auto& [test, reason] : skipped) by_reason[reason].push_back(test);
  for (const auto& [reason, tests] : by_reason) {
    text.append("; " + Join(tests)).append(tests.size() == 1 ? " was" : " were");
    text.append(" skipped (" + reason + ")");
  }
  for (const auto& [test, reason] : ended)
    text += std::format("; {} ended early ({})", test, reason);
  return text;
}

std::optional<RowBound> BoundOfCategory(size_t category, const verdict::RunSummary& summary,
                                        const suite::ScorecardRules& rules) {
  const verdict::Enumeration* least = nullptr;
  std::map<std::string, verdict::StepCounts> steps;
  std::map<std::string, std::string> skipped;
  std::map<std::string, std::string> ended;
  std::tuple<bool, size_t, size_t> least_reach;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    if (!suite::IsEnumeration(verdict.scenario) ||
        rules.RowOfScenario(verdict.scenario, verdict.requirements) != category)
      continue;
    if (verdict.kind == verdict::Kind::kSkipped &&
        verdict.obstacle != verdict::Obstacle::kMissingFeature)
      skipped[verdict.scenario] = ReasonToSkip(verdict);
    if (!verdict.enumeration) continue;
    const verdict::Enumeration& test = *verdict.enumeration;
    const std::string reason = ReasonForEarlyEnd(verdict);
    if (!reason.empty()) ended[verdict.scenario] = reason;
    const std::tuple reach(!reason.empty(), test.tried, test.effects.effective);
    if (least == nullptr || reach < least_reach) {
      least = &test;
      least_reach = reach;
    }
    for (const auto& [name, own] : test.effects.steps) {
      verdict::StepCounts& sum = steps[name];
      sum = {own.effect, sum.taken + own.taken, sum.effective + own.effective,
             sum.unconfirmed + own.unconfirmed};
    }
  }
  if (least == nullptr && skipped.empty()) return std::nullopt;
  RowBound bound;
  if (least != nullptr)
    bound = {least->depth, least->histories, least->tried, least->effects, least->pairs};
  bound.effects.steps = std::move(steps);
  bound.skipped = std::move(skipped);
  bound.ended = std::move(ended);
  return bound;
}

std::vector<std::string> TwinNotices(const verdict::RunSummary& summary) {
  constexpr size_t kShownMax = 2;
  constexpr size_t kSummaryMax = 160;
  std::vector<std::string> notices;
  std::set<std::string> kinds;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    if (!verdict.enumeration) continue;
    for (const verdict::HistoryGroup& group : verdict.enumeration->groups) {
      if (group.is_harm || !kinds.insert(group.summary).second || kinds.size() > kShownMax)
        continue;
      notices.push_back(
          "In " + verdict.scenario + ", \"" + group.history + "\"" +
          (group.count > 1 ? " and " + std::to_string(group.count - 1) + " more" : "") +
          " differed harmlessly from the control: " + Shortened(group.summary, kSummaryMax) + ".");
    }
  }
  if (kinds.size() > kShownMax) {
    notices.back() += " The JSON and HTML reports have " +
                      Counted(kinds.size() - kShownMax, "further such difference") + ".";
  }
  return notices;
}

}  // namespace atrest::report
