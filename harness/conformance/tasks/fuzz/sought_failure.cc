#include "harness/conformance/tasks/fuzz/sought_failure.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "harness/conformance/decide/generated/recognition.h"
#include "harness/conformance/decide/policy/same_failure.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::campaign {
namespace {

// How the baseline fares in a scenario that shows a regression. The clearest evidence comes first.
enum class OnBaseline { kPasses, kFailsOtherwise, kFailsAlike };

class Sieve {
 public:
  Sieve(const Failure& sought, const Cases& cases) : sought_(sought), cases_(cases) {}

  void Sift(const scenario::Scenario& scenario, runner::Executed& executed) {
    const verdict::Verdict verdict = VerdictOfCase(executed);
    std::vector<policy::Failure> failures = OfSoughtDefect(verdict);
    if (sought_.is_new() && sought_.recurrence.baseline_attempts > 0)
      AskBaseline(scenario, verdict, failures);
    std::vector<runner::Found> kept;
    for (const policy::Failure& failure : failures) {
      if (failure.is_primary()) continue;
      const auto index = static_cast<size_t>(&failure.finding() - verdict.findings.data());
      kept.push_back(std::move(executed.findings[index]));
    }
    executed.findings = std::move(kept);
    if (std::ranges::none_of(failures, &policy::Failure::is_primary))
      executed.verdict.kind = verdict::Kind::kPass;
  }

 private:
  std::vector<policy::Failure> OfSoughtDefect(const verdict::Verdict& verdict) const {
    const auto all = cases_.options().known.record.Match(verdict);
    std::map<const verdict::Finding*, policy::DefectMatch> matches(all.begin(), all.end());
    std::vector<policy::Failure> failures = policy::FailuresOf(verdict);
    std::erase_if(failures, [&](const policy::Failure& failure) {
      const policy::DefectMatch& match = matches[&failure.finding()];
      if (sought_.defect == "") return match.defect != nullptr && !match.needs_shrinking;
      return match.defect == nullptr || !(sought_.defect == match.defect->id);
    });
    return failures;
  }

  // The suite of a finding on disk depends on what the scenario has done.
  bool IsAlike(const policy::Failure& failure) const {
    shrink::Fingerprint fingerprint = FingerprintOf(failure);
    if (fingerprint.oracle == verdict::Oracle::kDisk) fingerprint.suite = sought_.suite;
    return sought_.Is(fingerprint);
  }

  OnBaseline ResultOf(const verdict::Verdict& baseline) const {
    OnBaseline result =
        verdict::IsPass(baseline) ? OnBaseline::kPasses : OnBaseline::kFailsOtherwise;
    for (const policy::Failure& failure : policy::FailuresOf(baseline)) {
      if (IsAlike(failure)) return OnBaseline::kFailsAlike;
      if (FailsRun(failure, {})) result = OnBaseline::kFailsOtherwise;
    }
    return result;
  }

  void AskBaseline(const scenario::Scenario& scenario, const verdict::Verdict& own,
                   std::vector<policy::Failure>& failures) {
    std::erase_if(failures, [&](const policy::Failure& failure) { return !IsAlike(failure); });
    if (failures.empty()) return;
    shrink::Bench bench = cases_.BenchFor();
    bench.make_driver = cases_.options().make_baseline;
    const auto executed = shrink::ExecuteOn(bench, scenario, /*all_oracles=*/true);
    if (!executed.ok()) return failures.clear();
    const verdict::Verdict baseline = VerdictOfCase(executed.value());
    const policy::FailureComparison comparison(own, baseline);
    const bool is_by_size = sought_.recurrence.is_race() || !(sought_.defect == "");
    const bool is_shared = sought_.recurrence.baseline_seen > 0;
    std::erase_if(failures, [&](const auto& one) {
      return (comparison.Covers(one) || (is_by_size && comparison.CoversInSize(one))) != is_shared;
    });
    if (is_shared || failures.empty()) return;
    const OnBaseline result = ResultOf(baseline);
    if (result > clearest_) return failures.clear();
    clearest_ = result;
  }

  const Failure sought_;
  const Cases& cases_;
  OnBaseline clearest_ = OnBaseline::kFailsAlike;
};

}  // namespace

shrink::Bench LookingFor(const Failure& failure, const Cases& cases) {
  shrink::Bench bench = cases.BenchFor();
  bench.sift = [sieve = std::make_shared<Sieve>(failure, cases)](const scenario::Scenario& scenario,
                                                                 runner::Executed& executed) {
    sieve->Sift(scenario, executed);
  };
  return bench;
}

}  // namespace atrest::campaign
