#include "harness/conformance/cases/suite/row_selection.h"

#include <algorithm>

#include "reference/base/assign.h"

namespace atrest::suite {

Result<ScenarioRows> RowsOfScenarios(const Suite& suite, const ScorecardRules& rules) {
  ATREST_ASSIGN(const auto ids, suite.Ids());
  ScenarioRows rows;
  for (const std::string& id : ids)
    rows[id] = rules.rows.empty() ? 0 : rules.RowOfScenario(id, suite.CitedBy(id));
  return rows;
}

std::vector<std::string> RowNames(const ScorecardRules& rules) {
  std::vector<std::string> names;
  names.reserve(rules.rows.size());
  for (const ScorecardRow& row : rules.rows) names.push_back(row.name);
  return names;
}

std::optional<size_t> RowCalled(const std::string& name, const ScorecardRules& rules) {
  const auto found = std::ranges::find(rules.rows, name, &ScorecardRow::name);
  return found == rules.rows.end() ? std::nullopt : rules.RowNamed(found->id);
}

RowSelection SelectRows(const std::vector<std::string>& words, const ScorecardRules& rules,
                        const ScenarioRows& available) {
  RowSelection selection{{}, {}, !words.empty()};
  for (const std::string& word : words) {
    const auto row = RowCalled(word, rules);
    const auto matches = [&](const auto& each) { return MatchesPattern(word, each.first); };
    const size_t before = selection.patterns.size();
    if (row && std::ranges::none_of(available, matches)) {
      selection.rows.insert(*row);
      for (const auto& each : available) {
        const auto is_served = [&](const RowNeed& need) { return need.Names(each.first); };
        if (each.second == *row || std::ranges::any_of(rules.rows[*row].needs, is_served))
          selection.patterns.push_back(each.first);
      }
    }
    // The name of an empty row matches nothing, whereas no pattern at all would select everything.
    if (selection.patterns.size() > before) continue;
    selection.patterns.push_back(word);
    selection.has_only_rows = false;
  }
  return selection;
}

}  // namespace atrest::suite
