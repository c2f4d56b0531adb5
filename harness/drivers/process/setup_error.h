// Ends a whole command because of a mistake in its set-up that shows only while a server runs, such
// as a denied permission. The step that met the mistake never returns, so it cannot become a
// verdict or a saved failure. Workers, servers and scratch files go away as after a kill.
// Threads: any, in the command's process and in its forks.
#pragma once

#include <functional>
#include <string>

namespace atrest::driver {

// From now on, a set-up error makes this process print "PROGRAM: MESSAGE" and exit with the code.
void ExitOnSetupError(const char* program, int exit_code);

// Calls `clean_up`, if it is set, and ends the command. Does nothing without ExitOnSetupError.
void RaiseSetupError(const std::string& message, const std::function<void()>& clean_up = {});

// Never returns if another thread is raising an error, whose clean-up must not be observed.
void YieldToSetupError();

}  // namespace atrest::driver
