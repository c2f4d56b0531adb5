// Turns a system call that the filter (call_filter.h) has stopped into a FileCall. A call is
// decoded when it begins, while its paths still mean what the thread meant, and is logged when it
// returns. Private to the tracer.
// Errors: what cannot be decoded is a gap in the log.
// Threads: the one that traces.
#pragma once

#include <sys/types.h>

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "harness/drivers/process/call_log.h"
#include "harness/scenario/verdict/recording.h"

namespace atrest::driver {

struct SystemCall {
  pid_t thread = 0;
  uint64_t number = 0;
  std::array<uint64_t, 6> arguments = {};
};

struct BegunCall {
  // What remains to be done when the call has succeeded.
  enum class Rest {
    kNothing,
    kIdentifyOpened,   // The result is a descriptor of the file.
    kIdentifyCreated,  // The file is at `handle`.
    kTrimData,         // The result says how much of the data was written.
    kReadBack,         // The kernel has copied the data into the file at `handle`.
    kNoteGap,          // The effect cannot be modelled.
  };

  verdict::FileCall call = {};
  Rest rest = Rest::kNothing;
  std::string handle = {};
  const char* gap = nullptr;
  // No other exclusive call of the process group may run meanwhile, so that offsets, names and the
  // order are exact. A call that may wait for long, or for another thread, is not exclusive.
  bool is_exclusive = true;
  // The call is logged when it begins, because others may see its effect before it returns.
  bool is_logged_at_once = false;
};

// Returns nothing for a call that is not recorded, such as a write to a terminal.
std::optional<BegunCall> BeginCall(const SystemCall& call, CallLog& log);
// RESULT is the return value or a negative errno. It is empty if THREAD died in the call.
void EndCall(pid_t thread, BegunCall begun, std::optional<int64_t> result, CallLog& log);

}  // namespace atrest::driver
