#include "harness/drivers/process/call_decoder.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <utility>
#include <vector>

#include "harness/drivers/process/tracee.h"

namespace atrest::driver {
namespace {

using Decoded = std::optional<BegunCall>;
using CallKind = verdict::FileCall::Kind;
using Rest = BegunCall::Rest;

constexpr auto kWorkingDirectory = static_cast<uint64_t>(AT_FDCWD);
constexpr uint64_t kAtPosition = UINT64_MAX;  // An offset that stands for the file's position.

constexpr char kMappingGap[] =
    "The target maps a file for writing, and what it writes through memory is not recorded.";
constexpr char kRingGap[] =
    "The target sets up io_uring or asynchronous I/O, and what it writes that way is not recorded.";
constexpr char kExtentGap[] =
    "The target clones, moves or zeroes parts of a file, and that is not recorded.";
constexpr char kUnreadableGap[] =
    "Some calls of the target were not recorded, because its memory or files cannot be read.";

// Files of the kernel and anonymous memory look like regular files.
bool IsOnDisk(const std::string& path) {
  return path.starts_with('/') && !path.starts_with("/proc/") && !path.starts_with("/sys/") &&
         !path.starts_with("/memfd:");
}

BegunCall Unmodelled(const char* gap) {
  return {.rest = Rest::kNoteGap, .gap = gap, .is_exclusive = false};
}

BegunCall LoggedAtOnce(verdict::FileCall call) {
  return {.call = std::move(call), .is_exclusive = false, .is_logged_at_once = true};
}

class CallDecoder {
 public:
  CallDecoder(const SystemCall& call, CallLog& log)
      : tracee_(call.thread), number_(call.number), a_(call.arguments), log_(log) {}

  Decoded Decode() {
    switch (number_) {
      case SYS_write:
        return Write(kAtPosition, 0, false);
      case SYS_pwrite64:
        return Write(a_[3], 0, false);
      case SYS_writev:
        return Write(kAtPosition, 0, true);
      case SYS_pwritev:
        return Write(a_[3], 0, true);
      case SYS_pwritev2:
        return Write(a_[3], a_[5], true);
      case SYS_sendfile:
        return Copy(a_[0], 0);
      case SYS_copy_file_range:
      case SYS_splice:
        return Copy(a_[2], a_[3]);
      case SYS_ftruncate:
        return Truncate(tracee_.HandleOf(a_[0]), a_[1]);
      case SYS_truncate:
        return Truncate(tracee_.HandleOf(kWorkingDirectory, a_[0]), a_[1]);
      case SYS_fallocate:
        return Allocate();
      case SYS_fsync:
      case SYS_fdatasync:
        return Sync();
      case SYS_close:
        return Close();
      case SYS_sendto:
      case SYS_sendmsg:
      case SYS_sendmmsg:
        return LoggedAtOnce({.kind = CallKind::kSend});
      case SYS_sync:
      case SYS_syncfs:
        return BegunCall{.call = {.kind = CallKind::kSync}, .is_exclusive = false};
#if defined(__x86_64__) || defined(__aarch64__)
      case SYS_mmap:
        return Map();
#endif
      case SYS_ioctl:
        return Unmodelled(kExtentGap);
      case SYS_io_setup:
      case SYS_io_uring_setup:
        return Unmodelled(kRingGap);
      default:
        return DecodeCallOnNames();
    }
  }

