// One nats-server with JetStream as a target, started from a target file with the capability
// "jetstream" (start.h) and spoken to by its clients (clients.h).
// The store is the server's store_dir: a stream's files are in jetstream/ACCOUNT/streams/NAME.
// A panic is a crash, also of a server that was not ready yet.
// Threads: one, which lives as long as the driver (child_process.h).
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/base/threads.h"
#include "harness/drivers/jetstream/clients.h"
#include "harness/drivers/jetstream/quota.h"
#include "harness/drivers/jetstream/side_clients.h"
#include "harness/drivers/server/lone_server.h"
#include "harness/drivers/server/older_server.h"

namespace atrest::driver {

class JetstreamDriver : public LoneServer {
 public:
  // OLDER: the program for starts that ask for an older one, "" for none. DIRECTORY: of the store;
  // "" for one of our own, removed with the driver.
  static Result<std::unique_ptr<Driver>> Make(TargetFile target, const std::string& older,
                                              const std::string& directory, int patience);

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
  Result<verdict::Observation> ActOnStream(const scenario::JetstreamStep& step) override;
  bool CanActSideBySide() const override { return true; }
  Result<std::vector<verdict::Observation>> ActSideBySide(
      std::span<const ClientAction> steps) override;
  Result<verdict::Observation> Interrupt(const scenario::Interrupt& interrupt) override;
  bool InterruptCame() const override { return node_.InterruptCame(); }
  std::string TakeOutput() override;
  void WatchState() override { is_watching_ = true; }

 private:
  const Node& node() const override { return node_; }
  Node& node() override { return node_; }
  JetstreamDriver(TargetFile target, const std::string& older, TemporaryFolder scratch,
                  Place place);

  // While the disk is full, clients do not wait long for an answer that may never come.
  void LimitAnswers();
  // What a client's step came to, or that the server is gone.
  verdict::Observation Seen(JetstreamClients::Answer answer);
  // SEEN, after which the server may be gone, with what its output tells.
  verdict::Observation Heard(verdict::Observation seen);

  const std::string older_;
  JetstreamClients clients_;
  SideClients side_clients_;
  std::string output_;  // since it was taken
  std::string disturbance_;
  QuotaDemand demand_;
  bool is_watching_ = false;
  bool is_interrupt_armed_ = false;  // Nothing is watched then, so that the steps set it off.
  Node node_;
};

// What TARGET's program can do, with OLDER beside it or "".
TargetInfo JetstreamInfoOf(const TargetFile& target, const std::string& older);

// A server that ended by a panic has crashed, whatever it was at: OUTCOME says so, by the panic's
// own words from OUTPUT, what the server wrote. SCRATCH, a folder's path, is left out of refusals.
verdict::Outcome WithPanic(verdict::Outcome outcome, const std::string& output,
                           const std::string& scratch);

}  // namespace atrest::driver
