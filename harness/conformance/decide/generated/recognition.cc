#include "harness/conformance/decide/generated/recognition.h"

#include <algorithm>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/attempts.h"
#include "harness/drivers/process/jobs.h"
#include "reference/env/posix_env.h"

namespace atrest::campaign {
namespace {

using verdict::Kind;

// Shrinking first drops whole streams, kinds of steps and restarts, which is all that matters here.
constexpr size_t kConfirmingExecutionsMax = 30;
constexpr int64_t kConfirmingMs = 40'000;
constexpr size_t kReproducingAttempts = 4;
constexpr char kNotReproduced[] = "not reproduced";

// The id of the defect that the same kind of failure matches in a smaller scenario, or "". A race
// may not show again, so the execution that has made the scenario the smallest is the one to judge.
std::string DefectWhenShrunk(shrink::Bench bench, const scenario::Scenario& scenario,
                             const policy::DefectRecord& record,
                             const shrink::Fingerprint& fingerprint) {
  std::string latest;
  bench.sift = [&](const scenario::Scenario&, runner::Executed& executed) {
    const verdict::Verdict verdict = VerdictOfCase(executed);
    latest.clear();
    for (const auto& [finding, match] : record.Match(verdict)) {
      if (FingerprintOf({verdict, *finding}) != fingerprint) continue;
      if (match.defect != nullptr) latest = match.defect->id;
      break;
    }
  };
  env::SystemClock clock;
  const shrink::Limits limits = {kConfirmingExecutionsMax, kConfirmingMs, &clock};
  std::string shown = kNotReproduced;
  for (size_t attempt = 0; attempt < kReproducingAttempts && shown == kNotReproduced; ++attempt) {
    runner::RenewPieceTime();
    shrink::Minimise(scenario, fingerprint, shrink::RunFor(bench, fingerprint, scenario, limits),
                     limits, [&](const shrink::Minimum&) { shown = latest; });
  }
  return shown;
}

}  // namespace

verdict::Verdict VerdictOfCase(const runner::Executed& executed) {
  verdict::Verdict verdict = executed.verdict;
  // Whatever was asked for, a target must not end.
  verdict.suite = verdict::Suite::kConformance;
  if (verdict.kind == Kind::kFail || verdict.kind == Kind::kDisputed) {
    verdict.kind = verdict.unobserved ? Kind::kUndecided : Kind::kPass;
    verdict.primary = {.message = verdict.unobserved ? verdict.unobserved->why : ""};
  }
  verdict.unobserved.reset();
  verdict.findings.clear();
  for (const runner::Found& found : executed.findings) {
    verdict::Finding& finding = verdict.findings.emplace_back(found.finding);
    finding.suite = found.suite;
    finding.is_disputed = found.disputed;
    finding.is_harmless =
        policy::Failure(verdict, finding).suite() == verdict::Suite::kCompatibility &&
        verdict::HarmOf(finding) == verdict::Harm::kNone && !verdict::HasEffect(finding);
  }
  return verdict;
}

shrink::Fingerprint FingerprintOf(const policy::Failure& failure) {
  const verdict::Finding& finding = failure.finding();
  if (failure.is_primary()) {
    auto end = shrink::FingerprintOf(failure.verdict()).value_or(shrink::Fingerprint());
    if (!finding.symptom.empty()) end.kind = finding.symptom;
    return end;
  }
  shrink::Fingerprint fingerprint = shrink::FingerprintOf(finding.suite, finding);
  if (finding.is_disputed) fingerprint.kind = verdict::NameOf(Kind::kDisputed);
  return fingerprint;
}

void ConfirmByShrinking(const shrink::Bench& bench, const scenario::Scenario& scenario,
                        const verdict::Verdict& observed, const policy::DefectRecord& record,
                        int64_t case_ms, policy::Question& question) {
  std::vector<shrink::Fingerprint> tried;
  for (const auto& [finding, match] : record.Match(observed)) {
    // One defect often shows in several ways, and one answer settles them all.
    if (!match.needs_shrinking || question.when_shrunk.contains(match.defect->id)) continue;
    const shrink::Fingerprint fingerprint = FingerprintOf({observed, *finding});
    if (std::ranges::contains(tried, fingerprint)) continue;
    const auto shown = runner::DoApart(kConfirmingMs + case_ms, [&] {
      return DefectWhenShrunk(bench, scenario, record, fingerprint);
    });
    // The failure is new in this attempt, and a later attempt may still settle the question.
    if (shown.ok() && shown.value() == kNotReproduced) {
      tried.push_back(fingerprint);
      continue;
    }
    const std::vector<const suite::Defect*> present = record.Present();
    const auto defect =
        std::ranges::find(present, shown.ok() ? shown.value() : "", &suite::Defect::id);
    question.when_shrunk[match.defect->id] = defect == present.end() ? nullptr : *defect;
  }
}

verdict::Verdict VerdictOfSavedCase(const shrink::Bench& bench, const scenario::Scenario& scenario,
                                    const policy::Lists& known) {
  const auto executed = shrink::ExecuteOn(bench, scenario, /*all_oracles=*/true);
  verdict::Verdict verdict;
  if (!executed.ok()) {
    verdict.scenario = scenario.id;
    verdict.kind = Kind::kHarnessError;
    verdict.primary.message = executed.status().message();
    return verdict;
  }
  verdict = VerdictOfCase(executed.value());
  policy::Question question{policy::Question::Kind::kCase};
  ConfirmByShrinking(bench, scenario, verdict, known.record, kConfirmingMs, question);
  verdict = policy::Decide(verdict, known, question);
  for (verdict::Finding& finding : verdict.findings)
    verdict::CiteByDefault(scenario.requirements.front(), finding);
  std::erase_if(verdict.findings, [&](const verdict::Finding& finding) {
    const bool is_harm =
        finding.suite == verdict::Suite::kConformance && policy::CountsOnce(finding);
    return !is_harm && !std::ranges::contains(scenario.requirements, finding.requirement);
  });
  const auto first = std::ranges::find(verdict.findings, "", &verdict::Finding::known);
  if (first == verdict.findings.end() || verdict.kind == Kind::kCrashed) return verdict;
  verdict.kind = Kind::kFail;
  verdict.suite = first->suite;
  verdict.primary = *first;
  verdict.findings.clear();
  return verdict;
}

}  // namespace atrest::campaign
