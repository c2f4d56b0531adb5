// What clients do to a JetStream server at one address: a scenario's steps as requests, and the
// server's answers as outcomes. A stream is read message by message, so that no consumer is left
// behind and a work queue keeps what it has.
// The server's errors read "stream not found (10059)": its text and its number.
// Errors: Answer::trouble.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <utility>

#include "harness/drivers/client/connection.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::driver {

class JetstreamClients {
 public:
  // ANSWER_MAX: how long each answer is waited for.
  explicit JetstreamClients(client::Duration answer_max) : answer_max_(answer_max) {}

  // From now on they speak to PORT of this machine.
  void Meet(uint16_t port, uint16_t mqtt_port = 0);
  void Forget();

  // What a step comes to. A trouble is no word of the server's: the connection broke, or no answer
  // came.
  struct Answer {
    verdict::Outcome outcome;
    Status trouble = {};
  };
  Answer Do(const scenario::Publish& publish);
  Answer Do(const scenario::Read& read);
  Answer Do(const scenario::JetstreamStep& step);

  // What the server answers to an API request: its JSON, or kInvalid with its error. SUBJECT is
  // without the API's prefix.
  Result<nlohmann::json> Ask(const std::string& subject, const nlohmann::json& request);

 private:
  Result<client::Connection*> Connection();
  // An error of the server's, or of nobody being there, is an answer.
  Result<verdict::Outcome> Answered(const std::string& subject, const nlohmann::json& request);

  Result<verdict::Outcome> MakePlainStream(const scenario::MakeStream& step);
  Result<verdict::Outcome> Perform(const scenario::MakeStream& step);
  Result<verdict::Outcome> Perform(const scenario::RemoveStream& step);
  Result<verdict::Outcome> Perform(const scenario::RemoveMessages& step);
  Result<verdict::Outcome> Perform(const scenario::Purge& step);
  Result<verdict::Outcome> Perform(const scenario::MakeConsumer& step);
  Result<verdict::Outcome> Perform(const scenario::Fetch& step);
  Result<verdict::Outcome> Perform(const scenario::AckFetched& step);
  template <typename Step>
  Result<verdict::Outcome> Perform(const Step&) {
    return Status(Code::kInvalid, "that is nothing for a client");
  }

  Status ReadStream(const scenario::Read& read, std::vector<verdict::Delivery>& deliveries);

  const client::Duration answer_max_;
  uint16_t port_ = 0;
  uint16_t mqtt_port_ = 0;
  std::unique_ptr<client::Connection> connection_;
  // Where fetched messages are acked: stream, consumer, sequence. A server that was started again
  // knows them still.
  std::map<std::pair<std::string, std::string>, std::map<uint64_t, std::string>> acks_;
};

}  // namespace atrest::driver
