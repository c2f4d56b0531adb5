#include "reference/sql/subscription_table.h"

#include <algorithm>
#include <deque>
#include <optional>
#include <string>
#include <utility>

#include "reference/base/assign.h"
#include "reference/base/fault.h"
#include "reference/sql/statements.h"

namespace atrest::sql {

Result<std::vector<store::RecoveredSubscription>> SubscriptionTable::Recover(
    uint64_t first_sequence, uint64_t& last_sequence) {
  std::vector<std::pair<uint64_t, std::string>> rows;
  ATREST_TRY(session_.Query(
      "SELECT lastsent, proto FROM Subscriptions WHERE id=? AND deleted=FALSE ORDER BY subid",
      {channel_id_}, [&](const Row& row) {
        last_sequence = std::max(last_sequence, row.Uint(0).value_or(0));
        if (!row.IsNull(1)) rows.emplace_back(row.Uint(0).value_or(0), row.Text(1));
      }));
  std::vector<store::RecoveredSubscription> subscriptions;
  for (const auto& [last_sent, encoded] : rows) {
    store::SubscriptionState& state = subscriptions.emplace_back().state;
    ATREST_ASSIGN(state, store::DecodeSubscriptionState(AsBytes(encoded)));
    state.last_sent = std::max(state.last_sent, last_sent);
    if (!shared_.options.caches) {
      ATREST_TRY(session_.Execute("DELETE FROM SubsPending WHERE subid=? AND seq>0 AND seq<?",
                                  {state.id, first_sequence}));
    }
    ATREST_TRY(RecoverPending(subscriptions.back()));
    if (!shared_.options.caches) last_sent_[state.id] = state.last_sent;
    last_sequence = std::max(last_sequence, state.last_sent);
  }
  return subscriptions;
}

// The rows are read in the database's order, as the real server reads them (N37).
Status SubscriptionTable::RecoverPending(store::RecoveredSubscription& subscription) {
  store::SubscriptionState& state = subscription.state;
  PendingRows cache;
  std::vector<uint64_t> obsolete;
  Status decoded;
  const auto take = [&](const Row& row) {
    const uint64_t id = row.Uint(0).value_or(0);
    last_row_ = std::max(last_row_, id);
    if (const uint64_t sequence = row.Uint(1).value_or(0); sequence > 0) {
      state.last_sent = std::max(state.last_sent, sequence);
      subscription.pending.insert(sequence);
      return Status();
    }
    PendingRow stored{id, row.Uint(2).value_or(0)};
    ATREST_ASSIGN(stored.sent, DecodeSequences(row.Text(3)));
    ATREST_ASSIGN(stored.acked, DecodeSequences(row.Text(4)));
    state.last_sent = std::max(state.last_sent, stored.last_sent);
    for (const uint64_t old : cache.Recover(stored, subscription.pending)) obsolete.push_back(old);
    return Status();
  };
  ATREST_TRY(
      session_.Query("SELECT `row`, seq, lastsent, pending, acks FROM SubsPending WHERE subid=?",
                     {state.id}, [&](const Row& row) {
                       if (decoded.ok()) decoded = take(row);
                     }));
  if (!decoded.ok() || !shared_.options.caches) return decoded;
  caches_[state.id] = std::move(cache);
  return DeleteRows(state.id, obsolete);
}

Status SubscriptionTable::DeleteRows(uint64_t id, const std::vector<uint64_t>& rows) {
  for (const uint64_t row : rows) ATREST_TRY(session_.Execute(kDeletePendingRow, {id, row}));
  return Status();
}

Status SubscriptionTable::Create(store::SubscriptionState& subscription) {
  if (max_subscriptions_ > 0) {
    ATREST_ASSIGN(const Numbers count, session_.QueryNumbers(kCountSubscriptions, {channel_id_}));
    if (count.Uint(0) >= max_subscriptions_) {
      return Status(Code::kInvalid, "too many subscriptions per channel");
    }
  }
  subscription.id = ++shared_.last_subscription_id;
  Bytes encoded;
  Encode(subscription, encoded);
  Status inserted =
      session_.Execute(kInsertSubscription, {channel_id_, subscription.id, ByteView(encoded)});
  if (!inserted.ok()) subscription.id = 0;
  if (!inserted.ok() || !has_marked_row_) return inserted;
  ATREST_TRY(
      session_.Execute("DELETE FROM Subscriptions WHERE id=? AND deleted=TRUE", {channel_id_}));
  has_marked_row_ = false;
  return Status();
}

Status SubscriptionTable::Update(const store::SubscriptionState& subscription) {
  Bytes encoded;
  Encode(subscription, encoded);
  ATREST_ASSIGN(
      const uint64_t matched,
      session_.Update(kUpdateSubscription, {ByteView(encoded), channel_id_, subscription.id}));
  if (matched > 0) return Status();
  return session_.Execute(kInsertSubscription, {channel_id_, subscription.id, ByteView(encoded)});
}

// The row with the highest id is only marked, so that its id is not used again after a restart.
Status SubscriptionTable::Delete(uint64_t id) {
  const bool is_highest = id == shared_.last_subscription_id;
  ATREST_TRY(session_.Execute(is_highest ? kMarkSubscriptionDeleted : kDeleteSubscription,
                              {channel_id_, id}));
  has_marked_row_ = has_marked_row_ || is_highest;
  caches_.erase(id);
  last_sent_.erase(id);
  (void)session_.Execute(kDeleteAllPending, {id});  // Nothing reads these rows any more.
  return Status();
}

PendingRows& SubscriptionTable::Changing(uint64_t id) {
  needs_flush_ = true;
  if (shared_.flush_at_ns == kNever) {
    shared_.flush_at_ns = shared_.clock.NowNs() + kOneSecondNs;
    shared_.WakeAt(shared_.flush_at_ns);
  }
  return caches_[id];
}

Status SubscriptionTable::AddPending(uint64_t id, uint64_t sequence) {
  if (!shared_.options.caches) {
    last_sent_[id] = std::max(last_sent_[id], sequence);
    return session_.Execute(kInsertPendingSequence, {id, ++last_row_, sequence});
  }
  PendingRows& cache = Changing(id);
  cache.Send(sequence);
  return cache.IsFull() ? Flush() : Status();
}

Status SubscriptionTable::AckPending(uint64_t id, uint64_t sequence) {
  if (!shared_.options.caches) {
    if (sequence >= last_sent_[id]) {
      last_sent_[id] = sequence;
      ATREST_TRY(session_.Execute(kSaveLastSent, {sequence, channel_id_, id}));
    }
    return session_.Execute(kDeletePendingSequence, {id, sequence});
  }
  PendingRows& cache = Changing(id);
  if (!cache.HasUnsaved() && fault::On(Fault::kSqlAcksNotSaved)) return Status();
  ATREST_TRY(DeleteRows(id, cache.Acknowledge(sequence)));
  return cache.IsFull() ? Flush() : Status();
}

Status SubscriptionTable::Flush() {
  if (!std::exchange(needs_flush_, false)) return Status();
  const bool is_postgres = shared_.options.source.driver == database::Driver::kPostgres;
  std::deque<std::string> texts;  // The statements refer to these.
  const auto column = [&](const std::vector<uint64_t>& sequences) -> database::Value {
    if (sequences.empty() && !is_postgres) return nullptr;
    return AsBytes(texts.emplace_back(EncodeSequences(sequences)));
  };
  std::vector<database::Statement> statements;
  for (auto& [id, cache] : caches_) {
    if (cache.HasUnsaved()) {
      const PendingRow row = cache.TakeRow(++last_row_);
      statements.push_back(
          {kInsertPendingRow, {id, row.id, row.last_sent, column(row.sent), column(row.acked)}});
    } else if (const std::optional<uint64_t> last_sent = cache.TakeLastSent()) {
      statements.push_back({kSaveLastSent, {*last_sent, channel_id_, id}});
    }
  }
  return session_.Commit(statements);
}

}  // namespace atrest::sql
