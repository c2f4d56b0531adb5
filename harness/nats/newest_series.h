// The newest series of nats-server that atrest knows. The store tools answer "unknown" for a later
// one, so raise it only as ci/jobs/README.md describes ("A new release of nats-server").
// Threads: a constant.
#pragma once

#include "harness/nats/release.h"

namespace atrest::nats {

inline constexpr Release kNewestSeries = {2, 15, 0};

}  // namespace atrest::nats
