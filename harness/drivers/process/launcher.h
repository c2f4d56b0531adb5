// Starts a program with Boost.Process v2. This is the only place that executes another program, and
// launcher.cc is the only file that includes the library. Private to child_process.cc, which waits
// for the child and ends it.
// The child leads a new process group that is registered with the guardian (process_guardian.h). It
// is killed when the calling thread ends, and it starts with default signal handling. It inherits
// the descriptors that do not have FD_CLOEXEC.
// Errors: kIo if no process could be created. A failed exec is reported in Launched::exec.
// Threads: any.
#pragma once

#include <sys/resource.h>
#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "reference/base/status.h"

namespace atrest::driver {

struct LaunchOptions {
  std::string file;                      // It is not searched for in PATH.
  std::vector<std::string> arguments;    // The first one is the name of the program.
  std::vector<std::string> environment;  // "NAME=value"; nothing else is inherited.
  int in = -1;                           // -1 stands for /dev/null.
  int out = -1;
  int err = -1;
  std::optional<rlimit> address_limit;  // If it is set, it replaces the inherited RLIMIT_AS.
  // If it is set, it is called on another thread with the ID of the child, which executes the
  // program only after the call has returned.
  std::function<void(pid_t)> before_exec;
  // The child installs the filter of call_filter.h. REQUIRES: before_exec attaches a tracer.
  bool is_filtered = false;
  bool is_for_crashes = false;  // The argument of InstallCallFilter.
};

// The caller must unregister the group from the guardian and reap the child, even if exec failed.
struct Launched {
  pid_t pid = -1;
  Status exec;
};

// Returns when the child has executed the program or has failed to do so.
// REQUIRES: the guardian has been started.
Result<Launched> Launch(const LaunchOptions& options);

}  // namespace atrest::driver
