#include "harness/stores/workers.h"

#include <algorithm>
#include <atomic>
#include <mutex>

namespace atrest::stores {

Status Workers::ForEachFile(const std::vector<uint64_t>& sizes,
                            const std::function<Status(size_t)>& work) const {
  constexpr size_t kFilesAtOnce = 16;  // each may be in memory
  std::mutex mutex;
  std::atomic<size_t> failed = sizes.size();
  Status failure;
  size_t done = 0;
  uint64_t bytes = 0;
  on_progress(0, sizes.size(), 0);
  Workers{std::min(threads, kFilesAtOnce), parallel_for}.ForEach(sizes.size(), [&](size_t i) {
    Status status = i < failed ? work(i) : Status();
    const std::lock_guard lock(mutex);
    if (!status.ok() && i < failed) {
      failed = i;
      failure = std::move(status);
    }
    bytes += sizes[i];
    on_progress(++done, sizes.size(), bytes);
  });
  return failure;
}

}  // namespace atrest::stores
