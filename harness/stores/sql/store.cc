#include "harness/stores/sql/store.h"

#include <algorithm>
#include <utility>

#include "harness/stores/probe.h"
#include "harness/stores/sql/channels.h"
#include "harness/stores/sql/dump_rows.h"
#include "harness/stores/sql/message_record.h"
#include "harness/stores/stan/consumers.h"
#include "reference/base/assign.h"

namespace atrest::stores {
namespace {

constexpr char kMessagesTable[] = "Messages";
// A longer run of missing rows is reported as a whole.
constexpr uint64_t kMissingRowsListedMax = 1000;
constexpr uint64_t kRowsBetweenProgress = 1024;

// Passes the rows of one channel to a MessageVisitor.
class SqlChannelReader {
 public:
  SqlChannelReader(const sql::Channel& channel, const NamedKeys& keys, ReadMode mode,
                   int64_t now_ns, MessageVisitor& visitor)
      : channel_(channel),
        has_keys_(!keys.empty()),
        is_salvage_(mode == ReadMode::kSalvage),
        now_ns_(now_ns),
        visitor_(visitor),
        opener_(keys, channel.row.name, channel.may_be_of_node) {
    found_.stream = channel.name;
    found_.file = kMessagesTable;
    found_.is_right = true;
  }

  Status Visit(const sql::MessageRow& row) {
    // A server skips missing rows without a word.
    if (is_salvage_ && next_ != 0 && row.sequence > next_) ATREST_TRY(ReportMissing(row.sequence));
    next_ = row.sequence + 1;
    sql::MessageRecord record = sql::DecodeRecord(row);
    const bool is_misplaced = record.state == sql::RecordState::kOtherSequence;
    if (!record.is_whole() && !(is_misplaced && is_salvage_))
      return Report(row.sequence, record.timestamp_ns, sql::DamageOf(record.state));
    const sql::OpenedPayload opened = opener_.Open(record);
    found_.sequence = row.sequence;
    found_.timestamp_ns = record.timestamp_ns;
    found_.expires_ns = ExpiryOf(row);
    found_.payload = opened.plaintext;
    found_.ciphertext = opened.is_encrypted ? record.stored : ByteView();
    found_.opened_by = opened.key;
    if (is_salvage_) found_.why_not_served = DoubtAbout(row, record, opened);
    found_.subject = std::move(record.subject);
    found_.reply = std::move(record.reply);
    return visitor_.See(found_);
  }

 private:
  int64_t ExpiryOf(const sql::MessageRow& row) const {
    const int64_t age_ns = channel_.row.max_age_ns;
    const int64_t stored_ns = row.timestamp_ns.value_or(0);
    return age_ns <= 0 || stored_ns > kNeverExpires - age_ns ? kNeverExpires : stored_ns + age_ns;
  }

  const char* DoubtAbout(const sql::MessageRow& row, const sql::MessageRecord& record,
                         const sql::OpenedPayload& opened) const {
    if (!record.is_whole()) return sql::DamageOf(record.state);
    if (sql::ContradictsColumns(row, record))
      return "its timestamp or size differs from the columns of its row";
    if (!channel_.has_subject(record.subject) && !opened.needs_subject)
      return "its subject is not the name of its channel";
    return WhyNotServed(opened);
  }

  const char* WhyNotServed(const sql::OpenedPayload& opened) const {
    if (!channel_.has_row) return "its channel has no row in Channels";
    if (channel_.has_altered_name()) return "the database has altered the name of its channel";
    if (channel_.is_shadowed) return "a later channel has the same name";
    if (opened.needs_subject) return "it was encrypted under another name of its channel";
    if (found_.expires_ns <= now_ns_) return "it has expired";
    if (has_keys_ && !opened.is_encrypted && sql::HasCipherCode(opened.plaintext))
      return "it is not encrypted, but a server with a key tries to decrypt it";
    return "";
  }

  Status Report(uint64_t sequence, int64_t timestamp_ns, const char* why) {
    Unread unread{channel_.name, kMessagesTable, 0, 0, why};
    unread.kind = UnreadKind::kMessage;
    unread.sequence = sequence;
    unread.timestamp_ns = timestamp_ns;
    return visitor_.See(unread);
  }

  Status ReportMissing(uint64_t end) {
    if (end - next_ > kMissingRowsListedMax) {
      return visitor_.See(Unread{channel_.name, kMessagesTable, 0, 0,
                                 "the rows of messages " + std::to_string(next_) + " to " +
                                     std::to_string(end - 1) + " are missing"});
    }
    for (; next_ < end; ++next_) ATREST_TRY(Report(next_, 0, "its row is missing"));
    return Status();
  }

