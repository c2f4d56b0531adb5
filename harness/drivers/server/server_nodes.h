// A cluster whose nodes are server programs (node.h): their starts and ends, what their logs tell
// of them, and what was seen of all. Who derives from this makes the nodes, speaks to them, and
// knows when they are at rest. A node that ends by itself outside of its start is a crash.
// Errors: as driver.h.
// Threads: one, which lives as long as the driver (child_process.h).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/drivers/server/cluster_driver.h"
#include "harness/drivers/server/node.h"
#include "reference/env/posix_env.h"

namespace atrest::driver {

class ServerNodes : public ClusterDriver {
 public:
  Result<verdict::Observation> Wait(const scenario::Wait& wait) override;
  Result<verdict::Observation> CheckReplicas(const scenario::CheckReplicas& step) override;
  env::FileSystem& files() override { return files_; }
  std::string TakeOutput() override { return std::exchange(output_, {}); }
  void StartRecording() override;
  std::shared_ptr<const verdict::Recording> TakeRecording() override;

 protected:
  struct Member {
    std::string directory;  // with a slash behind it
    std::string scratch;
    TargetFile target;  // as it is started, with what is this node's own
    std::unique_ptr<Node> node = nullptr;
    bool leads = false;
    std::vector<verdict::LogLine> log = {};  // since the last step
    // Of the last start.
    scenario::Settings settings = {};
    std::map<std::string, std::string> keys = {};
    verdict::Outcome started = {};
    std::string output = {};
    bool has_refused = false;  // Its last start was refused, and no step has ended it since.
    bool is_paused = false;
    bool is_armed = false;  // It has an interrupt whose kill has not been confirmed.
  };
  using Readings = std::vector<verdict::ReplicaReading>;
  // How long a node may take to become the leader and to answer, before it counts as unavailable.
  static constexpr Duration kReplicaMax{30'000};

  ServerNodes(Duration alone, Duration stuck, std::string directory, int patience)
      : ClusterDriver(alone, stuck), directory_(std::move(directory)), patience_(patience) {}

  // What a line of MEMBER's log tells of it.
  virtual void Learn(Member& member, verdict::LogLine& line) = 0;
  // OUTCOME, of a start or a crash of MEMBER, in words that do not depend on where it runs.
  virtual verdict::Outcome Told(const Member& member, verdict::Outcome outcome) = 0;

  // Makes a running node the leader, and reads every channel and consumer that steps have created.
  // A reading without an error is certain to come from that node's replica, if it has one.
  virtual Readings ReadThrough(size_t node) = 0;
  // Whether a node is paused or has an interrupt, so that a client may get no answer.
  bool HasActiveFault() const;

  // The member of NODE, with the folders that it needs and nothing else.
  std::unique_ptr<Member> MakeMember(size_t node, const std::string& scratch,
                                     const TargetFile& target);
  Member& member(size_t node) { return *members_[node]; }
  void Hear(Member& member, std::vector<verdict::LogLine> log);

  std::string root() const override { return directory_; }
  size_t size() const override { return members_.size(); }
  bool IsUp(size_t node) override { return !IsPaused(node) && !members_[node]->node->HasEnded(); }
  bool IsPaused(size_t node) override { return members_[node]->is_paused; }
  bool HasFullDisk(size_t node) const override;
  bool CanEnd(size_t node) override;
  verdict::Outcome EndOf(size_t node) override;
  Status InjectFault(size_t node, const scenario::Action& action) override;
  bool Leads(size_t node) override;
  bool Await(Duration bound, const std::function<bool()>& done) override;
  bool WaitsInRealTime() const override { return true; }
  Status BeginAgain(size_t node) override;
  Status End(size_t node, const scenario::Kill* kill) override;
  verdict::Outcome StartOf(size_t node) override;
  verdict::Observation SeenOf(size_t node, verdict::Outcome outcome) override;
  bool HasCrashed() override;
  verdict::Observation Seen(verdict::Outcome outcome) override;

  const std::string directory_;
  const int patience_;
  mutable env::PosixFileSystem files_;
  std::vector<std::unique_ptr<Member>> members_;

 private:
  void Resume(size_t node);
  // Returns Undecided instead of `outcome` once a hook or a wrapper of any node has failed, because
  // steps also restart nodes that they do not name.
  verdict::Outcome IfControlled(verdict::Outcome outcome) const;
  // These are in server_nodes_replicas.cc.
  Result<verdict::Outcome> Heal(bool restarts_all);
  Readings ReadThroughEach();

  std::string output_;  // of all, since it was taken
  std::shared_ptr<CallLog> calls_;
};

}  // namespace atrest::driver
