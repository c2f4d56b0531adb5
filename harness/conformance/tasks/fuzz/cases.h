// The cases of a campaign: which seeds and properties they are, and one of them executed and judged
// by every oracle. A case is a generated scenario (cases/random/properties.h) on a fresh target.
// Case number N of a campaign has the seed SEED + N, and the property that this seed chooses among
// those that were asked for: `--seed S --cases 1 --property ID` repeats one.
// Ownership: borrows the suite and the file systems.
// Errors: a Status where no target can be made; what a target does is in the tally.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "harness/base/redactor.h"
#include "harness/conformance/tasks/fuzz/case_source.h"
#include "harness/conformance/cases/random/properties.h"
#include "harness/conformance/decide/shrink/reproduce.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/drivers/server/driver.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::campaign {

struct CaseOptions {
  driver::DriverFactory make_driver;
  uint64_t driver_seed = 1;  // of the target's entropy
  // The reference, for the same steps beside; null where it is the target itself.
  driver::DriverFactory make_reference;
  std::vector<size_t> properties;  // PropertiesFor, at least one
  generate::GenerateOptions generate;
  policy::Lists known = {};     // Only its record applies. By default, every failure is new.
  bool is_strict = false;       // Harmless differences count too.
  driver::DriverFactory make_baseline = {};  // Null if there is no baseline.
  int64_t case_ms = 60'000;                  // For each execution.
  int64_t end_ns = 0;     // On the system's clock. No execution goes on after it, unless it is 0.
  uint64_t attempts = 1;  // A case passes only after so many.
  // Each execution has a process of its own, so that a case which overruns can be repeated.
  bool is_apart = false;
  std::string stores = {};  // If it is set, this folder gets the store of each case with a race.
  Redactor secrets = {};    // Those of the target, which a saved store must not have.
};

// The properties that match one of PATTERNS (suite::MatchesPattern; none: all) and are for a
// target with CAPABILITIES, in turns (generate::Turns).
std::vector<size_t> PropertiesFor(const std::vector<std::string>& patterns,
                                  const std::set<std::string>& capabilities);

class Cases : public CaseSource {
 public:
  Cases(const suite::Suite& suite, env::FileSystem& fixtures, const CaseOptions& options)
      : suite_(suite), fixtures_(fixtures), options_(options) {}

  size_t PropertyOf(uint64_t seed) const {
    return options_.properties[seed % options_.properties.size()];
  }
  scenario::Scenario ScenarioOf(uint64_t seed) const;

  Status Run(uint64_t seed, Tally& tally) const override;
  // The same with a given scenario in place of the generated one.
  Status Run(uint64_t seed, scenario::Scenario scenario, Tally& tally) const;
  Status NoteLost(uint64_t seed, const std::string& how, Tally& tally) const override;
  int64_t piece_ms() const override { return options_.is_apart ? 0 : options_.case_ms; }

  // These three are in reduce_failure.cc.
  std::string FileOf(const Failure& failure, const ReduceOptions& options) const override;
  Result<Reduced> Save(const Failure& failure, const ReduceOptions& options,
                       env::FileSystem& files) const override;
  Status Reduce(const Failure& failure, const ReduceOptions& options, env::FileSystem& files,
                env::Clock& clock, Reduced& reduced) const override;

  // What the scenarios are executed with, for reproducing one. The reference compares with itself.
  shrink::Bench BenchFor() const {
    const auto& reference =
        options_.make_reference ? options_.make_reference : options_.make_driver;
    return {suite_, fixtures_, options_.make_driver, reference, options_.driver_seed};
  }

  const suite::Suite& suite() const { return suite_; }
  env::FileSystem& fixtures() const { return fixtures_; }
  const CaseOptions& options() const { return options_; }
  policy::Mode mode() const { return {.is_strict = options_.is_strict, .is_campaign = true}; }
  std::string StoreOf(uint64_t seed) const { return options_.stores + "/" + std::to_string(seed); }
  bool HasReference(const scenario::Scenario& scenario) const;
  // A case that is undecided on the baseline too is not among them.
  std::vector<policy::Failure> FailuresOf(const verdict::Verdict& verdict) const;

 private:
  std::vector<Failure> KindsOf(uint64_t seed, size_t steps,
                               const std::vector<verdict::Verdict>& verdicts) const;
  void Note(uint64_t seed, size_t steps, const std::vector<verdict::Verdict>& verdicts,
            Tally& tally) const;

  const suite::Suite& suite_;
  env::FileSystem& fixtures_;
  const CaseOptions& options_;
  // The kinds of failure that have failed the campaign, as far as this process knows.
  mutable std::vector<shrink::Fingerprint> confirmed_;
};

}  // namespace atrest::campaign
