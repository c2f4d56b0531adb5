// A NATS Streaming client that acknowledges every message as it arrives and keeps none of them
// (wire.md 2.1).
// Errors: kInvalid with the server's text if it refuses a request; kIo if it ends or falls silent.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/tools/rehearse/bulk_client.h"
#include "reference/base/bytes.h"
#include "reference/base/status.h"

namespace atrest::rehearse {

class StanSession {
 public:
  using Duration = BulkClient::Duration;
  using Visitor = std::function<void(uint64_t sequence, std::string_view payload)>;

  static Result<std::unique_ptr<StanSession>> Connect(uint16_t port, const Login& login,
                                                      const std::string& cluster_id,
                                                      Duration answer_max);

  // Starts at SEQUENCE, or at the first message if it is 0. Returns the ID of the subscription.
  Result<uint64_t> Subscribe(const std::string& channel, uint64_t sequence, uint64_t in_flight,
                             Visitor visit);
  // Starts at the last message of CHANNEL.
  Result<uint64_t> SubscribeAtLast(const std::string& channel, Visitor visit);
  // Waits for the acknowledgement.
  Status Publish(const std::string& channel, std::string_view payload);
  Status Close(uint64_t subscription);
  // Receives messages until the server has provably nothing more to deliver. EXPECTS_MORE only
  // decides how soon that proof is attempted.
  Status Drain(const std::function<bool()>& expects_more);
  Status Disconnect();

 private:
  struct Subscription {
    std::string channel;
    Visitor visit;
    std::string ack_inbox = {};
    std::vector<uint64_t> unacknowledged = {};  // They arrived before ack_inbox was known.
  };
  struct Subjects {
    std::string publish;
    std::string subscribe;
    std::string close;
    std::string error;
    std::string close_subscription;
  };

  StanSession(BulkClient nats, Duration answer_max)
      : nats_(std::move(nats)), answer_max_(answer_max) {}
  Result<uint64_t> Open(Subscription subscription, Bytes request);
  Status Await(const std::function<bool()>& done);
  Result<Bytes> Request(const std::string& subject, const Bytes& request);
  // Handles one message. Returns false if none arrives for LIMIT.
  Result<bool> Receive(Duration limit);
  void Acknowledge(const Subscription& subscription, uint64_t sequence);
  Status Barrier();

  BulkClient nats_;
  const Duration answer_max_;
  Subjects subjects_;
  uint64_t heartbeats_ = 0;  // The IDs of two NATS subscriptions.
  uint64_t answers_ = 0;
  std::optional<Bytes> answer_;
  std::map<uint64_t, Subscription> subscriptions_;
  uint64_t inboxes_ = 0;
  uint64_t publishes_ = 0;
  uint64_t deliveries_ = 0;
};

}  // namespace atrest::rehearse
