// A server program as a target: a server alone, or a cluster from the moment on that nodes are
// asked for. What each can do, and how, say process_driver.h and process_cluster_driver.h.
// Errors, threads: as theirs.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/drivers/server/driver.h"

namespace atrest::driver {

class ServerOrCluster : public Driver {
 public:
  using Make = std::function<Result<std::unique_ptr<Driver>>()>;
  using Keys = std::map<std::string, std::string>;
  using Seen = Result<verdict::Observation>;

  ServerOrCluster(std::unique_ptr<Driver> server, Make make_cluster)
      : now_(std::move(server)), make_cluster_(std::move(make_cluster)) {}

  Status MakeNodes(const scenario::Cluster& cluster) override {
    auto made = make_cluster_();
    if (!made.ok()) return made.status();
    now_ = std::move(made).value();
    return now_->MakeNodes(cluster);
  }

  TargetInfo Info() const override { return now_->Info(); }
  std::optional<verdict::Observation> Trouble() const override { return now_->Trouble(); }
  bool LostLeaderUnasked() const override { return now_->LostLeaderUnasked(); }
  std::string Disturbance() const override { return now_->Disturbance(); }
  bool FormedNoCluster() const override { return now_->FormedNoCluster(); }
  Seen Start(const scenario::Settings& settings, const Keys& keys) override {
    return now_->Start(settings, keys);
  }
  Seen Publish(const scenario::Publish& publish) override { return now_->Publish(publish); }
  Seen Read(const scenario::Read& read) override { return now_->Read(read); }
  Seen Overlap(const scenario::Overlap& step) override { return now_->Overlap(step); }
  Seen Stop() override { return now_->Stop(); }
  Seen Kill() override { return now_->Kill(); }
  Seen LosePower() override { return now_->LosePower(); }
  Seen Wait(const scenario::Wait& wait) override { return now_->Wait(wait); }
  Seen Interrupt(const scenario::Interrupt& interrupt) override {
    return now_->Interrupt(interrupt);
  }
  bool InterruptCame() const override { return now_->InterruptCame(); }
  Seen Act(const scenario::ClientStep& step) override { return now_->Act(step); }
  Seen ActOnStream(const scenario::JetstreamStep& step) override { return now_->ActOnStream(step); }
  bool CanActSideBySide() const override { return now_->CanActSideBySide(); }
  Result<std::vector<verdict::Observation>> ActSideBySide(
      std::span<const ClientAction> steps) override {
    return now_->ActSideBySide(steps);
  }
  Result<std::vector<std::string>> NodesOf(const std::string& role) override {
    return now_->NodesOf(role);
  }
  Result<std::vector<verdict::Observation>> ActOn(const std::vector<std::string>& nodes,
                                                  const scenario::Action& action,
                                                  const Keys& keys) override {
    return now_->ActOn(nodes, action, keys);
  }
  Seen CheckReplicas(const scenario::CheckReplicas& step) override {
    return now_->CheckReplicas(step);
  }
  void PrepareFor(const scenario::Scenario& scenario) override { now_->PrepareFor(scenario); }
  Status ShowRows(bool with_files) override { return now_->ShowRows(with_files); }
  Status ChangeRows(const std::string& node, const scenario::Tamper& tamper) override {
    return now_->ChangeRows(node, tamper);
  }
  Seen ActOnDatabase(const scenario::Database& step) override { return now_->ActOnDatabase(step); }
  env::FileSystem& files() override { return now_->files(); }
  std::string directory() const override { return now_->directory(); }
  std::optional<int> process() const override { return now_->process(); }
  std::string TakeOutput() override { return now_->TakeOutput(); }
  void WatchState() override { now_->WatchState(); }
  void StartRecording() override { now_->StartRecording(); }
  Status StartCrashRecording() override { return now_->StartCrashRecording(); }
  std::shared_ptr<const verdict::Recording> TakeRecording() override {
    return now_->TakeRecording();
  }
  std::string barrier_channel() const override { return now_->barrier_channel(); }

 private:
  std::unique_ptr<Driver> now_;
  const Make make_cluster_;
};

}  // namespace atrest::driver
