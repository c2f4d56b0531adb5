// Judges single crash states of one run: starts the server on a state, compares what it serves with
// what it owed, searches the files for plaintext, and has the store tools work on the state.
// Ownership: the options and the workload are borrowed.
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

#include "harness/conformance/cases/crash/image.h"
#include "harness/conformance/oracles/crash/recovery.h"
#include "harness/conformance/oracles/crash/symptoms.h"
#include "harness/conformance/oracles/crash/tool_checks.h"
#include "harness/conformance/oracles/crash/tool_worker.h"
#include "harness/conformance/oracles/crash/witnesses.h"
#include "harness/conformance/oracles/disk/canary_check.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/finding.h"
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
  std::string stream = {};                    // As in Owed; empty if it concerns the whole server.
  std::vector<verdict::Impact> impacts = {};  // Of all the state's symptoms, the gravest first.
  verdict::Check check = verdict::Check::kCrashStates;
};

struct StateVerdict {
  std::vector<Violation> violations = {};
  Recovery recovery = {};
  Owed held = {};  // The messages and consumers to which the tools were held.
  // The harm of the first violation at each later moment, when more may be owed.
  std::vector<Violation> later = {};
};

struct StateJudgeOptions {
  driver::DriverFactory make_driver = {};
  uint64_t seed = 1;
  std::string tools = {};  // The path of atrest, or "" if its tools are not tested.
  // Every rescued store is read back, but the server is started on only so many for each symptom.
  size_t rescued_starts_max = 2;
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

  // What has failed on a store that no crash has touched.
  struct ControlResult {
    bool has_plaintext = false;  // It may be only a subject, which the scenarios judge by file.
    bool has_readable_payload = false;
    std::vector<Symptom> steady = {};
    std::vector<Symptom> sporadic = {};  // A second start has not shown them.
  };
  // Starts the server on such a store. No crash state is blamed for what fails there.
  Result<ControlResult> TryControl(const Image& store, const Owed& owed);

  struct Recovered {
    Recovery recovery = {};
    std::unique_ptr<driver::Driver> driver = {};  // It still has the files.
  };
  // Starts the server on a state. Several threads may call this at once.
  Result<Recovered> RecoverPatiently(const Image& state) const;

  // MOMENTS are in order, the simplest first. LIVE is what the server had when it wrote STATE,
  // whether it had promised to keep it or not. The tools must save as much of that as the files
  // hold. KNOWN is a part of it that they are known to hold. REQUIRES: there is a moment.
  Result<StateVerdict> Judge(const Image& state, Result<Recovered> tried,
                             const std::vector<Moment>& moments, const Owed& live,
                             const Owed& known = {});

  const RecoveryPlan& plan() const { return plan_; }
  const Excused& excused() const { return excused_; }

 private:
  Owed Unexcused(Owed owed) const;
  std::vector<Symptom> SymptomsAt(const Moment& moment, const Recovery& recovery) const;
  Owed HeldOf(const Image& state, const ToolBench& bench, const Owed& wanted, Owed held) const;
  Status CheckInspect(const ToolBench& bench, size_t moment, StateVerdict& verdict);
  Status CheckRescue(const ToolBench& bench, size_t moment, StateVerdict& verdict);

  const StateJudgeOptions& options_;
  const scenario::Scenario& workload_;
  const RecoveryPlan plan_;
  Excused excused_;
  disktruth::CanaryCheck secrets_;
  Witnesses witnesses_;
  ToolWorker tools_;
  std::map<std::string, size_t> rescued_starts_;  // By the text of the symptom.
};

}  // namespace atrest::crash
