// Tells from the storage that an account uses whether every replica holds its messages.
// STREAM.INFO cannot: a replica whose first request to catch up goes unanswered stays empty for
// five seconds or more, and its leader calls it current all the while.
// Errors: those of the connection. Threads: one.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "harness/drivers/client/jetstream/api.h"

namespace atrest::restore {

struct StorageBalance {
  int64_t stored = 0;  // The bytes that all nodes together hold for the account.
  int64_t needed = 0;  // The bytes of its streams in file storage, times their replicas.

  int64_t missing() const { return needed - stored; }
};

// ACCOUNT and LIST answer INFO and STREAM.LIST. Returns nullopt if the list is incomplete.
std::optional<StorageBalance> StorageBalanceOf(const nlohmann::json& account,
                                               const nlohmann::json& list);
Result<std::optional<StorageBalance>> AskStorageBalance(client::Connection& connection);

// Decides how long to wait for the balance after the streams were sent.
class CatchUpWatch {
 public:
  enum class State {
    kWaiting,
    kComplete,
    // The account is in use, or its figures were off before the restore; see HasEveryReplicaBegun.
    kInconclusive,
    kStalled,
  };

  // BEFORE is the balance before the restore. PATIENCE_NS is the longest time without progress.
  CatchUpWatch(const std::optional<StorageBalance>& before, int64_t now_ns, int64_t patience_ns);

  State Take(const std::optional<StorageBalance>& balance, int64_t now_ns);

  // Whether the recent balances rule out an empty replica of a stream of BYTES. A replica that has
  // begun to catch up shows its lag in STREAM.INFO. Unless the stream IS_NEW, its own replicas may
  // be what the account lacked before the restore.
  bool HasEveryReplicaBegun(uint64_t bytes, bool is_new) const;

 private:
  const int64_t missing_before_;  // Negative if the account had more bytes than its streams need.
  const int64_t began_ns_;
  const int64_t patience_ns_;
  int64_t progress_ns_;
  std::optional<StorageBalance> previous_;
  std::deque<int64_t> recently_missing_;
  bool is_in_use_ = false;
};

}  // namespace atrest::restore
