#include "harness/tools/rehearse/jetstream/reader.h"

#include <algorithm>
#include <chrono>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/tools/rehearse/jetstream/contents.h"
#include "reference/base/assign.h"

namespace atrest::rehearse {
namespace {

using Json = nlohmann::json;
using client::Answered;
using client::Connection;

constexpr std::chrono::milliseconds kAnswerMax(10'000);
constexpr size_t kAskedMax = 500;           // messages at once
constexpr size_t kBytesAtOnce = 16u << 20;  // about, of answers
constexpr uint64_t kOthersMax = 200'000;    // sequences without a message, of a stream
constexpr uint64_t kBehindMax = 1'000;      // of them behind the last message

Status CheckIsJson(const Answered& answer) {
  return answer.is_malformed() ? Status(Code::kIo, "the server's answer is no JSON") : Status();
}

class AccountReader {
 public:
  explicit AccountReader(Connection& connection) : connection_(connection) {}

  // All entries of a listing. An error of the server is returned as kInvalid.
  Result<Json> List(const std::string& endpoint, const char* member) {
    ATREST_ASSIGN(Answered listed, client::ListAll(connection_, endpoint, member));
    ATREST_TRY(CheckIsJson(listed));
    if (!listed.ok()) return Status(Code::kInvalid, listed.error_text());
    return std::move(listed.body[member]);
  }

  Status Read(const std::string& name, const Stream& stored, Stream& seen) {
    subject_ = client::ApiSubject("STREAM.MSG.GET." + name);
    seen_ = &seen;
    ATREST_TRY(GetStored(stored));
    ATREST_TRY(GetOthers(name, stored));
    Sort(seen.messages);
    return ReadConsumers(name);
  }

 private:
  // Adds the message in ANSWER, if there is one.
  Status Take(const std::string& answer) {
    const Answered answered = client::ReadAnswer(answer);
    ATREST_TRY(CheckIsJson(answered));
    if (!answered.ok()) {
      const bool is_plain = answered.error == client::kMessageNotFound;
      if (!is_plain && seen_->trouble.empty()) seen_->trouble = answered.error_text();
      return Status();
    }
    const auto message = client::MessageIn(answered.body);
    if (!message) return Status(Code::kIo, "a message has no payload in Base64");
    seen_->messages.push_back(
        {message->sequence, SumOf(message->subject, message->headers, message->payload)});
    return Status();
  }

  Status AskAll(const std::vector<Json>& requests) {
    for (size_t at = 0; at < requests.size();) {
      std::vector<std::string> texts;
      const size_t end = std::min(requests.size(), at + at_once_);
      for (size_t i = at; i < end; ++i) texts.push_back(JsonText(requests[i]));
      ATREST_ASSIGN(const auto answers, connection_.AskAll(subject_, texts));
      size_t bytes = 0;
      for (const std::string& answer : answers) {
        bytes += answer.size();
        ATREST_TRY(Take(answer));
      }
      at_once_ = std::clamp(kBytesAtOnce / (bytes / answers.size() + 1), size_t{1}, kAskedMax);
      at = end;
    }
    return Status();
  }

  Status GetStored(const Stream& stored) {
    std::vector<Json> requests;
    for (size_t i = 0; i < stored.messages.size(); ++i) {
      requests.push_back({{"seq", stored.messages[i].sequence}});
      if (requests.size() < kAskedMax && i + 1 < stored.messages.size()) continue;
      ATREST_TRY(AskAll(requests));
      requests.clear();
    }
    return Status();
  }

  // Where the server counts more messages than came, those are looked for among the other
  // sequences, one by one: to be asked for the next that there is makes a server search, which
  // never ends where it has taken a mark of 2^62 and more for a sequence.
  Status GetOthers(const std::string& name, const Stream& stored) {
    ATREST_ASSIGN(const Answered info, client::AskApi(connection_, "STREAM.INFO." + name));
    ATREST_TRY(CheckIsJson(info));
    const client::StreamState state = client::StateIn(info.body);
    const uint64_t counted = state.messages;
    const uint64_t end = stored.messages.empty() ? 0 : stored.messages.back().sequence;
    const uint64_t last = std::min(state.last, end + kBehindMax);
    uint64_t sequence = std::max<uint64_t>(state.first, 1);
    auto message = stored.messages.begin();
    for (uint64_t asked = 0; sequence <= last && asked < kOthersMax;) {
      if (seen_->messages.size() >= counted) return Status();
      std::vector<Json> requests;
      for (; sequence <= last && requests.size() < kAskedMax; ++sequence) {
        while (message != stored.messages.end() && message->sequence < sequence) ++message;
        const bool is_stored = message != stored.messages.end() && message->sequence == sequence;
        if (!is_stored) requests.push_back({{"seq", sequence}});
      }
      asked += requests.size();
      ATREST_TRY(AskAll(requests));
    }
    const bool is_cut = sequence <= state.last;
    if (is_cut && counted > seen_->messages.size()) seen_->more = counted - seen_->messages.size();
    return Status();
  }

  Status ReadConsumers(const std::string& name) {
    const auto consumers = List("CONSUMER.LIST." + name, "consumers");
    if (consumers.status().code() == Code::kInvalid) {
      seen_->trouble = consumers.status().message();
      return Status();
    }
    ATREST_TRY(consumers.status());
    for (const Json& info : consumers.value()) {
      const auto place = [&](const char* member) {
        return info.value(member, Json::object()).value("stream_seq", uint64_t{0});
      };
      Consumer& consumer = seen_->consumers[info.value("name", "")];
      consumer.is_known = true;
      consumer.acknowledged = place("ack_floor");
      consumer.delivered = place("delivered");
      consumer.pending = info.value("num_ack_pending", uint64_t{0});
    }
    return Status();
  }

  Connection& connection_;
  std::string subject_;
  Stream* seen_ = nullptr;
  size_t at_once_ = 16;
};

Status ReadAccount(Connection& connection, const std::string& account, const Contents& stored,
                   const std::set<std::string>& silent, Contents& seen) {
  AccountReader reader(connection);
  const auto names = reader.List("STREAM.NAMES", "streams");
  // An account without JetStream, or a server without it.
  const bool is_off =
      names.status().code() == Code::kInvalid || names.status().code() == Code::kNotFound;
  if (is_off) return Status();
  ATREST_TRY(names.status());
  for (const Json& each : names.value()) {
    if (!each.is_string()) continue;
    const auto name = each.get<std::string>();
    const std::string called = StreamName(account, name);
    const auto known = stored.find(called);
    if (known == stored.end()) continue;  // such as one that a server makes for itself
    if (!silent.contains(called)) ATREST_TRY(reader.Read(name, known->second, seen[called]));
  }
  return Status();
}

}  // namespace

Result<Contents> ReadServer(uint16_t port, const Logins& logins, const Contents& stored,
                            const std::set<std::string>& silent, int patience) {
  Contents seen;
  if (silent.size() == stored.size()) return seen;
  for (const auto& [account, login] : logins) {
    ATREST_ASSIGN(const auto connection, Connection::OpenLocal(port, kAnswerMax * patience, login));
    ATREST_TRY(ReadAccount(*connection, account, stored, silent, seen));
  }
  return seen;
}

}  // namespace atrest::rehearse
