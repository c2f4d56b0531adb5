// The seccomp filter that stops a traced process only at the system calls that change or sync
// files. All other calls run at full speed. Private to the tracer and the launcher.
// Threads: any.
#pragma once

#include <cstdint>

namespace atrest::driver {

// The AUDIT_ARCH value of the calls that the filter knows, or 0 on an unsupported processor.
extern const uint32_t kFilteredArchitecture;

// Installs the filter in the calling thread for good; its descendants inherit it. Without a tracer,
// the filtered calls fail with ENOSYS. Returns 0 or an errno. It is safe in a child of vfork.
// With IS_FOR_CRASHES, it also stops the process when it closes a file or sends on a socket.
int InstallCallFilter(bool is_for_crashes = false);

}  // namespace atrest::driver
