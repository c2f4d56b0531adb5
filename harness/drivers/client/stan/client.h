// A client of a streaming server: libnats' STAN client with bounded waits, and with its callbacks
// turned into mailboxes that are emptied when the caller wants.
// All subscriptions of the process deliver on one thread of the library, in the order in which
// messages came; Echo relies on that.
// Errors: a Status with the server's or the library's text; kIo or kTimeout for the library's own
// troubles, kInvalid for a request that the server refuses, and kRefused as in access.h.
// Threads: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/drivers/client/endpoint.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "reference/base/status.h"

namespace atrest::driver {

class StanClient {
 public:
  struct Address {
    std::string cluster_id;
    client::Endpoint server;
    std::chrono::milliseconds answer_max{10'000};  // how long each answer is waited for
  };
  static Result<std::unique_ptr<StanClient>> Connect(const Address& address,
                                                     const std::string& client_id);
  // As Vanish.
  virtual ~StanClient() = default;

  virtual Status Publish(const std::string& channel, const std::string& payload) = 0;
  // Publishes without waiting. TakeAnswer returns the oldest outstanding answer, if it has come.
  virtual Status BeginPublish(const std::string& channel, const std::string& payload) = 0;
  virtual std::optional<Status> TakeAnswer() = 0;
  // Opens a subscription called subscribe.name, a name not in use.
  virtual Status Subscribe(const scenario::Subscribe& subscribe) = 0;
  virtual bool Has(const std::string& subscription) const = 0;
  // What has come since the last call. REQUIRES, here and below: Has(subscription).
  virtual std::vector<verdict::Delivery> Take(const std::string& subscription) = 0;
  // How many messages ever came.
  virtual uint64_t Count(const std::string& subscription) const = 0;
  // By hand, of messages that came; kNotFound for another, and for one that was acked before.
  virtual Status Ack(const std::string& subscription, uint64_t sequence) = 0;
  // The subscription is gone afterwards, whatever the answer.
  virtual Status Close(const std::string& subscription) = 0;
  virtual Status Unsubscribe(const std::string& subscription) = 0;

  // Returns when the server has read everything that this client sent before, and everything that
  // the server sent before is in the mailboxes, and acked where that is automatic.
  virtual Status Echo() = 0;

  // Ends the connection in order. The client is of no more use.
  virtual Status Disconnect() = 0;
  // Cuts the connection without telling the server.
  virtual void Vanish() = 0;
};

}  // namespace atrest::driver
