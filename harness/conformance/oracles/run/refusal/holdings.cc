#include "harness/conformance/oracles/run/refusal/holdings.h"

#include <algorithm>

#include "harness/base/text.h"

namespace atrest::runner {
namespace {

// No record is smaller than its payload and a header, or a nonce and a tag.
constexpr size_t kRecordOverheadMin = 24;

bool FitsInto(const DamageAllowance& allowance, const Holding& missing, const Served& intact) {
  size_t total = 0;
  size_t largest = 0;
  for (const auto& [sequence, digest] : missing.messages) {
    const size_t bytes = intact.messages.at(sequence).payload_bytes + kRecordOverheadMin;
    total += bytes;
    largest = std::max(largest, bytes);
  }
  return total - (allowance.has_torn_record ? largest : 0) <= allowance.bytes;
}

}  // namespace

void StrikeServed(const ServedStore& served, Holdings& missing) {
  for (size_t i = 0; i < missing.size(); ++i) missing[i] = Lacking(missing[i], served[i]);
}

void StrikeUnserved(const ServedStore& served, Holdings& missing) {
  for (size_t i = 0; i < missing.size(); ++i) {
    const Holding unserved = Lacking(missing[i], served[i]);
    if (unserved.exists) missing[i].exists = false;
    if (unserved.position) missing[i].position.reset();
    for (const auto& [sequence, digest] : unserved.messages) missing[i].messages.erase(sequence);
  }
}

void StrikeExcused(const std::vector<StoreProbe>& probes, const ServedStore& intact,
                   const ServedStore& met, const DamageAllowance& allowance, bool is_jetstream,
                   Holdings& missing) {
  for (size_t i = 0; i < probes.size() && probes[i].consumer.empty(); ++i) {
    // A server that goes on without some messages has to adjust their consumers.
    const bool is_short = !missing[i].messages.empty() ||
                          (met[i].exists() && met[i].messages.size() < intact[i].messages.size());
    // NATS Streaming keeps the state of subscriptions in a log, which may lose its tail too.
    const bool may_move = is_short || (!is_jetstream && allowance.has_trimmed_file);
    for (size_t k = i + 1; k < probes.size(); ++k) {
      if (probes[k].account != probes[i].account || probes[k].stream != probes[i].stream) continue;
      if (missing[i].exists) missing[k] = {};
      if (may_move) missing[k].position.reset();
    }
    if (!missing[i].exists && FitsInto(allowance, missing[i], intact[i]))
      missing[i].messages.clear();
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
