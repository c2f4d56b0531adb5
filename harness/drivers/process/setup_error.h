// A mistake in a command's set-up that shows only while a server runs, such as a denied permission.
// It may show in a callback, a log or a destructor, where nothing can be returned, so the process
// keeps the first one. Scenarios break off with it, no further target is made, and the job pool
// returns it from a worker. It therefore becomes neither a verdict nor a saved failure.
// Threads: one scope at a time; the functions from anywhere.
#pragma once

#include <string>

#include "reference/base/status.h"

namespace atrest::driver {

// Set-up errors are kept only while an object of this class lives, also in forks of the process.
class SetupErrorScope {
 public:
  SetupErrorScope();
  ~SetupErrorScope();
  SetupErrorScope(const SetupErrorScope&) = delete;
  SetupErrorScope& operator=(const SetupErrorScope&) = delete;
};

void NoteSetupError(const std::string& message);

// Returns kIo if a disk has been full (disk_watch.h), kInvalid with the first message that was
// noted, or ok.
Status SetupError();

}  // namespace atrest::driver
