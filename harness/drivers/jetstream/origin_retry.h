// The extra time that every wait for a mirror or a source in a cluster must allow.
#pragma once

#include <chrono>

namespace atrest::driver {

// After a restart of a cluster, a copy may ask its origin before that has a leader. The server then
// waits 30 seconds for the answer, and up to 10 more before it asks again.
inline constexpr std::chrono::seconds kOriginRetry(40);

}  // namespace atrest::driver
