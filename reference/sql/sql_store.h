// The store of a NATS Streaming server in PostgreSQL or MySQL, with the real server's tables and
// rows (sql.md). It reproduces the real server's defects, except those that make it hang or print a
// password. All calls block on one connection.
// It borrows the clock and the logger. Errors have the real server's texts.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "reference/sql/session.h"
#include "reference/sql/store_lock.h"
#include "reference/store/store.h"

namespace atrest::sql {

class MessageTable;

class SqlStore : public store::Store {
 public:
  // Connects, and checks that the tables exist. Nothing is read or written before Recover.
  static Result<std::unique_ptr<SqlStore>> Open(const SqlOptions& options,
                                                const store::StoreLimits& limits, env::Clock& clock,
                                                Logger& log);

  std::string Name() const override { return "SQL"; }
  Result<std::optional<store::RecoveredState>> Recover() override;
  Status Init(const store::ServerInfo& server) override;
  Result<store::Channel*> CreateChannel(const std::string& name) override;
  store::Channel* FindChannel(const std::string& name) override;
  Status DeleteChannel(const std::string& name) override;
  Status AddClient(const store::ClientInfo& client) override;
  Status DeleteClient(const std::string& id) override;
  void SetLimits(const store::StoreLimits& limits) override { limits_ = limits; }
  void Tick() override;
  Status Close() override;

  // Expiry, the flush of acknowledgements and the renewal of the lock have exact times. The owner
  // calls RunTimers when the deadline has come; a failure means that the lock is lost.
  std::optional<int64_t> NextDeadlineNs() const;
  Status RunTimers();

  // Creates the lock for fault tolerance, which Close releases. `id` must be unique.
  StoreLock& MakeLock(const std::string& id) { return lock_.emplace(shared_, id); }
  // Returns nullopt if the store was never initialised.
  Result<std::optional<store::ServerInfo>> ReadServerInfo();

  // These two are for the deliberate faults. REQUIRES: the channel exists.
  int64_t IdOf(const std::string& channel) const;
  SharedState& shared() { return shared_; }

 private:
  struct OpenChannel {
    store::Channel channel;
    MessageTable* messages = nullptr;  // Owned by `channel`.
  };
  struct ChannelRow;

  SqlStore(const SqlOptions& options, const store::StoreLimits& limits, env::Clock& clock,
           Logger& log);
  Result<std::vector<store::ClientInfo>> RecoverClients();
  Status RecoverChannels(store::RecoveredState& state);
  Result<store::RecoveredChannel> RecoverChannel(const ChannelRow& row);

  SharedState shared_;
  store::StoreLimits limits_;
  int64_t last_channel_id_ = 0;
  std::map<std::string, OpenChannel> channels_;
  std::optional<StoreLock> lock_;
  std::optional<Status> closed_;
};

}  // namespace atrest::sql
