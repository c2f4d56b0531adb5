#include "harness/conformance/oracles/exhaustive/gauge.h"

#include <charconv>

#include "harness/conformance/oracles/run/stored_blocks.h"
#include "harness/nats/json_members.h"

namespace atrest::enumeration {

GaugeReader::BlocksByStream GaugeReader::ListBlocks() const {
  BlocksByStream all;
  const auto stored = runner::ListStoredBlocks(server_).value_or(runner::StoredBlocks());
  for (const auto& [stream, nodes] : stored) {
    for (const auto& [node, sizes] : nodes)
      all[stream][node] = {sizes.size(), sizes.rbegin()->first, sizes.rbegin()->second};
  }
  return all;
}

Gauge GaugeReader::Read(const std::string& stream, const verdict::Observation& listing) {
  if (!blocks_) blocks_ = ListBlocks();
  Gauge gauge{.blocks = (*blocks_)[stream]};
  const auto* const listed = std::get_if<verdict::Read>(&listing.outcome);
  if (listed == nullptr || !listed->error.empty()) return gauge;
  if (!listing.answer.empty()) {
    gauge.messages =
        nats::NumberOf(nats::PartOf(nats::JsonOf(listing.answer), "state"), "messages");
    return gauge;
  }
  // A cluster passes no answer on, but each subject comes with its count.
  uint64_t messages = 0;
  for (const verdict::Delivery& entry : listed->deliveries) {
    uint64_t count = 0;
    std::from_chars(entry.payload.data(), entry.payload.data() + entry.payload.size(), count);
    messages += count;
  }
  gauge.messages = messages;
  return gauge;
}

}  // namespace atrest::enumeration
