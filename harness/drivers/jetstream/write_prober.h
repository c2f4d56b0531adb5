// Publishes new messages for one stream, and notes whether the stream and its consumers get them.
// A probe is left out where the configuration allows a server to refuse or to drop the message,
// and the reading then says so.
// Ownership: the clients are borrowed.
// Errors: those of JetstreamClients::Ask.
// Threads: one.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "harness/drivers/jetstream/clients.h"
#include "harness/scenario/verdict/server_state.h"

namespace atrest::driver {

class WriteProber {
 public:
  // `reading` names the stream and its consumers, and receives the probes.
  WriteProber(JetstreamClients& clients, verdict::StreamReading& reading)
      : clients_(clients), reading_(reading) {}

  Status Run();

 private:
  Result<verdict::WriteProbe> Publish(const std::string& subject);
  Status LeaveOut();
  Status ProbeStream();
  Status ProbeConsumer(const verdict::ConsumerReading& consumer, const std::string& filter);
  Status ProbeOrigin(const nlohmann::json& origin);

  JetstreamClients& clients_;
  verdict::StreamReading& reading_;
  nlohmann::json config_;
};

}  // namespace atrest::driver
