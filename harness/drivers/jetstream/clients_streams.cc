// The steps that create, change, await, back up and restore streams.
#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/jetstream/clients.h"
#include "harness/drivers/jetstream/origin_retry.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

using Json = nlohmann::json;

constexpr client::Duration kStreamPollInterval(15);
constexpr uint64_t kBackupChunkSize = uint64_t{64} * 1024;
constexpr size_t kBackupChunksMax = 65'536;

// A single server may name a leader too, but no cluster.
bool IsCopyInCluster(const Json& info) {
  const Json& config = client::PartOf(info, "config");
  return (config.contains("mirror") || config.contains("sources")) &&
         client::PartOf(info, "cluster").contains("name");
}

// A node announces the subject of a restore over the route of the system account, and its
// subscription over another, so the first chunk can be sent before anybody is known to listen.
// Such a chunk has reached nobody, and can safely be sent again.
Result<std::string> AskOnceSubscribed(client::Connection& connection, const std::string& subject,
                                      const std::string& chunk, client::Duration wait_max) {
  const auto until = std::chrono::steady_clock::now() + wait_max;
  for (;; client::Pause(kStreamPollInterval)) {
    const bool is_last = std::chrono::steady_clock::now() >= until;
    auto answer = connection.Ask(subject, chunk);
    if (is_last || answer.status().code() != Code::kNotFound) return answer;
  }
}

}  // namespace

Status JetstreamClients::Perform(const scenario::MakeStream& step) {
  if (step.bucket || step.object_store) {
    Status there = Ask("STREAM.INFO." + step.stream, nullptr).status();
    if (there.peer_code() != client::kStreamNotFound) return there;
  }
  const Json config = StreamConfig(step);
  return Configure("STREAM.CREATE." + step.stream, config, config);
}

Status JetstreamClients::Perform(const scenario::UpdateStream& step) {
  const Json config = StreamConfig(step);
  Status status = Configure("STREAM.UPDATE." + step.stream, config, config);
  if (status.message().contains("can not change retention policy"))
    ATREST_TRY(Require({"a change of the retention policy", 10}));
  return status;
}

Status JetstreamClients::Perform(const scenario::RemoveStream& step) {
  return Ask("STREAM.DELETE." + step.stream, nullptr).status();
}

Status JetstreamClients::Perform(const scenario::RemoveMessages& step) {
  for (const uint64_t sequence : step.sequences) {
    const Json request = {{"seq", sequence}, {"no_erase", !step.erase}};
    ATREST_TRY(Ask("STREAM.MSG.DELETE." + step.stream, request).status());
  }
  return Status();
}

Status JetstreamClients::Perform(const scenario::Purge& step) {
  Json request = Json::object();
  if (!step.subject.empty()) request["filter"] = step.subject;
  if (step.keep != 0) request["keep"] = step.keep;
  if (step.before != 0) request["seq"] = step.before;
  return Ask("STREAM.PURGE." + step.stream, request).status();
}

Status JetstreamClients::Perform(const scenario::AwaitStream& step) {
  const auto until = std::chrono::steady_clock::now() + answer_max_;
  for (;; client::Pause(kStreamPollInterval)) {
    // The last look begins after the time is over, so that a slow answer decides nothing.
    const auto began = std::chrono::steady_clock::now();
    ATREST_ASSIGN(const Json info, Ask("STREAM.INFO." + step.stream, nullptr));
    const client::StreamState state = client::StateIn(info);
    bool is_reached = state.messages == step.messages.value_or(state.messages) &&
                      state.last >= step.last_sequence.value_or(0);
    if (!step.messages && !step.last_sequence) {
      ATREST_ASSIGN(is_reached, HasCaughtUp(step.stream, info));
    }
    if (is_reached) return Status();
    if (began < (IsCopyInCluster(info) ? until + kOriginRetry : until)) continue;
    return Status(Code::kInvalid, "the stream stays at " + std::to_string(state.messages) +
                                      " messages and the last sequence " +
                                      std::to_string(state.last));
  }
}

