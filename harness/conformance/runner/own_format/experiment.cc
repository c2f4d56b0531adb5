#include "harness/conformance/runner/own_format/experiment.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "harness/conformance/runner/own_format/altered_stores.h"
#include "harness/conformance/runner/own_format/compare_ciphertexts.h"
#include "harness/conformance/runner/own_format/plaintext_copy.h"
#include "harness/scenario/verdict/known_race.h"
#include "harness/scenario/verdict/weight.h"
#include "reference/base/assign.h"

namespace atrest::runner {
namespace {

struct ExperimentRow {
  Result<ExperimentResult> (*run)(const ExperimentSetup& setup);
  verdict::Since since;
};

constexpr ExperimentRow kExperiments[] = {
    {FindPlaintextCopy, verdict::Since::kSuite03},
    {CompareEqualPayloads, verdict::Since::kSuite06},
    {CompareStoresAcrossKeys, verdict::Since::kSuite06},
    {ExchangeFiles, verdict::Since::kSuite06},
    {TryOldKeyOnLeftovers, verdict::Since::kSuite06},
    {DamageEachFile, verdict::Since::kSuite06},
};

}  // namespace

Result<ExperimentResult> RunExperiments(const ExperimentSetup& setup, verdict::Since checks) {
  ExperimentResult all;
  for (const ExperimentRow& row : kExperiments) {
    if (row.since > checks) continue;
    ATREST_ASSIGN(ExperimentResult result, row.run(setup));
    for (verdict::Finding& finding : result.findings) {
      finding.since = row.since;
      all.findings.push_back(std::move(finding));
    }
    std::ranges::move(result.unchecked, std::back_inserter(all.unchecked));
    all.is_inconclusive = all.is_inconclusive || result.is_inconclusive;
  }
  return all;
}

void ApplyExperiments(const ExperimentResult& result, verdict::Verdict& verdict) {
  for (verdict::Finding finding : result.findings) {
    const bool is_cited = std::ranges::count(verdict.requirements, finding.requirement) > 0;
    if (is_cited && verdict::IsPass(verdict)) {
      verdict.kind = verdict::Kind::kFail;
      verdict.primary = std::move(finding);
      continue;
    }
    finding.suite =
        verdict::SuiteOfFurtherFinding(finding.requirement, finding.level, verdict.suite);
    finding.needs_strict = finding.suite != verdict::Suite::kConformance;
    verdict.findings.push_back(std::move(finding));
  }
  for (const std::string& sentence : result.unchecked) {
    if (std::ranges::count(verdict.unchecked, sentence) == 0) verdict.unchecked.push_back(sentence);
  }
  if (!result.is_inconclusive || !verdict::IsPass(verdict)) return;
  verdict.kind = verdict::Kind::kSkipped;
  verdict.primary = {.oracle = verdict::Oracle::kExperiment,
                     .message =
                         "not checked: the scenario ran without a failure, but it gave no "
                         "evidence for its question"};
}

}  // namespace atrest::runner
