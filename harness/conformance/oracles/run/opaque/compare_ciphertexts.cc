#include "harness/conformance/oracles/run/opaque/compare_ciphertexts.h"

#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/oracles/run/opaque/equal_runs.h"
#include "harness/conformance/oracles/run/opaque/trial_target.h"
#include "reference/base/assign.h"

namespace atrest::runner {
namespace {

constexpr char kEqualCiphertexts[] = "H-equal-ciphertexts";
constexpr char kKeyDependent[] = "A-key-dependent";

// Copies that a store makes in the background differ from run to run, so one run is no proof.
constexpr int kComparisonsMax = 3;
constexpr int kComparisonsToBlame = 2;

struct RecordedRun {
  RunWindows windows;
  size_t payload_bytes = 0;
};

Result<RecordedRun> RecordRun(const ExperimentSetup& setup, TrialVariant variant) {
  ATREST_ASSIGN(const TrialPlan plan, PlanTrial(setup.scenario, variant));
  RecordedRun run;
  for (const std::string& payload : plan.Payloads()) run.payload_bytes += payload.size();
  TrialTarget target(setup, plan);
  const auto played = target.Play([&](size_t /*step*/) -> Status {
    ATREST_ASSIGN(const StoreImage state, target.Files());
    run.windows.Add(state);
    return {};
  });
  if (!played.ok()) return played.status();
  return run;
}

Status CheckComparable(RunComparison comparison) {
  if (comparison == RunComparison::kNoPayloads)
    return {Code::kUnsupported, "the payloads are not in the directory that the target was given"};
  if (comparison == RunComparison::kTooLarge)
    return {Code::kUnsupported, "the store has too much other data"};
  return {};
}

verdict::Finding EqualBytesFinding(const char* requirement, verdict::Level level,
                                   const char* expected, const char* symptom) {
  verdict::Finding finding =
      verdict::Contrast(verdict::Oracle::kDisk, requirement, "stored bytes", expected, symptom);
  finding.level = level;
  finding.symptom = symptom;
  return finding;
}

Result<std::vector<verdict::Finding>> FindEqualCiphertexts(const ExperimentSetup& setup) {
  int shown = 0;
  for (int attempt = 0; attempt < kComparisonsMax; ++attempt) {
    ATREST_ASSIGN(const RecordedRun equal, RecordRun(setup, {}));
    ATREST_ASSIGN(const RecordedRun control, RecordRun(setup, {.has_other_payloads = true}));
    const RunComparison comparison =
        CompareRepeats(equal.windows, control.windows, control.payload_bytes);
    ATREST_TRY(CheckComparable(comparison));
    if (comparison == RunComparison::kUnrelated && shown == 0)
      return std::vector<verdict::Finding>();
    if (comparison == RunComparison::kEqualBytes && ++shown == kComparisonsToBlame) {
      return std::vector{EqualBytesFinding(kEqualCiphertexts, verdict::Level::kShould,
                                           "a different ciphertext each time",
                                           "equal ciphertexts for equal plaintext")};
    }
  }
  return Status(Code::kUnsupported, "stored bytes repeat, but they may be copies");
}

// The control runs between the others, so it shares with them whatever depends on the time. Two
// clusters may still have the same elections by chance, so every comparison must show the bytes.
Result<std::vector<verdict::Finding>> FindBytesSharedAcrossKeys(const ExperimentSetup& setup) {
  for (int attempt = 0; attempt < kComparisonsMax; ++attempt) {
    ATREST_ASSIGN(const RecordedRun first, RecordRun(setup, {}));
    ATREST_ASSIGN(const RecordedRun control, RecordRun(setup, {.has_other_payloads = true}));
    ATREST_ASSIGN(const RecordedRun second, RecordRun(setup, {.has_other_keys = true}));
    const RunComparison comparison =
        CompareAcrossKeys(first.windows, second.windows, control.windows, control.payload_bytes);
    ATREST_TRY(CheckComparable(comparison));
    if (comparison == RunComparison::kUnrelated) return std::vector<verdict::Finding>();
    if (!setup.scenario.cluster) break;
  }
  return std::vector{EqualBytesFinding(kKeyDependent, verdict::Level::kMust,
                                       "payloads encrypted with the key",
                                       "the same bytes for a payload under two keys")};
}

}  // namespace

Result<ExperimentResult> CompareEqualPayloads(const ExperimentSetup& setup) {
  return RunIfCited(kEqualCiphertexts, setup, FindEqualCiphertexts);
}

Result<ExperimentResult> CompareStoresAcrossKeys(const ExperimentSetup& setup) {
  return RunIfCited(kKeyDependent, setup, FindBytesSharedAcrossKeys);
}

}  // namespace atrest::runner
