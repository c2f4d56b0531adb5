// The rule that a refusal destroys nothing (docs/reference/refusals.md). The check watches a
// scenario for damage, and then repeats each encounter with it on a second instance of the target.
// Ownership: the scenario is borrowed.
// Errors: what cannot be checked is reported as such, and only if the scenario cites the rule.
// A target that gives no answer leaves any scenario inconclusive.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/oracles/run/opaque/experiment.h"
#include "harness/conformance/oracles/run/opaque/store_image.h"
#include "harness/conformance/oracles/run/refusal/write_starts.h"

namespace atrest::runner {

class RefusalCheck : public StepObserver {
 public:
  // With `may_sweep`, a scenario that cites the rule and tampers with nothing has each of its files
  // damaged in turn, before its last start.
  RefusalCheck(const scenario::Scenario& scenario, bool may_sweep);

  Status Before(size_t index, driver::Driver& driver) override;
  Status After(size_t index, const scenario::Step& step,
               const std::vector<verdict::Observation>& seen, driver::Driver& driver) override;

  // Adds its findings to `result`.
  void Conclude(driver::Driver& finished, const driver::DriverFactory& make_driver,
                const verdict::Verdict& verdict, ExperimentResult& result);

 private:
  struct Episode {
    size_t start = 0;  // The index of the step that meets the damage.
    StoreImage intact;
    std::optional<StoreImage> damaged;  // Without it, each file is damaged in turn.
  };

  std::optional<StoreImage> FilesOf(driver::Driver& driver);
  Status Examine(const ExperimentSetup& setup, const Episode& episode, ExperimentResult& result);

  const bool is_cited_;
  std::optional<scenario::Scenario> performed_;  // It is absent if the rule does not apply.
  std::optional<size_t> swept_start_;
  // Only a scenario for unknown formats has them. In a known format, other scenarios aim at fields.
  std::optional<WriteStarts> writes_;
  size_t steps_done_ = 0;
  std::optional<StoreImage> intact_;  // The files before the damage that no start has met yet.
  std::vector<Episode> episodes_;
  bool runs_ = false;
  std::string why_unchecked_ = "no start of the whole target follows damage to its files";
};

}  // namespace atrest::runner
