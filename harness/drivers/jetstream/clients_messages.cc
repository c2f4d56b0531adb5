// The steps that publish and read messages and objects.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/jetstream/clients.h"
#include "harness/drivers/jetstream/cluster_state.h"
#include "harness/scenario/verdict/server_state.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

using Json = nlohmann::json;

// A read skips at most this many messages that the server cannot return.
constexpr uint64_t kHolesMax = 20'000;
// After this many consecutive sequences, a read sends several requests at once.
constexpr uint64_t kRunMin = 32;
constexpr uint64_t kRunMax = 256;
// A server drops a client for which more than 64 MiB are pending.
constexpr uint64_t kBytesInFlightMax = uint64_t{24} << 20;

std::vector<client::Header> HeadersToSend(const scenario::Publish& step) {
  std::vector<client::Header> headers;
  headers.reserve(step.headers.size());
  for (const auto& [name, value] : step.headers) headers.push_back({name.c_str(), value});
  return headers;
}

// Counts the acknowledgement of `count` messages, which has the sequence of the last one.
Status CountAck(const client::Answered& ack, uint64_t count, verdict::Published& published) {
  if (ack.is_malformed()) return Status(Code::kInvalid, "the answer to a publish is no ack");
  ATREST_TRY(ack.status());
  const uint64_t last = client::NumberOf(ack.body, "seq");
  for (uint64_t left = count; left > 0; --left) published.sequences.push_back(last + 1 - left);
  published.acked += count;
  if (client::PartOf(ack.body, "duplicate") == true) ++published.duplicates;
  return Status();
}

// What nats-server counts for a message (fileStoreMsgSize and memStoreMsgSize).
uint64_t CountedBytes(const verdict::Delivery& message, const std::string& base64_headers,
                      bool is_in_memory) {
  constexpr uint64_t kInMemory = 16;
  constexpr uint64_t kInFile = 30;
  constexpr uint64_t kHeaderLength = 4;
  const uint64_t headers = (base64_headers.find_last_not_of('=') + 1) * 3 / 4;
  const uint64_t overhead = is_in_memory ? kInMemory : kInFile + (headers == 0 ? 0 : kHeaderLength);
  return message.subject.size() + headers + message.payload.size() + overhead;
}

// For some seconds after its start, a stream's preferred node answers even if it does not lead.
// The replicas in an answer are those of the other nodes.
bool IsOfFollower(const Json& info) {
  ReplicaGroup group;
  ReadGroup(info, group);
  return group.HasFollower(group.leader);
}

Status UnaskedMessage() { return Status(Code::kIo, "a message came that was not asked for"); }

}  // namespace

Result<verdict::Delivery> JetstreamClients::DeliveryIn(const Json& answer) {
  auto message = client::MessageIn(answer);
  if (!message) return Status(Code::kIo, "a message that was read has no payload in Base64");
  return verdict::Delivery{message->sequence, std::move(message->payload),
                           std::move(message->subject), false, message->Headers()};
}

Status JetstreamClients::Perform(const scenario::Publish& step, verdict::Published& published) {
  using Batch = scenario::Publish::Batch;
  if (step.batch == Batch::kFast) return PublishFast(step, published);
  if (step.batch != Batch::kNone) return PublishAtomically(step, published);
  Status status = PublishEach(step, published);
  const auto schedule = step.headers.find("Nats-Schedule");
  if (IsAnswer(status) && schedule != step.headers.end() && !schedule->second.starts_with("@at "))
    ATREST_TRY(Require({"repeating schedules", 14}, /*is_in_doubt=*/true));
  return status;
}

Status JetstreamClients::PublishEach(const scenario::Publish& step, verdict::Published& published) {
  ATREST_ASSIGN(client::Connection* const connection, Connection());
  const std::vector<client::Header> headers = HeadersToSend(step);
  for (const std::string& payload : step.payloads) {
    ATREST_ASSIGN(const std::string ack, connection->Ask(step.channel, payload, headers));
    ATREST_TRY(CountAck(client::ReadAnswer(ack), 1, published));
  }
  return Status();
}

