// How far long work has come, and how long the rest will take: one line on stderr where that is a
// terminal, from the first second on. It is wiped at the end.
// Threads: any. Workers that read archives report to the same line.
#pragma once

#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <mutex>
#include <string>
#include <utility>

#include "reference/env/posix_env.h"

namespace atrest::cli {

class ProgressLine {
 public:
  ProgressLine() = default;
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;
  ~ProgressLine() { Wipe(); }

  // With nothing DONE the work begins anew. BYTES: read so far; 0 for no rate.
  void Show(size_t done, size_t all, const char* what, uint64_t bytes = 0) {
    const std::scoped_lock lock(mutex_);
    if (done == all) return Wipe();
    if (done == 0) began_ns_ = clock_.NowNs();
    const auto ms = static_cast<uint64_t>(clock_.NowNs() - began_ns_) / 1'000'000;
    if (done == 0 || ms < 1'000 || ::isatty(STDERR_FILENO) != 1) return;
    std::string line = std::to_string(done) + " of " + std::to_string(all) + " " + what + ", ";
    if (bytes > 0) line += std::to_string(bytes / ms / 1'000) + " MB/s, ";
    line += std::to_string(ms * (all - done) / done / 1'000) + " s left";
    std::fprintf(stderr, "\r%s\x1b[K", line.c_str());
    is_shown_ = true;
  }

 private:
  void Wipe() {
    if (std::exchange(is_shown_, false)) std::fputs("\r\x1b[K", stderr);
  }

  std::mutex mutex_;
  env::SystemClock clock_;
  int64_t began_ns_ = 0;
  bool is_shown_ = false;
};

}  // namespace atrest::cli
