#include "harness/tools/audit/sql/audit.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/stores/sql/coverage.h"
#include "harness/tools/audit/stan/plaintext.h"
#include "harness/tools/audit/stan/records.h"
#include "reference/base/assign.h"

namespace atrest::audit::sql {
namespace {

constexpr Cause kForeignText{"sql-foreign-text", ByteClass::kUnknown, Remedy::kReseal,
                             "The dump has tables, columns, statements, comments or files that are "
                             "not part of the store. They could hold messages."};
constexpr Cause kForeignObject{"sql-foreign-table", ByteClass::kUnknown, Remedy::kReseal,
                               "The store's schema has other tables or columns, which were not "
                               "read. They could hold messages."};
constexpr Cause kBadValue{"sql-unknown-value", ByteClass::kUnknown, Remedy::kRescue,
                          "These values are cut short, or are not in a form that a server writes. "
                          "They could hold a message."};
constexpr Cause kMissingRows{"sql-missing-rows", ByteClass::kUnknown, Remedy::kReread,
                             "Some rows of Messages were not seen: the dump may be cut short or "
                             "filtered, or rows have an invalid or duplicate key."};
constexpr stan::PlaceCauses kInRow{&stan::kPlaintextMessage, &stan::kPlaintextLookalike,
                                   &kUnderRetiredKey, &kBadValue};

constexpr uint64_t kRowsPerProgress = 4096;

void AddNameColumn(const std::string& name, stan::RecordAudit& audit) {
  if (stan::IsName(AsBytes(name))) return audit.tally().Add(stan::kNames, {name.size()});
  audit.AddUnframed(AsBytes(name), kBadValue);
}

void AddSequenceArray(ByteView json, stan::RecordAudit& audit) {
  const std::string_view text = AsText(json);
  const bool is_array = text.starts_with('[') && text.ends_with(']') &&
                        text.find_first_not_of("0123456789,", 1) == text.size() - 1;
  if (is_array) return audit.tally().AddStructure(json.size());
  audit.AddUnframed(json, kBadValue);
}

void AddSmallTables(const stores::sql::Tables& tables, stan::RecordAudit& audit) {
  for (const stores::sql::ServerRow& row : tables.servers) {
    AddNameColumn(row.cluster_id, audit);
    audit.AddRecord(row.proto, stores::kServerSchema);
  }
  for (const stores::sql::ClientRow& row : tables.clients) {
    AddNameColumn(row.id, audit);
    AddNameColumn(row.heartbeat_inbox, audit);
    audit.AddRecord(row.proto, stores::kClientSchema);
  }
  for (const stores::sql::ChannelRow& row : tables.channels) AddNameColumn(row.name, audit);
  for (const stores::sql::SubscriptionRow& row : tables.subscriptions) {
    if (row.proto) audit.AddRecord(*row.proto, stores::kSubscriptionSchema);
  }
  for (const stores::sql::PendingRow& row : tables.pending) {
    AddSequenceArray(row.pending, audit);
    AddSequenceArray(row.acks, audit);
  }
  for (const stores::sql::LockRow& row : tables.locks) AddNameColumn(row.owner, audit);
}

class RowAudit {
 public:
  RowAudit(const std::string& name, stores::sql::Rows& rows, const Settings& settings)
      : name_(name),
        rows_(rows),
        tables_(rows.tables()),
        settings_(settings),
        ids_(tables_.message_channels.begin(), tables_.message_channels.end()),
        nonces_(ids_.size()) {
    for (const stores::sql::ChannelRow& row : tables_.channels) channels_[row.id] = row.name;
  }