// The server confirms each staged message with an empty answer.
Status JetstreamClients::PublishAtomically(const scenario::Publish& step,
                                           verdict::Published& published) {
  ATREST_TRY(Require({"atomic batches", 12}));
  ATREST_ASSIGN(client::Connection* const connection, Connection());
  const std::string id = "batch-" + std::to_string(++batches_);
  const size_t count = step.payloads.size();
  for (size_t i = 0; i < count; ++i) {
    const bool commits = i + 1 == count && step.batch == scenario::Publish::Batch::kCommit;
    std::vector<client::Header> headers = HeadersToSend(step);
    headers.push_back({"Nats-Batch-Id", id});
    headers.push_back({"Nats-Batch-Sequence", std::to_string(i + 1)});
    if (commits) headers.push_back({"Nats-Batch-Commit", "1"});
    ATREST_ASSIGN(const std::string ack, connection->Ask(step.channel, step.payloads[i], headers));
    if (commits || !ack.empty())
      ATREST_TRY(CountAck(client::ReadAnswer(ack), commits ? count : 1, published));
  }
  return Status();
}

// The reply subject of each message ends with ID.FLOW.GAPS.NUMBER.OPERATION.$FI. Answers for flow
// control have a member "type", and the final acknowledgement has none.
Status JetstreamClients::PublishFast(const scenario::Publish& step, verdict::Published& published) {
  ATREST_TRY(Require({"fast batches", 14}));
  ATREST_ASSIGN(client::Connection* const connection, Connection());
  ATREST_ASSIGN(const auto inbox, connection->Listen(".>"));
  const std::string prefix =
      inbox->subject() + ".batch-" + std::to_string(++batches_) + ".10.fail.";
  const std::vector<client::Header> headers = HeadersToSend(step);
  const size_t count = step.payloads.size();
  for (size_t i = 0; i < count; ++i) {
    const char* const operation = i + 1 == count ? ".2" : i == 0 ? ".0" : ".1";
    ATREST_TRY(connection->Send(step.channel, prefix + std::to_string(i + 1) + operation + ".$FI",
                                headers, AsBytes(step.payloads[i])));
  }
  Status refusal;
  for (size_t answers = 0; answers < 2 * count + 2; ++answers) {
    ATREST_ASSIGN(const client::Received answer, inbox->Require(answer_max_));
    const client::Answered ack = client::ReadAnswer(answer.payload);
    if (!client::TextOf(ack.body, "type").empty()) {
      if (!ack.ok()) refusal = ack.status();
      continue;
    }
    const uint64_t stored = std::min<uint64_t>(client::NumberOf(ack.body, "count"), count);
    ATREST_TRY(CountAck(ack, stored, published));
    if (stored == count || !refusal.ok()) return refusal;
    return Status(Code::kInvalid, "the server ended the batch early");
  }
  return Status(Code::kIo, "the batch gets no final acknowledgement");
}

// The server is asked for the next message. If it has none although the stream goes on, a message
// is unreadable, and each sequence is asked for until one can be read.
Status JetstreamClients::ReadStream(const scenario::Read& read, Deliveries& deliveries,
                                    std::vector<verdict::ListedMessage>* listing) {
  using From = scenario::From;
  ATREST_ASSIGN(const Json info, Ask("STREAM.INFO." + read.channel, nullptr));
  uint64_t last = client::StateIn(info).last;
  // A follower may lag behind, and only the leader serves messages.
  if (IsOfFollower(info)) {
    const auto newest = Query("STREAM.MSG.GET." + read.channel, {{"last_by_subj", ">"}});
    if (newest.ok()) {
      last = std::max(last, client::NumberOf(client::PartOf(newest.value(), "message"), "seq"));
    } else if (!IsFinalAnswer(newest.status())) {
      return newest.status();
    }
  }
  if (read.from == From::kNew || last == 0) return Status();
  const bool is_small =
      client::NumberOf(client::PartOf(info, "state"), "bytes") < kBytesInFlightMax;
  const uint64_t run_max =
      is_small ? kRunMax : kBytesInFlightMax / std::max<uint64_t>(connection_->payload_max(), 1);
  uint64_t next = read.from == From::kSequence ? std::max<uint64_t>(read.sequence, 1) : 1;
  if (read.from == From::kLast) next = last;
  const bool is_in_memory = client::TextOf(client::PartOf(info, "config"), "storage") == "memory";
  const auto add = [&](const Json& answer) -> Result<uint64_t> {
    ATREST_ASSIGN(verdict::Delivery delivery, DeliveryIn(answer));
    if (listing != nullptr) {
      const Json& message = client::PartOf(answer, "message");
      const uint64_t bytes = CountedBytes(delivery, client::TextOf(message, "hdrs"), is_in_memory);
      listing->push_back({delivery.sequence, delivery.subject, traits_.has_own_format ? 0 : bytes,
                          client::TextOf(message, "time")});
    }
    return deliveries.emplace_back(std::move(delivery)).sequence;
  };
  bool asks_for_each = false;
  uint64_t run = 0;
  for (uint64_t holes = 0; next <= last && deliveries.size() < read.max && holes < kHolesMax;) {
    const uint64_t count = std::min({run, run_max, last - next + 1, read.max - deliveries.size()});
    if (run >= kRunMin && count > 1) {
      ATREST_ASSIGN(const uint64_t got, ReadRun(read.channel, next, count, add));
      next += got;
      run = got == count ? run + got : 0;
      continue;
    }
    Json wanted = {{"seq", next}};
    if (!asks_for_each) wanted["next_by_subj"] = ">";
    const auto answer = Query("STREAM.MSG.GET." + read.channel, wanted);
    if (!answer.ok()) {
      if (!IsFinalAnswer(answer.status())) return answer.status();
      if (asks_for_each) {
        ++next;
        ++holes;
      }
      asks_for_each = true;
      run = 0;
      continue;
    }
    asks_for_each = false;
    ATREST_ASSIGN(const uint64_t sequence, add(answer.value()));
    if (sequence < next) return UnaskedMessage();
    run = sequence == next ? run + 1 : 0;
    next = sequence + 1;
  }
  return Status();
}

