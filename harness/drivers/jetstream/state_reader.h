// Reads what a JetStream server reports about one stream. Nothing is judged here, but a number that
// the server updates in the background is read again until it fits, for a limited time.
// Ownership: the clients are borrowed.
// Errors: those of JetstreamClients::Ask.
// Threads: one.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/drivers/jetstream/clients.h"
#include "harness/scenario/verdict/server_state.h"

namespace atrest::driver {

// Decodes the member "config" of an answer about a stream or a consumer.
verdict::ReportedSettings SettingsIn(const nlohmann::json& info);
// Decodes an answer to CONSUMER.INFO.
verdict::ConsumerReading ConsumerIn(const nlohmann::json& info);

class StateReader {
 public:
  // `reading` names the stream, and receives the results.
  StateReader(JetstreamClients& clients, verdict::StreamReading& reading)
      : clients_(clients), reading_(reading) {}

  // Reads only what a server knows without loading a block.
  Status ReadCounters();
  // Reads the counters, the messages and the subjects. With `counts`, the server first has to count
  // messages for several filters and positions.
  Status ReadAll(bool counts, std::vector<verdict::Delivery>& deliveries);
  // Turns direct gets on, because only they report a count of the store unchanged.
  Status AllowDirect();
  // Waits until the messages that expire or are scheduled within two seconds are gone.
  // REQUIRES: the counters have been read.
  Status AwaitTimers();

 private:
  Status ReadStreamCounters();
  Status ReadConsumers();
  Status AwaitPendingCounts();
  Status ReadSubjects();
  Status CountMessages();
  Status CountDirectly(verdict::PendingCount count);
  Status CountWithConsumer(verdict::PendingCount count);

  JetstreamClients& clients_;
  verdict::StreamReading& reading_;
  nlohmann::json config_;
};

}  // namespace atrest::driver
