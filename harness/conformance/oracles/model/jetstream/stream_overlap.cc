// What a stream can promise if its clients overlap.
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/oracles/model/jetstream/stream.h"

namespace atrest::oracle {

bool JetstreamStream::HasSizeLimit() const {
  return config_.max_messages + config_.max_bytes + config_.max_messages_per_subject != 0;
}

// Without a limit, the moment of a removal makes no difference to any other message.
void JetstreamStream::SetFleeting(std::set<uint64_t> sequences) {
  fleeting_ = HasSizeLimit() ? std::move(sequences) : std::set<uint64_t>();
  for (const uint64_t sequence : fleeting_) log_.Doubt(sequence);
}

void JetstreamStream::NoteDeleted(uint64_t sequence) {
  if (log_.Find(sequence) != nullptr && !log_.live().contains(sequence))
    log_.Set(sequence, Presence::kDoubtful, Removal::kDeleted);
}

void JetstreamStream::AllowUnanswered(const scenario::Publish& publish) {
  is_opaque_ = is_opaque_ || config_.delete_marker_ms != 0;
  if (config_.transform || is_opaque_) return AllowMore();
  is_last_exact_ = false;
  for (const std::string& payload : publish.payloads) {
    Arrival arrival{Arrival::Kind::kUnanswered, MessageOf(publish, publish.channel)};
    arrival.message.payload = payload;
    arrival.message.presence = Presence::kDoubtful;
    arrival.is_expected = false;
    arrival.has_arrived = arrival.is_disturbed = true;
    arrivals_.push_back(std::move(arrival));
  }
}

Objection JetstreamStream::JudgeConsumed(const std::string& consumer,
                                         const std::vector<verdict::Delivery>& deliveries) {
  const bool was_complete = IsComplete();
  PlaceArrivals(deliveries);
  if (!was_complete) log_.EnforceAllLimits();
  Objection first = JudgeDeliveries(deliveries);
  std::set<uint64_t> delivered;
  for (const verdict::Delivery& delivery : deliveries) {
    const auto known = consumers_.find(consumer);
    // A redelivery may cross its acknowledgement.
    if (!delivered.insert(delivery.sequence).second && delivery.redelivered) {
      if (known != consumers_.end()) known->second.DoubtWrites();
      continue;
    }
    // A message that was removed in this step may have been delivered before that.
    const StreamMessage* message = log_.Find(delivery.sequence);
    const bool has_just_gone = message != nullptr && message->presence == Presence::kGone &&
                               message->changed_ms == now_.allowed_ms;
    if (has_just_gone) log_.Set(delivery.sequence, Presence::kDoubtful, message->removal);
    const Removal removal = has_just_gone ? message->removal : Removal::kUnknown;
    Objection objection = JudgeFetch({config_.stream, consumer, 1}, {{delivery}, ""});
    if (!first) first = std::move(objection);
    if (has_just_gone) log_.Remove(delivery.sequence, removal);
    Reply({config_.stream, consumer, {delivery.sequence}}, "");
  }
  return first;
}

}  // namespace atrest::oracle
