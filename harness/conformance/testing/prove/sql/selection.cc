#include "harness/conformance/testing/prove/sql/selection.h"

#include <algorithm>
#include <iterator>

#include "harness/scenario/sql.h"

namespace atrest::prove {

std::string DatabaseOf(const fault::Row& row) {
  if (row.place == fault::Place::kPostgres) return scenario::kPostgres;
  return row.place == fault::Place::kMysql ? scenario::kMysql : "";
}

std::vector<scenario::Scenario> ScenariosForSqlFaults(const std::vector<scenario::Scenario>& all,
                                                      const std::vector<const fault::Row*>& rows,
                                                      const std::set<std::string>& quick) {
  constexpr size_t kOthersMax = 3;
  std::set<std::string> ids;
  for (const fault::Row* row : rows) {
    for (const std::string& requirement : fault::RequirementsOf(*row)) {
      std::vector<std::string> others;
      for (const scenario::Scenario& scenario : all) {
        if (!std::ranges::contains(scenario.requirements, requirement)) continue;
        if (scenario::IsOfSql(scenario)) {
          ids.insert(scenario.id);
        } else {
          others.push_back(scenario.id);
        }
      }
      std::stable_partition(others.begin(), others.end(),
                            [&](const std::string& id) { return quick.contains(id); });
      others.resize(std::min(others.size(), kOthersMax));
      ids.insert(others.begin(), others.end());
    }
  }
  std::vector<scenario::Scenario> chosen;
  std::ranges::copy_if(all, std::back_inserter(chosen), [&](const scenario::Scenario& scenario) {
    return ids.contains(scenario.id);
  });
  return chosen;
}

}  // namespace atrest::prove
