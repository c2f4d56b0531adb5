// Limits how many executions run at once in this process and in all its later forks.
// Ownership: a fork that is killed does not return its slot, so that must end the work.
// Threads: any.
#pragma once

#include <semaphore.h>

#include <cerrno>
#include <cstdint>

#include "harness/drivers/process/jobs.h"
#include "reference/base/check.h"

namespace atrest::runner {

// std::scoped_lock holds one slot.
class Slots {
 public:
  explicit Slots(uint64_t count) {
    ATREST_CHECK(free_.get() != nullptr);
    ATREST_CHECK(::sem_init(free_.get(), /*pshared=*/1, static_cast<unsigned>(count)) == 0);
  }

  void lock() {
    while (::sem_wait(free_.get()) != 0) ATREST_CHECK(errno == EINTR);
  }
  void unlock() { ::sem_post(free_.get()); }

 private:
  Shared<sem_t> free_;
};

}  // namespace atrest::runner
