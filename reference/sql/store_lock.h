// The row of StoreLock by which the servers of a fault-tolerance group exclude each other
// (sql.md 6). Nothing here sleeps: the caller comes back at the stated times.
// It borrows the shared state.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "reference/sql/session.h"

namespace atrest::sql {

class StoreLock {
 public:
  enum class Attempt { kAcquired, kBusy, kUndecided };
  // After kUndecided, TryAcquire must be called again after this time.
  static constexpr int64_t kProbeIntervalNs = 3 * kOneSecondNs / 2;

  StoreLock(SharedState& shared, std::string id) : shared_(shared), id_(std::move(id)) {}

  // Takes a free lock, or one whose owner has not renewed it during several probes.
  Result<Attempt> TryAcquire();
  // Renews the lock if that is due. A failure means that the lock is lost and the server must end.
  Status RunTimer();
  void Release();

 private:
  struct LockRow {
    std::string owner = {};
    uint64_t tick = 0;
    friend bool operator==(const LockRow&, const LockRow&) = default;
  };

  // Reads the row into `seen`. Returns true, and writes our id, if the lock is free or ours, or if
  // it still equals `abandoned`.
  Result<bool> Claim(const LockRow* abandoned, LockRow& seen);
  Result<bool> ClaimInTransaction(database::Connection& connection, const LockRow* abandoned,
                                  LockRow& seen);

  SharedState& shared_;
  const std::string id_;
  int probes_ = 0;
  LockRow probed_;
  int failures_ = 0;
  int64_t renew_at_ns_ = kNever;
};

}  // namespace atrest::sql
