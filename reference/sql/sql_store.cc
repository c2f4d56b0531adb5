#include "reference/sql/sql_store.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "reference/base/assign.h"
#include "reference/base/go_quote.h"
#include "reference/sql/message_table.h"
#include "reference/sql/statements.h"
#include "reference/sql/subscription_table.h"

namespace atrest::sql {
namespace {

constexpr int64_t kSchemaVersion = 1;

}  // namespace

struct SqlStore::ChannelRow {
  int64_t id = 0;
  std::string name = {};
  uint64_t last_sequence = 0;
  store::ChannelLimits limits = {};
};

SqlStore::SqlStore(const SqlOptions& options, const store::StoreLimits& limits, env::Clock& clock,
                   Logger& log)
    : shared_{options, Session(options.source), clock, log}, limits_(limits) {}

Result<std::unique_ptr<SqlStore>> SqlStore::Open(const SqlOptions& options,
                                                 const store::StoreLimits& limits,
                                                 env::Clock& clock, Logger& log) {
  std::unique_ptr<SqlStore> store(new SqlStore(options, limits, clock, log));
  Session& session = store->shared_.session;
  ATREST_ASSIGN(database::Connection* const connection, session.Connected());
  for (const char* statement : kPreparedAtStart) {
    const Status prepared = connection->Prepare(statement);
    if (prepared.ok()) continue;
    return prepared.WithPrefix("unable to prepare statement " + session.Quoted(statement) + ": ");
  }
  return store;
}

Result<std::optional<store::ServerInfo>> SqlStore::ReadServerInfo() {
  std::optional<int64_t> version;
  std::string cluster_id;
  std::string encoded;
  ATREST_TRY(shared_.session.Query(kSelectServer, {}, [&](const Row& row) {
    cluster_id = row.Text(0);
    encoded = row.Text(1);
    version = row.Int(2).value_or(0);
  }));
  if (!version) return std::optional<store::ServerInfo>();
  if (*version != kSchemaVersion) {
    return Status(Code::kUnsupported,
                  "sql: unsupported version: " + std::to_string(*version) + " (supports [1..1])");
  }
  ATREST_ASSIGN(store::ServerInfo server, store::DecodeServerInfo(AsBytes(encoded)));
  if (server.cluster_id != cluster_id) {
    return Status(Code::kCorrupt, "sql: id " + GoQuote(cluster_id) +
                                      " in column does not match cluster ID in data " +
                                      GoQuote(server.cluster_id));
  }
  return std::optional(std::move(server));
}

Result<std::optional<store::RecoveredState>> SqlStore::Recover() {
  ATREST_ASSIGN(std::optional<store::ServerInfo> server, ReadServerInfo());
  ATREST_ASSIGN(
      const Numbers highest,
      shared_.session.QueryNumbers(
          "SELECT (SELECT MAX(id) FROM Channels), (SELECT MAX(subid) FROM Subscriptions)", {}));
  last_channel_id_ = highest.Int(0);
  if (last_channel_id_ > 0) shared_.last_subscription_id = highest.Uint(1);
  if (!server) {
    if (last_channel_id_ > 0) return Status(Code::kNotFound, store::kNoServerButChannels);
    return std::optional<store::RecoveredState>();
  }
  store::RecoveredState state;
  state.server = *std::move(server);
  ATREST_ASSIGN(state.clients, RecoverClients());
  ATREST_TRY(RecoverChannels(state));
  return std::optional(std::move(state));
}

Result<std::vector<store::ClientInfo>> SqlStore::RecoverClients() {
  std::vector<store::ClientInfo> clients;
  const auto take = [&](const Row& row) {
    store::ClientInfo& client = clients.emplace_back();
    auto decoded = store::DecodeClientInfo(row.Blob(2));
    if (decoded.ok() && !row.Blob(2).empty()) {
      client = std::move(decoded).value();
    } else {
      client.id = row.Text(0);
      client.heartbeat_inbox = row.Text(1);
    }
  };
  ATREST_TRY(shared_.session.Query("SELECT id, hbinbox, proto FROM Clients", {}, take));
  std::ranges::stable_sort(clients, {}, &store::ClientInfo::id);
  return clients;
}

Status SqlStore::RecoverChannels(store::RecoveredState& state) {
  std::vector<ChannelRow> rows;
  ATREST_TRY(shared_.session.Query(
      "SELECT id, name, maxseq, maxmsgs, maxbytes, maxage FROM Channels WHERE deleted=FALSE "
      "ORDER BY id",
      {}, [&](const Row& row) {
        rows.push_back({row.Int(0).value_or(0),
                        std::string(row.Text(1)),
                        row.Uint(2).value_or(0),
                        {.max_messages = row.Uint(3).value_or(0),
                         .max_bytes = row.Uint(4).value_or(0),
                         .max_age_ns = row.Int(5).value_or(0)}});
      }));
  for (const ChannelRow& row : rows) {
    ATREST_ASSIGN(state.channels[row.name], RecoverChannel(row));
  }
  return Status();
}

Result<store::RecoveredChannel> SqlStore::RecoverChannel(const ChannelRow& row) {
  const store::ChannelLimits& limits = limits_.For(row.name);
  auto messages = std::make_unique<MessageTable>(shared_, row.id, row.name, limits);
  ATREST_ASSIGN(uint64_t last_sequence, messages->Recover(row.limits));
  if (limits.max_messages != row.limits.max_messages || limits.max_bytes != row.limits.max_bytes ||
      limits.max_age_ns != row.limits.max_age_ns) {
    ATREST_TRY(shared_.session.Execute(
        "UPDATE Channels SET maxmsgs=?, maxbytes=?, maxage=? WHERE id=?",
        {limits.max_messages, limits.max_bytes, limits.max_age_ns, row.id}));
  }
  auto subscriptions =
      std::make_unique<SubscriptionTable>(shared_, row.id, limits.max_subscriptions);
  store::RecoveredChannel recovered;
  ATREST_ASSIGN(recovered.subscriptions,
                subscriptions->Recover(messages->FirstSequence(), last_sequence));
  messages->SkipTo(std::max(last_sequence, row.last_sequence));
  OpenChannel& open = channels_[row.name];
  open.messages = messages.get();
  open.channel = {std::move(messages), std::move(subscriptions)};
  recovered.channel = &open.channel;
  return recovered;
}

Status SqlStore::Init(const store::ServerInfo& server) {
  ATREST_ASSIGN(const Numbers count, shared_.session.QueryNumbers(kCountServers, {}));
  Bytes encoded;
  Encode(server, encoded);
  return shared_.session.Execute(count.Int(0) == 0 ? kInsertServer : kUpdateServer,
                                 {server.cluster_id, ByteView(encoded), kSchemaVersion});
}

Result<store::Channel*> SqlStore::CreateChannel(const std::string& name) {
  if (channels_.contains(name)) return Status(Code::kInvalid, "already exists");
  if (limits_.max_channels > 0 && channels_.size() >= limits_.max_channels) {
    return Status(Code::kInvalid, "too many channels");
  }
  const store::ChannelLimits& limits = limits_.For(name);
  const int64_t id = last_channel_id_ + 1;
  ATREST_TRY(shared_.session.Execute(
      kInsertChannel, {id, name, limits.max_messages, limits.max_bytes, limits.max_age_ns}));
  last_channel_id_ = id;
  auto messages = std::make_unique<MessageTable>(shared_, id, name, limits);
  OpenChannel& open = channels_[name];
  open.messages = messages.get();
  open.channel = {std::move(messages),
                  std::make_unique<SubscriptionTable>(shared_, id, limits.max_subscriptions)};
  return &open.channel;
}

store::Channel* SqlStore::FindChannel(const std::string& name) {
  const auto found = channels_.find(name);
  return found == channels_.end() ? nullptr : &found->second.channel;
}

int64_t SqlStore::IdOf(const std::string& channel) const {
  return channels_.at(channel).messages->id();
}

Status SqlStore::DeleteChannel(const std::string& name) {
  if (!channels_.contains(name)) return Status(Code::kNotFound, "not found");
  const Values id = {IdOf(name)};
  ATREST_TRY(shared_.session.Commit({{kMarkChannelDeleted, id}}));
  const Status removed = shared_.session.Commit(
      {{"DELETE FROM SubsPending WHERE subid IN (SELECT subid FROM Subscriptions WHERE id=?)", id},
       {"DELETE FROM Messages WHERE id=?", id},
       {"DELETE FROM Subscriptions WHERE id=?", id},
       {"DELETE FROM Channels WHERE id=?", id}});
  if (!removed.ok()) {
    shared_.log.Log(LogLevel::kError, "Unable to completely delete channel " + GoQuote(name) +
                                          ": " + removed.message());
  }
  channels_.erase(name);
  return Status();
}

// A failure is taken to mean that the id has a row. MySQL compares ids without case (N40).
Status SqlStore::AddClient(const store::ClientInfo& client) {
  Bytes encoded;
  Encode(client, encoded);
  const Values values = {client.id, client.heartbeat_inbox, ByteView(encoded)};
  if (shared_.session.Execute(kInsertClient, values).ok()) return Status();
  ATREST_TRY(DeleteClient(client.id));
  return shared_.session.Execute(kInsertClient, values);
}

Status SqlStore::DeleteClient(const std::string& id) {
  return shared_.session.Execute(kDeleteClient, {id});
}

void SqlStore::Tick() {
  for (auto& [name, open] : channels_) open.messages->Tick();
}

std::optional<int64_t> SqlStore::NextDeadlineNs() const {
  if (closed_ || shared_.wake_at_ns == kNever) return std::nullopt;
  return shared_.wake_at_ns;
}

Status SqlStore::RunTimers() {
  const int64_t now_ns = shared_.clock.NowNs();
  if (closed_ || now_ns < shared_.wake_at_ns) return Status();
  const bool flushes = shared_.flush_at_ns <= now_ns;
  if (flushes) shared_.flush_at_ns = kNever;
  shared_.wake_at_ns = shared_.flush_at_ns;
  if (lock_) ATREST_TRY(lock_->RunTimer());
  for (auto& [name, open] : channels_) {
    open.messages->RunTimer();
    // A failure here causes repeated deliveries after a restart, but no loss.
    if (flushes) (void)open.channel.subscriptions->Flush();
  }
  return Status();
}

Status SqlStore::Close() {
  if (closed_) return *closed_;
  Status outcome;
  for (auto& [name, open] : channels_) {
    for (const Status& flushed : {open.channel.subscriptions->Flush(), open.messages->Commit()}) {
      if (outcome.ok()) outcome = flushed;
    }
  }
  channels_.clear();
  if (lock_) lock_->Release();
  closed_ = outcome;
  return outcome;
}

}  // namespace atrest::sql
