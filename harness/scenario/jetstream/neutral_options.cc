#include "harness/scenario/jetstream/neutral_options.h"

#include <algorithm>
#include <string>
#include <utility>

namespace atrest::scenario {
namespace {

NeutralOptions NeutralOption(const char* name, const char* value) {
  NeutralOptions neutral;
  neutral.options[name] = value;
  return neutral;
}

template <typename Step>
ServerOptions WithoutNeutralOptions(const Step& step) {
  ServerOptions others = step.options;
  for (const NeutralOptions& neutral : NeutralOptionsFor(step)) {
    if (!std::ranges::includes(step.options, neutral.options)) continue;
    for (const auto& [name, value] : neutral.options) others.erase(name);
  }
  return others;
}

}  // namespace

// The limits lie beyond what a scenario does, and the times are in nanoseconds.
std::vector<NeutralOptions> NeutralOptionsFor(const MakeStream& /*stream*/) {
  NeutralOptions limits = NeutralOption(
      "consumer_limits", R"({"inactive_threshold":86400000000000,"max_ack_pending":1000})");
  limits.since = 10;
  return {NeutralOption("max_consumers", "100000"), std::move(limits)};
}

std::vector<NeutralOptions> NeutralOptionsFor(const MakeConsumer& consumer) {
  constexpr int64_t kBackoffSeconds = 3600;
  std::vector<NeutralOptions> all = {
      NeutralOption("max_waiting", "64"), NeutralOption("max_batch", "1000000000"),
      NeutralOption("max_bytes", "1000000000"), NeutralOption("max_expires", "3600000000000"),
      NeutralOption("sample_freq", R"("50%")")};
  // A backoff replaces the ack wait, and older releases want more deliveries than it has entries.
  if (consumer.ack_wait_s == kBackoffSeconds && consumer.max_deliver > 1)
    all.push_back(NeutralOption("backoff", "[3600000000000]"));
  if (consumer.deliver == MakeConsumer::Deliver::kAll && consumer.start_sequence == 0) {
    all.push_back(NeutralOption("deliver_policy", R"("by_start_time")"));
    all.back().options["opt_start_time"] = R"("2000-01-01T00:00:00Z")";
  }
  return all;
}

ServerOptions OtherOptionsOf(const MakeStream& stream) { return WithoutNeutralOptions(stream); }

ServerOptions OtherOptionsOf(const MakeConsumer& consumer) {
  return WithoutNeutralOptions(consumer);
}

}  // namespace atrest::scenario
