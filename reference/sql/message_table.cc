#include "reference/sql/message_table.h"

#include <algorithm>
#include <bit>
#include <memory>
#include <utility>

#include "reference/base/assign.h"
#include "reference/base/fault.h"
#include "reference/base/go_quote.h"
#include "reference/sql/statements.h"
#include "reference/store/limit_warning.h"

namespace atrest::sql {
namespace {

constexpr size_t kCachedMessagesMax = 1024;
constexpr int64_t kBulkInsertMin = 5;
constexpr size_t kInsertRowsMax = 256;
// This stays below the smallest default of MySQL's max_allowed_packet.
constexpr size_t kInsertBytesMax = 1 << 20;
constexpr uint64_t kReadAheadBytes = 1 << 20;
constexpr uint64_t kReadAheadRowsMax = 2048;
constexpr uint64_t kSizesPerQuery = 1024;

}  // namespace

MessageTable::MessageTable(SharedState& shared, int64_t id, std::string name,
                           const store::ChannelLimits& limits)
    : shared_(shared),
      session_(shared.session),
      id_(id),
      name_(std::move(name)),
      limits_(limits),
      reader_(shared.session, id) {}

Result<uint64_t> MessageTable::Recover(const store::ChannelLimits& previous) {
  constexpr char kSelectRange[] = "SELECT MIN(seq), MAX(seq) FROM Messages WHERE id=?";
  ATREST_ASSIGN(const Numbers before, session_.QueryNumbers(kSelectRange, {id_}));
  ATREST_TRY(TrimAtStart(previous));
  ATREST_ASSIGN(const Numbers after, session_.QueryNumbers(kSelectRange, {id_}));
  first_ = after.Uint(0);
  last_ = after.Uint(1);
  ATREST_TRY(Recount());
  return before.Uint(1);
}

// Like the real server, this does not save the last sequence when everything has expired (N35), and
// does not apply a limit that was unlimited before (N36).
Status MessageTable::TrimAtStart(const store::ChannelLimits& previous) {
  if (limits_.max_age_ns > 0) {
    ATREST_TRY(session_.Execute("DELETE FROM Messages WHERE id=? AND timestamp<=?",
                                {id_, shared_.clock.NowNs() - limits_.max_age_ns}));
  }
  const auto lowered = [](uint64_t limit, uint64_t before) {
    return limit > 0 && limit < before ? limit : UINT64_MAX;
  };
  const uint64_t count_max = lowered(limits_.max_messages, previous.max_messages);
  const uint64_t bytes_max = lowered(limits_.max_bytes, previous.max_bytes);
  if (count_max == UINT64_MAX && bytes_max == UINT64_MAX) return Status();
  store::MessageCounts newest;
  uint64_t cut = 0;
  ATREST_TRY(session_.Query(
      "SELECT seq, size FROM Messages WHERE id=? ORDER BY seq DESC", {id_}, [&](const Row& row) {
        ++newest.count;
        newest.bytes += row.Uint(1).value_or(0);
        const bool is_over = newest.count > count_max || newest.bytes > bytes_max;
        if (cut == 0 && newest.count > 1 && is_over) cut = row.Uint(0).value_or(0);
      }));
  return cut == 0 ? Status() : session_.Execute(kDeleteMessagesUpTo, {id_, cut});
}

Status MessageTable::Recount() {
  ATREST_ASSIGN(const Numbers rows,
                session_.QueryNumbers("SELECT COUNT(seq), SUM(size) FROM Messages "
                                      "WHERE id=? AND seq>=?",
                                      {id_, first_}));
  counts_ = {rows.Uint(0), rows.Uint(1)};
  if (!HasUnwritten()) return Status();
  counts_.count += cache_.size();
  for (const CachedMessage& cached : cache_) counts_.bytes += cached.encoded.size();
  return Status();
}

void MessageTable::SkipTo(uint64_t last) {
  if (last <= last_) return;
  first_ = last + 1;
  last_ = last;
}

Status MessageTable::Store(store::Message message) {
  if (message.sequence <= last_) return Status();
  const uint64_t sequence = message.sequence;
  const int64_t timestamp_ns = message.timestamp_ns;
  CachedMessage cached{std::make_shared<const store::Message>(std::move(message)), {}};
  cached.encoded.reserve(EncodedSize(*cached.message));
  Encode(*cached.message, cached.encoded);
  const size_t size = cached.encoded.size();
  if (shared_.options.caches) {
    if (cache_.size() >= kCachedMessagesMax) ATREST_TRY(Commit());
    if (std::exchange(is_cache_written_, false)) cache_.clear();
    cache_.push_back(std::move(cached));
  } else {
    Values values;
    AddValues(cached, values);
    ATREST_TRY(session_.Execute(kInsertMessage, values));
  }
  if (first_ == 0 || first_ == sequence) {
    first_ = sequence;
    first_timestamp_ns_ = timestamp_ns;
  }
  last_ = sequence;
  ++counts_.count;
  counts_.bytes += size;
  // The message is stored whatever happens to the old ones, which the next one tries again.
  Status limited = EnforceLimits();
  if (!shared_.options.caches) {
    if (limited.ok()) limited = Commit();
    StartExpiry();
  }
  if (!limited.ok()) {
    shared_.log.Log(LogLevel::kError, "Unable to remove old messages of channel " + GoQuote(name_) +
                                          ": " + limited.message());
  }
  return Status();
}

bool MessageTable::IsOverLimits() const {
  return counts_.count > 1 && ((limits_.max_messages > 0 && counts_.count > limits_.max_messages) ||
                               (limits_.max_bytes > 0 && counts_.bytes > limits_.max_bytes));
}

Status MessageTable::EnforceLimits() {
  while (IsOverLimits()) {
    const bool is_first_cached = HasUnwritten() && cache_.front().message->sequence == first_;
    if (oldest_.empty() && !is_first_cached) {
      ATREST_TRY(LoadOldestSizes());
      if (!IsOverLimits()) break;
    }
    RowSize removed{};
    if (!oldest_.empty()) {
      removed = oldest_.front();
      oldest_.pop_front();
      if (!fault::On(Fault::kSqlLimitKeepsRows)) delete_up_to_ = removed.sequence;
    } else if (HasUnwritten() && cache_.size() > 1) {
      removed = {cache_.front().message->sequence, cache_.front().encoded.size()};
      cache_.pop_front();
    } else {
      return Recount();
    }
    first_ = removed.sequence + 1;
    --counts_.count;
    counts_.bytes -= std::min(removed.bytes, counts_.bytes);
    if (std::exchange(has_warned_, true)) continue;
    shared_.log.Log(LogLevel::kWarning,
                    store::ReachedLimits(name_, counts_.count, limits_.max_messages, counts_.bytes,
                                         limits_.max_bytes));
  }
  return Status();
}

// A missing row makes the real server loop forever (N34). Here it causes a recount, since somebody
// may have deleted rows while the server was running.
Status MessageTable::LoadOldestSizes() {
  const uint64_t written_last = HasUnwritten() ? cache_.front().message->sequence - 1 : last_;
  std::deque<RowSize> sizes;
  ATREST_TRY(session_.Query(
      "SELECT seq, size FROM Messages WHERE id=? AND seq>=? AND seq<? ORDER BY seq LIMIT " +
          std::to_string(kSizesPerQuery),
      {id_, first_, last_}, [&](const Row& row) {
        sizes.push_back({row.Uint(0).value_or(first_), row.Uint(1).value_or(0)});
      }));
  oldest_ = std::move(sizes);
  const uint64_t expected = std::min(kSizesPerQuery, std::min(written_last + 1, last_) - first_);
  const bool is_complete = !oldest_.empty() && oldest_.size() == expected &&
                           oldest_.back().sequence == first_ + expected - 1;
  return is_complete ? Status() : Recount();
}

void MessageTable::AddValues(const CachedMessage& cached, Values& values) const {
  values.insert(values.end(), {id_, cached.message->sequence, cached.message->timestamp_ns,
                               uint64_t{cached.encoded.size()}, ByteView(cached.encoded)});
}

// The number of rows in an INSERT is a power of two, so that few statements need preparing.
void MessageTable::AddInserts(std::vector<database::Statement>& statements) const {
  const int64_t bulk = shared_.options.bulk_insert_limit;
  const size_t rows_max =
      bulk >= kBulkInsertMin ? std::min(static_cast<size_t>(bulk), kInsertRowsMax) : kInsertRowsMax;
  for (size_t from = 0; from < cache_.size();) {
    size_t rows = 1;
    size_t bytes = cache_[from].encoded.size();
    for (; rows < rows_max && from + rows < cache_.size(); ++rows) {
      bytes += cache_[from + rows].encoded.size();
      if (bytes > kInsertBytesMax) break;
    }
    rows = std::bit_floor(rows);
    database::Statement insert{kInsertMessage};
    insert.values.reserve(5 * rows);
    for (size_t i = 0; i < rows; ++i) {
      if (i > 0) insert.sql += ",(?,?,?,?,?)";
      AddValues(cache_[from++], insert.values);
    }
    statements.push_back(std::move(insert));
  }
}

Status MessageTable::Commit() {
  std::vector<database::Statement> statements;
  if (delete_up_to_ > 0) statements.push_back({kDeleteMessagesUpTo, {id_, delete_up_to_}});
  if (HasUnwritten()) {
    AddInserts(statements);
    is_cache_written_ = true;
    StartExpiry();
  }
  ATREST_TRY(session_.Commit(statements));
  delete_up_to_ = 0;
  return Status();
}

Status MessageTable::Flush() {
  if (!HasUnwritten() || fault::On(Fault::kSqlAckedBeforeCommit)) return Status();
  return Commit();
}

Result<store::MessagePtr> MessageTable::Lookup(uint64_t sequence) {
  if (sequence < first_ || sequence > last_ || last_ == 0) return store::MessagePtr();
  const auto cached = std::ranges::lower_bound(
      cache_, sequence, {}, [](const CachedMessage& entry) { return entry.message->sequence; });
  StoredMessage found;
  if (cached != cache_.end() && cached->message->sequence == sequence) {
    found = {sequence, cached->message->timestamp_ns, cached->message};
  } else {
    const uint64_t average = counts_.bytes / std::max<uint64_t>(counts_.count, 1) + 1;
    const uint64_t uncached =
        cached != cache_.end() ? cached->message->sequence - sequence : last_ - sequence + 1;
    ATREST_ASSIGN(
        found,
        reader_.Read(sequence, std::min({kReadAheadBytes / average, kReadAheadRowsMax, uncached})));
  }
  const bool has_expired =
      limits_.max_age_ns > 0 && found.timestamp_ns < shared_.clock.NowNs() - limits_.max_age_ns;
  return has_expired ? nullptr : std::move(found.message);
}

Result<uint64_t> MessageTable::SequenceFromTimestamp(int64_t timestamp_ns) {
  if (first_ == 0) return uint64_t{0};
  if (first_ > last_) return last_ + 1;
  ATREST_ASSIGN(const Numbers row,
                session_.QueryNumbers(kSelectSequenceAtTime, {id_, timestamp_ns}));
  return row.found() ? row.Uint(0) : last_ + 1;
}

Status MessageTable::Empty() {
  ATREST_TRY(session_.Commit({{kDeleteMessagesUpTo, {id_, last_}}, {kSaveLastSequence, {0, id_}}}));
  first_ = last_ = delete_up_to_ = 0;
  counts_ = {};
  has_warned_ = false;
  expire_at_ns_ = kNever;
  cache_.clear();
  oldest_.clear();
  reader_.Clear();
  return Status();
}

void MessageTable::Tick() {
  reader_.Clear();
  if (fault::Is(Fault::kSqlAckedBeforeCommit)) (void)Commit();
}

// Only a write starts the timer, so after a start expired rows stay until the next publish (N36).
void MessageTable::StartExpiry() {
  if (limits_.max_age_ns > 0 && expire_at_ns_ == kNever) SetExpiry(first_timestamp_ns_);
}

void MessageTable::SetExpiry(int64_t timestamp_ns) {
  expire_at_ns_ = std::min(timestamp_ns, kNever - limits_.max_age_ns) + limits_.max_age_ns;
  shared_.WakeAt(expire_at_ns_);
}

void MessageTable::RunTimer() {
  const int64_t now_ns = shared_.clock.NowNs();
  const Status expired = expire_at_ns_ <= now_ns ? Expire() : Status();
  if (!expired.ok()) {
    shared_.log.Log(LogLevel::kError, "Unable to perform expiration for channel " + GoQuote(name_) +
                                          ": " + expired.message());
  }
  // This is a retry, or rows that changed between the queries.
  if (expire_at_ns_ <= now_ns) expire_at_ns_ = now_ns + kOneSecondNs;
  shared_.WakeAt(expire_at_ns_);
}

Status MessageTable::Expire() {
  ATREST_TRY(Commit());
  ATREST_ASSIGN(
      const Numbers expired,
      session_.QueryNumbers(kSelectExpired, {id_, shared_.clock.NowNs() - limits_.max_age_ns}));
  if (expired.Uint(0) > 0) {
    const uint64_t newest = expired.Uint(1);
    if (newest == last_ && !fault::On(Fault::kSqlMaxSequenceNotSaved)) {
      ATREST_TRY(session_.Execute(kSaveLastSequence, {newest, id_}));
    }
    ATREST_TRY(session_.Execute(kDeleteMessagesUpTo, {id_, newest}));
    first_ = newest + 1;
    counts_.count -= std::min(counts_.count, expired.Uint(0));
    counts_.bytes -= std::min(counts_.bytes, expired.Uint(2));
    oldest_.clear();
  }
  ATREST_ASSIGN(const Numbers next,
                session_.QueryNumbers(
                    "SELECT timestamp FROM Messages WHERE id=? AND seq>=? ORDER BY seq LIMIT 1",
                    {id_, first_}));
  first_timestamp_ns_ = next.Int(0);
  expire_at_ns_ = kNever;
  if (next.found()) SetExpiry(first_timestamp_ns_);
  return Status();
}

}  // namespace atrest::sql
