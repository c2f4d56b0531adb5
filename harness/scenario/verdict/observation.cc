#include "harness/scenario/verdict/observation.h"

namespace atrest::verdict {

Outcome::Outcome() = default;
Outcome::Outcome(const Outcome& other) = default;
Outcome::Outcome(Outcome&& other) noexcept = default;
Outcome& Outcome::operator=(const Outcome& other) = default;
Outcome& Outcome::operator=(Outcome&& other) noexcept = default;
Outcome::~Outcome() = default;

std::string Describe(const ReplicaReading& reading) {
  const std::string& name = reading.consumer.empty() ? reading.channel : reading.consumer;
  const std::string subject = (name.empty() ? "" : name + " on ") + "node " + reading.node;
  if (!reading.error.empty()) return subject + " " + reading.error;
  if (!reading.consumer.empty())
    return subject + " resumes at " + std::to_string(reading.ack_floor + 1);
  return subject + " has " + std::to_string(reading.messages.size()) + " messages";
}

}  // namespace atrest::verdict
