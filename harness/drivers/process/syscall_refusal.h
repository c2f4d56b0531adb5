// What of the tracer (syscall_tracer.h) depends on the processor: how a call is kept from being
// made. Private to syscall_tracer.cc.
// Threads: the one that traces.
#pragma once

#include <sys/types.h>

#include <cstdint>

namespace atrest::driver {

// Whether it is known here for this processor.
extern const bool kCanRefuseCalls;

// In place of the system call that THREAD, which is stopped at its beginning, is about to make, it
// gets the error ERROR (an errno). REQUIRES: kCanRefuseCalls.
void RefuseCall(pid_t thread, int error);

// glibc's prototype is variadic, and its header does not go with the kernel's.
long Ptrace(int request, pid_t thread, uintptr_t address = 0, uintptr_t data = 0);

}  // namespace atrest::driver
