// Lets a second instance of the target meet damaged files, undoes the damage, and asks for
// everything that the same steps leave in an undamaged store.
// Errors: a Status says why there is no evidence. trial_target.h describes its codes.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "harness/conformance/oracles/run/opaque/trial_target.h"
#include "harness/conformance/oracles/run/refusal/holdings.h"

namespace atrest::runner {

inline constexpr char kRefusalRequirement[] = "H-refusal";

class RefusalTrial {
 public:
  // `start` is the index of the step that starts the target on the damaged files.
  RefusalTrial(const ExperimentSetup& setup, size_t start, const StoreImage& intact);

  // Succeeds if the target serves a message from a copy of the intact files.
  Status CheckServes();
  // With `judges_answers`, what is served from the damaged files must satisfy H-damaged-file too.
  Status Try(const StoreImage& damaged, bool judges_answers = false);
  // A finding for each stream and each consumer that a call of Try has seen destroyed.
  Result<std::vector<verdict::Finding>> Conclude();

 private:
  struct Loss {
    std::string damage;
    std::string destruction;
    Holdings missing;
    verdict::Check check = verdict::Check::kRefusal;
    std::vector<verdict::Impact> circumstances = {};  // For each probe.
    std::string changed_byte = {};
  };

  Result<StoreImage> Meet(const StoreImage& image, ServedStore& served);
  Result<ServedStore> Survey(const StoreImage& image);
  Result<ServedStore> RunOnce(driver::Driver& driver, const Encounter::Run& run,
                              bool reads_consumers);
  void JudgeAnswers(const ServedStore& met, const std::string& damage);
  bool LacksMessages(const StoreProbe& consumer, const ServedStore& served) const;
  Result<verdict::Outcome> Do(driver::Driver& driver, const scenario::Action& action);
  verdict::Finding FindingOf(const Loss& loss, size_t probe, const Served& intact) const;

  const scenario::Scenario& scenario_;
  const size_t start_;
  const StoreImage& intact_;
  const bool is_jetstream_;
  const StoreKind kind_;
  const Encounter encounter_;
  TrialPlan plan_;
  TrialTarget target_;
  bool has_crashed_ = false;  // The instance of the target must be replaced.
  // A consumer has waited in vain in a stream that lacks messages.
  bool has_stalled_ = false;
  std::optional<ServedStore> expected_;
  std::vector<Loss> losses_;
  bool has_complained_ = false;  // Since it last met damage.
  std::vector<verdict::Finding> wrong_answers_;
};

}  // namespace atrest::runner