 private:
  Decoded DecodeCallOnNames() {
    const auto at = [&](size_t index) { return tracee_.HandleOf(a_[index], a_[index + 1]); };
    switch (number_) {
      case SYS_openat:
        return Open(at(0), a_[2]);
      case SYS_openat2:
        return Open(at(0), tracee_.ReadNumber(a_[2]).value_or(0));
      case SYS_renameat:
        return Rename(at(0), at(2), 0);
      case SYS_renameat2:
        return Rename(at(0), at(2), a_[4]);
      case SYS_linkat:
        return Link(at(0), at(2), (a_[4] & (AT_SYMLINK_FOLLOW | AT_EMPTY_PATH)) != 0);
      case SYS_symlinkat:
        return Symlink(at(1));
      case SYS_unlinkat:
        return OnEntry(CallKind::kRemove, at(0));
      case SYS_mkdirat:
        return MakeDirectory(at(0), a_[2]);
      case SYS_mknodat:
        return MakeNode(at(0), a_[2]);
      default:
        return DecodeLegacyCall();
    }
  }

  // Newer architectures have only the variants that take a directory.
  Decoded DecodeLegacyCall() {
#if defined(__x86_64__)
    const auto path = [&](size_t index) { return tracee_.HandleOf(kWorkingDirectory, a_[index]); };
    switch (number_) {
      case SYS_open:
        return Open(path(0), a_[1]);
      case SYS_creat:
        return Open(path(0), O_CREAT | O_TRUNC);
      case SYS_rename:
        return Rename(path(0), path(1), 0);
      case SYS_link:
        return Link(path(0), path(1), false);
      case SYS_symlink:
        return Symlink(path(1));
      case SYS_unlink:
      case SYS_rmdir:
        return OnEntry(CallKind::kRemove, path(0));
      case SYS_mkdir:
        return MakeDirectory(path(0), a_[1]);
      case SYS_mknod:
        return MakeNode(path(0), a_[1]);
      default:
        break;
    }
#endif
    return std::nullopt;
  }

  // A call on the file or directory that HANDLE leads to. It leaves the file's size in size_.
  Decoded OnFile(CallKind kind, const std::string& handle) {
    const auto status = Tracee::StatusOf(handle, true);
    if (!status && errno != ENOENT) return Unmodelled(kUnreadableGap);
    if (!status || !(status->is_regular || status->is_directory)) return std::nullopt;
    BegunCall begun{.call = {.kind = kind, .path = Tracee::PathBehind(handle)}, .handle = handle};
    if (!IsOnDisk(begun.call.path)) return std::nullopt;
    begun.call.file = log_.NumberOf(status->inode, false);
    begun.call.is_unlinked = status->is_unlinked;
    size_ = status->size;
    return begun;
  }

  // A call on the directory entry HANDLE, which may be a symbolic link or may not exist.
  Decoded OnEntry(CallKind kind, const std::string& handle) {
    BegunCall begun{.call = {.kind = kind, .path = Tracee::PathOfEntry(handle)}, .handle = handle};
    // If the parent does not exist, the call fails, and no gap is noted.
    if (begun.call.path.empty()) return Unmodelled(kUnreadableGap);
    begun.call.file = NumberOfEntry(handle);
    return begun;
  }

  uint64_t NumberOfEntry(const std::string& handle) {
    const auto status = Tracee::StatusOf(handle, false);
    return status ? log_.NumberOf(status->inode, false) : 0;
  }

  // A write without its data. FLAGS are those of pwritev2.
  Decoded WriteAt(uint64_t descriptor, uint64_t offset, uint64_t flags) {
    Decoded begun = OnFile(CallKind::kWrite, tracee_.HandleOf(descriptor));
    if (!begun || begun->gap != nullptr) return begun;
    const auto file = tracee_.OpenFileOf(descriptor);
    if (!file) return Unmodelled(kUnreadableGap);
    // On Linux, a file in append mode ignores even an explicit offset.
    const bool appends = (file->flags & O_APPEND) != 0 || (flags & RWF_APPEND) != 0;
    begun->call.offset = appends ? size_ : offset == kAtPosition ? file->position : offset;
    begun->call.is_synced = (file->flags & O_DSYNC) != 0 || (flags & (RWF_DSYNC | RWF_SYNC)) != 0;
    return begun;
  }

