// The overlapping clients of a JetStream server.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/print_json.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/jetstream/clients.h"
#include "harness/drivers/jetstream/logins.h"
#include "harness/drivers/server/overlap_run.h"
#include "harness/nats/subjects.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

// A connection whose requests are numbered, because a refusal may overtake an acknowledgement.
class NumberedRequests {
 public:
  Status Open(const client::Endpoint& server, client::Duration limit, const client::Login& login) {
    ATREST_ASSIGN(connection_, client::Connection::OpenLocal(server, limit, login));
    ATREST_ASSIGN(inbox_, connection_->Listen(".*"));
    return connection_->Flush();
  }

  client::Connection& connection() { return *connection_; }
  uint64_t unanswered() const { return sent_ - taken_; }

  Status Send(const std::string& subject, const std::string& payload) {
    const std::string reply = inbox_->subject() + "." + std::to_string(sent_++);
    return connection_->Send(subject, reply, {}, AsBytes(payload));
  }

  // The answer to the oldest unanswered request, if it has come.
  Result<std::optional<client::Received>> Take() {
    for (uint64_t left = unanswered(); left > 0 && !answers_.contains(taken_); --left) {
      auto next = inbox_->Next(client::Duration(0));
      // The library drops the notice that nobody listens, and with it the request's number.
      if (next.status().code() == Code::kNotFound) {
        answers_[taken_].status = "503";
        break;
      }
      ATREST_ASSIGN(auto answer, std::move(next));
      if (!answer) break;
      const std::string number = answer->subject.substr(answer->subject.rfind('.') + 1);
      answers_.emplace(std::strtoull(number.c_str(), nullptr, 10), *std::move(answer));
    }
    if (!answers_.contains(taken_)) return std::optional<client::Received>();
    return std::optional(std::move(answers_.extract(taken_++).mapped()));
  }

 private:
  std::unique_ptr<client::Connection> connection_;
  std::unique_ptr<client::Answers> inbox_;
  std::map<uint64_t, client::Received> answers_;
  uint64_t sent_ = 0;
  uint64_t taken_ = 0;
};

std::string RefusalIn(const client::Received& answer) {
  const Status heard = client::CheckResponders(answer);
  return (heard.ok() ? client::ReadAnswer(answer.payload).status() : heard).message();
}

uint64_t DeliveryCountIn(const client::Answered& info) {
  return client::NumberOf(client::PartOf(info.body, "delivered"), "consumer_seq");
}

class OverlappingStreamClients : public OverlapRun {
 public:
  OverlappingStreamClients(const scenario::Overlap& step, client::Duration answer_max,
                           client::Endpoint server, client::Login login)
      : OverlapRun(step, answer_max),
        server_(std::move(server)),
        login_(std::move(login)),
        publishers_(step.publishers.size()),
        removers_(step.removers.size()),
        readers_(step.readers.size()) {}

 private:
  struct Remover {
    NumberedRequests requests;
    uint64_t done = 0;  // The last sequence that it has finished with.
  };
  struct Reader {
    NumberedRequests acks;
    std::unique_ptr<client::Answers> inbox;
    bool sends_acks = true;
    uint64_t wanted = 0;  // What the open pull may still bring.
    std::chrono::steady_clock::time_point pull_ends;
    bool is_last_pull = false;
    bool is_done = false;
  };

  Status Open() override {
    for (NumberedRequests& each : publishers_) ATREST_TRY(each.Open(server_, answer_max_, login_));
    for (Remover& each : removers_) ATREST_TRY(each.requests.Open(server_, answer_max_, login_));
    for (size_t i = 0; i < readers_.size(); ++i) {
      Reader& reader = readers_[i];
      ATREST_TRY(reader.acks.Open(server_, answer_max_, login_));
      ATREST_ASSIGN(reader.inbox, reader.acks.connection().Listen());
      ATREST_ASSIGN(const client::Answered info,
                    client::AskApi(reader.acks.connection(), "CONSUMER.INFO." + ConsumerOf(i)));
      seen_.readers[i].error = info.status().message();
      reader.is_done = !info.ok();
      received_[ConsumerOf(i)] = DeliveryCountIn(info);
      reader.sends_acks =
          client::TextOf(client::PartOf(info.body, "config"), "ack_policy") != "none";
    }
    return {};
  }

