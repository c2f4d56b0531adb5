#include "harness/conformance/oracles/run/served.h"

#include <set>

#include "harness/scenario/history_facts.h"
#include "harness/stores/content_digest.h"

namespace atrest::runner {

uint64_t PayloadDigest(std::string_view payload) {
  return disktruth::ContentDigest(AsBytes(payload));
}

Served ServedOf(const verdict::Outcome& outcome) {
  const auto* read = std::get_if<verdict::Read>(&outcome);
  if (read == nullptr) return {"no answer"};
  Served served{read->error};
  for (const verdict::Delivery& delivery : read->deliveries) {
    uint64_t bytes = delivery.payload.size() + delivery.subject.size();
    for (const auto& [name, value] : delivery.headers) bytes += name.size() + value.size();
    served.digests.push_back(PayloadDigest(delivery.payload));
    served.messages[delivery.sequence] = {served.digests.back(), delivery.subject, bytes,
                                          delivery.payload.size()};
    if (served.position == 0 && !delivery.redelivered) served.position = delivery.sequence;
  }
  return served;
}

Holding HoldingOf(const Served& served, bool is_consumer) {
  if (!served.exists()) return {};
  if (is_consumer) return {true, {}, served.position};
  Holding holding{true};
  for (const auto& [sequence, message] : served.messages)
    holding.messages[sequence] = message.digest;
  return holding;
}

Holding Lacking(Holding owed, const Served& served) {
  if (!served.exists()) return owed;
  owed.exists = false;
  if (owed.position == served.position) owed.position.reset();
  std::erase_if(owed.messages, [&](const auto& message) {
    const auto found = served.messages.find(message.first);
    return found != served.messages.end() && found->second.digest == message.second;
  });
  return owed;
}

verdict::Impact ImpactOf(const Holding& lacking, const Served& served,
                         const scenario::Scenario& scenario, const std::string& stream,
                         const std::string& consumer) {
  using verdict::Effect;
  if (!consumer.empty())
    return {lacking.exists ? Effect::kConsumerLost : Effect::kConsumerRewound, stream, consumer};
  verdict::Impact impact{lacking.exists ? Effect::kStreamLost : Effect::kMessagesLost, stream};
  std::set<uint64_t> digests;
  for (const auto& [sequence, digest] : lacking.messages) {
    impact.sequences.push_back(sequence);
    digests.insert(digest);
  }
  if (digests.empty()) impact.bounds.insert(verdict::Bound::kEmpty);
  if (lacking.exists) return impact;
  std::set<uint64_t> others;
  for (const auto& [sequence, message] : served.messages) {
    if (!lacking.messages.contains(sequence)) others.insert(sequence);
  }
  const auto is_lost = [&](const std::string& it) { return digests.contains(PayloadDigest(it)); };
  scenario::MeasureLoss(scenario, others, is_lost, impact);
  return impact;
}

}  // namespace atrest::runner
