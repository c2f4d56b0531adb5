// The cases of a campaign whose oracle is a second server, for `compare` and `fuzz --baseline`.
// Ownership: the suite and the file system of the pair are borrowed.
// Errors: a Status if the harness fails. What a server does is in the tally.
// Threads: as in drivers/process/jobs.h.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/tasks/compare/pair_case.h"
#include "harness/conformance/tasks/fuzz/campaign_jobs.h"

namespace atrest::compare {

struct Plan {
  Pair pair;
  generate::GenerateOptions options = {};  // From CommonOptions.
  bool has_baseline = false;               // It is the left server.
  bool is_deterministic = false;           // Both targets are, so no failure is a race.
  std::vector<const generate::Property*> properties = {nullptr};  // The cases take them in turn.
  std::optional<Case> saved = {};  // It replaces them. The targets' directories keep its stores.
  uint64_t attempts = 1;           // Each case and round passes only after so many executions.
  uint64_t jobs = 1;               // So many executions run at once.
  bool is_verbose = false;
};

class PairCases : public campaign::CaseSource {
 public:
  // `found` is told of the first failure of each cause, while the campaign goes on.
  using Found = std::function<void(const campaign::Failure&, const PairCases&)>;
  explicit PairCases(const Plan& plan, Found found = {});

  // Each of these runs a campaign. The rounds come last, and ignore the cases of `jobs`.
  std::unique_ptr<campaign::JobsOutcome> RunCases(const campaign::JobOptions& jobs,
                                                  const campaign::Watch& watch = {});
  std::unique_ptr<campaign::JobsOutcome> RunRounds(campaign::JobOptions jobs, uint64_t histories,
                                                   const campaign::Watch& watch = {});
  // How many the round of this seed has had.
  uint64_t HistoriesOfRound(uint64_t seed) const;

  Status Run(uint64_t seed, campaign::Tally& tally) const override;
  Status NoteLost(uint64_t seed, const std::string& how, campaign::Tally& tally) const override;
  int64_t piece_ms() const override { return 0; }
  std::string FileOf(const campaign::Failure& failure,
                     const campaign::ReduceOptions& options) const override;
  Result<campaign::Reduced> Save(const campaign::Failure& failure,
                                 const campaign::ReduceOptions& options,
                                 env::FileSystem& files) const override;
  Status Reduce(const campaign::Failure& failure, const campaign::ReduceOptions& options,
                env::FileSystem& files, env::Clock& clock,
                campaign::Reduced& reduced) const override;

 private:
  Result<Bench> BenchFor(const Pair& pair) const;
  void TakeEarlyFailures(std::map<std::string, campaign::Failure>& by_cause) const;
  size_t AttemptsToRepeat(const Suspect& suspect) const;
  Result<campaign::Reduced> Save(const Suspect& suspect, const std::string& file,
                                 env::FileSystem& files) const;

  const Plan plan_;
  Pair pair_;  // It keeps no stores.
  campaign::JobOptions jobs_;
  uint64_t histories_ = 0;  // Of all rounds, once they have begun.
  int64_t began_ns_ = 0;
  const Found found_;
  // A round takes long and may be killed, so its worker leaves each failure here at once.
  std::string early_folder_;
  mutable std::optional<policy::Kinship> kinship_;
  mutable Lessons lessons_;
};

// The options for cases of about `steps` steps that both targets can perform. It is kInvalid if
// only one of them is a JetStream server.
Result<generate::GenerateOptions> CommonOptions(const Target& left, const Target& right,
                                                size_t steps);

}  // namespace atrest::compare
