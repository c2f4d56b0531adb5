// Checks that no other partition of the cluster owns one of this server's channels, and answers the
// same question for the others. The check runs before recovery, and again whenever a NATS server
// joins. Specification: secured.md 1.
// Ownership: borrows the bus and the logger.
// Errors: failure(), with the real server's text. Threads: one.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "reference/base/logger.h"
#include "reference/base/status.h"
#include "reference/stan/bus.h"

namespace atrest::server {

class PartitionCheck {
 public:
  struct Member {
    std::string cluster_id;
    std::string server_id;
    std::vector<std::string> channels;  // Names and wildcards.
    // The NATS server is embedded and has no routes, so it knows every subscriber. If no other
    // partition is among them, the check passes without its second of silence.
    bool knows_all_subscribers = false;
  };
  // The handles of its two subscriptions.
  struct Handles {
    uint64_t requests = 0;
    uint64_t replies = 0;
  };

  PartitionCheck(Member member, Handles handles, stan::Bus& bus, Logger& log);

  // DISCOVERED, here and below, counts the NATS servers that have been announced so far.
  Status Start(int64_t now_ns, uint64_t discovered);
  void OnMessage(int64_t now_ns, const stan::Incoming& incoming);
  void Tick(int64_t now_ns, uint64_t discovered);
  std::optional<int64_t> NextDeadlineNs() const { return send_ns_ ? send_ns_ : silence_ends_ns_; }

  // Whether the first check has passed. A later one may still fail.
  bool has_passed() const { return has_passed_; }
  const Status& failure() const { return failure_; }

 private:
  void Ask(int64_t now_ns);
  Status Send(std::span<const std::string> channels);
  void Answer(int64_t now_ns, const stan::Incoming& request);
  void OnReply(int64_t now_ns, const stan::Incoming& reply);
  void Fail(const Status& why);
  Bytes Encode(Bytes data) const;

  const Member member_;
  const Handles handles_;
  const std::string subject_;
  const std::string inbox_;
  stan::Bus& bus_;
  Logger& log_;
  uint64_t discovered_ = 0;
  std::optional<int64_t> send_ns_;
  std::optional<int64_t> silence_ends_ns_;
  bool is_probing_ = false;
  bool is_alone_ = false;
  bool has_passed_ = false;
  Status failure_;
};

}  // namespace atrest::server