  Status Send(size_t publisher, size_t index) override {
    const scenario::Publish& publish = step_.publishers[publisher];
    return publishers_[publisher].Send(publish.channel, publish.payloads[index]);
  }

  Result<std::optional<Ack>> TakeAck(size_t publisher) override {
    ATREST_ASSIGN(const auto answer, publishers_[publisher].Take());
    if (!answer) return std::optional<Ack>();
    const client::Answered ack = client::ReadAnswer(answer->payload);
    if (!ack.ok()) return std::optional(Ack{0, RefusalIn(*answer)});
    const uint64_t sequence = client::NumberOf(ack.body, "seq");
    acknowledged_[client::TextOf(ack.body, "stream")].insert(sequence);
    return std::optional(Ack{sequence});
  }

  Result<bool> ServeOthers(bool is_publishing) override {
    bool have_finished = true;
    for (size_t i = 0; i < removers_.size(); ++i) {
      ATREST_TRY(TakeRemoval(i));
      if (removers_[i].requests.unanswered() == 0) ATREST_TRY(SendRemoval(i, is_publishing));
      have_finished = have_finished && removers_[i].requests.unanswered() == 0;
    }
    for (size_t i = 0; i < readers_.size(); ++i) {
      ATREST_TRY(TakeDeliveries(i));
      ATREST_TRY(TakeConfirmations(i));
      Reader& reader = readers_[i];
      if (reader.wanted == 0 && !reader.is_done) ATREST_TRY(Pull(i, is_publishing));
      have_finished = have_finished && reader.is_done && reader.acks.unanswered() == 0;
    }
    if (!have_finished || is_publishing) return false;
    return AreConsumersIdle();
  }

  // Whether no pull is open, and every delivery has arrived.
  Result<bool> AreConsumersIdle() {
    for (const auto& [consumer, count] : received_) {
      ATREST_ASSIGN(const client::Answered info, client::AskApi(readers_.front().acks.connection(),
                                                                "CONSUMER.INFO." + consumer));
      if (client::NumberOf(info.body, "num_waiting") > 0 || DeliveryCountIn(info) > count)
        return false;
    }
    return true;
  }

  // The next sequence that a remover deletes, or 0 if there is none yet.
  uint64_t NextRemoval(size_t index, bool is_publishing) {
    const scenario::Overlap::Remover& plan = step_.removers[index];
    const std::set<uint64_t>& known = acknowledged_[plan.stream];
    const uint64_t done = removers_[index].done;
    if (plan.early) {
      if (!is_publishing || known.empty()) return 0;
      return (std::max(done, *known.rbegin()) / plan.every + 1) * plan.every;
    }
    const auto next = std::find_if(known.upper_bound(done), known.end(),
                                   [&](uint64_t sequence) { return sequence % plan.every == 0; });
    return next == known.end() ? 0 : *next;
  }

  Status SendRemoval(size_t index, bool is_publishing) {
    const scenario::Overlap::Remover& plan = step_.removers[index];
    const uint64_t sequence = NextRemoval(index, is_publishing);
    if (sequence == 0) return {};
    seen_.removers[index].unanswered = sequence;
    const nlohmann::json request = {{"seq", sequence}, {"no_erase", !plan.erase}};
    return removers_[index].requests.Send(client::ApiSubject("STREAM.MSG.DELETE." + plan.stream),
                                          JsonText(request));
  }

