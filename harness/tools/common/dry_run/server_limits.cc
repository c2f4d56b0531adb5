#include "harness/tools/common/dry_run/server_limits.h"

#include <utility>

#include "reference/base/assign.h"
#include "reference/options/channel_limits.h"

namespace atrest::forecast {

Result<LimitsByChannel> LimitsOf(const std::string& directory, const Settings& settings) {
  const Choice choice = ChooseServer(directory, settings);
  if (!choice.refusal.empty()) return Status(Code::kInvalid, choice.refusal);
  ATREST_TRY(server::Validate(choice.options));
  return LimitsOf(choice.options);
}

Result<LimitsByChannel> LimitsOf(const server::Options& options) {
  ATREST_ASSIGN(auto limits, server::ResolveLimits(options));
  return LimitsByChannel([limits = std::move(limits)](const std::string& channel) {
    const store::ChannelLimits& of = limits.For(channel);
    return ServerLimits{of.max_messages, of.max_bytes, of.max_age_ns, of.max_inactivity_ns};
  });
}

}  // namespace atrest::forecast
