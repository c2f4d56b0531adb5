#include "harness/conformance/policy/list_supplement.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/suite/release.h"
#include "reference/base/assign.h"

namespace atrest::policy {
namespace {

// A patch release has the suite of its series, so "0.2.0" means "0.2".
bool IsSameSeries(const std::string& one, const std::string& other) {
  const std::optional<suite::Release> first = suite::ReleaseIn(one);
  const std::optional<suite::Release> second = suite::ReleaseIn(other);
  return first && second && first->numbers.major == second->numbers.major &&
         first->numbers.minor == second->numbers.minor;
}

}  // namespace

Result<std::optional<suite::SuiteVersion>> SuiteOfList(const KnownFailures& list,
                                                       const suite::Suite& suite) {
  const std::set<std::string> named = list.NamedScenarios();
  for (const std::string& name : suite.VersionNames()) {
    const bool is_recorded = IsSameSeries(name, list.suite_version());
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
      checks_(suite::ChecksOf(version.version)),
      shipped_(std::move(shipped)) {
  for (const auto& [id, hash] : version.scenarios) covered_.insert(id);
}

bool ListSupplement::IsNewer(const verdict::Verdict& verdict) const {
  return !covered_.contains(verdict.scenario);
}

bool ListSupplement::HasNewerFailure(const verdict::Verdict& verdict) const {
  return verdict::IsFailure(verdict) && (IsNewer(verdict) || verdict.primary.since > checks_);
}

// Suites before 0.3 have no further findings.
bool ListSupplement::IsNewer(const verdict::Verdict& verdict,
                             const verdict::Finding& additional) const {
  return IsNewer(verdict) || std::max(additional.since, verdict::Since::kSuite03) > checks_;
}

bool ListSupplement::HasNewerFindings(const verdict::Verdict& verdict) const {
  return std::ranges::any_of(
      verdict.findings, [&](const verdict::Finding& finding) { return IsNewer(verdict, finding); });
}

bool ListSupplement::Concerns(const verdict::Verdict& verdict) const {
  return (IsNewer(verdict) && verdict.kind != verdict::Kind::kSkipped) ||
         HasNewerFailure(verdict) || HasNewerFindings(verdict);
}

// A newer scenario that has passed gets a reason too, if its failure depends on a race.
std::string ListSupplement::ReasonFor(const Failure& failure) const {
  const verdict::Verdict& verdict = failure.verdict();
  const bool is_newer = failure.is_primary() ? IsNewer(verdict) || HasNewerFailure(verdict)
                                             : IsNewer(verdict, failure.finding());
  return is_newer ? shipped_.ReasonFor(failure) : "";
}

bool ListSupplement::NamesCauseOf(const Failure& additional) const {
  const verdict::Verdict& verdict = additional.verdict();
  return HasNewerFailure(verdict) && IsNewer(verdict, additional.finding()) &&
         shipped_.Names(verdict);
}

}  // namespace atrest::policy
