#include "harness/conformance/runner/refusal/holdings.h"

#include <algorithm>

#include "harness/base/text.h"

namespace atrest::runner {
namespace {

// No record is smaller than its payload and a header, or a nonce and a tag.
constexpr size_t kRecordOverheadMin = 24;

// Keeps the parts of `missing` that `served` has, or else those that it lacks.
void KeepParts(const Holdings& served, bool keeps_served, Holdings& missing) {
  for (size_t i = 0; i < missing.size(); ++i) {
    const Holding& other = served[i];
    Holding& own = missing[i];
    if (other.exists != keeps_served) own.exists = false;
    if ((other.position == own.position) != keeps_served) own.position.reset();
    std::erase_if(own.messages, [&](const auto& message) {
      const auto found = other.messages.find(message.first);
      return (found != other.messages.end() && found->second == message.second) != keeps_served;
    });
  }
}

bool FitsInto(const DamageAllowance& allowance, const Holding& missing) {
  size_t total = 0;
  size_t largest = 0;
  for (const auto& [sequence, payload] : missing.messages) {
    total += payload.size() + kRecordOverheadMin;
    largest = std::max(largest, payload.size() + kRecordOverheadMin);
  }
  return total - (allowance.has_torn_record ? largest : 0) <= allowance.bytes;
}

}  // namespace

Holding HoldingOf(const StoreProbe& probe, const verdict::Read& read) {
  Holding holding{.exists = read.error.empty() || !read.deliveries.empty()};
  if (probe.consumer.empty()) {
    for (const verdict::Delivery& one : read.deliveries)
      holding.messages[one.sequence] = one.payload;
  } else if (holding.exists) {
    const auto next = std::ranges::find(read.deliveries, false, &verdict::Delivery::redelivered);
    holding.position = next == read.deliveries.end() ? 0 : next->sequence;
  }
  return holding;
}

void StrikeServed(const Holdings& served, Holdings& missing) { KeepParts(served, false, missing); }

void StrikeUnserved(const Holdings& served, Holdings& missing) { KeepParts(served, true, missing); }

void StrikeExcused(const std::vector<StoreProbe>& probes, const Holdings& intact,
                   const Holdings& met, const DamageAllowance& allowance, bool is_jetstream,
                   Holdings& missing) {
  for (size_t i = 0; i < probes.size() && probes[i].consumer.empty(); ++i) {
    // A server that goes on without some messages has to adjust their consumers.
    const bool is_short = !missing[i].messages.empty() ||
                          (met[i].exists && met[i].messages.size() < intact[i].messages.size());
    // NATS Streaming keeps the state of subscriptions in a log, which may lose its tail too.
    const bool may_move = is_short || (!is_jetstream && allowance.has_trimmed_file);
    for (size_t k = i + 1; k < probes.size(); ++k) {
      if (probes[k].account != probes[i].account || probes[k].stream != probes[i].stream) continue;
      if (missing[i].exists) missing[k] = {};
      if (may_move) missing[k].position.reset();
    }
    if (!missing[i].exists && FitsInto(allowance, missing[i])) missing[i].messages.clear();
  }
}

std::string DescribeLoss(const StoreProbe& probe, const Holding& missing, bool is_jetstream) {
  if (!probe.consumer.empty()) {
    return (missing.exists ? "the consumer " : "the position of the consumer ") + probe.consumer +
           " of " + probe.stream;
  }
  if (missing.exists) return (is_jetstream ? "the stream " : "the channel ") + probe.stream;
  return Counted(missing.messages.size(), "message") + " of " + probe.stream;
}

}  // namespace atrest::runner
