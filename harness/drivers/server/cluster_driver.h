// What holds for several nodes of one cluster wherever they run: who has which role, what is done
// to several at once, when the cluster is at rest, and how a node comes to lead. Who derives from
// this says how a single node is started, ended and looked at.
// A node is a number from 0 on; its name is "a", "b" and so on. Where nobody asks for nodes there
// is one, and the target is a server like any other.
// Errors and threads: as driver.h.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/drivers/server/driver.h"
#include "harness/drivers/server/raft_progress.h"

namespace atrest::driver {

// What the nodes' files and addresses are named after, on every target.
inline constexpr char kClusterOfNodes[] = "tc";

// What a client says that wants to connect where no node leads.
inline constexpr char kNoConnection[] =
    "stan: connect request timeout (possibly wrong cluster ID?)";

class ClusterDriver : public Driver {
 public:
  Status MakeNodes(const scenario::Cluster& cluster) override;
  Result<std::vector<std::string>> NodesOf(const std::string& role) override;
  Result<std::vector<verdict::Observation>> ActOn(
      const std::vector<std::string>& nodes, const scenario::Action& action,
      const std::map<std::string, std::string>& keys) override;
  // Of the cluster as a whole: started are all nodes that do not run, stopped and killed all that
  // do. Where one refuses to start, so does the cluster.
  Result<verdict::Observation> Start(const scenario::Settings& settings,
                                     const std::map<std::string, std::string>& keys) override;
  Result<verdict::Observation> Stop() override;
  Result<verdict::Observation> Kill() override;
  Result<verdict::Observation> LosePower() override;
  // Of a server its store, as of others.
  std::string directory() const override;
  std::string Disturbance() const override { return disturbance_; }
  bool FormedNoCluster() const override { return formed_no_cluster_; }

