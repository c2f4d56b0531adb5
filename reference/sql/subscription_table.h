// One channel's rows in the tables Subscriptions and SubsPending (sql.md 2 and 3). It borrows the
// shared state. The errors of Flush are the bare cause, as in the real server.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "reference/sql/pending_rows.h"
#include "reference/sql/session.h"
#include "reference/store/store.h"

namespace atrest::sql {

class SubscriptionTable : public store::SubscriptionStore {
 public:
  SubscriptionTable(SharedState& shared, int64_t channel_id, uint64_t max_subscriptions)
      : shared_(shared),
        session_(shared.session),
        channel_id_(channel_id),
        max_subscriptions_(max_subscriptions) {}

  // Reads the subscriptions, and raises `last_sequence` to the highest one that any was sent.
  Result<std::vector<store::RecoveredSubscription>> Recover(uint64_t first_sequence,
                                                            uint64_t& last_sequence);

  Status Create(store::SubscriptionState& subscription) override;
  Status Update(const store::SubscriptionState& subscription) override;
  Status Delete(uint64_t id) override;
  Status AddPending(uint64_t id, uint64_t sequence) override;
  Status AckPending(uint64_t id, uint64_t sequence) override;
  Status Flush() override;
  void Tick() override {}

 private:
  Status RecoverPending(store::RecoveredSubscription& subscription);
  Status DeleteRows(uint64_t id, const std::vector<uint64_t>& rows);
  // Returns the cache of a subscription that is about to change, and schedules a flush.
  PendingRows& Changing(uint64_t id);

  SharedState& shared_;
  Session& session_;
  const int64_t channel_id_;
  const uint64_t max_subscriptions_;
  uint64_t last_row_ = 0;
  bool has_marked_row_ = false;
  bool needs_flush_ = false;
  std::map<uint64_t, PendingRows> caches_;
  std::map<uint64_t, uint64_t> last_sent_;  // Used only without caching.
};

}  // namespace atrest::sql
