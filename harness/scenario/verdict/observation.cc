#include "harness/scenario/verdict/observation.h"

namespace atrest::verdict {

Outcome::Outcome() = default;
Outcome::Outcome(const Outcome& other) = default;
Outcome::Outcome(Outcome&& other) noexcept = default;
Outcome& Outcome::operator=(const Outcome& other) = default;
Outcome& Outcome::operator=(Outcome&& other) noexcept = default;
Outcome::~Outcome() = default;

std::string Describe(const Overlapped& seen) {
  const auto accepted = [](const auto& clients) {
    uint64_t count = 0;
    for (const auto& client : clients) {
      for (const Overlapped::Ack& ack : client.acks) count += ack.error.empty() ? 1 : 0;
    }
    return std::to_string(count);
  };
  uint64_t sent = 0;
  for (const Overlapped::Publisher& publisher : seen.publishers) sent += publisher.sent;
  uint64_t delivered = 0;
  for (const Read& reader : seen.readers) delivered += reader.deliveries.size();
  std::string text = accepted(seen.publishers) + " of " + std::to_string(sent) + " acked";
  if (!seen.removers.empty()) text += ", " + accepted(seen.removers) + " deleted";
  if (!seen.readers.empty()) text += ", " + std::to_string(delivered) + " delivered";
  return text;
}

std::string Describe(const ReplicaReading& reading) {
  const std::string& name = reading.consumer.empty() ? reading.channel : reading.consumer;
  const std::string subject = (name.empty() ? "" : name + " on ") + "node " + reading.node;
  if (!reading.error.empty()) return subject + " " + reading.error;
  if (!reading.consumer.empty())
    return subject + " resumes at " + std::to_string(reading.ack_floor + 1);
  return subject + " has " + std::to_string(reading.messages.size()) + " messages";
}

}  // namespace atrest::verdict
