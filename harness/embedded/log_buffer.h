// Keeps the most recent log lines of an embedded server in memory. Any thread may use it.
#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <string>

namespace atrest::embedded {

class LogBuffer {
 public:
  void Append(const std::string& line) {
    const std::lock_guard lock(mutex_);
    text_ += line;
    if (text_.size() > kBytesMax) {
      const size_t dropped = text_.find('\n', text_.size() - kBytesMax / 2) + 1;
      text_.erase(0, dropped);
      mark_ -= std::min(mark_, dropped);
    }
    grew_.notify_all();
  }

  // Makes WaitFor ignore everything that has been logged so far.
  void Mark() {
    const std::lock_guard lock(mutex_);
    mark_ = text_.size();
  }

  bool WaitFor(const std::string& wanted, std::chrono::milliseconds timeout) const {
    std::unique_lock lock(mutex_);
    return grew_.wait_for(lock, timeout,
                          [&] { return text_.find(wanted, mark_) != std::string::npos; });
  }

  std::string text() const {
    const std::lock_guard lock(mutex_);
    return text_;
  }

 private:
  static constexpr size_t kBytesMax = 16 << 20;

  mutable std::mutex mutex_;
  mutable std::condition_variable grew_;
  std::string text_;
  size_t mark_ = 0;
};

}  // namespace atrest::embedded
