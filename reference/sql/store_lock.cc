#include "reference/sql/store_lock.h"

#include "reference/base/assign.h"
#include "reference/sql/statements.h"

namespace atrest::sql {
namespace {

constexpr int kProbesBeforeTakeover = 3;
constexpr int kRenewalFailuresMax = 3;

}  // namespace

Result<StoreLock::Attempt> StoreLock::TryAcquire() {
  const int probes = std::exchange(probes_, 0);
  LockRow seen;
  ATREST_ASSIGN(const bool is_ours,
                Claim(probes == kProbesBeforeTakeover ? &probed_ : nullptr, seen));
  if (is_ours) {
    renew_at_ns_ = shared_.clock.NowNs() + kOneSecondNs;
    shared_.WakeAt(renew_at_ns_);
    return Attempt::kAcquired;
  }
  if (probes > 0 && seen != probed_) return Attempt::kBusy;
  probed_ = seen;
  probes_ = probes + 1;
  return Attempt::kUndecided;
}

Status StoreLock::RunTimer() {
  if (renew_at_ns_ <= shared_.clock.NowNs()) {
    LockRow seen;
    const Result<bool> is_ours = Claim(nullptr, seen);
    failures_ = is_ours.ok() ? 0 : failures_ + 1;
    if (!is_ours.ok()) {
      shared_.log.Log(LogLevel::kError,
                      "Unable to update store lock (failed=" + std::to_string(failures_) +
                          " err=" + is_ours.status().message() + ")");
    }
    if (is_ours.ok() ? !is_ours.value() : failures_ == kRenewalFailuresMax) {
      renew_at_ns_ = kNever;
      return Status(Code::kIo, "lost store lock, aborting");
    }
    renew_at_ns_ = shared_.clock.NowNs() + kOneSecondNs;
  }
  shared_.WakeAt(renew_at_ns_);
  return Status();
}

// If this fails, a standby takes the lock over after its probes.
void StoreLock::Release() {
  if (std::exchange(renew_at_ns_, kNever) == kNever) return;
  (void)shared_.session.Commit({{"UPDATE StoreLock SET id='', tick=0 WHERE id=?", {id_}}});
}

Result<bool> StoreLock::Claim(const LockRow* abandoned, LockRow& seen) {
  ATREST_ASSIGN(database::Connection* const connection, shared_.session.Connected());
  ATREST_TRY(connection->Begin());
  Result<bool> is_ours = ClaimInTransaction(*connection, abandoned, seen);
  if (is_ours.ok()) {
    ATREST_TRY(connection->Commit());
  } else {
    (void)connection->Rollback();
  }
  return is_ours;
}

Result<bool> StoreLock::ClaimInTransaction(database::Connection& connection,
                                           const LockRow* abandoned, LockRow& seen) {
  bool exists = false;
  const Status read = connection.Query(kSelectLock, {}, [&](const Row& row) {
    if (!std::exchange(exists, true)) seen = {std::string(row.Text(0)), row.Uint(1).value_or(0)};
    return Status();
  });
  ATREST_TRY(shared_.session.Explained(kSelectLock, read));
  const bool takes_over = abandoned != nullptr && seen == *abandoned;
  if (!takes_over && !seen.owner.empty() && seen.owner != id_) return false;
  const uint64_t tick = takes_over ? 1 : seen.tick + 1;
  const auto written = connection.Execute(exists ? kUpdateLock : kInsertLock, {id_, tick});
  ATREST_TRY(shared_.session.Explained(kUpdateLock, written.status()));
  return true;
}

}  // namespace atrest::sql
