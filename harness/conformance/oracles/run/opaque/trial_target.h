// A fresh target on which an experiment repeats the steps of its scenario with other payloads and
// keys, and which it then starts on altered files.
//
// Each word of a payload in the scenario stands for a block of random bytes, and equal words for
// equal blocks. The scenario thus describes a history that is too large to be written out.
// Ownership: the setup must outlive the target. Destroying the target ends it.
// Errors: kUnsupported if the target cannot undergo the experiment, and kTimeout if it stops
// answering. Neither blames the target.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/conformance/oracles/run/opaque/experiment.h"
#include "harness/conformance/oracles/run/opaque/store_image.h"
#include "harness/conformance/oracles/run/served.h"

namespace atrest::runner {

// It is a multiple of the block sizes of ciphers, also after base64.
inline constexpr size_t kTrialBlockBytes = 1536;

// The steps of a scenario that write its store, with the payloads and keys of one trial.
struct TrialPlan {
  std::vector<scenario::Step> steps;  // They end with the stop or kill after the last publish.
  std::map<std::string, std::string> keys;
  scenario::Read read;  // It reads the channel of the last publish.
  uint64_t seed = 0;    // Stores must differ in their entropy, even if they derive it from a seed.

  // Those that the steps from number `first_step` on publish.
  std::vector<std::string> Payloads(size_t first_step = 0) const;
  std::vector<uint64_t> Digests(size_t first_step = 0) const;
  const scenario::Settings& FirstSettings() const;
};

struct TrialVariant {
  bool has_other_keys = false;
  bool has_other_payloads = false;  // No block then equals another, in this trial or in the others.
};

Result<TrialPlan> PlanTrial(const scenario::Scenario& scenario, TrialVariant variant);

// What a target did when it was started on given files and asked for its messages.
struct TrialAnswer {
  Served served;
  bool has_complained = false;  // It refused, ended, or logged a warning or an error.
};

// Whether the target has logged a warning or an error.
bool HasComplaint(const verdict::Observation& seen);

class TrialTarget {
 public:
  TrialTarget(const ExperimentSetup& setup, const TrialPlan& plan) : setup_(setup), plan_(plan) {}

  // `after` is called with the number of each step that has been done. Returns the final files.
  Result<StoreImage> Play(const std::function<Status(size_t)>& after);
  Result<StoreImage> Files();

  // Gives the stopped target the altered image as its files.
  Result<driver::Driver*> Load(const StoreImage& image, const Alteration& alteration);
  // Starts the target on the altered image with the keys of the plan, reads, and stops it.
  Result<TrialAnswer> Serve(const StoreImage& image, const Alteration& alteration,
                            const scenario::Settings& settings);
  // Succeeds if the image as it is delivers the plan's payloads. Otherwise a refusal of an altered
  // image would show nothing.
  Result<Served> CheckServes(const StoreImage& image, const scenario::Settings& settings);

  // The next call gets a new process and directory.
  void Discard() { driver_.reset(); }

 private:
  Status MakeDriver();

  const ExperimentSetup& setup_;
  const TrialPlan& plan_;
  std::unique_ptr<driver::Driver> driver_;
};

// How many alterations of this store an experiment may try, as each costs a start and a copy.
size_t AlterationBudget(const ExperimentSetup& setup, const StoreImage& image);

// Runs `find` if the scenario cites `requirement`. NoteNoEvidence gets its error.
ExperimentResult RunIfCited(
    std::string_view requirement, const ExperimentSetup& setup,
    const std::function<Result<std::vector<verdict::Finding>>(const ExperimentSetup&)>& find);

}  // namespace atrest::runner