  Status TakeRemoval(size_t index) {
    ATREST_ASSIGN(const auto answer, removers_[index].requests.Take());
    if (!answer) return {};
    verdict::Overlapped::Remover& seen = seen_.removers[index];
    Ack ack{std::exchange(seen.unanswered, 0), RefusalIn(*answer)};
    // An early request may come before its message, so it proves no progress.
    const bool is_early = step_.removers[index].early;
    if (!is_early) NoteProgress();
    if (is_early && !ack.error.empty()) return {};
    removers_[index].done = ack.sequence;
    seen.acks.push_back(std::move(ack));
    return {};
  }

  std::string ConsumerOf(size_t index) const {
    return step_.readers[index].channel + "." + step_.readers[index].consumer;
  }

  // A stalled consumer keeps a pull that has no expiry. Release 2.9 may drop an expired one
  // without a word, so the reader also has a limit of its own.
  Status Pull(size_t index, bool is_publishing) {
    constexpr uint64_t kExpiryNs = 50'000'000;
    Reader& reader = readers_[index];
    reader.wanted = step_.window;
    reader.is_last_pull = !is_publishing;
    reader.pull_ends = std::chrono::steady_clock::now() + answer_max_ / 10;
    const std::string request =
        JsonText(nlohmann::json{{"batch", reader.wanted}, {"expires", kExpiryNs}});
    return reader.acks.connection().Send(
        client::ApiSubject("CONSUMER.MSG.NEXT." + ConsumerOf(index)), reader.inbox->subject(), {},
        AsBytes(request));
  }

  Status TakeDeliveries(size_t index) {
    constexpr size_t kDeliveriesMax = 1'000'000;
    Reader& reader = readers_[index];
    std::vector<verdict::Delivery>& deliveries = seen_.readers[index].deliveries;
    while (deliveries.size() < kDeliveriesMax) {
      ATREST_ASSIGN(auto message, reader.inbox->Next(client::Duration(0)));
      if (!message && (reader.wanted == 0 || std::chrono::steady_clock::now() < reader.pull_ends))
        return {};
      if (message) ATREST_TRY(client::CheckResponders(*message));
      if (!message || (message->reply.empty() && !message->status.empty())) {
        reader.wanted = 0;
        reader.is_done = reader.is_last_pull;
        continue;
      }
      const auto ack = nats::ParseAckSubject(message->reply);
      if (!ack) return {Code::kIo, "a message came that cannot be acked"};
      if (reader.sends_acks) ATREST_TRY(reader.acks.Send(message->reply, "+ACK"));
      deliveries.push_back({ack->sequence, std::move(message->payload), std::move(message->subject),
                            ack->deliveries > 1, std::move(message->headers)});
      deliveries.back().numbers = {ack->pending, 0, ack->deliveries, ack->consumer_sequence};
      uint64_t& received = received_[ConsumerOf(index)];
      received = std::max(received, ack->consumer_sequence);
      if (reader.wanted > 0) --reader.wanted;
      if (ack->deliveries == 1) NoteProgress();
    }
    return {Code::kIo, "a consumer delivers without end"};
  }

  Status TakeConfirmations(size_t index) {
    while (readers_[index].acks.unanswered() > 0) {
      ATREST_ASSIGN(const auto answer, readers_[index].acks.Take());
      if (!answer) break;
      ATREST_TRY(client::CheckResponders(*answer));
    }
    return {};
  }

  const client::Endpoint server_;
  const client::Login login_;
  std::vector<NumberedRequests> publishers_;
  std::vector<Remover> removers_;
  std::vector<Reader> readers_;
  std::map<std::string, std::set<uint64_t>> acknowledged_;  // By stream.
  std::map<std::string, uint64_t> received_;  // The latest consumer sequence of each consumer.
};

}  // namespace

std::unique_ptr<OverlapRun> JetstreamClients::RunOf(const scenario::Overlap& step) const {
  return std::make_unique<OverlappingStreamClients>(step, answer_max_, server_, LoginOf(account_));
}

}  // namespace atrest::driver
