// Reads the memory, descriptors and paths of a traced thread that is stopped in a system call.
// Private to the tracer.
// Errors: a result is empty or short if the thread has died or has passed a bad argument.
// Threads: the one that traces.
#pragma once

#include <sys/types.h>
#include <sys/uio.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/drivers/process/call_log.h"

namespace atrest::driver {

class Tracee {
 public:
  struct FileStatus {
    CallLog::Inode inode;
    uint64_t size = 0;
    bool is_regular = false;
    bool is_directory = false;
    bool is_unlinked = false;
  };
  struct OpenFile {
    uint64_t position = 0;
    uint64_t flags = 0;
  };

  explicit Tracee(pid_t thread) : thread_(thread), root_("/proc/" + std::to_string(thread)) {}

  // The first LIMIT bytes of PIECES, which are addresses in the thread.
  std::string Read(const std::vector<iovec>& pieces, size_t limit) const;
  std::string Read(uint64_t address, size_t size) const;
  // A path or another text that ends with a zero byte.
  std::string ReadText(uint64_t address) const;
  std::optional<uint64_t> ReadNumber(uint64_t address) const;
  std::vector<iovec> ReadPieces(uint64_t address, uint64_t count) const;
  static iovec Piece(uint64_t address, uint64_t size);

  // A handle is a path below /proc by which we reach what the thread means.
  std::string HandleOf(uint64_t descriptor) const;
  // DIRECTORY is a descriptor or AT_FDCWD, and ADDRESS is that of a path.
  std::string HandleOf(uint64_t directory, uint64_t address) const;
  std::optional<OpenFile> OpenFileOf(uint64_t descriptor) const;

  // On failure, errno says why.
  static std::optional<FileStatus> StatusOf(const std::string& handle, bool follow_link);
  // The absolute path of what HANDLE leads to, or its last path if it has been unlinked.
  static std::string PathBehind(const std::string& handle);
  // The absolute path of the directory entry HANDLE, which need not exist.
  static std::string PathOfEntry(std::string handle);
  static std::string ReadFile(const std::string& handle, uint64_t offset, size_t size);

 private:
  const pid_t thread_;
  const std::string root_;
};

}  // namespace atrest::driver
