#include "harness/conformance/suite/gate.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "harness/conformance/suite/choose.h"
#include "harness/conformance/suite/variants.h"

namespace atrest::suite {
namespace {

constexpr const char* kGateRows[] = {"payloads",  "plaintext-store", "cipher-switch",
                                     "wrong-key", "key-rotation",    "logs"};
// For each kind of server, the scenario that searches the files of all nodes after a restart.
constexpr std::string_view kGateClusters[] = {"jetstream/cluster/restart",
                                              "cluster/nodes/keys/restarted_node"};

}  // namespace

std::set<size_t> RowsOfGate(const ScorecardRules& rules) {
  std::set<size_t> rows;
  for (const char* id : kGateRows) {
    if (const auto row = rules.RowNamed(id)) rows.insert(*row);
  }
  return rows;
}

bool IsInGate(const scenario::Scenario& scenario, const ScorecardRules& rules) {
  if (scenario.cluster) return std::ranges::count(kGateClusters, scenario.id) > 0;
  if (IsWorkload(scenario.id)) return false;
  const std::string original = OriginalOf(scenario.id);
  const auto is_evidence = [&](const RowNeed& need) { return need.Names(original); };
  return std::ranges::any_of(RowsOfGate(rules), [&](size_t row) {
    return rules.RowOfScenario(scenario.id, scenario.requirements) == row ||
           std::ranges::any_of(rules.rows[row].needs, is_evidence);
  });
}

}  // namespace atrest::suite
