#include "reference/server/heap.h"

#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <utility>

namespace atrest::server {

namespace {

constexpr size_t kHugePage = 2 << 20;
constexpr size_t kStep = 24 << 20;

}  // namespace

Heap::Heap() : end_(static_cast<char*>(::sbrk(0))) {
#ifdef __GLIBC__
  ::mallopt(M_MMAP_THRESHOLD, 16 << 20);
  ::mallopt(M_TOP_PAD, kStep);
  ::mallopt(M_TRIM_THRESHOLD, 32 << 20);
#endif
  // A server with little to do stays in small pages.
  huge_from_ = end_ + (2 * kHugePage - reinterpret_cast<uintptr_t>(end_) % kHugePage);
}

void Heap::FollowGrowth() {
  char* const end = static_cast<char*>(::sbrk(0));
  char* const before = std::exchange(end_, end);
  if (end <= before || end <= huge_from_) return;
  ::madvise(huge_from_, static_cast<size_t>(end - huge_from_), MADV_HUGEPAGE);
}

}  // namespace atrest::server
