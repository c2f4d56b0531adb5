#include "harness/conformance/decide/policy/category_needs.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/cases/suite/glob.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/conformance/decide/policy/undeclared_evidence.h"
#include "harness/scenario/verdict/known_race.h"
#include "harness/scenario/verdict/skip_reasons.h"

namespace atrest::policy {
namespace {

using GapCause = EvidenceGap::Why;

// In these two functions, the text of a gap is only its reason.
std::optional<EvidenceGap> GapOfVerdict(const verdict::Verdict& verdict) {
  if (verdict.has_refused_conversion)
    return EvidenceGap{GapCause::kUnsupported,
                       "the store refuses to open its plaintext files with a key"};
  if (verdict::IsPass(verdict)) return std::nullopt;
  if (verdict.kind != verdict::Kind::kSkipped)
    return EvidenceGap{GapCause::kNotPassed, verdict.scenario + " did not pass"};
  // The last note of an inconclusive experiment has its reason.
  const bool is_of_experiment =
      verdict.primary.oracle == verdict::Oracle::kExperiment && !verdict.unchecked.empty();
  std::string reason = is_of_experiment ? verdict.unchecked.back() : verdict.primary.message;
  if (reason.starts_with(verdict::kUnimplemented))
    reason.erase(0, sizeof verdict::kUnimplemented - 1);
  if (reason.ends_with('.')) reason.pop_back();
  const bool is_lacking = verdict.obstacle == verdict::Obstacle::kMissingFeature ||
                          verdict.obstacle == verdict::Obstacle::kUnimplemented;
  return EvidenceGap{is_lacking ? GapCause::kUnsupported : GapCause::kNotObservable, reason};
}

std::optional<EvidenceGap> GapOfScenarios(const std::vector<std::string>& ids,
                                          const std::vector<verdict::Verdict>& verdicts) {
  std::vector<EvidenceGap> gaps;
  bool has_some = false;
  for (const verdict::Verdict& verdict : verdicts) {
    if (!std::ranges::contains(ids, suite::OriginalOf(verdict.scenario))) continue;
    const auto gap = GapOfVerdict(verdict);
    if (gap) gaps.push_back(*gap);
    has_some = has_some || !gap;
  }
  for (const std::string& id : ids) {
    if (std::ranges::contains(verdicts, id, &verdict::Verdict::scenario)) continue;
    gaps.push_back({GapCause::kNotRun,
                    suite::IsWorkload(id) ? "only a whole run with --ci has all the crash workloads"
                                          : id + " was not run"});
  }
  if (gaps.empty()) return std::nullopt;
  EvidenceGap gap = *std::ranges::min_element(gaps, {}, &EvidenceGap::why);
  gap.has_some = has_some;
  return gap;
}

// A compatibility scenario proves nothing, because it also passes by reproducing a weakness.
std::optional<EvidenceGap> GapOfAny(const std::vector<std::string>& patterns,
                                    const std::vector<verdict::Verdict>& verdicts) {
  EvidenceGap gap{GapCause::kNotRun, "none of its scenarios was run"};
  bool has_passed = false;
  for (const verdict::Verdict& verdict : verdicts) {
    const std::string id = suite::LineageOf(verdict.scenario).back();
    const auto matches = [&](const std::string& it) { return suite::MatchesGlob(it, id); };
    if (verdict.suite == verdict::Suite::kCompatibility || std::ranges::none_of(patterns, matches))
      continue;
    auto own = GapOfVerdict(verdict);
    if (verdict::IsFailure(verdict)) return own;
    has_passed = has_passed || !own;
    if (own && own->why < gap.why) gap = *own;
  }
  return has_passed ? std::nullopt : std::optional(gap);
}

// JetStream's own needs show that a node catches up, whatever the format.
bool LacksSighting(const suite::CategoryNeed& need, const verdict::RunSummary& summary) {
  const auto has_it = [&](const verdict::Verdict& verdict) {
    return verdict::IsPass(verdict) && verdict.sightings.contains(need.sighting);
  };
  const bool applies = summary.evidence == verdict::Evidence::kOwnFormat ||
                       (summary.has_own_format && need.sighting == verdict::kCipherSighting);
  return !need.sighting.empty() && applies && std::ranges::none_of(summary.verdicts, has_it);
}

// A run that has left out a part of the category says so already.
void AddMissingSightings(const suite::ScorecardRow& category, const verdict::RunSummary& summary,
                         CategorySupport& support) {
  const bool is_partial = summary.evidence == verdict::Evidence::kOwnFormat &&
                          std::ranges::contains(support.gaps, GapCause::kNotRun, &EvidenceGap::why);
  if (!support.has_some || is_partial) return;
  for (const suite::CategoryNeed& need : category.needs) {
    if (!LacksSighting(need, summary)) continue;
    support.gaps.push_back(
        {GapCause::kNotObservable, "There is no evidence that " + need.what + ". " + need.advice});
  }
}

}  // namespace

std::optional<EvidenceGap> GapIn(const suite::CategoryNeed& need,
                                 const std::vector<verdict::Verdict>& verdicts) {
  const auto first = need.scenarios.empty() ? verdicts.end()
                                            : std::ranges::find(verdicts, need.scenarios.front(),
                                                                &verdict::Verdict::scenario);
  const bool is_replaced =
      !need.otherwise.empty() && first != verdicts.end() && first->is_for_other_server;
  auto gap = !need.any.empty()
                 ? GapOfAny(need.any, verdicts)
                 : GapOfScenarios(is_replaced ? need.otherwise : need.scenarios, verdicts);
  if (is_replaced && gap && gap->why == GapCause::kUnsupported)
    gap->text = "the store has only one cipher";
  if (!gap && need.needs_log && std::ranges::none_of(verdicts, &verdict::Verdict::has_log))
    gap = {GapCause::kNotObservable, "the store logs nothing when it starts or stores a message"};
  if (!gap) return gap;
  gap->text = "There is no evidence that " + need.what + ": " + gap->text + ".";
  if (gap->why <= GapCause::kNotObservable && !need.advice.empty()) gap->text += " " + need.advice;
  return gap;
}

CategorySupport SupportOf(size_t category, const suite::ScorecardRules& rules,
                          const verdict::RunSummary& summary) {
  CategorySupport support;
  for (const suite::CategoryNeed& need : rules.rows[category].needs) {
    if (need.target != summary.evidence || !need.sighting.empty()) continue;
    const auto gap = GapIn(need, summary.verdicts);
    if (gap) support.gaps.push_back(*gap);
    support.has_some = support.has_some || !gap || gap->has_some;
  }
  if (support.gaps.empty() && !support.has_some)
    return UndeclaredSupportOf(category, rules, summary);
  AddMissingSightings(rules.rows[category], summary, support);
  std::ranges::stable_sort(support.gaps, {}, &EvidenceGap::why);
  // The disk oracle checks a known format in every scenario, so there a sample holds so far.
  const bool is_sample = summary.evidence != verdict::Evidence::kOwnFormat && support.has_some &&
                         !support.gaps.empty() && support.gaps.front().why == GapCause::kNotRun;
  // An interrupted run may lack some variants of a scenario.
  support.is_shown = (support.gaps.empty() || is_sample) && summary.interrupted == 0;
  return support;
}

}  // namespace atrest::policy
