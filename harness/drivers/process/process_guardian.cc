#include "harness/drivers/process/process_guardian.h"

#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <mutex>
#include <utility>

namespace atrest::driver {
namespace {

constexpr size_t kGroupsMax = 1024;

// Above it no descriptor is looked for, where the limit on them says nothing.
constexpr rlim_t kDescriptorsMax = 1u << 20;

constexpr size_t kGuardedFoldersMax = 64;
constexpr int kRemovalDepthMax = 16;
constexpr int kRemovalTries = 200;
constexpr int kRemovalPauseMs = 25;

using GuardedPath = std::array<char, 128>;

// It is about the folder if there is one, and otherwise about the group.
struct Order {
  pid_t group = 0;
  bool is_guarded = false;
  GuardedPath folder = {};
};

int order_socket = -1;  // our end

// What the fork copied would hold pipes open for ever.
void CloseFrom(unsigned first) {
  // Neither Linux before 5.9 has it, under whatever C library, nor does every sandbox.
  if (::close_range(first, ~0U, 0) == 0) return;
  rlimit limit{kDescriptorsMax, kDescriptorsMax};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  const auto end = static_cast<unsigned>(std::min(limit.rlim_cur, kDescriptorsMax));
  for (unsigned descriptor = first; descriptor < end; ++descriptor)
    ::close(static_cast<int>(descriptor));
}

// Returns whether the entry is gone. Links are not followed, and no memory is allocated.
bool RemoveTreeAt(int parent, const char* name, int depth) {
  if (::unlinkat(parent, name, 0) == 0 || errno == ENOENT) return true;
  if (depth == kRemovalDepthMax) return false;
  const int folder = ::openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
  if (folder < 0) return false;
  alignas(dirent64) std::array<char, 8192> buffer;
  for (ssize_t size = 0; (size = ::getdents64(folder, buffer.data(), buffer.size())) > 0;) {
    for (ssize_t at = 0; at < size;) {
      const auto* entry = reinterpret_cast<const dirent64*>(buffer.data() + at);
      if (std::strcmp(entry->d_name, ".") != 0 && std::strcmp(entry->d_name, "..") != 0)
        RemoveTreeAt(folder, entry->d_name, depth + 1);
      at += entry->d_reclen;
    }
  }
  ::close(folder);
  return ::unlinkat(parent, name, AT_REMOVEDIR) == 0;
}

// A process that is being killed may still write for a moment.
void RemoveGuarded(const GuardedPath& path) {
  for (int tries = 0; tries < kRemovalTries && !RemoveTreeAt(AT_FDCWD, path.data(), 0); ++tries)
    ::poll(nullptr, 0, kRemovalPauseMs);
}

// An unused slot has the value zero.
template <typename Value, size_t kSize>
void UpdateSlots(std::array<Value, kSize>& slots, const Value& value, bool is_guarded) {
  auto* const slot = std::find(slots.begin(), slots.end(), is_guarded ? Value{} : value);
  if (slot != slots.end()) *slot = is_guarded ? value : Value{};
}

// Only system calls here: the fork copied the locks of other threads in any state.
[[noreturn]] void KeepGuard(int orders) {
  ::setsid();
  ::prctl(PR_SET_NAME, "atrest-guardian");
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGPIPE, SIGQUIT}) ::signal(signal, SIG_IGN);
  ::dup2(orders, 0);
  CloseFrom(1);
  static std::array<pid_t, kGroupsMax> groups;
  static std::array<GuardedPath, kGuardedFoldersMax> folders;
  groups.fill(0);
  folders.fill({});
  Order order;
  for (;;) {
    const ssize_t n = ::read(0, &order, sizeof order);
    if (n < 0) continue;
    if (n != sizeof order) break;
    if (order.folder.front() == '\0') {
      UpdateSlots(groups, order.group, order.is_guarded);
    } else {
      UpdateSlots(folders, order.folder, order.is_guarded);
    }
  }
  for (const pid_t group : groups) {
    if (group > 1) ::kill(-group, SIGKILL);
  }
  for (const GuardedPath& folder : folders) {
    if (folder.front() != '\0') RemoveGuarded(folder);
  }
  ::_exit(0);
}

void Send(const Order& order) {
  // If the guardian is gone, the other two means are left.
  if (order_socket >= 0) ::send(order_socket, &order, sizeof order, MSG_NOSIGNAL);
}

void SendFolder(const std::string& path, bool is_guarded) {
  Order order{0, is_guarded};
  ATREST_CHECK(path.starts_with('/') && path.size() < order.folder.size());
  path.copy(order.folder.data(), path.size());
  Send(order);
}

}  // namespace

Status StartGuardian() {
  static std::mutex mutex;
  static pid_t owner = 0;
  const std::lock_guard lock(mutex);
  if (owner == ::getpid()) return Status();
  // In a fork of a process that had one, that one is not ours.
  if (order_socket >= 0) ::close(std::exchange(order_socket, -1));
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
    return Status(Code::kIo, "no socket for the guardian process");
  const pid_t pid = ::fork();
  if (pid == 0) KeepGuard(ends[0]);
  ::close(ends[0]);
  order_socket = ends[1];
  if (pid < 0) return Status(Code::kIo, "no guardian process");
  owner = ::getpid();
  return Status();
}

void Guard(pid_t group) { Send({group, true}); }
void Unguard(pid_t group) { Send({group, false}); }
void GuardFolder(const std::string& path) { SendFolder(path, true); }
void UnguardFolder(const std::string& path) { SendFolder(path, false); }

void DieWithTheParent() { ::prctl(PR_SET_PDEATHSIG, SIGKILL); }

}  // namespace atrest::driver
