// Starts a server on a crash state and notes what it serves. One start is not enough, because some
// damage is done only when the server appends to a store that it has misread. So the server reads
// every stream, takes a new message in each, is stopped and started again, and reads them again.
// Errors: a Status if the harness could not act. What the server does wrong is in the result.
// Threads: as the driver.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/conformance/cases/crash/image.h"
#include "harness/conformance/execute/transcript.h"
#include "harness/conformance/oracles/crash/owed.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/server_state.h"
#include "reference/base/status.h"

namespace atrest::crash {

// The payload of the new message.
inline constexpr char kNewPayload[] = "published after the crash";

using runner::Served;

struct NewMessage {
  std::string subject = {};
  std::string error = {};
  uint64_t sequence = 0;  // 0 if the acknowledgement does not tell.
};

// If the state is watched, a consumer is asked for this many messages, to reach the new one.
inline constexpr uint64_t kBacklogMax = 1000;

// Streams are named as in Owed. What the server did not get to do is absent.
struct Recovery {
  int starts = 0;            // How many were attempted.
  std::string failure = {};  // Why the server did not get through the last of them, if it did not.
  bool is_late = false;      // The failure is a timeout, which a busy machine can cause.
  std::string inconclusive = {};  // Why nothing can be said; empty if the rest counts.
  std::map<std::string, Served> first = {};
  std::map<std::string, NewMessage> added = {};
  std::map<std::string, Served> second = {};
  std::map<std::string, std::map<std::string, Served>> fetched = {};  // By stream and consumer.
  std::vector<std::string> trace = {};                                // A line for each step.
  std::vector<std::string> warnings = {};
  reproduction::Transcript transcript = {};
  // What came with the reads of each stream, if the driver watches the state.
  std::map<std::string, std::vector<verdict::StreamReading>> readings = {};
  // The last check of each stream that copies another or has timers.
  std::map<std::string, verdict::StreamReading> background = {};
  std::string unread = {};  // Why the state of a stream that is served could not be read.
};

// How the server is started, and what is looked for (AddCandidates in owed.h).
struct RecoveryPlan {
  scenario::Settings settings = {};
  std::map<std::string, std::string> keys = {};
  Owed candidates = {};
};

// REQUIRES: DRIVER is fresh. Afterwards its server does not run, and its files can be examined.
Result<Recovery> Recover(const Image& state, const RecoveryPlan& plan, driver::Driver& driver);

}  // namespace atrest::crash
