// How many messages of a channel a server keeps, by the options that it is started with: files have
// more, until a whole slice can go.
// Errors: kInvalid, why the server would refuse its options.
// Threads: pure but for the source of configuration files.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "harness/tools/common/dry_run/server_choice.h"
#include "reference/base/status.h"

namespace atrest::forecast {

// 0: unlimited.
struct ServerLimits {
  uint64_t messages = 0;
  uint64_t bytes = 0;  // with 40 for each message
  int64_t age_ns = 0;
  int64_t inactivity_ns = 0;
};
using LimitsByChannel = std::function<ServerLimits(const std::string& channel)>;

Result<LimitsByChannel> LimitsOf(const std::string& directory, const Settings& settings);
// Checks only the limits in OPTIONS, not whether a server accepts the others.
Result<LimitsByChannel> LimitsOf(const server::Options& options);

}  // namespace atrest::forecast
