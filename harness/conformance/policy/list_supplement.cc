#include "harness/conformance/policy/list_supplement.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/suite/choose.h"
#include "harness/conformance/suite/variants.h"
#include "reference/base/assign.h"

namespace atrest::policy {

Result<std::optional<suite::SuiteVersion>> SuiteOfList(const KnownFailures& list,
                                                       const suite::Suite& suite) {
  const std::set<std::string> named = list.NamedScenarios();
  for (const std::string& name : suite.VersionNames()) {
    const bool is_recorded = !list.suite_version().empty() &&
                             suite::SeriesOf(name) == suite::SeriesOf(list.suite_version());
    if (!is_recorded && (!list.suite_version().empty() || named.empty())) continue;
    ATREST_ASSIGN(suite::SuiteVersion version, suite.Version(name));
    const auto is_in_suite = [&](const std::string& id) { return version.scenarios.contains(id); };
    if (is_recorded || std::ranges::all_of(named, is_in_suite))
      return std::optional(std::move(version));
  }
  return std::optional<suite::SuiteVersion>();
}

ListSupplement::ListSupplement(const KnownFailures& list, const suite::SuiteVersion& version,
                               KnownFailures shipped)
    : covered_(list.NamedScenarios()),
      version_(version.version),
      profile_(verdict::SuiteProfile::Of(version_)),
      shipped_(std::move(shipped)) {
  for (const auto& [id, hash] : version.scenarios) covered_.insert(id);
}

bool ListSupplement::IsNewer(const verdict::Verdict& verdict) const {
  const std::string& id = verdict.scenario;
  if (suite::IsWorkload(id)) return !profile_.HasWorkload(id);
  return !covered_.contains(id) &&
         !(covered_.contains(suite::OriginalOf(id)) && suite::HasVariant(profile_, id));
}

bool ListSupplement::IsNewer(const Failure& failure) const {
  const verdict::Finding& finding = failure.finding();
  return IsNewer(failure.verdict()) || !profile_.Has(finding.check) ||
         (!failure.is_primary() && !profile_.Has(verdict::SuiteFeature::kAdditionalFindings)) ||
         (!finding.beyond_defect.empty() && !profile_.Has(verdict::SuiteFeature::kSurvey));
}

bool ListSupplement::Concerns(const verdict::Verdict& verdict) const {
  return (IsNewer(verdict) && verdict.kind != verdict::Kind::kSkipped) ||
         std::ranges::any_of(FailuresOf(verdict), [&](const Failure& one) { return IsNewer(one); });
}

// A newer scenario that has passed has an entry too, if its failure depends on a race. No frozen
// suite lists the workloads, so the shipped list always applies to them.
verdict::Listing ListSupplement::ListingOf(const Failure& failure) const {
  const bool applies = IsNewer(failure) || suite::IsWorkload(failure.verdict().scenario);
  return applies ? shipped_.ListingOf(failure) : verdict::Listing();
}

}  // namespace atrest::policy
