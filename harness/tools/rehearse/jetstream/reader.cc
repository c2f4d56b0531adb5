#include "harness/tools/rehearse/jetstream/reader.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/nats/headers.h"
#include "harness/nats/settings.h"
#include "harness/tools/rehearse/jetstream/consumer_read.h"
#include "harness/tools/rehearse/jetstream/contents.h"
#include "reference/base/assign.h"

namespace atrest::rehearse {
namespace {

using Json = nlohmann::json;
using client::Answered;
using client::Connection;
using client::NumberOf;
using client::PartOf;

constexpr std::chrono::milliseconds kAnswerMax(10'000);
constexpr uint64_t kConsumerWorthFrom = 30;  // Fewer messages are requested one by one.
constexpr size_t kAskedMax = 500;            // Requests at once.
constexpr size_t kBytesAtOnce = 16u << 20;   // The approximate size of their answers.
constexpr uint64_t kOthersMax = 200'000;     // Requests for sequences that the files do not have.
// No server adds this many messages by itself. Sequences further ahead are misread marks.
constexpr uint64_t kAddedMax = uint64_t{1} << 32;
constexpr uint64_t kProgressStep = 4096;
constexpr size_t kStreamsPerReader = 100;
constexpr size_t kReadersMax = 4;
constexpr char kReadUnit[] = "messages read from the server";

Status CheckIsJson(const Answered& answer) {
  return answer.is_malformed() ? Status(Code::kIo, "the server's answer is no JSON") : Status();
}

// Whether the server has answered with an error, or has denied the permission to ask.
bool IsDenied(const Status& status) {
  return status.code() == Code::kInvalid || status.code() == Code::kRefused;
}

// Returns the answer with all entries of a listing. An error of the server is returned as kInvalid.
Result<Json> List(Connection& connection, const std::string& endpoint, const char* member) {
  ATREST_ASSIGN(Answered listed, client::ListAll(connection, endpoint, member));
  ATREST_TRY(CheckIsJson(listed));
  if (!listed.ok()) return listed.status();
  return std::move(listed.body);
}

// What the readers of all streams share.
struct ServerReading {
  const JetstreamServer& server;
  const Progress& progress;
  uint64_t all = 0;
  std::atomic<uint64_t> done = 0;
  std::atomic<bool> is_silent = false;  // A request has timed out, so no further one is made.
  std::mutex progress_mutex = {};
  std::mutex copying_mutex = {};  // It guards the next two members.
  std::set<std::string> queues = {};
  // The first and last sequences that some stream has newly copied, by the name of their origin.
  std::multimap<std::string, std::pair<uint64_t, uint64_t>> copied = {};

  void ShowProgress() {
    const std::lock_guard lock(progress_mutex);
    progress(std::min(done.load(), all), all, kReadUnit);
  }
};

class StreamReader {
 public:
  StreamReader(ServerReading& reading, Connection& api, const std::string& qualified,
               const Stream& stored, Stream& seen, const std::shared_ptr<Spool>& spool)
      : reading_(reading),
        api_(api),
        qualified_(qualified),
        name_(qualified.substr(qualified.find('/') + 1)),
        stored_(stored),
        seen_(seen),
        messages_(spool) {
    const auto found = reading.server.copying.find(qualified);
    if (found != reading.server.copying.end()) before_ = now_ = found->second;
  }

  // DELIVERIES is opened with LOGIN when it is first needed.
  Status Read(std::optional<BulkClient>& deliveries, const Login& login) {
    ATREST_ASSIGN(const Answered info, client::AskApi(api_, "STREAM.INFO." + name_));
    ATREST_TRY(CheckIsJson(info));
    if (!info.ok()) {
      seen_.is_offline = true;
      seen_.trouble = info.error_text();
      return Status();
    }
    settings_ = nats::StreamSettings(PartOf(info.body, "config"));
    state_ = client::StateIn(info.body);
    const uint64_t end = stored_.last_used.value_or(stored_.messages.last_sequence());
    // When a node stops, an additional consumer can make it empty a replicated interest stream.
    const bool is_fragile =
        settings_.retention() == nats::Retention::kInterest && settings_.is_replicated();
    // A consumer would search for ever among sequences of 2^62 and more.
    if (state_.messages >= kConsumerWorthFrom && state_.last < end + kAddedMax && !is_fragile)
      ATREST_TRY(Consume(deliveries, login));
    ATREST_TRY(GetMissing());
    ATREST_TRY(GetOthers());
    seen_.messages = Collected();
    ShareCopied();
    return ReadConsumers();
  }

 private:
  Status Consume(std::optional<BulkClient>& deliveries, const Login& login) {
    if (!deliveries) {
      ATREST_ASSIGN(deliveries, BulkClient::Open(reading_.server.port, login));
    }
    const ConsumerRead read{name_, settings_.retention() != nats::Retention::kLimits, state_.last,
                            kAnswerMax * reading_.server.patience};
    const auto add = [&](const ServedMessage& message) { Add(message); };
    // If the server has dropped the connection, the remaining messages are requested one by one.
    if (!ReadThroughConsumer(api_, *deliveries, read, add).ok()) deliveries.reset();
    return Status();
  }

  void Add(const ServedMessage& served) {
    messages_.Add({served.sequence, DigestOf(served.subject, served.header, served.payload)});
    ++count_;
    if (stored_.last_used && served.sequence > *stored_.last_used) NoteAddition(served);
    if (++reading_.done % kProgressStep == 0 || served.payload.size() > kBytesAtOnce / kAskedMax)
      reading_.ShowProgress();
  }

  void NoteAddition(const ServedMessage& served) {
    Additions& additions = seen_.additions;
    if (settings_.max_messages_per_subject() > 0)
      ++additions.by_subject[SubjectDigest(served.subject)];
    if (settings_.max_messages() > 0 || settings_.max_bytes() > 0) ++additions.oldest_removed_max;
    const ByteView headers = AsBytes(served.header);
    if (nats::HeaderValue(headers, "Nats-Schedule-Next") == "purge")
      additions.fired_schedules.insert(SubjectDigest(nats::HeaderValue(headers, "Nats-Scheduler")));
    if (served.sequence > now_.last.sequence) NoteCopy(served);
  }

  void NoteCopy(const ServedMessage& served) {
    stores::FoundMessage message;
    message.sequence = served.sequence;
    message.header = AsBytes(served.header);
    for (stores::jetstream::Origin& origin : now_.origins) {
      const uint64_t there = origin.SequenceOf(message);
      if (there > 0 && there <= origin.position) seen_.additions.repeated.insert(served.sequence);
      origin.position = std::max(origin.position, there);
    }
  }

  // A queue removes the messages that another stream copies from it.
  void ShareCopied() {
    const std::lock_guard lock(reading_.copying_mutex);
    if (settings_.retention() != nats::Retention::kLimits) reading_.queues.insert(qualified_);
    for (size_t i = 0; i < now_.origins.size(); ++i) {
      reading_.copied.emplace(NameOfOrigin(qualified_, now_.origins[i]),
                              std::pair(before_.origins[i].position + 1, now_.origins[i].position));
    }
  }

  // Returns the messages that have arrived so far.
  MessageList Collected() {
    MessageList list = messages_.Finish();
    messages_.Add(list);
    return list;
  }

  // Adds the message in ANSWER, if there is one.
  Status Take(const std::string& answer) {
    const Answered answered = client::ReadAnswer(answer);
    ATREST_TRY(CheckIsJson(answered));
    if (!answered.ok()) {
      const bool is_plain = answered.error == client::kMessageNotFound;
      if (!is_plain && seen_.trouble.empty()) seen_.trouble = answered.error_text();
      return Status();
    }
    const auto message = client::MessageIn(answered.body);
    if (!message) return Status(Code::kIo, "a message has no payload in Base64");
    Add({message->sequence, message->subject, message->headers, message->payload});
    return Status();
  }

  // Requests are sent in batches; Flush sends the last one.
  Status Get(uint64_t sequence) {
    requests_.push_back("{\"seq\":" + std::to_string(sequence) + "}");
    return requests_.size() < at_once_ ? Status() : Flush();
  }

  Status Flush() {
    if (requests_.empty()) return Status();
    ATREST_ASSIGN(const auto answers, api_.AskAll(client::ApiSubject("STREAM.MSG.GET." + name_),
                                                  std::exchange(requests_, {})));
    for (const std::string& answer : answers) {
      largest_answer_ = std::max(largest_answer_, answer.size());
      ATREST_TRY(Take(answer));
    }
    at_once_ = std::clamp(kBytesAtOnce / largest_answer_, size_t{1}, kAskedMax);
    return Status();
  }

  // Asks for the stored messages that the consumer has not delivered.
  Status GetMissing() {
    if (count_ >= state_.messages && state_.messages > 0) return Status();
    const MessageList delivered = Collected();
    auto known = delivered.From();
    for (auto message = stored_.messages.From(state_.first);
         !message.done() && message->sequence <= state_.last; message.Next()) {
      while (!known.done() && known->sequence < message->sequence) known.Next();
      if (known.done() || known->sequence != message->sequence) ATREST_TRY(Get(message->sequence));
    }
    return Flush();
  }

  // If the server counts more messages than have arrived, they are looked for one by one among the
  // other sequences. A request for the next message would make the server search, without end if it
  // has taken a mark of 2^62 or more for a sequence.
  Status GetOthers() {
    if (count_ >= state_.messages) return Status();
    const MessageList arrived = Collected();
    auto known = arrived.From();
    constexpr uint64_t kMisreadTail = 1'000;
    const uint64_t end = stored_.messages.last_sequence();
    const uint64_t last = state_.last < end + kAddedMax ? state_.last : end + kMisreadTail;
    uint64_t sequence = std::max<uint64_t>(state_.first, 1);
    for (uint64_t asked = 0; sequence <= last && asked < kOthersMax && count_ < state_.messages;
         ++sequence) {
      while (!known.done() && known->sequence < sequence) known.Next();
      if (!known.done() && known->sequence == sequence) continue;
      ++asked;
      ATREST_TRY(Get(sequence));
    }
    ATREST_TRY(Flush());
    if (sequence <= state_.last && count_ < state_.messages) seen_.more = state_.messages - count_;
    return Status();
  }

  Status ReadConsumers() {
    if (stored_.consumers.empty()) return Status();
    const auto consumers = List(api_, "CONSUMER.LIST." + name_, "consumers");
    if (IsDenied(consumers.status())) {
      seen_.trouble = consumers.status().message();
      return Status();
    }
    ATREST_TRY(consumers.status());
    for (const Json& name : PartOf(consumers.value(), "missing")) {
      if (name.is_string() &&
          !PartOf(consumers.value(), "offline").contains(name.get<std::string>()))
        seen_.silent_consumers.insert(name.get<std::string>());
    }
    for (const Json& info : PartOf(consumers.value(), "consumers")) {
      Consumer& consumer = seen_.consumers[client::TextOf(info, "name")];
      consumer.is_known = true;
      consumer.acknowledged = NumberOf(PartOf(info, "ack_floor"), "stream_seq");
      consumer.delivered = NumberOf(PartOf(info, "delivered"), "stream_seq");
      consumer.deliveries = NumberOf(PartOf(info, "delivered"), "consumer_seq");
      consumer.pending = NumberOf(info, "num_ack_pending");
    }
    return Status();
  }

  ServerReading& reading_;
  Connection& api_;
  const std::string qualified_;
  const std::string name_;
  const Stream& stored_;
  Stream& seen_;
  nats::StreamSettings settings_;
  client::StreamState state_;
  MessageListBuilder messages_;
  uint64_t count_ = 0;
  std::vector<std::string> requests_;
  size_t at_once_ = 10;
  size_t largest_answer_ = 1;
  CopyingStream before_;  // As in the files.
  CopyingStream now_;     // With the messages that have arrived.
};

struct StreamToRead {
  std::string name;  // With its account.
  const Stream& stored;
  Stream& seen;
};

// Reads those STREAMS of LOGIN's account that no other reader takes. NEXT counts the taken ones.
Status ReadStreams(ServerReading& reading, const Login& login,
                   const std::vector<StreamToRead>& streams, std::atomic<size_t>& next) {
  if (next >= streams.size()) return Status();
  ATREST_ASSIGN(const auto api,
                LogIn(reading.server.port, kAnswerMax * reading.server.patience, login));
  const auto spool = std::make_shared<Spool>();
  std::optional<BulkClient> deliveries;
  for (size_t i = next++; i < streams.size(); i = next++) {
    const auto& [name, stored, seen] = streams[i];
    const Status read =
        reading.is_silent
            ? client::NoAnswerInTime()
            : StreamReader(reading, *api, name, stored, seen, spool).Read(deliveries, login);
    seen.is_unanswered = read.code() == Code::kTimeout;
    if (seen.is_unanswered) reading.is_silent = true;
    if (!seen.is_unanswered) ATREST_TRY(read);
    reading.ShowProgress();
  }
  return spool->status();
}

// STREAMS holds the stored streams of the account, by their names within it.
Status ReadAccount(ServerReading& reading, const std::string& account,
                   const std::map<std::string, const Stream*>& streams, Contents& seen) {
  const Login& login = reading.server.logins.at(account);
  auto logged_in = LogIn(reading.server.port, kAnswerMax * reading.server.patience, login);
  if (logged_in.status().code() == Code::kRefused) {
    for (const auto& [name, stored] : streams) {
      Stream& stream = seen[StreamName(account, name)];
      stream.is_offline = true;
      stream.trouble = "the server rejects the JWT of the account, and refuses its users";
    }
    return Status();
  }
  ATREST_ASSIGN(auto api, std::move(logged_in));
  const auto names = reading.is_silent ? Result<Json>(client::NoAnswerInTime())
                                       : List(*api, "STREAM.NAMES", "streams");
  if (names.status().code() == Code::kTimeout) {
    reading.is_silent = true;
    for (const auto& [name, stored] : streams) seen[StreamName(account, name)].is_unanswered = true;
    return Status();
  }
  // The account or the server has no JetStream.
  if (IsDenied(names.status()) || names.status().code() == Code::kNotFound) return Status();
  ATREST_TRY(names.status());
  api.reset();
  std::vector<StreamToRead> listed;
  for (const Json& name : PartOf(names.value(), "streams")) {
    const auto stored = streams.find(name.is_string() ? name.get<std::string>() : "");
    if (stored == streams.end()) continue;  // A server makes some streams for itself.
    const auto [stream, is_new] = seen.try_emplace(StreamName(account, stored->first));
    if (is_new) listed.push_back({stream->first, *stored->second, stream->second});
  }
  stores::Workers readers = reading.server.workers;
  // A reader mostly waits for the server, so there are more readers than processors.
  if (readers.threads > 1)
    readers.threads = std::min(1 + listed.size() / kStreamsPerReader, kReadersMax);
  std::vector<Status> results(readers.threads);
  std::atomic<size_t> next = 0;
  readers.ForEach(results.size(),
                  [&](size_t i) { results[i] = ReadStreams(reading, login, listed, next); });
  for (const Status& result : results) ATREST_TRY(result);
  return Status();
}

}  // namespace

Result<Contents> ReadServer(const JetstreamServer& server, const Contents& stored,
                            const std::set<std::string>& leaderless, const Progress& progress) {
  std::map<std::string, std::map<std::string, const Stream*>> accounts;
  for (const auto& [name, stream] : stored) {
    const size_t slash = name.find('/');
    if (leaderless.contains(name) || !server.logins.contains(name.substr(0, slash))) continue;
    accounts[name.substr(0, slash)][name.substr(slash + 1)] = &stream;
  }
  ServerReading reading{server, progress, CountMessages(stored)};
  progress(0, reading.all, kReadUnit);
  Contents seen;
  for (const auto& [account, streams] : accounts)
    ATREST_TRY(ReadAccount(reading, account, streams, seen));
  for (const auto& [origin, sequences] : reading.copied) {
    if (reading.queues.contains(origin)) seen[origin].additions.taken.push_back(sequences);
  }
  progress(reading.all, reading.all, kReadUnit);
  return seen;
}

}  // namespace atrest::rehearse