  Status AddMessages() {
    for (size_t i = 0; i < ids_.size(); ++i) ATREST_TRY(ReadChannel(i));
    settings_.workers.on_progress(tables_.message_count, tables_.message_count, entered_bytes_);
    if (tables_.may_lack_messages || seen_rows_ != tables_.message_count ||
        !tables_.shape(stores::sql::Table::kMessages).is_present)
      settings_.ledger.EnterUnread({name_}, name_, 0, kMissingRows);
    if (settings_.depth != Depth::kEveryByte) return Status();
    Status status;
    const std::vector<uint64_t> repeated = stan::NonceLog::CountReuse(nonces_, [&](size_t i) {
      if (status.ok()) status = ReadChannel(i);
    });
    for (size_t i = 0; i < ids_.size(); ++i)
      settings_.ledger.NoteReusedNonces(PartOf(ids_[i]), name_, repeated[i], stan::kRepeatedNonce);
    return status;
  }

  // Values count with their decoded size, so the rest of a dump's rows is structure.
  void AddRest(const stores::sql::Coverage& coverage) {
    stan::NonceLog nonces;
    stan::RecordAudit audit(settings_, "", kInRow, nonces);
    AddSmallTables(tables_, audit);
    Tally& tally = audit.tally();
    const uint64_t left =
        coverage.dump_bytes - std::min(coverage.dump_bytes, entered_bytes_ + tally.bytes());
    const uint64_t foreign = std::min(coverage.foreign_bytes, std::max<uint64_t>(left, 1));
    tally.Add(kForeignText, {foreign});
    tally.AddStructure(left - std::min(left, foreign));
    Enter({name_}, tally);
    for (const std::string& object : coverage.foreign_objects)
      settings_.ledger.EnterUnread({name_}, object, 0, kForeignObject);
  }

 private:
  Part PartOf(int64_t id) const {
    const auto found = channels_.find(id);
    return found == channels_.end() ? Part{name_} : Part{name_, Part::Kind::kStream, found->second};
  }

  void Enter(const Part& part, const Tally& tally) {
    entered_bytes_ += tally.bytes();
    settings_.ledger.Enter(part, name_, tally.bytes(), tally);
  }

  Status ReadChannel(size_t i) {
    const Part part = PartOf(ids_[i]);
    stan::RecordAudit audit(settings_, part.name, kInRow, nonces_[i]);
    ATREST_TRY(rows_.ReadMessages(ids_[i], 0, [&](const stores::sql::MessageRow& row) {
      if (row.data) audit.AddRecord(*row.data, stores::kMessageSchema);
      if (!audit.is_rereading() && ++seen_rows_ % kRowsPerProgress == 0) {
        settings_.workers.on_progress(seen_rows_, tables_.message_count,
                                      entered_bytes_ + audit.tally().bytes());
      }
      return Status();
    }));
    if (!audit.is_rereading()) Enter(part, audit.tally());
    return Status();
  }

  const std::string& name_;
  stores::sql::Rows& rows_;
  const stores::sql::Tables& tables_;
  const Settings& settings_;
  const std::vector<int64_t> ids_;  // Of the channels that have rows in Messages.
  std::vector<stan::NonceLog> nonces_;
  std::map<int64_t, std::string> channels_;
  uint64_t seen_rows_ = 0;
  uint64_t entered_bytes_ = 0;
};

}  // namespace

Status AuditRows(const std::string& name, stores::sql::Rows& rows, const Settings& settings) {
  auto* const source = dynamic_cast<stores::sql::RowsWithCoverage*>(&rows);
  ATREST_CHECK(source != nullptr);
  ATREST_ASSIGN(const stores::sql::Coverage coverage, source->ReadCoverage());
  RowAudit audit(name, rows, settings);
  ATREST_TRY(audit.AddMessages());
  audit.AddRest(coverage);
  settings.ledger.NoteLimit(
      "A database keeps deleted and updated rows in its data files, write-ahead log, binary log "
      "and replicas. Neither a query nor a dump shows those.");
  if (rows.tables().is_live) {
    settings.ledger.NoteLimit(
        "Other schemas and databases, and tables that this user cannot see, were not read.");
  }
  return Status();
}

}  // namespace atrest::audit::sql
