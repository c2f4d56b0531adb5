// What the load clients of NATS Streaming and JetStream have in common: the address of their
// server, the handler to which they report, and the encoding of a NATS publish.
// Threads: a handler is called on the thread of its client's event loop.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "harness/drivers/client/endpoint.h"
#include "reference/base/bytes.h"

namespace atrest::load {

struct Target {
  client::Endpoint server = {4222};
  std::string cluster = "test-cluster";  // Only NATS Streaming needs it.
};

// A delivered message. The payload is valid during the call of the handler.
struct Delivery {
  uint64_t sequence = 0;
  bool redelivered = false;
  ByteView payload = {};
};

template <typename Client>
class ClientHandler {
 public:
  virtual ~ClientHandler() = default;
  virtual void OnReady(Client& client) = 0;       // The server has accepted the client.
  virtual void OnSubscribed(Client& client) = 0;  // The server has accepted the subscription.
  // `error` is empty if the server stored the message.
  virtual void OnAck(Client& client, std::string_view guid, std::string_view error) = 0;
  virtual void OnMessage(Client& client, const Delivery& message) = 0;
  virtual void OnLeft(Client& client) = 0;  // The server has confirmed that the client leaves.
  virtual void OnTrouble(Client& client, const std::string& why) = 0;
};

// Appends a PUB frame. `reply` is empty if no answer is wanted.
void AppendPublish(Bytes& to, std::string_view subject, std::string_view reply, ByteView payload);

}  // namespace atrest::load
