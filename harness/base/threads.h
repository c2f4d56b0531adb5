// The processors of this machine, for work whose result does not depend on their number.
#pragma once

#include <cstddef>
#include <functional>

namespace atrest {

// Those that this process may run on.
size_t Processors();

// Calls WORK with each number below COUNT, on at most THREADS threads, the caller's among them.
void ParallelFor(size_t count, size_t threads, const std::function<void(size_t)>& work);

}  // namespace atrest
