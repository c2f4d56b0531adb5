// Memory that a process shares with its later forks.
// Threads: any.
#pragma once

#include <sys/mman.h>

#include <cstddef>
#include <new>

namespace atrest::runner {

// It is zeroed, and null where the system has none.
inline void* MapShared(size_t size) {
  void* const memory =
      ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  return memory == MAP_FAILED ? nullptr : memory;
}

inline void UnmapShared(void* memory, size_t size) { ::munmap(memory, size); }

// A value that this process and its later forks share. REQUIRES: T needs no destructor.
template <typename T>
class Shared {
 public:
  Shared() : memory_(MapShared(sizeof(T))) {
    if (memory_ != nullptr) new (memory_) T();
  }
  ~Shared() {
    if (memory_ != nullptr) UnmapShared(memory_, sizeof(T));
  }
  Shared(const Shared&) = delete;
  Shared& operator=(const Shared&) = delete;
  // null where the system has no such memory.
  T* get() { return static_cast<T*>(memory_); }

 private:
  void* memory_;
};

}  // namespace atrest::runner
