// The threads that read a store, and who is told how far they are. What is found, and its order,
// does not depend on their number.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "reference/base/status.h"

namespace atrest::stores {

struct Workers {
  using Work = std::function<void(size_t)>;

  // REQUIRES of more than 1: PARALLEL_FOR, and files that threads may share.
  size_t threads = 1;
  void (*parallel_for)(size_t count, size_t threads, const Work& work) = nullptr;
  // Told how many files are read, of how many, and their bytes; by one thread at a time.
  std::function<void(size_t, size_t, uint64_t)> on_progress = [](size_t, size_t, uint64_t) {};

  // Calls WORK with each number below COUNT.
  void ForEach(size_t count, const Work& work) const {
    if (threads > 1) return parallel_for(count, threads, work);
    for (size_t i = 0; i < count; ++i) work(i);
  }

  // The same for files of these SIZES, with progress. Returns the failure of the lowest number;
  // work behind that may be left out.
  Status ForEachFile(const std::vector<uint64_t>& sizes,
                     const std::function<Status(size_t)>& work) const;
};

}  // namespace atrest::stores
