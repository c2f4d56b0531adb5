#include "harness/conformance/oracles/run/opaque/experiment.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "harness/conformance/oracles/run/opaque/altered_stores.h"
#include "harness/conformance/oracles/run/opaque/compare_ciphertexts.h"
#include "harness/conformance/oracles/run/opaque/plaintext_copy.h"
#include "harness/conformance/oracles/run/opaque/reused_keystream.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/verdict/known_race.h"
#include "harness/scenario/verdict/weight.h"
#include "reference/base/assign.h"

namespace atrest::runner {
namespace {

struct ExperimentRow {
  Result<ExperimentResult> (*run)(const ExperimentSetup& setup);
  verdict::Check check;
};

constexpr ExperimentRow kExperiments[] = {
    {FindPlaintextCopy, verdict::Check::kPlaintextCopy},
    {CompareEqualPayloads, verdict::Check::kCiphertexts},
    {CompareStoresAcrossKeys, verdict::Check::kCiphertexts},
    {FindReusedKeystream, verdict::Check::kCiphertexts},
    {ExchangeFiles, verdict::Check::kCiphertexts},
    {TryOldKeyOnLeftovers, verdict::Check::kCiphertexts},
    {DamageEachFile, verdict::Check::kCiphertexts},
};

}  // namespace

Status CheckAnswered(const scenario::Action& action, const verdict::Outcome& outcome) {
  if (const auto* lacking = std::get_if<verdict::Unimplemented>(&outcome))
    return {Code::kUnsupported, lacking->why};
  if (std::holds_alternative<verdict::Crashed>(outcome) ||
      outcome.index() == scenario::KindOf(action).outcome)
    return {};
  return {Code::kTimeout,
          "a second instance of the target gave no answer to the step: " + Describe(action)};
}

void NoteNoEvidence(std::string_view requirement, const Status& why, ExperimentResult& result) {
  const std::string text =
      "experiment for " + std::string(requirement) + " gave no evidence: " + why.message();
  result.unchecked.push_back("The " + text + ".");
  result.is_inconclusive = true;
  if (why.code() != Code::kUnsupported && why.code() != Code::kNotFound)
    result.unanswered = "the " + text;
}

Result<ExperimentResult> RunExperiments(const ExperimentSetup& setup) {
  ExperimentResult all;
  for (const ExperimentRow& row : kExperiments) {
    ATREST_ASSIGN(ExperimentResult result, row.run(setup));
    for (verdict::Finding& finding : result.findings) {
      finding.check = row.check;
      all.findings.push_back(std::move(finding));
    }
    std::ranges::move(result.unchecked, std::back_inserter(all.unchecked));
    all.is_inconclusive = all.is_inconclusive || result.is_inconclusive;
    if (all.unanswered.empty()) all.unanswered = result.unanswered;
  }
  return all;
}

void ApplyExperiments(const ExperimentResult& result, verdict::Verdict& verdict) {
  for (verdict::Finding finding : result.findings) {
    if (verdict::HasEffect(finding))
      verdict.survey.emplace_back(finding).check = verdict::Check::kExtentOfHarm;
    const bool is_cited = std::ranges::contains(verdict.requirements, finding.requirement);
    // Such a refusal would otherwise count as a feature that the store lacks.
    const bool is_refusal = finding.check == verdict::Check::kRefusedChange;
    if (is_refusal) verdict.has_refused_conversion = false;
    if (is_refusal || (is_cited && verdict::IsPass(verdict))) {
      verdict.kind = verdict::Kind::kFail;
      verdict.primary = std::move(finding);
      continue;
    }
    finding.suite =
        verdict::SuiteOfFurtherFinding(finding.requirement, finding.level, verdict.suite);
    verdict.findings.push_back(std::move(finding));
  }
  for (const std::string& sentence : result.unchecked) {
    if (!std::ranges::contains(verdict.unchecked, sentence)) verdict.unchecked.push_back(sentence);
  }
  if (!result.unanswered.empty()) verdict::NoteUnobserved(result.unanswered, verdict);
  if (!result.is_inconclusive || !verdict::IsPass(verdict)) return;
  verdict.kind = verdict::Kind::kSkipped;
  verdict.primary = {.oracle = verdict::Oracle::kExperiment,
                     .message =
                         "not checked: the scenario ran without a failure, but it gave no "
                         "evidence for its question"};
}

}  // namespace atrest::runner
