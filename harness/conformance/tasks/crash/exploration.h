// Records one workload, judges its crash states, and groups the bad ones by symptom.
// Errors: the verdict says why a workload could not be explored.
// Threads: as the drivers that it makes.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/cases/crash/states.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/conformance/oracles/crash/saved_state.h"
#include "harness/conformance/oracles/crash/state_judge.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::crash {

struct ExplorationOptions {
  StateJudgeOptions judge = {};
  CrashModel model = CrashModel::kXfs;
  size_t states_max = StateLimits().states_max;  // For each workload.
  bool has_unsynced_acks = false;                // The target never promises to sync before acks.
  // If there are any, the exploration ends once each of these symptoms, Generalised, has been seen
  // under the given model or a weaker one.
  std::map<std::string, CrashModel> sought = {};
  // Whether a known defect explains a state. If it is set, the result has `unexplained`.
  std::function<bool(const verdict::Finding&)> is_explained = {};
  // It is called after each state, with the number that remain in the same run of the server.
  std::function<void(size_t left)> progress = {};
};

// The bad states of a workload that have one symptom and one warning in the log.
struct SymptomGroup {
  Violation violation = {};
  std::string message = {};  // The finding, in one line.
  SavedState simplest = {};  // Its example is complete, except for the control and the command.
  reproduction::Transcript transcript = {};  // What the server did on the simplest state.
  size_t state = 0;                          // Its index in Exploration::states.
  std::string trigger = {};  // The last call before the crash, or the data that it loses.
  std::string warning = {};  // The line of the log that tells the cause, if there is one.
};

struct Exploration {
  verdict::Verdict verdict = {};  // A pass, unless the workload could not be explored.
  verdict::CrashTimeline timeline = {};
  std::vector<SymptomGroup> groups = {};  // The weakest model first.
  // One for each bad state, the simplest first, and for its harm at each later moment.
  std::vector<verdict::Finding> states = {};
  // The simplest state of each group that no known defect explains,
  // unless it is the group's own example.
  std::vector<SymptomGroup> unexplained = {};
  Image last_store = {};  // At the end of the workload.
  RecoveryPlan last_plan = {};
};

// REQUIRES: WORKLOAD is Prepared (workloads.h).
Exploration Explore(const scenario::Scenario& workload, const ExplorationOptions& options,
                    const suite::Suite& suite, env::FileSystem& fixtures);

// TEXT is a symptom. The server's words may follow it after a colon.
verdict::Finding FindingOf(const std::string& requirement, const std::string& text,
                           const std::string& message,
                           std::optional<verdict::CrashExample> example);
// The finding for the simplest state of GROUP.
verdict::Finding FindingOf(const SymptomGroup& group);

// TEXT with a `*` in place of what differs between states: quoted names, numbers and paths.
std::string Generalised(const std::string& text);

}  // namespace atrest::crash
