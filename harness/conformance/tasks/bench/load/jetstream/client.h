// A JetStream client on an event loop, for benchmarks. It publishes without waiting, and reads
// through a durable push consumer whose messages it acknowledges one by one, so that the server
// does the same work as for a StanClient. It never reconnects.
// Errors: anything unexpected is reported to OnTrouble, once, and closes the client.
// Threads: those of its loop.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/conformance/tasks/bench/load/client_common.h"
#include "harness/conformance/tasks/bench/load/event_loop.h"
#include "reference/wire/nats_server_parser.h"

namespace atrest::load {

// Returns the name of the stream that stores `subject`.
std::string StreamOf(std::string subject);

// Returns the description of the error in an answer of the JetStream API, or "" for success.
std::string_view ErrorIn(std::string_view answer);

class JetstreamClient : private ConnectionHandler {
 public:
  // Borrows `loop` and `handler`. `id` must be unique on the server.
  JetstreamClient(EventLoop& loop, ClientHandler<JetstreamClient>& handler, Target target,
                  std::string id);

  Status Open();
  // Creates a file-based stream for `subject`, unless it exists, and calls OnReady again.
  void CreateStream(const std::string& subject);
  // Creates this client's only consumer, which begins with the first message of the stream.
  void Subscribe(const std::string& subject, int32_t max_in_flight);
  void Publish(const std::string& subject, std::string_view guid, ByteView payload);
  // Calls OnLeft when the server has read everything that this client sent.
  void Leave();

 private:
  void OnBytes(ByteView bytes) override;
  void OnClosed(const std::string& why) override { Fail(why); }
  void OnEvent(const wire::NatsServerEvent& event);
  void OnInfo();
  void OnDelivery(const wire::NatsDeliveryView& delivery);
  void OnStreamMessage(const wire::NatsDeliveryView& message);
  void Fail(const std::string& why);
  void Send(std::string_view subject, std::string_view reply, ByteView payload);

  ClientHandler<JetstreamClient>& handler_;
  const Target target_;
  const std::string id_;
  const std::string inbox_;  // The prefix of all subjects on which this client listens.
  Connection connection_;
  wire::NatsServerParser parser_;
  std::string ack_inbox_;  // Reused for every publish.
  bool has_connected_ = false;
  bool is_leaving_ = false;
};

}  // namespace atrest::load