  Decoded Write(uint64_t offset, uint64_t flags, bool is_vector) {
    Decoded begun = WriteAt(a_[0], offset, flags);
    if (!begun && log_.is_for_crashes() && LeadsToClient(a_[0]))
      return LoggedAtOnce({.kind = CallKind::kSend});
    if (!begun || begun->gap != nullptr) return begun;
    const auto pieces =
        is_vector ? tracee_.ReadPieces(a_[1], a_[2]) : std::vector{Tracee::Piece(a_[1], a_[2])};
    begun->call.data = tracee_.Read(pieces, log_.room());
    begun->rest = Rest::kTrimData;
    return begun;
  }

  // Servers answer on sockets, and adapters on their standard output.
  bool LeadsToClient(uint64_t descriptor) const {
    if (static_cast<int32_t>(descriptor) == STDERR_FILENO) return false;
    const std::string kind = Tracee::PathBehind(tracee_.HandleOf(descriptor));
    return kind.starts_with("socket:") || kind.starts_with("pipe:");
  }

  // Only a file that was open for writing matters.
  Decoded Close() {
    Decoded begun = OnFile(CallKind::kClose, tracee_.HandleOf(a_[0]));
    if (!begun || begun->gap != nullptr) return std::nullopt;
    const auto file = tracee_.OpenFileOf(a_[0]);
    if (!file || (file->flags & O_ACCMODE) == O_RDONLY) return std::nullopt;
    return LoggedAtOnce(std::move(begun->call));
  }

  Decoded Copy(uint64_t descriptor, uint64_t offset_address) {
    const auto offset = offset_address == 0 ? std::nullopt : tracee_.ReadNumber(offset_address);
    Decoded begun = WriteAt(descriptor, offset.value_or(kAtPosition), 0);
    if (!begun || begun->gap != nullptr) return begun;
    begun->rest = Rest::kReadBack;
    // These two may read from a pipe or socket that another thread fills.
    begun->is_exclusive = number_ != SYS_splice && number_ != SYS_sendfile;
    return begun;
  }

  Decoded Truncate(const std::string& handle, uint64_t size) {
    Decoded begun = OnFile(CallKind::kTruncate, handle);
    if (begun) begun->call.offset = size;
    return begun;
  }

  Decoded Allocate() {
    const auto mode = static_cast<int32_t>(a_[1]);
    Decoded begun = Truncate(tracee_.HandleOf(a_[0]), a_[2] + a_[3]);
    if (!begun || mode == FALLOC_FL_KEEP_SIZE) return std::nullopt;
    if (mode != 0) return Unmodelled(kExtentGap);
    return begun->call.offset > size_ ? begun : std::nullopt;
  }

  Decoded Sync() {
    Decoded begun = OnFile(CallKind::kSync, tracee_.HandleOf(a_[0]));
    if (begun) begun->is_exclusive = false;
    return begun;
  }

  Decoded Map() {
    if ((a_[2] & PROT_WRITE) == 0 || (a_[3] & MAP_ANONYMOUS) != 0) return std::nullopt;
    if (!OnFile(CallKind::kWrite, tracee_.HandleOf(a_[4]))) return std::nullopt;
    return Unmodelled(kMappingGap);
  }

  Decoded Open(const std::string& handle, uint64_t flags) {
    if ((flags & O_TMPFILE) == O_TMPFILE) {
      return BegunCall{.call = {.kind = CallKind::kCreate,
                                .path = Tracee::PathBehind(handle),
                                .is_temporary = true},
                       .rest = Rest::kIdentifyOpened};
    }
    if (Tracee::StatusOf(handle, true))
      return (flags & O_TRUNC) != 0 ? Truncate(handle, 0) : Decoded();
    if ((flags & O_CREAT) == 0) return std::nullopt;
    Decoded begun = Create(CallKind::kCreate, handle, Rest::kIdentifyOpened);
    if (begun) begun->call.is_temporary = (flags & O_EXCL) != 0;
    return begun;
  }