  const sql::Channel& channel_;
  const bool has_keys_;
  const bool is_salvage_;
  const int64_t now_ns_;
  MessageVisitor& visitor_;
  sql::RecordOpener opener_;
  FoundMessage found_;
  uint64_t next_ = 0;
};

class SqlStore : public Store {
 public:
  SqlStore(std::shared_ptr<sql::Rows> rows, std::vector<sql::Channel> channels,
           const OpenOptions& options, int64_t now_ns)
      : rows_(std::move(rows)),
        channels_(std::move(channels)),
        options_(options),
        now_ns_(now_ns) {}

  Result<std::vector<StreamInfo>> ListStreams() override {
    std::vector<StreamInfo> streams;
    streams.reserve(channels_.size());
    for (const sql::Channel& channel : channels_) streams.push_back({channel.name, channel.name});
    return streams;
  }

  Status ReadMessages(const ReadRequest& request, MessageVisitor& visitor) override {
    const bool is_salvage = request.mode == ReadMode::kSalvage;
    const uint64_t all = rows_->tables().message_count;
    uint64_t done = 0;
    for (const std::string& name : request.streams) {
      const sql::Channel* channel = Find(name);
      if (channel == nullptr) continue;
      SqlChannelReader reader(*channel, options_.keys, request.mode, now_ns_, visitor);
      const auto visit = [&](const sql::MessageRow& row) {
        if (done++ % kRowsBetweenProgress == 0) options_.workers.on_progress(done - 1, all, 0);
        return reader.Visit(row);
      };
      ATREST_TRY(
          rows_->ReadMessages(channel->row.id, is_salvage ? 0 : request.first_sequence, visit));
    }
    options_.workers.on_progress(all, all, 0);
    return Status();
  }

  Status ListMessages(const std::string& stream, const EntryVisitor& visit) override {
    const sql::Channel* channel = Find(stream);
    if (channel == nullptr) return Status();
    return rows_->ListMessages(channel->row.id, [&](const sql::MessageRow& row, uint64_t bytes) {
      const auto size = static_cast<uint64_t>(std::max<int64_t>(row.size.value_or(0), 0));
      visit({row.sequence, row.timestamp_ns.value_or(0), bytes, size});
    });
  }

  Result<ConsumerList> ListConsumers() override {
    ConsumerList list;
    for (const sql::Channel& channel : channels_) {
      std::vector<Subscription> intact;
      for (const sql::StoredSubscription& stored : channel.subscriptions) {
        if (!stored.is_undecodable) intact.push_back(stored.subscription);
        if (!stored.is_undecodable && !stored.has_damaged_pending) continue;
        Unread unread{channel.name, stored.is_undecodable ? "Subscriptions" : "SubsPending", 0, 0,
                      "a row of subscription " + std::to_string(stored.subscription.state.id) +
                          " cannot be decoded"};
        unread.kind = UnreadKind::kMetadata;
        list.damage.push_back(std::move(unread));
      }
      AppendDurables(channel.name, intact, list.consumers);
    }
    return list;
  }

  std::string ClusterNodeId() override {
    const auto server = sql::ServerInfoOf(rows_->tables());
    return server ? server->node_id : "";
  }

 private:
  const sql::Channel* Find(const std::string& name) const {
    const auto found = std::ranges::lower_bound(channels_, name, {}, &sql::Channel::name);
    return found != channels_.end() && found->name == name ? &*found : nullptr;
  }

  const std::shared_ptr<sql::Rows> rows_;
  const std::vector<sql::Channel> channels_;
  const OpenOptions options_;
  const int64_t now_ns_;
};

bool IsSqlDump(Probe& probe, const std::string& address) {
  return sql::IsDump(probe.files(), address);
}

Result<std::unique_ptr<Store>> OpenSqlDump(const std::string& address, const OpenOptions& options) {
  ATREST_ASSIGN(auto rows, sql::OpenDump(options.files, address));
  return OpenSqlStore(std::move(rows), options);
}

}  // namespace

const Format kSqlDumpFormat = {"sql", "a dump of a NATS Streaming database",
                               ServerProduct::kNatsStreaming, IsSqlDump, OpenSqlDump};

Status CheckSqlStoreVersion(const sql::Tables& tables) {
  const sql::ServerRow* server = sql::ServerRowOf(tables);
  const bool is_unset = tables.null_columns.contains("ServerInfo.version") ||
                        tables.missing_columns.contains("ServerInfo.version");
  if (server == nullptr || is_unset || server->version == kSqlStoreVersion) return Status();
  return Status(Code::kUnsupported, "ServerInfo has the unknown store version " +
                                        std::to_string(server->version) +
                                        "; NATS Streaming and atrest know only version 1");
}

Result<std::unique_ptr<Store>> OpenSqlStore(std::shared_ptr<sql::Rows> rows,
                                            const OpenOptions& options, int64_t now_ns) {
  ATREST_TRY(CheckSqlStoreVersion(rows->tables()));
  ATREST_ASSIGN(auto channels, sql::ListChannels(*rows));
  return std::unique_ptr<Store>(
      std::make_unique<SqlStore>(std::move(rows), std::move(channels), options, now_ns));
}

}  // namespace atrest::stores
