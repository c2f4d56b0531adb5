#include "harness/conformance/policy/exit_code.h"

#include <algorithm>
#include <csignal>
#include <set>

#include "harness/conformance/policy/failure.h"

namespace atrest::policy {
namespace {

using verdict::ExitCode;
using verdict::Kind;

constexpr ExitCode kCodesByGravity[] = {
    ExitCode::kTerminated,    ExitCode::kInterrupted,          ExitCode::kHungUp,
    ExitCode::kHarnessFailed, ExitCode::kConformanceFailed,    ExitCode::kUndecided,
    ExitCode::kNothingRun,    ExitCode::kCompatibilityDiffers, ExitCode::kHardeningFindings};

// A server must not crash, however it may otherwise differ from NATS Streaming.
verdict::Suite CountedSuite(Kind kind, verdict::Suite suite) {
  const bool is_grave = kind == Kind::kCrashed && suite == verdict::Suite::kCompatibility;
  return is_grave ? verdict::Suite::kConformance : suite;
}

size_t& CounterOfKind(const verdict::Verdict& verdict, Counts& counts) {
  if (!verdict.primary.known.empty()) return counts.known;
  switch (verdict.kind) {
    case Kind::kPass:
    case Kind::kRejectedAsExpected:
      return counts.passed;
    case Kind::kSkipped:
      return counts.skipped;
    case Kind::kTimeout:
    case Kind::kUndecided:
      return counts.undecided;
    case Kind::kDisputed:
      return counts.disputed;
    case Kind::kHarnessError:
      return counts.errors;
    case Kind::kFail:
    case Kind::kCrashed:
      break;
  }
  const verdict::Suite suite = CountedSuite(verdict.kind, verdict.suite);
  if (suite == verdict::Suite::kConformance) return counts.failed;
  return suite == verdict::Suite::kCompatibility ? counts.differs : counts.findings;
}

std::set<verdict::Suite> FailingSuitesOf(const verdict::RunSummary& summary) {
  const Mode mode = ModeOf(summary);
  std::set<verdict::Suite> suites;
  for (const verdict::Verdict& verdict : summary.verdicts) {
    for (const Failure& failure : FailuresOf(verdict)) {
      if (failure.is_violation() && FailsRun(failure, mode))
        suites.insert(CountedSuite(failure.kind(), failure.suite()));
    }
  }
  return suites;
}

}  // namespace

Counts CountsOf(const verdict::RunSummary& summary) {
  Counts counts;
  for (const verdict::Verdict& verdict : summary.verdicts) ++CounterOfKind(verdict, counts);
  return counts;
}

ExitCode ExitCodeOf(const Totals& totals, const Mode& mode) {
  const std::set<verdict::Suite>& failing = totals.failing;
  if (mode.is_ci) {
    if (!failing.empty() || totals.has_departures) return ExitCode::kConformanceFailed;
    const bool is_open = totals.has_errors || totals.has_unanswered || totals.has_run_nothing;
    return is_open ? ExitCode::kUndecided : ExitCode::kAsExpected;
  }
  if (totals.has_errors) return ExitCode::kHarnessFailed;
  if (failing.contains(verdict::Suite::kConformance) || totals.has_departures ||
      (!failing.empty() && mode.has_list))
    return ExitCode::kConformanceFailed;
  if (totals.has_unanswered) return ExitCode::kUndecided;
  if (totals.has_run_nothing) return ExitCode::kNothingRun;
  if (failing.contains(verdict::Suite::kCompatibility)) return ExitCode::kCompatibilityDiffers;
  return failing.empty() ? ExitCode::kAsExpected : ExitCode::kHardeningFindings;
}

ExitCode ExitCodeOf(const verdict::RunSummary& summary) {
  if (summary.interrupted == SIGHUP) return ExitCode::kHungUp;
  if (summary.interrupted == SIGTERM) return ExitCode::kTerminated;
  if (summary.interrupted != 0) return ExitCode::kInterrupted;
  if (!summary.late_error.empty()) return ExitCode::kHarnessFailed;
  const Counts counts = CountsOf(summary);
  const Totals totals{.failing = FailingSuitesOf(summary),
                      .has_departures = !summary.departures.empty(),
                      .has_errors = counts.errors > 0,
                      .has_unanswered = counts.undecided > 0,
                      .has_run_nothing = counts.skipped == summary.verdicts.size()};
  return ExitCodeOf(totals, ModeOf(summary));
}

ExitCode ExitCodeOf(const std::vector<verdict::RunSummary>& runs) {
  std::set<ExitCode> codes;
  for (const verdict::RunSummary& run : runs) codes.insert(ExitCodeOf(run));
  const auto* const gravest =
      std::ranges::find_if(kCodesByGravity, [&](ExitCode code) { return codes.contains(code); });
  return gravest == std::end(kCodesByGravity) ? ExitCode::kAsExpected : *gravest;
}

}  // namespace atrest::policy
