// The process that kills what we started when we end in a way that runs no destructor. It is forked
// from us once, holds one end of a socket pair and nothing else, and lives in a session of its own,
// so that no signal of a terminal reaches it. The groups it is told of are killed when the other
// end is closed: when we are gone. Then the folders it is told of are removed. Private to the code
// that starts children.
// Threads: any; Guard and Unguard are single messages.
#pragma once

#include <sys/types.h>

#include <string>

#include "reference/base/status.h"

namespace atrest::driver {

// Forks the guardian; once a process, later calls do nothing.
Status StartGuardian();
// Also in a forked child, of itself: a system call and no more.
void Guard(pid_t group);
// Before GROUP's leader is reaped: afterwards its number may be another's.
void Unguard(pid_t group);

// The folder is removed with its contents. REQUIRES: an absolute path of under 128 bytes.
void GuardFolder(const std::string& path);
void UnguardFolder(const std::string& path);

// In a freshly forked child: asks the kernel to kill it when the thread that forked it ends.
void DieWithTheParent();

}  // namespace atrest::driver
