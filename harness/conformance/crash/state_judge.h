// Judges single crash states of one run: starts the server on a state, compares what it serves with
// what it owed, searches the files for plaintext, and has the store tools work on the state.
// Ownership: the options are borrowed.
// Errors: a Status if the harness could not act.
// Threads: as the drivers that it makes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/crash/image.h"
#include "harness/conformance/crash/recovery.h"
#include "harness/conformance/crash/symptoms.h"
#include "harness/conformance/crash/tool_checks.h"
#include "harness/conformance/judge/disk/canary_check.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "reference/base/status.h"

namespace atrest::crash {

// What was owed at one of the moments at which a crash can leave a state.
struct Moment {
  Owed owed = {};
  bool rests_on_acks = false;  // See RequirementOf in symptoms.h.
};

// A way in which a state breaks a requirement.
struct Violation {
  std::string requirement = {};
  std::string text = {};  // It names no stream and no sequence.
  // What became of the data that is not served; empty if that is unknown or if none is missing.
  std::string fate = {};
  size_t moment = 0;  // The first of the moments at which it is one.
  // What tells this defect from others with the same text: nothing, the warning that the server
  // logs, or the call or the lost file that has led to the state.
  enum class Mark { kNone, kWarning, kTrigger };
  Mark mark = Mark::kNone;
};

struct StateVerdict {
  std::vector<Violation> violations = {};
  Recovery recovery = {};
};

struct StateJudgeOptions {
  driver::DriverFactory make_driver = {};
  uint64_t seed = 1;
  std::string tools = {};  // The path of atrest, or "" if its tools are not tested.
};

class StateJudge {
 public:
  // What fails even without a crash, and is therefore not held against any crash state.
  struct Excused {
    bool everything = false;
    bool plaintext = false;
    std::set<std::string> streams = {};
    std::set<std::pair<std::string, std::string>> consumers = {};  // With their streams.
  };

  StateJudge(const StateJudgeOptions& options, const scenario::Scenario& workload,
             RecoveryPlan plan, Excused excused);

  // Starts the server on a store that no crash has touched, and excuses what fails there. Returns a
  // sentence for each such failure.
  Result<std::vector<std::string>> ExcuseFailuresOf(const Image& store, const Owed& owed);

  // MOMENTS are in order, the simplest first. REQUIRES: there is one.
  Result<StateVerdict> Judge(const Image& state, const std::vector<Moment>& moments);

  const RecoveryPlan& plan() const { return plan_; }
  const Excused& excused() const { return excused_; }

 private:
  struct Recovered {
    Recovery recovery = {};
    std::unique_ptr<driver::Driver> driver = {};  // It still has the files.
  };

  Result<Recovered> RecoverPatiently(const Image& state) const;
  Owed Unexcused(Owed owed) const;
  std::string PlaintextIn(const Image& state) const;
  Status CheckTools(const ToolBench& bench, const Owed& held, bool is_lost, size_t moment,
                    StateVerdict& verdict);

  const StateJudgeOptions& options_;
  const RecoveryPlan plan_;
  Excused excused_;
  disktruth::CanaryCheck secrets_;
  std::map<std::string, int> rescued_starts_;  // By the text of the symptom.
};

}  // namespace atrest::crash