// Reads consecutive sequences up to the first that is missing, and returns their number. `add`
// takes each answer, and returns the sequence in it.
Result<uint64_t> JetstreamClients::ReadRun(
    const std::string& stream, uint64_t first, uint64_t count,
    const std::function<Result<uint64_t>(const Json&)>& add) {
  std::vector<std::string> requests;
  requests.reserve(count);
  for (uint64_t i = 0; i < count; ++i) requests.push_back(JsonText(Json{{"seq", first + i}}));
  ATREST_ASSIGN(client::Connection* const connection, Connection());
  ATREST_ASSIGN(const std::vector<std::string> answers,
                connection->AskAll(client::ApiSubject("STREAM.MSG.GET." + stream), requests));
  for (uint64_t i = 0; i < count; ++i) {
    const client::Answered answer = client::ReadAnswer(answers[i]);
    if (!answer.ok()) return i;
    ATREST_ASSIGN(const uint64_t sequence, add(answer.body));
    if (sequence != first + i) return UnaskedMessage();
  }
  return count;
}

Status JetstreamClients::Write(const scenario::ObjectWrites& writes) {
  ATREST_TRY(Perform(writes.purge));
  verdict::Published published;
  for (const scenario::Publish& publish : writes.publishes)
    ATREST_TRY(PublishEach(publish, published));
  return Status();
}

Status JetstreamClients::Perform(const scenario::PutObject& step) {
  return Write(scenario::WritesOf(step));
}

Status JetstreamClients::Perform(const scenario::RemoveObject& step) {
  return Write(scenario::WritesOf(step));
}

Status JetstreamClients::Perform(const scenario::GetObject& step, verdict::Read& read) {
  const std::string get = "STREAM.MSG.GET." + step.stream;
  const auto found =
      Query(get, {{"last_by_subj", scenario::MetaSubject(step.stream, step.object)}});
  if (found.status().peer_code() == client::kMessageNotFound)
    return Status(Code::kInvalid, scenario::kNoSuchObject);
  ATREST_TRY(found.status());
  ATREST_ASSIGN(const verdict::Delivery description, DeliveryIn(found.value()));
  const client::Answered meta = client::ReadAnswer(description.payload);
  if (meta.is_malformed()) return Status(Code::kInvalid, "the object's description is damaged");
  if (client::PartOf(meta.body, "deleted") == true)
    return Status(Code::kInvalid, scenario::kNoSuchObject);
  verdict::Delivery object{0, "", step.object};
  const std::string subject = scenario::ChunkSubject(step.stream, step.object);
  uint64_t next = 1;
  for (uint64_t left = client::NumberOf(meta.body, "chunks"); left > 0; --left) {
    ATREST_ASSIGN(const Json answer, Query(get, {{"seq", next}, {"next_by_subj", subject}}));
    ATREST_ASSIGN(const verdict::Delivery chunk, DeliveryIn(answer));
    if (chunk.sequence < next) return UnaskedMessage();
    object.payload += chunk.payload;
    next = chunk.sequence + 1;
  }
  read.deliveries.push_back(std::move(object));
  return Status();
}

}  // namespace atrest::driver
