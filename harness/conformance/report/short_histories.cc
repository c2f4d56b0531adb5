#include "harness/conformance/report/short_histories.h"

#include <set>

#include "harness/base/text.h"
#include "harness/conformance/report/console_text.h"
#include "harness/scenario/verdict/enumeration.h"

namespace atrest::report {

std::string RowBound::Text() const {
  const std::string count = std::to_string(histories);
  return (tried == histories ? "all " + count : "only " + std::to_string(tried) + " of " + count) +
         " histories of up to " + Counted(depth, "step") + " were tried";
}

std::optional<RowBound> BoundOfRow(size_t row, const verdict::RunSummary& summary,
                                   const suite::ScorecardRules& rules) {
  std::optional<RowBound> bound;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    if (!verdict.enumeration || rules.RowOfScenario(verdict.scenario, verdict.requirements) != row)
      continue;
    const verdict::Enumeration& trial = *verdict.enumeration;
    if (!bound || trial.tried < bound->tried) bound = {trial.depth, trial.histories, trial.tried};
  }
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
          " differed without harm: " + Shortened(group.summary, kSummaryMax) + ".");
    }
  }
  if (kinds.size() > kShownMax) {
    notices.back() += " The JSON and HTML reports have " +
                      Counted(kinds.size() - kShownMax, "further such difference") + ".";
  }
  return notices;
}

}  // namespace atrest::report
