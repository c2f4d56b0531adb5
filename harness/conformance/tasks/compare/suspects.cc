#include "harness/conformance/tasks/compare/suspects.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/cases/rounds/settling.h"
#include "harness/scenario/kinds.h"

namespace atrest::compare {
namespace {

// The steps of these histories up to the difference, whose index then is one of the result.
Case PartUpTo(const Case& whole, const std::set<std::string>& histories, Difference& difference) {
  Case part = PartOfRound(whole, histories, difference.step);
  part.shows = {};
  part.scenario.attempts = 1;
  difference.step = part.scenario.steps.size() - 1;
  if (difference.needs_read)
    part.scenario.steps.push_back({"", scenario::Read{difference.history}});
  return part;
}

Suspect SuspectIn(const Case& whole, const std::set<std::string>& histories, Difference difference,
                  bool is_end) {
  const size_t step = difference.step;
  const Case part = PartUpTo(whole, histories, difference);
  return {PrintCase(part),
          std::move(difference),
          whole.seed,
          whole.is_dense,
          is_end,
          whole.is_dense ? HistoriesOf(part) : std::set<std::string>(),
          step};
}

}  // namespace

// What only the baseline does wrong fails nothing, so it need not be hunted. Stock servers have
// races, so a known defect must recur, and so must a loss that differs only in its size.
policy::Gravity GravityOf(const Suspect& suspect, bool has_baseline) {
  using enum policy::Gravity;
  const Fault& fault = suspect.difference.fault;
  if (suspect.is_end && !suspect.is_dense) return kResult;
  if (fault.kind.empty() || (has_baseline && fault.side == 0)) return kAnswer;
  const policy::Blame& blame = suspect.difference.blames[fault.side];
  const bool is_known = blame.is_on_record && !blame.defects.empty();
  const bool is_shared = fault.tolerated > 0 && fault.kind != kExposure;
  return fault.is_harm && !is_known && !is_shared ? kHarm : kFault;
}

std::string CauseOf(const Difference& difference) {
  const Fault& fault = difference.fault;
  return fault.kind.empty() ? difference.kind
                            : fault.kind + " of side " + std::to_string(fault.side);
}

size_t WrongSideOf(const Difference& difference, bool has_baseline) {
  const policy::Blames& blames = difference.blames;
  if (has_baseline) return policy::IsImprovement({blames, {.has_baseline = true}}) ? 0 : 1;
  if (!difference.fault.kind.empty()) return difference.fault.side;
  return !blames[0].finding.empty() && blames[1].finding.empty() ? 0 : 1;
}

Symptom SymptomOf(const Difference& difference, bool has_baseline) {
  const Fault& fault = difference.fault;
  const size_t wrong = WrongSideOf(difference, has_baseline);
  if (!fault.kind.empty() && fault.kind != kMissingMessages && fault.side == wrong)
    return {fault.kind, fault.stream, fault.tolerated};
  const std::string& right = difference.values[1 - wrong];
  if (right.empty() || difference.values[0] == difference.values[1]) return {.needs_both = true};
  return {.field = difference.mismatch.field,
          .value = right,
          .step = difference.step,
          .part = difference.part,
          .has_records = difference.has_records};
}

std::vector<Suspect> SuspectsOf(const Case& performed, const PairOutcome& outcome,
                                bool has_baseline) {
  const std::set<std::string> all = HistoriesOf(performed);
  std::vector<Suspect> suspects;
  const auto add = [&](const Difference& difference, bool is_end) {
    const std::string& history = difference.history;
    suspects.push_back(
        SuspectIn(performed, history.empty() ? all : std::set{history}, difference, is_end));
    suspects.back().gravity = GravityOf(suspects.back(), has_baseline);
  };
  if (outcome.difference) add(*outcome.difference, /*is_end=*/true);
  if (outcome.difference && !performed.is_dense) return suspects;
  std::map<std::string, size_t> counts;
  for (const Difference& difference : outcome.others) ++counts[difference.kind];
  std::set<std::string> explained;
  std::set<std::pair<std::string, size_t>> harmed;
  for (const Difference& difference : outcome.others) {
    const Fault& fault = difference.fault;
    const bool is_new_harm =
        fault.is_harm && harmed.emplace(difference.history + "/" + fault.kind, fault.side).second;
    if (is_new_harm || (!fault.is_harm && !explained.contains(difference.history)))
      add(difference, /*is_end=*/false);
    if (fault.is_harm || (performed.is_dense && 2 * counts[difference.kind] < all.size()))
      explained.insert(difference.history);
  }
  return suspects;
}

std::optional<Difference> Recurring(const Difference& sought, const PairOutcome& outcome) {
  const auto repeats = [&](const Difference& it) {
    if (sought.fault.kind.empty()) return it.kind == sought.kind;
    return it.fault.kind == sought.fault.kind && it.fault.side == sought.fault.side;
  };
  const auto found = std::ranges::find_if(outcome.others, repeats);
  if (found != outcome.others.end()) return *found;
  return outcome.difference && repeats(*outcome.difference) ? outcome.difference : std::nullopt;
}

Suspect WithHistories(const Suspect& suspect, const Case& round,
                      const std::set<std::string>& histories) {
  Difference difference = suspect.difference;
  difference.step = suspect.step_in_round;
  Suspect other = SuspectIn(round, histories, difference, suspect.is_end);
  other.gravity = suspect.gravity;
  return other;
}

std::vector<Suspect> ShrunkCases(const Suspect& suspect, const Case& one, const Pair& pair,
                                 const shrink::Limits& limits) {
  // What is dropped moves the later starts, so stores are exchanged before all of them or none.
  bool exchanges = false;
  const auto case_of = [&](const scenario::Scenario& scenario) {
    return Case{scenario, one.seed, exchanges ? LaterStartsOf(scenario) : std::set<size_t>(),
                one.is_dense};
  };
  Difference latest;
  const auto differs = [&](const scenario::Scenario& smaller) -> std::optional<size_t> {
    if (!(one.is_dense ? KeepsWholeWaits(smaller) : IsUnequivocal(smaller))) return std::nullopt;
    const auto seen = Recurring(suspect.difference, RunPair(case_of(smaller), pair));
    if (!seen) return std::nullopt;
    latest = *seen;
    return seen->step;
  };
  exchanges = !one.exchanges.empty() && !differs(one.scenario);
  // A dense history spends most of its time in waits, which few differences need.
  scenario::Scenario first = one.scenario;
  const auto is_wait = [](const auto& step) { return scenario::Is<scenario::Wait>(step.action); };
  if (one.is_dense && std::erase_if(first.steps, is_wait) > 0) {
    size_t tries = 0;
    while (tries < limits.confirm_of && !differs(first)) ++tries;
    if (tries == limits.confirm_of) first = one.scenario;
  }
  std::vector<std::pair<scenario::Scenario, Difference>> stages;
  shrink::Minimise(first, {first.suite, "difference", {}, "", ""}, differs, limits,
                   [&](const auto& better) { stages.emplace_back(better.scenario, latest); });
  std::vector<Suspect> cases;
  for (size_t count = stages.size(); count > 0; count /= 2) {
    const auto& [scenario, difference] = stages[count - 1];
    const Case smaller = case_of(scenario);
    cases.push_back(SuspectIn(smaller, HistoriesOf(smaller), difference, suspect.is_end));
  }
  return cases;
}

}  // namespace atrest::compare
