// Lists the states in which a crash can leave a store, given the store before a run and the calls
// of the run. docs/crash-testing.md defines the persistence models.
// Changes to directories reach the disk in order, so every state begins with a prefix of the calls.
// For each prefix, a power loss drops the unsynced data of no file, of all files, of one file, or
// of all but one; other subsets are not tried. States that differ only in temporary files count as
// one.
// Errors: kUnsupported, with the reason, if the calls cannot be modelled.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/conformance/cases/crash/image.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/recording.h"
#include "reference/base/status.h"

namespace atrest::crash {

using verdict::CrashModel;

struct Trace {
  Image base = {};  // The store before the first call. All of it is safe.
  std::vector<verdict::FileCall> calls = {};
};

// One way in which a state can come about.
struct Crash {
  // Whose unsynced data is lost. With kOneToZeros, zeros follow to the end of the last safe page.
  enum class Loss { kNone, kOne, kOneToZeros, kAllButOne, kAll };

  CrashModel model = CrashModel::kKill;
  size_t prefix = 0;      // This many calls have reached the disk.
  size_t torn_bytes = 0;  // If it is not 0, the last of them has written only this much.
  Loss loss = Loss::kNone;
  std::string file = {};  // The one file that `loss` speaks of.
  // The program had completed at least `earliest` and at most `latest` calls. After a power loss
  // the disk may lag behind the program, but not behind a completed sync.
  size_t earliest = 0;
  size_t latest = 0;
};

// The crashes that leave the same contents, the simplest first.
using State = std::vector<Crash>;

struct StateLimits {
  CrashModel model = CrashModel::kXfs;
  size_t first_prefix = 0;  // Earlier crashes are not tried.
  size_t calls_max = 5'000;
  size_t states_max = 500;
};

struct StateList {
  std::vector<State> states = {};
  size_t states_left_out = 0;  // If there are too many, an evenly spaced sample is kept.
  size_t calls_left_out = 0;   // No crash during the last calls, this many, was considered.
};

Result<StateList> ListStates(const Trace& trace, const StateLimits& limits);

// Fails unless replaying all calls gives exactly REAL. A call during which the process was killed
// may or may not have had its effect; if it has not, it is marked as failed in TRACE.
Status CheckReplay(Trace& trace, const Image& real);

struct BuiltState {
  Image image = {};
  std::vector<std::string> dropped = {};  // A line for each file that has lost data.
  std::vector<std::string> dropped_files = {};
};
// REQUIRES: CRASH was listed for TRACE.
BuiltState BuildState(const Trace& trace, const Crash& crash);

// Whether A is easier to explain than B: a weaker model, less lost data, or an earlier moment.
bool IsSimpler(const Crash& a, const Crash& b);

}  // namespace atrest::crash
