#include "harness/conformance/fuzz/compare/isolation.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "harness/conformance/fuzz/compare/dense/round.h"
#include "harness/conformance/fuzz/compare/settling.h"

namespace atrest::compare {
namespace {

constexpr size_t kExaminationsMax = 8;
constexpr size_t kExaminationsOfKindMax = 2;

// Any stream can make a server panic or stall, also in the step of another.
std::set<std::string> HistoriesBehind(const Case& round, const Difference& difference,
                                      const Pair& pair) {
  const auto shows = [&](const std::set<std::string>& histories) {
    return DifferenceIn(PartOfRound(round, histories, difference.step), pair, difference.kind)
        .has_value();
  };
  if (shows({difference.history})) return {difference.history};
  std::set<std::string> suspects = HistoriesOf(round);
  suspects.erase(difference.history);
  while (suspects.size() > 1) {
    const auto middle = std::next(suspects.begin(), std::ssize(suspects) / 2);
    std::set<std::string> halves[] = {{suspects.begin(), middle}, {middle, suspects.end()}};
    for (auto& half : halves) half.insert(difference.history);
    auto* const guilty = std::ranges::find_if(halves, shows);
    if (guilty == std::end(halves)) break;
    suspects = *guilty;
    suspects.erase(difference.history);
  }
  suspects.insert(difference.history);
  return suspects;
}

// A later difference of a history mostly follows from its first. So it is a suspect of its own only
// after those that at least half of the histories show. The rarest kinds come first.
std::vector<Difference> SuspectsAmong(const std::vector<Difference>& all, size_t histories) {
  std::map<std::string, size_t> counts;
  for (const Difference& difference : all) ++counts[difference.kind];
  std::vector<Difference> suspects;
  std::set<std::string> explained;
  for (const Difference& difference : all) {
    if (!explained.contains(difference.history)) suspects.push_back(difference);
    if (2 * counts[difference.kind] < histories) explained.insert(difference.history);
  }
  std::ranges::stable_sort(suspects, {}, [&](const Difference& it) { return counts[it.kind]; });
  return suspects;
}

}  // namespace

std::optional<Difference> DifferenceIn(const Case& one, const Pair& pair, const std::string& kind) {
  PairOutcome outcome = RunPair(one, pair);
  if (outcome.difference) outcome.others.push_back(*outcome.difference);
  const auto found = std::ranges::find(outcome.others, kind, &Difference::kind);
  return found == outcome.others.end() ? std::nullopt : std::optional(*found);
}

// The servers take turns at going first, because the second has more time for background work.
std::optional<Difference> SteadyDifference(const Case& one, const Pair& pair,
                                           const std::string& kind) {
  constexpr int kRepetitions = 4;
  constexpr int kMissesMax = 1;
  constexpr int kSelfComparisons = 2;
  std::optional<Difference> first;
  for (int shown = 0, missed = 0; shown < kRepetitions;) {
    const bool is_turned = shown % 2 == 1;
    auto seen = DifferenceIn(one, is_turned ? pair.Of(pair.right, pair.left) : pair, kind);
    if (seen && is_turned) std::swap(seen->mismatch.left, seen->mismatch.right);
    if (!first) first = seen;
    if (seen && first && seen->step == first->step && seen->mismatch.left == first->mismatch.left) {
      ++shown;
    } else if (++missed > kMissesMax) {
      return std::nullopt;
    }
  }
  for (int i = 0; i < kSelfComparisons; ++i) {
    if (DifferenceIn(one, pair.Of(pair.left, pair.left), kind)) return std::nullopt;
  }
  return first;
}

Isolation Isolate(const Case& performed, const PairOutcome& outcome, const Pair& pair,
                  const std::function<bool()>& is_late) {
  Isolation isolation;
  const auto examine = [&](const Difference& seen, bool is_of_server) {
    Case part = PartOfRound(
        performed, is_of_server ? HistoriesBehind(performed, seen, pair) : std::set{seen.history},
        seen.step);
    const std::optional<Difference> steady = SteadyDifference(part, pair, seen.kind);
    if (steady) isolation.steady.push_back({std::move(part), *steady});
    return steady.has_value();
  };
  if (performed.is_dense && outcome.difference) examine(*outcome.difference, /*is_of_server=*/true);
  std::vector<Difference>& unsteady = isolation.unsteady;
  std::map<std::string, size_t> tries;
  size_t examined = 0;
  for (const Difference& suspect :
       SuspectsAmong(outcome.others, performed.is_dense ? HistoriesOf(performed).size() : 1)) {
    if (++tries[suspect.kind] > kExaminationsOfKindMax) continue;
    if (++examined > kExaminationsMax || (examined > 1 && is_late())) {
      isolation.unexamined.push_back(suspect);
    } else if (examine(suspect, performed.is_dense && suspect.history.empty())) {
      tries[suspect.kind] = kExaminationsOfKindMax;
    } else {
      unsteady.push_back(suspect);
    }
  }
  if (!performed.is_dense || unsteady.empty()) return isolation;
  // A difference may need the other streams, as one in a shared cache does.
  const size_t last = std::ranges::max(unsteady, {}, &Difference::step).step;
  const PairOutcome again =
      RunPair(PartOfRound(performed, HistoriesOf(performed), last), pair.Of(pair.right, pair.left));
  const auto recurring = std::ranges::find_first_of(
      unsteady, again.others, [](const Difference& seen, const Difference& turned) {
        return seen.step == turned.step && seen.mismatch.left == turned.mismatch.right;
      });
  if (recurring != unsteady.end() && examine(*recurring, /*is_of_server=*/true))
    unsteady.erase(recurring);
  return isolation;
}

std::optional<Isolated> Shrunk(const Isolated& found, const Pair& pair,
                               const shrink::Limits& limits) {
  const std::string& kind = found.difference.kind;
  const auto case_of = [&](const scenario::Scenario& scenario) {
    return Case{scenario, found.one.seed, {}, found.one.is_dense};
  };
  const auto differs = [&](const scenario::Scenario& smaller) -> std::optional<size_t> {
    if (!(found.one.is_dense ? KeepsWholeWaits(smaller) : IsUnequivocal(smaller)))
      return std::nullopt;
    const std::optional<Difference> seen = DifferenceIn(case_of(smaller), pair, kind);
    return seen ? std::optional(seen->step) : std::nullopt;
  };
  std::vector<Case> stages = {found.one};
  shrink::Minimise(found.one.scenario, {found.one.scenario.suite, "difference", {}, "", ""},
                   differs, limits,
                   [&](const auto& better) { stages.push_back(case_of(better.scenario)); });
  // Shrinking may have slipped into a race.
  for (size_t count = stages.size(); count > 0; count /= 2) {
    if (const auto steady = SteadyDifference(stages[count - 1], pair, kind))
      return Isolated{stages[count - 1], *steady};
  }
  return std::nullopt;
}

}  // namespace atrest::compare
