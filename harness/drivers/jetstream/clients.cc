#include "harness/drivers/jetstream/clients.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "harness/base/print_json.h"
#include "harness/drivers/client/jetstream/api.h"

namespace atrest::driver {
namespace {

using Json = nlohmann::json;
using verdict::Outcome;

constexpr int64_t kNsPerSecond = 1'000'000'000;
// What cannot be read is looked past, but no further.
constexpr uint64_t kHolesMax = 20'000;
constexpr char kBucketPrefix[] = "KV_";

// What the server refuses, and that nobody listens, is part of the observation; anything else is
// not its word.
bool IsAnswer(const Status& status) {
  return status.code() == Code::kInvalid || status.code() == Code::kNotFound;
}

Json BucketOf(const scenario::MakeStream& step) {
  const std::string bucket = step.stream.substr(std::string_view(kBucketPrefix).size());
  return {{"name", step.stream},
          {"subjects", Json::array({"$KV." + bucket + ".>"})},
          {"storage", step.memory ? "memory" : "file"},
          {"num_replicas", step.replicas},
          {"retention", "limits"},
          {"discard", "new"},
          {"max_msgs_per_subject", 1},
          {"allow_rollup_hdrs", true},
          {"allow_direct", true},
          {"deny_delete", true}};
}

Json StreamOf(const scenario::MakeStream& step) {
  using Retention = scenario::MakeStream::Retention;
  Json made = {{"name", step.stream},
               {"subjects", step.subjects},
               {"storage", step.memory ? "memory" : "file"},
               {"num_replicas", step.replicas},
               {"retention", step.retention == Retention::kWorkQueue  ? "workqueue"
                             : step.retention == Retention::kInterest ? "interest"
                                                                      : "limits"}};
  if (step.subjects.empty()) made["subjects"] = Json::array({step.stream});
  if (step.compressed) made["compression"] = "s2";
  if (step.max_messages != 0) made["max_msgs"] = step.max_messages;
  if (step.max_bytes != 0) made["max_bytes"] = step.max_bytes;
  return made;
}

// What an ack's subject says of its message, from the end, since later servers put more before it:
// ...DELIVERED.STREAM-SEQUENCE.CONSUMER-SEQUENCE.TIME.PENDING
struct Handed {
  uint64_t times = 0;
  uint64_t sequence = 0;
};

std::optional<Handed> ParseAckSubject(const std::string& subject) {
  std::vector<std::string> parts = {""};
  for (const char c : subject) {
    if (c == '.') {
      parts.emplace_back();
    } else {
      parts.back() += c;
    }
  }
  constexpr size_t kShort = 9;       // $JS.ACK.STREAM.CONSUMER and these five
  constexpr size_t kSequenceAt = 5;  // behind them
  if (parts.size() < kShort) return std::nullopt;
  // With a domain and an account before the stream.
  const size_t at = parts.size() == kShort ? kSequenceAt : kSequenceAt + 2;
  const auto number = [&](size_t i) { return std::strtoull(parts[i].c_str(), nullptr, 10); };
  return Handed{number(at - 1), number(at)};
}

}  // namespace

void JetstreamClients::Meet(uint16_t port, uint16_t mqtt_port) {
  mqtt_port_ = mqtt_port;
  if (port != port_) connection_.reset();
  port_ = port;
}

void JetstreamClients::Forget() { connection_.reset(); }

Result<client::Connection*> JetstreamClients::Connection() {
  if (!connection_ || connection_->IsClosed()) {
    auto opened = client::Connection::OpenLocal(port_, answer_max_);
    if (!opened.ok()) return opened.status();
    connection_ = std::move(opened).value();
  }
  return connection_.get();
}

Result<Json> JetstreamClients::Ask(const std::string& subject, const Json& request) {
  const auto connection = Connection();
  if (!connection.ok()) return connection.status();
  auto asked = client::AskApi(*connection.value(), subject, request);
  if (!asked.ok()) return asked.status();
  client::Answered& answer = asked.value();
  if (answer.is_malformed()) {
    const char* const fault = answer.body.is_discarded() ? " is no JSON" : " is none";
    return Status(Code::kIo, "the answer to " + subject + fault);
  }
  if (!answer.ok()) return Status(Code::kInvalid, answer.error_text());
  return std::move(answer.body);
}

Result<Outcome> JetstreamClients::Answered(const std::string& subject, const Json& request) {
  const Status answered = Ask(subject, request).status();
  if (!answered.ok() && !IsAnswer(answered)) return answered;
  return Outcome(verdict::Answered{answered.message()});
}

JetstreamClients::Answer JetstreamClients::Do(const scenario::Publish& publish) {
  verdict::Published published;
  const auto connection = Connection();
  if (!connection.ok())
    return {verdict::Published{0, connection.status().message()}, connection.status()};
  for (const std::string& payload : publish.payloads) {
    const auto acked = connection.value()->Ask(publish.channel, payload);
    if (!acked.ok()) {
      published.error = acked.status().message();
      return {published, IsAnswer(acked.status()) ? Status() : acked.status()};
    }
    const client::Answered ack = client::ReadAnswer(acked.value());
    if (!ack.ok()) {
      published.error = ack.is_malformed() ? "the answer to a publish is no ack" : ack.error_text();
      return {published};
    }
    ++published.acked;
  }
  return {published};
}

JetstreamClients::Answer JetstreamClients::Do(const scenario::Read& read) {
  verdict::Read seen;
  const Status done = ReadStream(read, seen.deliveries);
  if (!done.ok() && !IsAnswer(done)) return {std::move(seen), done};
  seen.error = done.message();
  return {std::move(seen)};
}

// The server is asked for the next message there is. Where it has none although the stream goes on,
// one cannot be read: then each is asked for, until one can.
Status JetstreamClients::ReadStream(const scenario::Read& read,
                                    std::vector<verdict::Delivery>& deliveries) {
  using From = scenario::From;
  const auto info = Ask("STREAM.INFO." + read.channel, nullptr);
  if (!info.ok()) return info.status();
  const uint64_t last = client::StateIn(info.value()).last;
  if (read.from == From::kNew || last == 0) return Status();
  uint64_t next = read.from == From::kSequence ? std::max<uint64_t>(read.sequence, 1) : 1;
  if (read.from == From::kLast) next = last;
  bool looks_at_each = false;
  for (uint64_t holes = 0; next <= last && deliveries.size() < read.max && holes < kHolesMax;) {
    Json wanted = {{"seq", next}};
    if (!looks_at_each) wanted["next_by_subj"] = ">";
    const auto answer = Ask("STREAM.MSG.GET." + read.channel, wanted);
    if (!answer.ok()) {
      if (!IsAnswer(answer.status())) return answer.status();
      if (looks_at_each) {
        ++next;
        ++holes;
      }
      looks_at_each = true;
      continue;
    }
    looks_at_each = false;
    auto message = client::MessageIn(answer.value());
    if (!message) return Status(Code::kIo, "a message that was read has no payload in Base64");
    const uint64_t sequence = message->sequence;
    if (sequence < next) return Status(Code::kIo, "a message came that was not asked for");
    deliveries.push_back({sequence, std::move(message->payload), std::move(message->subject)});
    next = sequence + 1;
  }
  return Status();
}

JetstreamClients::Answer JetstreamClients::Do(const scenario::JetstreamStep& step) {
  Result<Outcome> outcome = std::visit([this](const auto& one) { return Perform(one); }, step);
  if (outcome.ok()) return {std::move(outcome).value()};
  const bool reads = std::holds_alternative<scenario::Fetch>(step);
  const std::string why = outcome.status().message();
  return {reads ? Outcome(verdict::Read{{}, why}) : Outcome(verdict::Answered{why}),
          outcome.status()};
}

Result<Outcome> JetstreamClients::Perform(const scenario::MakeStream& step) {
  if (!step.bucket) return MakePlainStream(step);
  const Status there = Ask("STREAM.INFO." + step.stream, nullptr).status();
  const bool is_missing =
      there.message().ends_with("(" + std::to_string(client::kStreamNotFound) + ")");
  if (is_missing) return Answered("STREAM.CREATE." + step.stream, BucketOf(step));
  if (!there.ok() && !IsAnswer(there)) return there;
  return Outcome(verdict::Answered{there.message()});
}

// A server that is too old for compression makes the stream without a word.
Result<Outcome> JetstreamClients::MakePlainStream(const scenario::MakeStream& step) {
  const auto made = Ask("STREAM.CREATE." + step.stream, StreamOf(step));
  if (!made.ok() && !IsAnswer(made.status())) return made.status();
  if (!made.ok()) return Outcome(verdict::Answered{made.status().message()});
  const Json config = made.value().value("config", Json::object());
  if (!step.compressed || config.value("compression", "") == "s2")
    return Outcome(verdict::Answered{""});
  return Outcome(verdict::Unimplemented{"the server compresses no streams"});
}

Result<Outcome> JetstreamClients::Perform(const scenario::RemoveStream& step) {
  return Answered("STREAM.DELETE." + step.stream, nullptr);
}

Result<Outcome> JetstreamClients::Perform(const scenario::RemoveMessages& step) {
  Outcome outcome = verdict::Answered{""};
  for (const uint64_t sequence : step.sequences) {
    auto answered = Answered("STREAM.MSG.DELETE." + step.stream,
                             {{"seq", sequence}, {"no_erase", !step.erase}});
    if (!answered.ok()) return answered;
    outcome = std::move(answered).value();
    if (!std::get<verdict::Answered>(outcome).error.empty()) break;
  }
  return outcome;
}

Result<Outcome> JetstreamClients::Perform(const scenario::Purge& step) {
  Json request = Json::object();
  if (!step.subject.empty()) request["filter"] = step.subject;
  if (step.keep != 0) request["keep"] = step.keep;
  return Answered("STREAM.PURGE." + step.stream, request);
}

Result<Outcome> JetstreamClients::Perform(const scenario::MakeConsumer& step) {
  return Answered("CONSUMER.DURABLE.CREATE." + step.stream + "." + step.consumer,
                  {{"stream_name", step.stream},
                   {"config",
                    {{"durable_name", step.consumer},
                     {"ack_policy", "explicit"},
                     {"deliver_policy", "all"},
                     {"replay_policy", "instant"},
                     {"ack_wait", step.ack_wait_s * kNsPerSecond}}}});
}

Result<Outcome> JetstreamClients::Perform(const scenario::Fetch& step) {
  const auto there = Ask("CONSUMER.INFO." + step.stream + "." + step.consumer, nullptr);
  if (!there.ok() && !IsAnswer(there.status())) return there.status();
  if (!there.ok()) return Outcome(verdict::Read{{}, there.status().message()});
  const auto connection = Connection();
  if (!connection.ok()) return connection.status();
  auto came = connection.value()->AskForMessages(
      client::ApiSubject("CONSUMER.MSG.NEXT." + step.stream + "." + step.consumer),
      JsonText(Json{{"batch", step.max}, {"no_wait", true}}), step.max);
  if (!came.ok()) return came.status();
  verdict::Read read;
  for (client::Received& message : came.value()) {
    const auto handed = ParseAckSubject(message.reply);
    if (!handed) return Status(Code::kIo, "a message came that cannot be acked");
    acks_[{step.stream, step.consumer}][handed->sequence] = message.reply;
    read.deliveries.push_back({handed->sequence, std::move(message.payload),
                               std::move(message.subject), handed->times > 1});
  }
  return Outcome(std::move(read));
}

Result<Outcome> JetstreamClients::Perform(const scenario::AckFetched& step) {
  const auto connection = Connection();
  if (!connection.ok()) return connection.status();
  auto& known = acks_[{step.stream, step.consumer}];
  for (const uint64_t sequence : step.sequences) {
    const auto found = known.find(sequence);
    if (found == known.end()) return Outcome(verdict::Answered{"it was not fetched"});
    const auto confirmed = connection.value()->Ask(found->second, "+ACK");
    if (!confirmed.ok() && !IsAnswer(confirmed.status())) return confirmed.status();
    if (!confirmed.ok()) return Outcome(verdict::Answered{confirmed.status().message()});
    known.erase(found);
  }
  return Outcome(verdict::Answered{""});
}

}  // namespace atrest::driver
