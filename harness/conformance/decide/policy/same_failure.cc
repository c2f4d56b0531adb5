#include "harness/conformance/decide/policy/same_failure.h"

#include <algorithm>
#include <functional>
#include <ranges>
#include <set>
#include <utility>

#include "harness/base/text.h"
#include "harness/scenario/history_facts.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/identity.h"
#include "harness/scenario/verdict/stable_text.h"

namespace atrest::policy {
namespace {

using verdict::Bound;
using verdict::Effect;
using verdict::Finding;
using verdict::Impact;

// Harm that is within one of these bounds is smaller, although its sequences are the same.
constexpr Bound kMildBounds[] = {Bound::kOneNode, Bound::kSomeNodes, Bound::kOnce,
                                 Bound::kBlocksKept, Bound::kDamagedFiles};

bool HasKnownExtent(const Impact& impact) {
  return !impact.sequences.empty() || impact.effect == Effect::kStreamLost ||
         impact.effect == Effect::kConsumerLost || impact.effect == Effect::kStreamUnavailable;
}

bool IsNoMilder(const Impact& other, const Impact& impact) {
  return std::ranges::all_of(kMildBounds, [&](Bound bound) {
    return impact.bounds.contains(bound) || !other.bounds.contains(bound);
  });
}

bool IsNoLarger(const Impact& impact, const Impact& other) {
  return std::ranges::includes(other.sequences, impact.sequences) && IsNoMilder(other, impact);
}

bool NeedsWorseCrash(const Finding& other, const Finding& finding) {
  return finding.crash && other.crash && other.crash->model > finding.crash->model;
}

// One request has many states, so one that differs in its trigger and in the warning that the
// server logs has another bug behind it.
bool HasOtherCause(const Finding& other, const Finding& finding) {
  return finding.crash && other.crash && verdict::HasEffect(finding) && !finding.evidence.empty() &&
         other.evidence != finding.evidence && other.trigger != finding.trigger;
}

bool IsSameKindOfHarm(const Finding& finding, const Impact& impact, const Finding& other,
                      const Impact& seen) {
  if (seen.effect != impact.effect || !IsNoMilder(seen, impact) ||
      verdict::StableText(seen.consumer) != verdict::StableText(impact.consumer))
    return false;
  if (impact.effect == Effect::kNone && !verdict::HasEffect(finding))
    return IdentityOf(other) == IdentityOf(finding);
  return HasKnownExtent(impact) || verdict::IsLoss(impact) || other.symptom == finding.symptom;
}

size_t SizeOfHarm(const Finding& finding, const Impact& impact,
                  const std::vector<const Finding*>& all) {
  std::set<uint64_t> sequences;
  size_t least = 0;
  for (const Finding* other : all) {
    for (const Impact& seen : other->impacts) {
      // The trials of one step differ in the damage that they do.
      if (seen.stream != impact.stream || NeedsWorseCrash(*other, finding) ||
          (!finding.crash && seen.facts != impact.facts))
        continue;
      const bool is_gone = seen.effect == Effect::kStreamLost && other->step <= finding.step;
      if (is_gone && !finding.crash && impact.effect != seen.effect && verdict::IsLoss(impact))
        return SIZE_MAX;
      if (!IsSameKindOfHarm(finding, impact, *other, seen)) continue;
      least = 1;
      sequences.insert(seen.sequences.begin(), seen.sequences.end());
    }
  }
  return std::max(least, sequences.size());
}

bool TakesMessages(const Impact& impact) {
  return impact.effect == Effect::kStreamLost || impact.effect == Effect::kMessagesLost;
}

// Whether reports show `reported` in the place of what the survey has `seen`.
bool Represents(const Finding& reported, const Finding& seen) {
  if (reported.crash && seen.crash) return reported.crash->group == seen.crash->group;
  if (verdict::HarmOf(seen) == verdict::Harm::kExposure)
    return reported.requirement == seen.requirement;
  return reported.oracle != verdict::Oracle::kDisk ||
         verdict::HarmOf(reported) != verdict::Harm::kExposure;
}

// Two losses of the same messages are compared by their steps instead.
bool Includes(const Impact& loss, const Impact& part) {
  if (loss.stream.empty() || loss.stream != part.stream || !IsNoMilder(loss, part)) return false;
  if (loss.effect == Effect::kConsumerLost)
    return !part.consumer.empty() && loss.consumer == part.consumer;
  if (loss.effect != Effect::kMessagesLost) return loss.effect == Effect::kStreamLost;
  return part.effect == Effect::kMessagesBack && !part.sequences.empty() &&
         std::ranges::includes(loss.sequences, part.sequences);
}

// Whether the crash that has cost `finding` only a part of a stream costs `other` all of it.
bool IsPartOfLostStream(const Finding& finding, const Impact& part, const Finding& other,
                        const Impact& loss) {
  return other.crash && other.step == finding.step && other.trigger == finding.trigger &&
         !NeedsWorseCrash(other, finding) && loss.effect == Effect::kStreamLost &&
         part.effect != Effect::kStreamLost && verdict::IsLoss(part) &&
         loss.stream == part.stream && IsNoMilder(loss, part);
}

}  // namespace

// An exposure may reach further than what was lost, unless the bound of a known defect limits it.
bool FailureComparison::IsAboutEarlierLoss(const Finding& finding) const {
  const bool is_new_exposure =
      verdict::HarmOf(finding) == verdict::Harm::kExposure && finding.known.empty();
  if (is_new_exposure || verdict::IsPanic(finding)) return false;
  if (finding.crash) {
    const auto is_in_greater = [&](const Impact& part) {
      return std::ranges::any_of(other_parts_ | std::views::values, [&](const Part& loss) {
        return loss.impact != nullptr &&
               IsPartOfLostStream(finding, part, *loss.finding, *loss.impact);
      });
    };
    return !finding.impacts.empty() && std::ranges::all_of(finding.impacts, is_in_greater);
  }
  // Clients notice a loss later than the files show it, but before the next change.
  size_t last_step = finding.step;
  if (finding.oracle == verdict::Oracle::kDisk && !verdict::HasEffect(finding)) {
    const auto change = other_.changes.upper_bound(finding.step + 1);
    last_step = change == other_.changes.end() ? SIZE_MAX : *change - 2;
  }
  const auto is_lost = [&](const Impact& part) {
    return std::ranges::any_of(other_parts_, [&](const Parts::value_type& entry) {
      const auto& [loss, impact] = entry.second;
      if (impact == nullptr || loss->crash || loss->is_layout || !Includes(*impact, part))
        return false;
      // An experiment has a store of its own for each step and each kind of damage.
      if (finding.oracle == verdict::Oracle::kExperiment ||
          loss->oracle == verdict::Oracle::kExperiment)
        return loss->oracle == finding.oracle && loss->step == finding.step &&
               impact->facts == part.facts;
      return loss->step <= last_step;
    });
  };
  if (finding.impacts.empty()) return is_lost(scenario::OwnerOfFile(finding.file));
  return std::ranges::all_of(finding.impacts, is_lost);
}

FailureComparison::FailureComparison(const verdict::Verdict& own, const verdict::Verdict& other)
    : own_(own), other_(other), own_parts_(PartsOf(own)), other_parts_(PartsOf(other)) {
  const std::vector<Failure> reported = FailuresOf(own);
  for (const Finding& seen : own.survey) {
    const auto is_it = [&](const Failure& failure) {
      const Finding& finding = failure.finding();
      return finding.step == seen.step && finding.impacts == seen.impacts &&
             IsSameHarm(finding, seen);
    };
    if (std::ranges::none_of(reported, is_it) && !seen.is_layout && !IsInOther(seen) &&
        !IsAboutEarlierLoss(seen))
      excess_.push_back(&seen);
  }
}

FailureComparison::Parts FailureComparison::PartsOf(const Finding& finding) {
  if (finding.impacts.empty()) return {{IdentityOf(finding), Part{&finding, nullptr}}};
  Parts parts;
  for (const Impact& impact : finding.impacts) {
    std::string key = verdict::NameIn(verdict::kEffects, impact.effect);
    key += '\n' + impact.stream + '\n' + verdict::StableText(impact.consumer) + '\n';
    // The trials of one step differ in the damage that they do.
    if (!finding.crash) key += Join(impact.facts);
    if (impact.effect == Effect::kNone && verdict::HasEffect(finding)) {
      key += finding.symptom;  // The other impacts give the extent.
    } else if (!HasKnownExtent(impact)) {
      key += IdentityOf(finding);
    }
    parts.emplace(std::move(key), Part{&finding, &impact});
  }
  return parts;
}

FailureComparison::Parts FailureComparison::PartsOf(const verdict::Verdict& verdict) {
  Parts parts;
  for (const Failure& failure : FailuresOf(verdict)) parts.merge(PartsOf(failure.finding()));
  for (const Finding& seen : verdict.survey) parts.merge(PartsOf(seen));
  return parts;
}

std::vector<size_t> FailureComparison::StepsThatShow(const Parts::value_type& sought,
                                                     const Parts& parts) {
  const auto& [finding, impact] = sought.second;
  std::vector<size_t> steps;
  for (auto [at, end] = parts.equal_range(sought.first); at != end; ++at) {
    const Part& part = at->second;
    if (!NeedsWorseCrash(*part.finding, *finding) && !HasOtherCause(*part.finding, *finding) &&
        (impact == nullptr || IsNoLarger(*impact, *part.impact)))
      steps.push_back(part.finding->step);
  }
  return steps;
}

bool FailureComparison::IsInOther(const Finding& finding) const {
  return std::ranges::all_of(PartsOf(finding), [&](const Parts::value_type& part) {
    const std::vector<size_t> steps = StepsThatShow(part, other_parts_);
    // The server's timers decide in which step a file is written.
    if (finding.oracle == verdict::Oracle::kDisk && !verdict::HasEffect(finding))
      return !steps.empty();
    if (!std::ranges::contains(steps, finding.step)) return false;
    // What was gone earlier says nothing about this step, unless each step has its own store.
    const bool has_own_store = finding.crash || finding.oracle == verdict::Oracle::kExperiment;
    return has_own_store ||
           std::ranges::min(steps) >= std::ranges::min(StepsThatShow(part, own_parts_));
  });
}

bool FailureComparison::Recurs(const Failure& failure) const {
  // Harm beyond a defect restates a finding of the survey.
  const Finding& finding = failure.finding();
  const auto seen = std::ranges::find_if(own_.survey, [&](const Finding& each) {
    return !finding.beyond_defect.empty() && each.check == finding.check &&
           each.step == finding.step && each.impacts == finding.impacts;
  });
  return IsInOther(seen == own_.survey.end() ? finding : *seen);
}

std::string FailureComparison::ExcessOf(const Failure& failure) const {
  const Finding& finding = failure.finding();
  if (own_.unobserved && !other_.unobserved) return own_.unobserved->why;
  const bool has_accepted_defect = !finding.beyond_defect.empty();
  for (const Finding* seen : excess_) {
    if (Represents(finding, *seen) && !(has_accepted_defect && !seen->defect.empty()))
      return seen->crash ? verdict::SeenOf(*seen) : seen->message;
  }
  return "";
}

std::vector<size_t> SizesOfHarm(const Finding& finding, const verdict::Verdict& verdict) {
  std::vector<const Finding*> all;
  for (const Failure& failure : FailuresOf(verdict)) all.push_back(&failure.finding());
  for (const Finding& seen : verdict.survey) all.push_back(&seen);
  const auto is_same = [&](const Finding* other) {
    return !NeedsWorseCrash(*other, finding) && IdentityOf(*other) == IdentityOf(finding);
  };
  if (finding.impacts.empty()) return {std::ranges::any_of(all, is_same) ? size_t{1} : size_t{0}};
  std::vector<size_t> sizes;
  sizes.reserve(finding.impacts.size());
  for (const Impact& impact : finding.impacts) sizes.push_back(SizeOfHarm(finding, impact, all));
  return sizes;
}

verdict::Verdict UpToNextChange(verdict::Verdict verdict, size_t step) {
  const auto change = verdict.changes.upper_bound(step + 1);
  const auto is_later = [&](const Finding& finding) {
    return change != verdict.changes.end() && !finding.crash && finding.step + 1 >= *change;
  };
  std::erase_if(verdict.findings, is_later);
  std::erase_if(verdict.survey, is_later);
  if (verdict::IsFailure(verdict) && is_later(verdict.primary)) {
    verdict.kind = verdict::Kind::kPass;
    verdict.primary = {};
  }
  return verdict;
}

bool FailureComparison::RecursInSize(const Finding& finding) const {
  return verdict::HarmOf(finding) != verdict::Harm::kExposure &&
         std::ranges::equal(SizesOfHarm(finding, own_), SizesOfHarm(finding, other_),
                            std::less_equal());
}

bool FailureComparison::CoversInSize(const Failure& failure) const {
  const Finding& finding = failure.finding();
  if (!failure.is_violation() || (own_.unobserved && !other_.unobserved)) return false;
  const auto recurs = [&](const Finding& it) { return RecursInSize(it) || LosesAsMany(it); };
  return recurs(finding) && std::ranges::all_of(excess_, [&](const Finding* seen) {
           return !Represents(finding, *seen) || recurs(*seen);
         });
}

bool FailureComparison::LosesAsMany(const Finding& finding) const {
  const auto is_matched = [&](const Impact& impact) {
    // Where the lost messages lay does not matter, but whether they can be recovered does.
    Impact anywhere = impact;
    anywhere.bounds.insert(Bound::kDamagedFiles);
    const auto lost_in = [&](const Parts& parts) {
      std::set<uint64_t> lost;
      for (const auto& [other, seen] : parts | std::views::values) {
        if (seen != nullptr && TakesMessages(*seen) && seen->stream == impact.stream &&
            IsNoMilder(*seen, anywhere) && !NeedsWorseCrash(*other, finding) &&
            (finding.crash ? other->step == finding.step : seen->facts == impact.facts))
          lost.insert_range(seen->sequences);
      }
      return lost.size();
    };
    const auto empties_stream = [&](const Part& part) {
      const Impact* const seen = part.impact;
      return seen != nullptr && seen->effect == Effect::kMessagesLost &&
             seen->stream == impact.stream && seen->facts == impact.facts &&
             seen->bounds.contains(Bound::kOldest) && seen->bounds.contains(Bound::kNewest) &&
             IsNoMilder(*seen, anywhere);
    };
    // The model does not list the messages of a lost stream.
    if (impact.effect == Effect::kStreamLost && impact.sequences.empty())
      return !finding.crash &&
             std::ranges::any_of(other_parts_ | std::views::values, empties_stream);
    return TakesMessages(impact) && !impact.sequences.empty() &&
           lost_in(other_parts_) >= std::max(lost_in(own_parts_), impact.sequences.size());
  };
  return !finding.impacts.empty() && std::ranges::all_of(finding.impacts, is_matched);
}

bool FailureComparison::HarmsAtSameCrash(const Finding& finding) const {
  if (!verdict::HasEffect(finding)) return RecursInSize(finding) || IsInOther(finding);
  return std::ranges::any_of(other_parts_ | std::views::values, [&](const Part& part) {
    const auto is_contained = [&](const Impact& impact) {
      return impact.stream == part.impact->stream &&
             (impact.effect == part.impact->effect || verdict::IsLoss(*part.impact));
    };
    const bool is_same_moment =
        part.finding->step == finding.step && !HasOtherCause(*part.finding, finding);
    if (!is_same_moment && (finding.trigger.empty() || part.finding->trigger != finding.trigger))
      return false;
    // A server that does not start, or that crashes, serves nothing.
    return part.impact == nullptr || part.impact->stream.empty()
               ? verdict::HarmOf(*part.finding) != verdict::Harm::kExposure
               : std::ranges::any_of(finding.impacts, is_contained);
  });
}

}  // namespace atrest::policy
