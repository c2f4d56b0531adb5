// A server of a fault-tolerance group: stands by until the group has no active server, and then
// becomes it. Two things keep the others back: its heartbeats on the bus, and the lock of the store
// that they share. Not for the store itself, whose keys nobody compares (cluster.md 7b).
// Specification: wire.md 2.13.
// Ownership: borrows files, bus and logger. Holds the lock until it is destroyed.
// Errors: failure(), with the text of the real server's panic. Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "reference/base/logger.h"
#include "reference/base/status.h"
#include "reference/env/env.h"
#include "reference/sql/store_lock.h"
#include "reference/stan/bus.h"

namespace atrest::server {

class FaultTolerance {
 public:
  struct Member {
    std::string cluster_id;
    std::string group;
    std::string server_id;
    std::string directory;  // of the store
    // The lock of an SQL store, borrowed. Without it, a file in the directory is locked.
    sql::StoreLock* database_lock = nullptr;
  };

  // HANDLE is that of its subscription. ENTROPY is called in the constructor alone.
  FaultTolerance(Member member, uint64_t handle, env::FileSystem& files, stan::Bus& bus,
                 Logger& log, const std::function<void(std::span<uint8_t>)>& entropy);

  // Begins to stand by.
  Status Start(int64_t now_ns);
  void OnMessage(int64_t now_ns, ByteView payload);
  void Tick(int64_t now_ns);
  int64_t NextDeadlineNs() const { return deadline_ns_; }

  // It holds the lock, for good.
  bool is_active() const { return activated_ns_.has_value(); }
  const Status& failure() const { return failure_; }

 private:
  void TryActivate(int64_t now_ns);
  Result<bool> LockFile();
  Result<bool> LockDatabase();
  void LogBusy(int64_t now_ns);
  void SendHeartbeat();

  const Member member_;
  const std::string subject_;
  const uint64_t handle_;
  env::FileSystem& files_;
  stan::Bus& bus_;
  Logger& log_;
  int64_t heartbeat_ns_ = 0;
  int64_t patience_ns_ = 0;
  int64_t deadline_ns_ = 0;  // of the next heartbeat: its own, or that of another
  int64_t next_log_ns_ = 0;
  int64_t log_pause_ns_ = 0;
  std::unique_ptr<env::File> lock_;
  bool is_probing_ = false;  // It is waiting to see whether the database lock is renewed.
  std::optional<int64_t> activated_ns_;
  Status failure_;
};

}  // namespace atrest::server
