// File descriptors and pipes that are closed by their owner. Private to the code that starts child
// processes.
// Errors: kIo with the text of errno.
// Threads: one at a time.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <string>
#include <utility>

#include "reference/base/status.h"

namespace atrest::driver::descriptor {

class Fd {
 public:
  explicit Fd(int fd = -1) : fd_(fd) {}
  Fd(Fd&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  Fd& operator=(Fd&& other) noexcept {
    std::swap(fd_, other.fd_);
    return *this;
  }
  ~Fd() {
    if (fd_ >= 0) ::close(fd_);
  }
  int get() const { return fd_; }
  void Close() { *this = Fd(); }

 private:
  int fd_;
};

struct Pipe {
  Fd read;
  Fd write;
};

inline Status ErrnoStatus(const std::string& what, int error = errno) {
  return Status(Code::kIo, what + ": " + std::strerror(error));
}

// Both ends are closed on exec.
inline Result<Pipe> MakePipe() {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return ErrnoStatus("pipe");
  return Pipe{Fd(ends[0]), Fd(ends[1])};
}

}  // namespace atrest::driver::descriptor