 protected:
  using Duration = std::chrono::milliseconds;
  using Numbers = std::vector<size_t>;
  // Until what a client did has reached all nodes.
  static constexpr Duration kRestMax{10'000};
  // Until somebody leads.
  static constexpr Duration kElectionMax{60'000};

  // ALONE: how long nodes are let be that are too few to lead. STUCK: how long those are waited for
  // of which nothing moves although somebody leads.
  ClusterDriver(Duration alone, Duration stuck) : alone_(alone), stuck_(stuck) {}

  // What a server does to which nobody says otherwise.
  static constexpr uint64_t kSnapshotEntries = 8192;
  static constexpr uint64_t kTrailingEntries = 10240;

  static std::string NameOf(size_t node) { return {static_cast<char>('a' + node)}; }

  // Makes what CLUSTER asks for, in place of what there is.
  virtual Status Make(const scenario::Cluster& cluster) = 0;
  // Where each node has a directory of its name.
  virtual std::string root() const = 0;

  virtual size_t size() const = 0;
  virtual bool IsUp(size_t node) = 0;
  // A paused node is not up, but it is not stopped either.
  virtual bool IsPaused(size_t /*node*/) { return false; }
  // A node with a full disk is up, but need not keep up with the others.
  virtual bool HasFullDisk(size_t /*node*/) const { return false; }
  // Whether a stop or a kill applies to the node.
  virtual bool CanEnd(size_t node) { return IsUp(node); }
  // The outcome of a stop or a kill that has succeeded.
  virtual verdict::Outcome EndOf(size_t /*node*/) { return verdict::Done{}; }
  // Performs an Interrupt, a Pause or a Resume.
  virtual Status InjectFault(size_t /*node*/, const scenario::Action& /*action*/) {
    return {Code::kInvalid, "the nodes of this target cannot be paused or interrupted"};
  }
  virtual bool Leads(size_t node) = 0;
  // Whether NODE has applied all that LEADER has written.
  virtual bool HasAllOf(size_t leader, size_t node) = 0;
  // Called once before HasAllOf is asked about several nodes.
  virtual void Refresh() {}
  // What changes as long as nodes come nearer to rest.
  virtual std::string Progress() { return ""; }
  // How long nothing has to move, as things are now, until the nodes count as stuck.
  virtual Duration StuckAfter() { return stuck_; }
  // Told when they do.
  virtual void NoteStuck() {}
  // Lets time pass until DONE, but no more than BOUND; whether it is.
  virtual bool Await(Duration bound, const std::function<bool()>& done) = 0;
  // Whether that time is real, so that the wait for a cluster that never forms must be cut short.
  virtual bool WaitsInRealTime() const { return false; }

  // Asks NODE to take over from whoever leads; false where nobody can be asked.
  virtual bool AskToLead(size_t /*node*/) { return false; }
  virtual verdict::Outcome Elect(size_t node);

  // Starts NODES, which do not run, at once; whether one refuses shows later, in Observed.
  virtual Status Begin(const Numbers& nodes, const scenario::Settings& settings,
                       const std::map<std::string, std::string>& keys) = 0;
  // The same with what NODE was started with last.
  virtual Status BeginAgain(size_t node) = 0;
  // Whether a new node has ended because a peer reached it before it had set itself up.
  virtual bool LostBootstrapRace(size_t /*node*/) { return false; }
  // Of a node that runs; KILL is null for an end in order. Fails where that does not come in time.
  // A kill is kUnsupported if it cannot be done, and kInvalid if it had no effect.
  virtual Status End(size_t node, const scenario::Kill* kill) = 0;
  // What the last start of NODE has come to; an end that is a refusal is no crash from then on.
  virtual verdict::Outcome StartOf(size_t node) = 0;
  // What NODE has logged since it was asked last; OUTCOME is that of its step.
  virtual verdict::Observation SeenOf(size_t node, verdict::Outcome outcome) = 0;
  // Whether a node has ended that nobody told to.
  virtual bool HasCrashed() = 0;
  // The same of all nodes; if one has crashed, that is the outcome.
  virtual verdict::Observation Seen(verdict::Outcome outcome) = 0;

  std::optional<size_t> Leader();
  bool has_partitions() const { return cluster_.partitions; }
  bool HasMajority();
  // Until somebody leads, if somebody can.
  void AwaitLeader() {
    if (has_partitions()) return;
    if (HasMajority()) (void)Await(kElectionMax, [this] { return Leader().has_value(); });
  }
  // Until all nodes that run have applied what one of them leads with, if there can be one and they
  // come to that.
  void AwaitRest(Duration bound);
  // Of NODE's Raft log.
  RaftProgress ProgressOf(size_t node);
  void NoteDisturbance(const std::string& what) {
    if (disturbance_.empty()) disturbance_ = what;
  }

 private:
  void AwaitStart(const scenario::Settings& settings);
  Status StartNodes(const Numbers& nodes, const scenario::Settings& settings,
                    const std::map<std::string, std::string>& keys);
  // Whether NODES have applied what the leader has; where nobody leads, none has.
  bool HaveCaughtUp(const Numbers& nodes);
  // The same, and they have the snapshots that are due.
  bool HaveSnapshots(const Numbers& nodes);
  // Where the Raft files cannot be parsed, only a name shows that a node has a snapshot.
  bool NeedsNamedSnapshot(const Numbers& nodes);
  bool HasNamedSnapshot(size_t node);
  // Those that have not what STEP waits for when its time is over time out.
  std::vector<verdict::Observation> AwaitNodes(const Numbers& nodes, const scenario::Await& step);
  // Paused nodes are in neither group.
  Numbers Which(bool are_up);
  // OUTCOME is that of all, nullopt for a start.
  std::vector<verdict::Observation> Observed(const Numbers& nodes,
                                             const std::optional<verdict::Outcome>& outcome);
  Result<verdict::Observation> EndAll(const scenario::Kill* kill);
  Result<Numbers> NumbersOf(const std::vector<std::string>& nodes) const;
  void StepDown(size_t leader);

  const Duration alone_;
  const Duration stuck_;
  scenario::Cluster cluster_;
  std::string disturbance_;
  bool is_server_ = true;  // nobody has asked for nodes
  bool has_had_leader_ = false;
  bool formed_no_cluster_ = false;
};

}  // namespace atrest::driver
