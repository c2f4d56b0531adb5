// A NATS client for reading whole stores. Unlike libnats, it passes on header blocks byte for byte,
// copies no message, and reads from the socket only when it is asked, so its memory is bounded.
// Errors: kIo if the connection ends or the server violates the protocol. Threads: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/drivers/client/raw_nats.h"
#include "harness/tools/rehearse/login.h"
#include "reference/base/status.h"

namespace atrest::rehearse {

// A delivered message. Its views are valid until the next call of BulkClient::Next.
struct Frame {
  std::string_view subject;
  uint64_t subscription = 0;
  std::string_view reply;
  std::string_view header;
  std::string_view payload;
};

class BulkClient {
 public:
  using Duration = std::chrono::milliseconds;

  // PORT is on the loopback interface.
  static Result<BulkClient> Open(uint16_t port, const Login& login);

  // These three only queue their request. Next sends it before it waits.
  uint64_t Subscribe(std::string_view subject, std::string_view queue = {});
  void Unsubscribe(uint64_t subscription);
  void Publish(std::string_view subject, std::string_view reply, std::string_view payload);

  // Returns nullopt if no message arrives for LIMIT.
  Result<std::optional<Frame>> Next(Duration limit);

 private:
  explicit BulkClient(std::unique_ptr<driver::RawNats> socket) : socket_(std::move(socket)) {}
  // Returns nullopt if the received bytes hold no whole message.
  Result<std::optional<Frame>> TakeFrame();

  std::unique_ptr<driver::RawNats> socket_;
  std::string output_;
  std::string input_;
  size_t taken_ = 0;  // The bytes of input_ that have been parsed.
  uint64_t subscriptions_ = 0;
};

}  // namespace atrest::rehearse
