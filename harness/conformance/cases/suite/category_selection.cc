#include "harness/conformance/cases/suite/category_selection.h"

#include <algorithm>

#include "reference/base/assign.h"

namespace atrest::suite {

Result<ScenarioRows> CategoriesOfScenarios(const Suite& suite, const ScorecardRules& rules) {
  ATREST_ASSIGN(const auto ids, suite.Ids());
  ScenarioRows rows;
  for (const std::string& id : ids)
    rows[id] = rules.rows.empty() ? 0 : rules.RowOfScenario(id, suite.CitedBy(id));
  return rows;
}

std::vector<std::string> CategoryNames(const ScorecardRules& rules) {
  std::vector<std::string> names;
  names.reserve(rules.rows.size());
  for (const ScorecardRow& category : rules.rows) names.push_back(category.name);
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
    const auto category = RowCalled(word, rules);
    const auto matches = [&](const auto& each) { return MatchesPattern(word, each.first); };
    const size_t before = selection.patterns.size();
    if (category && std::ranges::none_of(available, matches)) {
      selection.rows.insert(*category);
      for (const auto& each : available) {
        const auto is_served = [&](const CategoryNeed& need) { return need.Names(each.first); };
        if (each.second == *category || std::ranges::any_of(rules.rows[*category].needs, is_served))
          selection.patterns.push_back(each.first);
      }
    }
    // The name of an empty category matches nothing, whereas no pattern at all would select
    // everything.
    if (selection.patterns.size() > before) continue;
    selection.patterns.push_back(word);
    selection.has_only_rows = false;
  }
  return selection;
}

}  // namespace atrest::suite
