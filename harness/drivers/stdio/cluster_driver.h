// The nodes of an adapter that has the capability "nodes". One adapter process stands for the whole
// cluster: it starts and ends each node on request, and says which of them leads.
// Errors and threads: as in driver.h of this folder.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/drivers/server/cluster_driver.h"
#include "harness/drivers/stdio/driver.h"
#include "harness/drivers/stdio/messages.h"

namespace atrest::driver {

class StdioClusterDriver : public ClusterDriver {
 public:
  using Keys = std::map<std::string, std::string>;
  using StepResult = Result<verdict::Observation>;

  StdioClusterDriver(std::unique_ptr<StdioDriver> adapter, uint64_t seed);

  TargetInfo Info() const override { return adapter_->Info(); }
  StepResult Publish(const scenario::Publish& publish) override;
  StepResult Read(const scenario::Read& read) override;
  StepResult Wait(const scenario::Wait& wait) override;
  StepResult Act(const scenario::ClientStep& step) override;
  env::FileSystem& files() override { return adapter_->files(); }
  void WatchState() override { adapter_->WatchState(); }
  std::string TakeOutput() override { return adapter_->TakeOutput(); }
  void StartRecording() override { adapter_->StartRecording(); }
  std::shared_ptr<const verdict::Recording> TakeRecording() override {
    return adapter_->TakeRecording();
  }

 private:
  struct Member {
    bool is_up = false;
    nlohmann::json start_request;  // That of its last start.
    verdict::Outcome start_outcome;
    std::vector<verdict::LogLine> log;
  };

  Status Make(const scenario::Cluster& cluster) override;
  std::string root() const override { return adapter_->directory(); }
  size_t size() const override { return members_.size(); }
  bool IsUp(size_t node) override { return members_[node].is_up; }
  bool Leads(size_t node) override;
  bool HasAllOf(size_t leader, size_t node) override;
  bool Await(Duration bound, const std::function<bool()>& done) override;
  bool AskToLead(size_t node) override;
  Status Begin(const Numbers& nodes, const scenario::Settings& settings, const Keys& keys) override;
  Status BeginAgain(size_t node) override;
  Status End(size_t node, const scenario::Kill* kill) override;
  verdict::Outcome StartOf(size_t node) override { return members_[node].start_outcome; }
  verdict::Observation SeenOf(size_t node, verdict::Outcome outcome) override;
  bool HasCrashed() override { return trouble_.has_value(); }
  verdict::Observation Seen(verdict::Outcome outcome) override;

  // Keeps the log for `node`, and remembers an outcome that ends the scenario.
  verdict::Outcome Note(size_t node, StepResult seen);
  StepResult AfterClientStep(StepResult seen, bool must_settle);
  const ClusterStatus& CurrentStatus();

  const std::unique_ptr<StdioDriver> adapter_;
  const uint64_t seed_;
  std::vector<Member> members_;
  std::vector<std::string> derived_keys_;  // Those that no observation has passed on yet.
  ClusterStatus status_;
  bool is_status_stale_ = true;
  std::optional<verdict::Outcome> trouble_;
};

}  // namespace atrest::driver
