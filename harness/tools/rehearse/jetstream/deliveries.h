// Receives from the existing consumers of an account as their applications would: it pulls from
// pull consumers, subscribes to push consumers, and acknowledges every message.
// Errors: those of the connection. Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "harness/nats/settings.h"
#include "harness/tools/rehearse/bulk_client.h"

namespace atrest::rehearse {

// The answers to CONSUMER.INFO, by the name of the consumer.
using ConsumerInfos = std::map<std::string, nlohmann::json>;

inline nats::ConsumerSettings SettingsOfConsumer(const nlohmann::json& info) {
  return nats::ConsumerSettings(nats::PartOf(info, "config"));
}

// Returns, as a clause, why the consumer with this INFO would not deliver a new message at once, or
// "". MESSAGE_BYTES is the average size of a message in its stream.
std::string ObstacleToDelivery(const nlohmann::json& info, uint64_t message_bytes);

class Deliveries {
 public:
  explicit Deliveries(BulkClient client);

  // Receives until all CONSUMERS of STREAM have delivered the message SEQUENCE, or none of them has
  // delivered anything for SILENCE_MAX. Returns those that have not delivered it.
  Result<ConsumerInfos> Await(const std::string& stream, ConsumerInfos consumers, uint64_t sequence,
                              BulkClient::Duration silence_max);

 private:
  void PullOne(const std::string& stream, const std::string& consumer, const nlohmann::json& info);

  BulkClient client_;
};

}  // namespace atrest::rehearse
