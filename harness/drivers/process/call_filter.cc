#include "harness/drivers/process/call_filter.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstddef>

namespace atrest::driver {

#if defined(__x86_64__)
const uint32_t kFilteredArchitecture = AUDIT_ARCH_X86_64;
#elif defined(__aarch64__)
const uint32_t kFilteredArchitecture = AUDIT_ARCH_AARCH64;
#else
const uint32_t kFilteredArchitecture = 0;
#endif

namespace {

constexpr uint32_t kAlwaysStopped[] = {
    SYS_write,          SYS_pwrite64,  SYS_writev,    SYS_pwritev,
    SYS_pwritev2,       SYS_sendfile,  SYS_splice,    SYS_copy_file_range,
    SYS_truncate,       SYS_ftruncate, SYS_fallocate, SYS_openat2,
    SYS_renameat,       SYS_renameat2, SYS_linkat,    SYS_symlinkat,
    SYS_unlinkat,       SYS_mkdirat,   SYS_mknodat,   SYS_fsync,
    SYS_fdatasync,      SYS_sync,      SYS_syncfs,    SYS_io_setup,
    SYS_io_uring_setup,
#if defined(__x86_64__)
    SYS_creat,          SYS_rename,    SYS_link,      SYS_symlink,
    SYS_unlink,         SYS_rmdir,     SYS_mkdir,     SYS_mknod,
#endif
};
constexpr uint32_t kStoppedForCrashes[] = {SYS_close, SYS_sendto, SYS_sendmsg, SYS_sendmmsg};
constexpr uint32_t kChangingOpenFlags = O_CREAT | O_TRUNC | (O_TMPFILE & ~O_DIRECTORY);
// FICLONE and FICLONERANGE. Their header conflicts with the C library's.
constexpr uint32_t kCloneFile = _IOW(0x94, 9, int);
constexpr uint32_t kCloneRange = _IOW(0x94, 13, uint64_t[4]);

// A program in classic BPF. It allocates nothing.
class FilterProgram {
 public:
  explicit FilterProgram(bool is_for_crashes) {
    Load(offsetof(seccomp_data, arch));
    Add(BPF_JMP | BPF_JEQ | BPF_K, kFilteredArchitecture, 1, 0);
    Return(SECCOMP_RET_ALLOW);
    Load(offsetof(seccomp_data, nr));
    for (const uint32_t number : kAlwaysStopped) StopAt(number);
    if (is_for_crashes) {
      for (const uint32_t number : kStoppedForCrashes) StopAt(number);
    }
    StopIf(SYS_openat, 2, BPF_JSET, kChangingOpenFlags);
#if defined(__x86_64__)
    StopIf(SYS_open, 1, BPF_JSET, kChangingOpenFlags);
#endif
    StopIf(SYS_ioctl, 1, BPF_JEQ, kCloneFile);
    StopIf(SYS_ioctl, 1, BPF_JEQ, kCloneRange);
#if defined(__x86_64__) || defined(__aarch64__)
    StopIf(SYS_mmap, 3, BPF_JSET, MAP_SHARED);
#endif
    Return(SECCOMP_RET_ALLOW);
  }

  sock_fprog program() { return {size_, code_.data()}; }

 private:
  // REQUIRES: the number of the call is loaded.
  void StopAt(uint32_t number) {
    Add(BPF_JMP | BPF_JEQ | BPF_K, number, 0, 1);
    Return(SECCOMP_RET_TRACE);
  }
  // Stops the call NUMBER if TEST holds between the low half of its ARGUMENT and VALUE.
  void StopIf(uint32_t number, uint32_t argument, uint32_t test, uint32_t value) {
    Load(offsetof(seccomp_data, nr));
    Add(BPF_JMP | BPF_JEQ | BPF_K, number, 0, 3);
    Load(offsetof(seccomp_data, args) + argument * sizeof(uint64_t));
    Add(BPF_JMP | test | BPF_K, value, 0, 1);
    Return(SECCOMP_RET_TRACE);
  }
  void Load(size_t offset) { Add(BPF_LD | BPF_W | BPF_ABS, static_cast<uint32_t>(offset), 0, 0); }
  void Return(uint32_t action) { Add(BPF_RET | BPF_K, action, 0, 0); }
  void Add(uint32_t code, uint32_t value, uint8_t skip_if_true, uint8_t skip_if_false) {
    code_.at(size_++) = {static_cast<uint16_t>(code), skip_if_true, skip_if_false, value};
  }

  std::array<sock_filter, 128> code_{};
  uint16_t size_ = 0;
};

}  // namespace

int InstallCallFilter(bool is_for_crashes) {
  FilterProgram filter(is_for_crashes);
  const sock_fprog program = filter.program();
  // Without this flag, older kernels slow the process down with a mitigation for sandboxes.
  const auto install = [&] {
    return ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW,
                     &program) == 0;
  };
  if (install()) return 0;
  // An unprivileged process must first give up gaining privileges by exec.
  if (errno == EACCES && ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && install()) return 0;
  return errno;
}

}  // namespace atrest::driver
