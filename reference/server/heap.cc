#include "reference/server/heap.h"

#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstdint>
#include <utility>

namespace atrest::server {

Heap::Heap() : end_(static_cast<char*>(::sbrk(0))) {
#ifdef __GLIBC__
  ::mallopt(M_MMAP_THRESHOLD, 16 << 20);
  ::mallopt(M_ARENA_MAX, 1);  // what a helping thread makes, the main one keeps
  ::mallopt(M_TOP_PAD, 24 << 20);
  ::mallopt(M_TRIM_THRESHOLD, 32 << 20);
#endif
  // A server with little to do stays in small pages.
  constexpr uintptr_t kHugePage = 2 << 20;
  huge_from_ = end_ + (2 * kHugePage - reinterpret_cast<uintptr_t>(end_) % kHugePage);
}

void Heap::AdviseHugePages() {
  char* const end = static_cast<char*>(::sbrk(0));
  if (std::exchange(end_, end) < end && huge_from_ < end)
    ::madvise(huge_from_, static_cast<size_t>(end - huge_from_), MADV_HUGEPAGE);
}

}  // namespace atrest::server
