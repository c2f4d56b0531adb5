#include "harness/conformance/fuzz/campaign/recognition.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "reference/env/posix_env.h"

namespace atrest::campaign {
namespace {

using verdict::Kind;

// Shrinking first drops whole streams, kinds of steps and restarts, which is all that matters here.
constexpr size_t kConfirmingExecutionsMax = 30;
constexpr int64_t kConfirmingMs = 40'000;
constexpr size_t kReproducingAttempts = 3;

shrink::Fingerprint FingerprintOfFound(const runner::Found& found) {
  shrink::Fingerprint fingerprint = shrink::FingerprintOf(found.suite, found.finding);
  if (found.disputed) fingerprint.kind = verdict::NameOf(Kind::kDisputed);
  return fingerprint;
}

// What ended a case by itself, and is a failure whatever the oracles say.
std::optional<shrink::Fingerprint> EndOf(const verdict::Verdict& verdict) {
  const bool is_one = verdict.kind == Kind::kCrashed || verdict.kind == Kind::kTimeout ||
                      verdict.kind == Kind::kHarnessError;
  if (!is_one) return std::nullopt;
  auto fingerprint = shrink::FingerprintOf(verdict);
  // Whatever was asked for, a target must not end.
  if (fingerprint) fingerprint->suite = verdict::Suite::kConformance;
  return fingerprint;
}

// The match of the same kind of failure in a smaller scenario.
policy::DefectMatch MatchWhenShrunk(const shrink::Bench& bench, const scenario::Scenario& scenario,
                                    const policy::DefectRecord& record,
                                    const shrink::Fingerprint& fingerprint) {
  env::SystemClock clock;
  const shrink::Limits limits = {kConfirmingExecutionsMax, kConfirmingMs, &clock};
  const shrink::Minimum minimum = shrink::Minimise(
      scenario, fingerprint, shrink::RunFor(bench, fingerprint, scenario), limits, nullptr);
  for (size_t attempt = 0; attempt < kReproducingAttempts; ++attempt) {
    const auto executed = shrink::ExecuteOn(bench, minimum.scenario, /*all_oracles=*/true);
    if (!executed.ok()) break;
    const std::vector<CaseFailure> failures = FailuresOfCase(executed.value(), record);
    const auto same = std::ranges::find(failures, fingerprint, &CaseFailure::fingerprint);
    if (same != failures.end()) return same->match;
  }
  return {};
}

}  // namespace

std::vector<CaseFailure> FailuresOfCase(const runner::Executed& executed,
                                        const policy::DefectRecord& record) {
  std::vector<CaseFailure> failures;
  std::vector<const verdict::Finding*> findings;
  for (const runner::Found& found : executed.findings) {
    failures.push_back({FingerprintOfFound(found), found.finding.message, found.step, &found});
    findings.push_back(&found.finding);
  }
  const verdict::Verdict& verdict = executed.verdict;
  if (const auto end = EndOf(verdict)) {
    failures.push_back({*end, verdict.primary.message, executed.last});
    findings.push_back(&verdict.primary);
  }
  if (!verdict.history) return failures;
  const std::vector<policy::DefectMatch> matches = record.Match(*verdict.history, findings);
  for (size_t i = 0; i < failures.size(); ++i) failures[i].match = matches[i];
  return failures;
}

void ConfirmByShrinking(const shrink::Bench& bench, const scenario::Scenario& scenario,
                        const policy::DefectRecord& record, std::vector<CaseFailure>& failures) {
  for (const CaseFailure& failure : failures) {
    if (!failure.match.needs_shrinking) continue;
    const std::string defect = failure.defect();
    policy::DefectMatch confirmed = MatchWhenShrunk(bench, scenario, record, failure.fingerprint);
    confirmed.needs_shrinking = false;
    // One defect often shows in several ways, and one answer settles them all.
    for (CaseFailure& other : failures) {
      if (other.match.needs_shrinking && other.defect() == defect) other.match = confirmed;
    }
  }
}

shrink::Bench LookingFor(const std::string& defect, const policy::DefectRecord& record,
                         shrink::Bench bench) {
  bench.sift = [defect, &record](runner::Executed& executed) {
    std::vector<runner::Found> sought;
    bool keeps_end = true;
    for (const CaseFailure& failure : FailuresOfCase(executed, record)) {
      const bool is_sought =
          failure.defect() == defect || (defect.empty() && failure.match.needs_shrinking);
      if (failure.found == nullptr) keeps_end = is_sought;
      if (failure.found != nullptr && is_sought) sought.push_back(*failure.found);
    }
    executed.findings = std::move(sought);
    if (!keeps_end) executed.verdict.kind = Kind::kPass;
  };
  return bench;
}

}  // namespace atrest::campaign