// The lag that the server reports is 0 until it has heard from the origin, so the messages decide.
Result<bool> JetstreamClients::HasCaughtUp(const std::string& stream, const Json& info) {
  const Json& config = client::PartOf(info, "config");
  if (config.contains("mirror")) {
    ATREST_ASSIGN(const uint64_t wanted, LastToCopy(config.at("mirror")));
    return client::StateIn(info).last >= wanted;
  }
  for (const Json& source : client::PartOf(config, "sources")) {
    ATREST_ASSIGN(const uint64_t wanted, LastToCopy(source));
    ATREST_ASSIGN(const uint64_t copied, LastSourced(stream, client::TextOf(source, "name")));
    if (copied < wanted) return false;
  }
  return true;
}

// Returns the sequence of the last message that is to be copied from `origin`, or 0.
Result<uint64_t> JetstreamClients::LastToCopy(const Json& origin) {
  const auto last = Query("STREAM.MSG.GET." + client::TextOf(origin, "name"),
                          {{"last_by_subj", FilterOfOrigin(origin)}});
  if (!last.ok() && !IsFinalAnswer(last.status())) return last.status();
  const uint64_t sequence =
      last.ok() ? client::NumberOf(client::PartOf(last.value(), "message"), "seq") : 0;
  return sequence < client::NumberOf(origin, "opt_start_seq") ? 0 : sequence;
}

// Returns the highest sequence of `origin` that `stream` holds a copy of, or 0. A copy has a header
// that begins with the origin's name and this sequence.
Result<uint64_t> JetstreamClients::LastSourced(const std::string& stream,
                                               const std::string& origin) {
  Deliveries messages;
  ATREST_TRY(ReadStream({stream}, messages));
  uint64_t last = 0;
  for (verdict::Delivery& message : messages) {
    const std::string& source = message.headers["Nats-Stream-Source"];
    if (source.starts_with(origin + " "))
      last = std::max<uint64_t>(last, std::strtoull(source.c_str() + origin.size(), nullptr, 10));
  }
  return last;
}

Status JetstreamClients::Perform(const scenario::BackUpStream& step) {
  ATREST_ASSIGN(client::Connection* const connection, Connection());
  ATREST_ASSIGN(const auto inbox, connection->Listen());
  const Json request = {{"deliver_subject", inbox->subject()},
                        {"no_consumers", !step.consumers},
                        {"chunk_size", kBackupChunkSize}};
  ATREST_ASSIGN(const Json begun,
                Ask("STREAM.SNAPSHOT." + step.stream, WithOptions(request, step.options)));
  Backup backup{JsonText(Json{{"config", client::PartOf(begun, "config")},
                              {"state", client::PartOf(begun, "state")}}),
                {}};
  while (backup.chunks.size() < kBackupChunksMax) {
    ATREST_ASSIGN(auto chunk, inbox->Next(answer_max_));
    if (!chunk || chunk->status == "408") return client::NoAnswerInTime();
    if (chunk->payload.empty()) {
      if (!chunk->status.empty() && chunk->status != "204")
        return Status(Code::kInvalid, "the snapshot ended with the status " + chunk->status);
      backups_[step.copy] = std::move(backup);
      return Status();
    }
    if (!chunk->reply.empty()) ATREST_TRY(connection->Send(chunk->reply, "", {}, {}));
    backup.chunks.push_back(std::move(chunk->payload));
  }
  return Status(Code::kIo, "the snapshot is too large");
}

Status JetstreamClients::Perform(const scenario::RestoreStream& step) {
  const auto backup = backups_.find(step.copy);
  if (backup == backups_.end()) return Status(Code::kInvalid, "there is no such backup");
  ATREST_ASSIGN(const Json begun, Ask("STREAM.RESTORE." + step.stream,
                                      client::ReadAnswer(backup->second.request).body));
  ATREST_ASSIGN(client::Connection* const connection, Connection());
  const std::string subject = client::TextOf(begun, "deliver_subject");
  if (subject.empty()) return Status(Code::kIo, kRestoreNotBegun);
  client::Duration wait_max = answer_max_;
  for (const std::string& chunk : backup->second.chunks) {
    ATREST_ASSIGN(const std::string answer,
                  AskOnceSubscribed(*connection, subject, chunk, std::exchange(wait_max, {})));
    if (!answer.empty()) ATREST_TRY(client::ReadAnswer(answer).status());
  }
  ATREST_ASSIGN(const std::string result, connection->Ask(subject, ""));
  return client::ReadAnswer(result).status();
}

}  // namespace atrest::driver
