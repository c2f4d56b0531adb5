#include "harness/drivers/process/syscall_refusal.h"

#include <elf.h>
#include <linux/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <unistd.h>

#include <cstddef>

namespace atrest::driver {

long Ptrace(int request, pid_t thread, uintptr_t address, uintptr_t data) {
  return ::syscall(SYS_ptrace, request, thread, address, data);
}

// Everywhere: the call's number becomes -1, which is none, and the result is set at once, since the
// kernel sets none then.
#if defined(__x86_64__)

const bool kCanRefuseCalls = true;

void RefuseCall(pid_t thread, int error) {
  Ptrace(PTRACE_POKEUSR, thread, offsetof(user_regs_struct, orig_rax), static_cast<uintptr_t>(-1));
  Ptrace(PTRACE_POKEUSR, thread, offsetof(user_regs_struct, rax), static_cast<uintptr_t>(-error));
}

#elif defined(__aarch64__)

const bool kCanRefuseCalls = true;

// The number is a register set of its own. The result is register 0, as the first argument is.
void RefuseCall(pid_t thread, int error) {
  int number = -1;
  iovec set{&number, sizeof number};
  Ptrace(PTRACE_SETREGSET, thread, NT_ARM_SYSTEM_CALL, reinterpret_cast<uintptr_t>(&set));
  user_regs_struct registers{};
  set = {&registers, sizeof registers};
  Ptrace(PTRACE_GETREGSET, thread, NT_PRSTATUS, reinterpret_cast<uintptr_t>(&set));
  registers.regs[0] = static_cast<uint64_t>(-int64_t{error});
  Ptrace(PTRACE_SETREGSET, thread, NT_PRSTATUS, reinterpret_cast<uintptr_t>(&set));
}

#else

const bool kCanRefuseCalls = false;

void RefuseCall(pid_t, int) {}

#endif

}  // namespace atrest::driver
