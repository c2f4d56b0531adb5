// One channel's rows in Messages, with the write cache, limits and expiry (sql.md 2 to 4).
// It borrows the shared state. The errors of Flush are the bare cause, as in the real server.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "reference/sql/message_reader.h"
#include "reference/sql/session.h"
#include "reference/store/store.h"

namespace atrest::sql {

class MessageTable : public store::MessageStore {
 public:
  MessageTable(SharedState& shared, int64_t id, std::string name,
               const store::ChannelLimits& limits);

  // Deletes the rows that exceed the limits and counts the rest. `previous` are the limits of the
  // last start. Returns the highest sequence that had a row.
  Result<uint64_t> Recover(const store::ChannelLimits& previous);
  // Continues after this sequence if no row has reached it.
  void SkipTo(uint64_t last);

  // Deletes expired messages if their timer is due, and registers the next wake-up.
  void RunTimer();
  // Writes the cache to the database.
  Status Commit();
  int64_t id() const { return id_; }

  Status Store(store::Message message) override;
  Result<store::MessagePtr> Lookup(uint64_t sequence) override;
  Result<store::MessagePtr> FirstMessage() override { return Lookup(first_); }
  Result<store::MessagePtr> LastMessage() override { return Lookup(last_); }
  uint64_t FirstSequence() const override { return first_; }
  uint64_t LastSequence() const override { return last_; }
  Result<uint64_t> SequenceFromTimestamp(int64_t timestamp_ns) override;
  store::MessageCounts Counts() const override { return counts_; }
  Status Flush() override;
  Status Empty() override;
  void Tick() override;

 private:
  struct CachedMessage {
    store::MessagePtr message;
    Bytes encoded;
  };
  struct RowSize {
    uint64_t sequence;
    uint64_t bytes;
  };

  bool HasUnwritten() const { return !cache_.empty() && !is_cache_written_; }
  void AddValues(const CachedMessage& cached, Values& values) const;
  void AddInserts(std::vector<database::Statement>& statements) const;
  Status TrimAtStart(const store::ChannelLimits& previous);
  Status Recount();
  bool IsOverLimits() const;
  Status EnforceLimits();
  Status LoadOldestSizes();
  void StartExpiry();
  void SetExpiry(int64_t timestamp_ns);
  Status Expire();

  SharedState& shared_;
  Session& session_;
  const int64_t id_;
  const std::string name_;
  const store::ChannelLimits limits_;
  MessageReader reader_;
  uint64_t first_ = 0;
  uint64_t last_ = 0;
  store::MessageCounts counts_;
  // The latest batch. Once written, it serves deliveries until the next message arrives.
  std::deque<CachedMessage> cache_;
  bool is_cache_written_ = false;
  // The rows that a limit will remove next, and the last one that it has removed but not deleted.
  std::deque<RowSize> oldest_;
  uint64_t delete_up_to_ = 0;
  bool has_warned_ = false;
  int64_t first_timestamp_ns_ = 0;
  int64_t expire_at_ns_ = kNever;
};

}  // namespace atrest::sql