  Decoded Create(CallKind kind, const std::string& handle, Rest rest) {
    Decoded begun = OnEntry(kind, handle);
    if (begun && begun->gap == nullptr) begun->rest = rest;
    return begun;
  }

  Decoded MakeDirectory(const std::string& handle, uint64_t mode) {
    Decoded begun = Create(CallKind::kMakeDirectory, handle, Rest::kIdentifyCreated);
    if (begun) begun->call.is_temporary = (mode & ACCESSPERMS) == S_IRWXU;
    return begun;
  }

  Decoded MakeNode(const std::string& handle, uint64_t mode) {
    if ((mode & S_IFMT) != 0 && (mode & S_IFMT) != S_IFREG) return std::nullopt;
    return Create(CallKind::kCreate, handle, Rest::kIdentifyCreated);
  }

  Decoded Symlink(const std::string& handle) {
    Decoded begun = Create(CallKind::kSymlink, handle, Rest::kIdentifyCreated);
    if (begun) begun->call.data = tracee_.ReadText(a_[0]);
    return begun;
  }

  Decoded Rename(const std::string& from, const std::string& to, uint64_t flags) {
    Decoded begun =
        OnEntry((flags & RENAME_EXCHANGE) != 0 ? CallKind::kExchange : CallKind::kRename, from);
    if (!begun) return begun;
    begun->call.to = Tracee::PathOfEntry(to);
    begun->call.other = NumberOfEntry(to);
    return begun;
  }

  Decoded Link(const std::string& from, const std::string& to, bool follows) {
    Decoded begun = follows ? OnFile(CallKind::kLink, from) : OnEntry(CallKind::kLink, from);
    if (begun) begun->call.to = Tracee::PathOfEntry(to);
    return begun;
  }

  const Tracee tracee_;
  const uint64_t number_;
  const std::array<uint64_t, 6>& a_;  // The arguments.
  CallLog& log_;
  uint64_t size_ = 0;
};

void IdentifyNewFile(const std::string& handle, bool is_open, verdict::FileCall& call,
                     CallLog& log) {
  const auto status = Tracee::StatusOf(handle, is_open);
  if (!status) return;  // The process has been killed.
  call.file = log.NumberOf(status->inode, true);
  call.is_unlinked = status->is_unlinked;
  if (is_open) call.path = Tracee::PathBehind(handle);
}

void TrimData(size_t written, std::string& data, CallLog& log) {
  if (data.size() >= written) return data.resize(written);
  if (written > log.room()) return log.NoteOverflow();
  log.NoteGap(kUnreadableGap);
}

}  // namespace

std::optional<BegunCall> BeginCall(const SystemCall& call, CallLog& log) {
  return CallDecoder(call, log).Decode();
}

void EndCall(pid_t thread, BegunCall begun, std::optional<int64_t> result, CallLog& log) {
  verdict::FileCall& call = begun.call;
  if (begun.rest == Rest::kNoteGap) {
    if (result && *result >= 0) log.NoteGap(begun.gap);
    return;
  }
  if (!result) {
    call.is_cut_off = true;
  } else if (*result < 0) {
    call.error = static_cast<int>(-*result);
    if (call.kind == CallKind::kWrite) call.data.clear();
  } else if (begun.rest == Rest::kIdentifyOpened) {
    IdentifyNewFile(Tracee(thread).HandleOf(static_cast<uint64_t>(*result)), true, call, log);
  } else if (begun.rest == Rest::kIdentifyCreated) {
    IdentifyNewFile(begun.handle, false, call, log);
  } else if (call.kind == CallKind::kWrite) {
    const auto written = static_cast<size_t>(*result);
    if (begun.rest == Rest::kReadBack)
      call.data = Tracee::ReadFile(begun.handle, call.offset, std::min(written, log.room()));
    TrimData(written, call.data, log);
  }
  log.Add(std::move(call));
}

}  // namespace atrest::driver
