// One server program as a target, started from a target file (node.h) and spoken to over the wire
// (wire_clients.h).
//
// What only time brings (redelivery, expiry) comes by Wait: at once by a virtual clock, in earnest
// otherwise.
//
// Stop ends the connection of our own client in order; named ones are cut when the server is gone.
// An interrupt of a running server is armed when our own client is connected, so that what the
// server writes for that client does not count.
// Threads: one, which lives as long as the driver (child_process.h).
#pragma once

#include <map>
#include <memory>
#include <string>

#include "harness/drivers/database/target_store.h"
#include "harness/drivers/server/lone_server.h"
#include "harness/drivers/stan/server_group.h"
#include "harness/drivers/stan/timer_lag.h"
#include "harness/drivers/stan/wire_clients.h"

namespace atrest::driver {

class ProcessDriver : public LoneServer {
 public:
  // DIRECTORY: of the store; "" for one of our own, removed with the driver. `older` is the program
  // for starts that ask for an older server, or "" if there is none.
  static Result<std::unique_ptr<Driver>> Make(TargetFile target, const std::string& directory,
                                              uint64_t seed, int patience,
                                              ServerStarter start = ServerProcess::Start,
                                              const std::string& older = "");

  TargetInfo Info() const override;
  std::string Disturbance() const override { return disturbance_; }
  Result<verdict::Observation> Start(const scenario::Settings& settings,
                                     const std::map<std::string, std::string>& keys) override;
  Result<verdict::Observation> Publish(const scenario::Publish& publish) override;
  Result<verdict::Observation> Overlap(const scenario::Overlap& step) override;
  Result<verdict::Observation> Read(const scenario::Read& read) override;
  Result<verdict::Observation> Stop() override;
  Result<verdict::Observation> Kill() override;
  Result<verdict::Observation> Wait(const scenario::Wait& wait) override;
  Result<verdict::Observation> Interrupt(const scenario::Interrupt& interrupt) override;
  bool InterruptCame() const override { return node_.InterruptCame(); }
  Result<verdict::Observation> Act(const scenario::ClientStep& step) override;
  void PrepareFor(const scenario::Scenario& scenario) override;
  Status ShowRows(bool with_files) override { return sql_ ? sql_->Show(with_files) : Status(); }
  Status ChangeRows(const std::string&, const scenario::Tamper& tamper) override {
    return sql_ ? sql_->Change(tamper) : Status();
  }
  Result<verdict::Observation> ActOnDatabase(const scenario::Database& step) override;
  std::string TakeOutput() override { return node_.TakeOutput(); }
  std::string barrier_channel() const override { return WireClients::kBarrierChannel; }

 private:
  const Node& node() const override { return node_; }
  Node& node() override { return node_; }
  ProcessDriver(TargetFile target, TemporaryFolder scratch, Place place, ServerStarter start,
                const std::string& older);

  Status AdvanceClock(std::chrono::milliseconds time);
  // SEEN; if the server is gone by now, the clients are cut.
  verdict::Observation Cut(verdict::Observation seen);
  verdict::Observation Seen(verdict::Outcome outcome, const Status& status = Status()) {
    return Cut(node_.Seen(std::move(outcome), status));
  }

  std::unique_ptr<SqlStore> sql_;  // It is null unless the target has an SQL store.
  WireClients clients_;
  const std::string older_;
  std::string disturbance_;
  TimerLag lag_;
  ServerGroup group_;
  Node node_;  // goes before the clients, which a server then need not see off
};

// What TARGET's program can do here, by its file and by what this machine permits.
TargetInfo InfoOf(const TargetFile& target);

// Returns null unless the target has an SQL store. The arguments are those of SqlStore.
std::unique_ptr<SqlStore> MakeSqlStore(const TargetFile& target, const std::string& directory,
                                       const std::string& hidden_channel = "");

}  // namespace atrest::driver
