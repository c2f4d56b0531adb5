#include "harness/conformance/decide/policy/listed_failures.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/cases/suite/glob.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/scenario/verdict/enumeration.h"
#include "harness/scenario/verdict/known_race.h"
#include "harness/scenario/verdict/weight.h"

namespace atrest::policy {
namespace {

using verdict::ListedFailure;

// The scenarios of the suite that an id, a folder or a pattern stands for. A variant, a workload
// or an exhaustive test has no file, and stands for itself.
std::vector<std::string> Expand(const std::string& pattern, const suite::ScorecardRules& rules) {
  if (rules.scenario_rows.contains(pattern)) return {pattern};
  const std::string prefix = pattern.substr(0, pattern.find_first_of("*?"));
  std::vector<std::string> ids;
  for (auto at = rules.scenario_rows.lower_bound(prefix);
       at != rules.scenario_rows.end() && at->first.starts_with(prefix); ++at) {
    if (suite::MatchesPattern(pattern, at->first)) ids.push_back(at->first);
  }
  return ids.empty() ? std::vector{pattern} : ids;
}

std::optional<size_t> CategoryOfId(const std::string& id, const suite::ScorecardRules& rules) {
  if (suite::IsWorkload(id)) return rules.RowNamed("crashes");
  std::string original = suite::OriginalOf(id);
  if (original.starts_with(suite::kOldFolder))
    original.replace(0, std::string_view(suite::kOldFolder).size(), "jetstream/");
  const auto found = rules.scenario_rows.find(original);
  return found == rules.scenario_rows.end() ? rules.RowOfScenario(id, {}) : found->second;
}

// The categories in which categories.cc would count the failure if it showed in this scenario.
std::set<size_t> CategoriesOfFailure(const ListedFailure& failure, const std::string& id,
                                     const suite::ScorecardRules& rules) {
  const suite::Defect* const defect = rules.DefectNamed(failure.defect);
  const auto subject = defect != nullptr && !defect->category.empty()
                           ? rules.RowNamed(defect->category)
                           : rules.RowOfRequirement(failure.requirement);
  std::set<size_t> rows;
  if (subject) rows.insert(*subject);
  const bool is_central = failure.requirement.empty() ||
                          verdict::SuiteOf(failure.requirement) == verdict::Suite::kConformance;
  if (subject && !is_central) return rows;
  if (const auto own = CategoryOfId(id, rules)) rows.insert(*own);
  return rows;
}

bool HasAnswer(const verdict::Verdict& verdict) {
  // A list is made at the default depth, which is less in a cluster.
  const size_t depth = verdict.scenario.starts_with("short/cluster/") ? 1 : 2;
  if (verdict.enumeration && verdict.enumeration->depth < depth) return false;
  return verdict::IsPass(verdict) || verdict::IsFailure(verdict) ||
         verdict.kind == verdict::Kind::kDisputed;
}

}  // namespace

ListedFailures WithReproducers(const ListedFailures& entries,
                               const std::vector<const suite::Defect*>& unlisted,
                               const suite::ScorecardRules& rules) {
  std::set<ListedFailure> listed;
  const auto add_reproducers = [&](const suite::Defect& defect, const std::string& requirement) {
    for (const auto* patterns : {&defect.scenarios, &defect.workloads}) {
      for (const std::string& pattern : *patterns) listed.insert({pattern, requirement, defect.id});
    }
  };
  for (const ListedFailure& entry : entries) {
    const suite::Defect* const defect = rules.DefectNamed(entry.defect);
    if (defect == nullptr || !suite::HasWildcard(entry.scenarios) ||
        suite::IsEnumeration(entry.scenarios)) {
      listed.insert(entry);
    } else {
      add_reproducers(*defect, entry.requirement);
    }
  }
  for (const suite::Defect* defect : unlisted) {
    if (!std::ranges::contains(entries, defect->id, &ListedFailure::defect))
      add_reproducers(*defect, "");
  }
  return {listed.begin(), listed.end()};
}

std::vector<ListedDefect> ListedDefectsOf(const ListedFailures& listed,
                                          const suite::ScorecardRules& rules) {
  if (rules.rows.empty()) return {};
  const auto is_on_request = [&](const std::string& id) {
    return suite::IsSlow(id) || !rules.scenario_rows.contains(id);
  };
  std::map<std::pair<size_t, std::string>, ListedDefect> by_category;
  for (const ListedFailure& failure : listed) {
    const std::string& key = failure.defect.empty() ? failure.scenarios : failure.defect;
    for (const std::string& id : Expand(failure.scenarios, rules)) {
      for (const size_t category : CategoriesOfFailure(failure, id, rules)) {
        ListedDefect& defect =
            by_category.try_emplace({category, key}, ListedDefect{category, failure.defect})
                .first->second;
        defect.scenarios.insert(id);
        if (failure.is_certain && !is_on_request(id)) defect.certain.insert(id);
      }
    }
  }
  std::vector<ListedDefect> defects;
  for (auto& [key, defect] : by_category) {
    if (!std::ranges::all_of(defect.scenarios, is_on_request))
      std::erase_if(defect.scenarios, is_on_request);
    defects.push_back(std::move(defect));
  }
  return defects;
}

// A target may skip some of the scenarios, such as upgrades. One with an opaque format may skip
// them all, because many defects exist only in the format of their server.
std::string OmittedScenarioOf(const ListedDefect& defect, const verdict::RunSummary& summary) {
  bool is_answered = summary.has_own_format;
  for (const std::string& pattern : defect.scenarios) {
    const bool is_id = !suite::HasWildcard(pattern);
    bool is_run = summary.left_out.contains(pattern);
    for (const verdict::Verdict& verdict : summary.verdicts) {
      if (is_id ? verdict.scenario != pattern : !suite::MatchesPattern(pattern, verdict.scenario))
        continue;
      is_answered = is_answered || HasAnswer(verdict);
      is_run = is_run || HasAnswer(verdict) || verdict.kind == verdict::Kind::kSkipped;
    }
    if (!is_run) return pattern;
  }
  return is_answered ? "" : *defect.scenarios.begin();
}

std::vector<std::set<std::string>> ChoicesOfSample(const ListedFailures& listed,
                                                   const suite::ScorecardRules& rules) {
  std::vector<std::set<std::string>> choices;
  for (ListedDefect& defect : ListedDefectsOf(listed, rules))
    choices.push_back(std::move(defect.certain.empty() ? defect.scenarios : defect.certain));
  return choices;
}

}  // namespace atrest::policy
