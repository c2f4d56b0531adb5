// A driver lets the harness act on one target: start it with settings, act as its clients, stop it,
// kill it, and reach the files it leaves. It reports what it saw (verdict/observation.h) and judges
// nothing.
// To add one: NAME_driver.{h,cc} and a row in registry.cc.
// Ownership: a driver owns the target and its working directory. Destroying it ends the target.
// Errors: a target's misbehaviour is an observation. A Status means that the harness itself could
// not act.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/drivers/process/platform.h"
#include "harness/scenario/observables.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::driver {

struct TargetInfo {
  std::string name;
  std::string version;
  // What it can do, by the names that scenarios need: "file", "memory", "kill",
  // "format:stan-file-1"; "client": named clients; "raw": bytes that no client library sends;
  // "program": command line, configuration file, exit codes; "clock": its time passes at no cost;
  // "interrupt": it can be ended at a chosen write or sync; "explicit_empty": an empty payload can
  // be sent as a field that is there; "cluster": it can be started as a node of a cluster;
  // "nodes": it is a cluster of nodes; "snapshots": of nodes that take snapshots when asked for;
  // "power": what was not synced can be lost; "jetstream": it is a JetStream server, for which no
  // other scenarios are; "older_server": a start can be of an older program; "sql", and
  // "postgres" or "mysql": its persistent store is in such a database; "node_faults": its nodes
  // are processes that can be paused, interrupted and read one by one.
  std::vector<std::string> capabilities;
  bool is_reference = false;  // built from reference/: agreement with it is no evidence
  std::map<std::string, std::string> lacks = {};  // a capability that it could have -> why not
  // Where it runs (platform.h): the default cipher depends on it.
  std::string platform = HostPlatform();
  // The ciphers that an adapter names as its own, with the default first. It may name none.
  std::vector<std::string> ciphers = {};
  std::string cipher_line = {};  // In a program's log, the text before the cipher that it uses.
  bool runs_alone = false;       // An adapter has said that it cannot run twice at once.

  scenario::Observables observables() const { return scenario::ObservablesOf(capabilities); }
};

// The error of a client step on a client that is not connected or a subscription that is not open.
inline constexpr char kNotThere[] = "(no such client or subscription)";
// The error of a step on a target that an interrupt of the harness has killed.
inline constexpr char kInterrupted[] = "(killed by the scenario's interrupt)";
// The same on a target that has ended by itself because of the full disk of an interrupt; how it
// ended follows. That is a way to refuse, and no crash.
inline constexpr char kGaveUp[] = "(ended by itself on a full disk)";
// The same for a target that has ended by itself while its database was away.
inline constexpr char kLostDatabase[] = "(ended by itself without its database)";
// The timeout of a start after which Driver::FormedNoCluster is true.
inline constexpr char kNoCluster[] = "no cluster forms: the nodes start, but elect no leader";

// What STEP comes to on such a target.
verdict::Outcome OutcomeOfNobody(const scenario::ClientStep& step);

// A step of one among many clients, which keeps what it has fetched until its next step.
struct ClientAction {
  size_t client;
  const scenario::Action* action;
};

class Driver {
 public:
  virtual ~Driver() = default;
  virtual TargetInfo Info() const = 0;
  // What kept the target from getting ready for any step: Crashed, TimedOut or Violated. What it
  // has told of itself then does not count. nullopt for one that is ready.
  virtual std::optional<verdict::Observation> Trouble() const { return std::nullopt; }
  // Whether a leader has lost its role although no step asked for that, and most nodes ran.
  virtual bool LostLeaderUnasked() const { return false; }
  // Describes the first event that a busy machine can cause and that can make a correct target
  // fail, such as a wait that ran out. Empty if there was none.
  virtual std::string Disturbance() const { return ""; }
  // Whether a start timed out because the nodes, although most of them ran, never had a leader.
  virtual bool FormedNoCluster() const { return false; }

  // Each performs one step and returns its outcome: Started, Published, Read or Done. REQUIRES: the
  // order that the scenario loader has checked (no Publish before Start, and so on).
  virtual Result<verdict::Observation> Start(const scenario::Settings& settings,
                                             const std::map<std::string, std::string>& keys) = 0;
  virtual Result<verdict::Observation> Publish(const scenario::Publish& publish) = 0;
  virtual Result<verdict::Observation> Read(const scenario::Read& read) = 0;
  virtual Result<verdict::Observation> Stop() = 0;
  virtual Result<verdict::Observation> Kill() = 0;
  // As Kill, and its machine with it. REQUIRES: the capability "power".
  virtual Result<verdict::Observation> LosePower() {
    return Status(Code::kInvalid, "the target's machine cannot lose power");
  }
  // Lets the target's time pass.
  virtual Result<verdict::Observation> Wait(const scenario::Wait& wait) = 0;
  // REQUIRES: the capability "interrupt". Steps that it hits are answered by what the target did
  // not do: a start as started, publishes as not acked, reads as they came, with the error
  // kInterrupted, or what begins with kGaveUp, where there is one.
  virtual Result<verdict::Observation> Interrupt(const scenario::Interrupt&) {
    return Status(Code::kInvalid, "the target cannot be interrupted");
  }
  // Whether the write or sync of the interrupt of this run has come; true where nobody can tell.
  virtual bool InterruptCame() const { return true; }
  // Of a target that can be a cluster of nodes, with the capability "nodes". What is above is then
  // for the cluster as a whole, and ActOn for nodes.
  // Makes the nodes "a", "b" and so on, none of which runs. Before every step; else the target is a
  // server like any other.
  virtual Status MakeNodes(const scenario::Cluster&) { return NoNodes(); }
  // The names of those that ROLE (a name, or one of scenario::kRoles) stands for at this moment.
  // kInvalid where it stands for none.
  virtual Result<std::vector<std::string>> NodesOf(const std::string&) { return NoNodes(); }
  // Does a Start, Stop, Kill, Elect or Await to NODES at once; one observation for each, of what
  // that node did and logged. A start is done when the cluster has come to rest or cannot. kInvalid
  // where a node is in no state for it. With "node_faults" it does Interrupt, Pause and Resume.
  virtual Result<std::vector<verdict::Observation>> ActOn(
      const std::vector<std::string>&, const scenario::Action&,
      const std::map<std::string, std::string>&) {
    return NoNodes();
  }
  // The outcome is Replicas. REQUIRES: the capability "node_faults".
  virtual Result<verdict::Observation> CheckReplicas(const scenario::CheckReplicas&) {
    return NoNodes();
  }
  // Where a node keeps its files: store/ and raft/CLUSTER-ID/. Of a target that is no cluster, its
  // store.
  std::string DirectoryOf(const std::string& node) const {
    return node.empty() ? directory() : directory() + "/" + node;
  }
  // A step of a named client. Its outcome is Answered, Read for Receive, or Reply for Request and
  // Raw. What the step makes the target log is in this observation, not in that of a later step.
  // A name that is not connected or open (a refused one never was) is answered with kNotThere.
  // REQUIRES: the capability "client" or "raw".
  virtual Result<verdict::Observation> Act(const scenario::ClientStep&) {
    return Status(Code::kInvalid, "the target has no clients");
  }

  // A step that only JetStream has. Its outcome is Answered, or Read for a Fetch. A stream or a
  // consumer that is not there is answered with the server's own error.
  // REQUIRES: the capability "jetstream".
  virtual Result<verdict::Observation> ActOnStream(const scenario::JetstreamStep&) {
    return Status(Code::kInvalid, "the target has no streams");
  }

  virtual bool CanActSideBySide() const { return false; }
  // Performs publishes, reads and requests of JetStream at the same time. There is one observation
  // for each, up to the first that has no answer or has found the server gone. A line of the log
  // may be in any of them.
  // REQUIRES: CanActSideBySide(), different clients and streams, and no interrupt or watched state.
  virtual Result<std::vector<verdict::Observation>> ActSideBySide(std::span<const ClientAction>) {
    return Status(Code::kInvalid, "the target takes one step at a time");
  }

  // The outcome is Overlapped. If the step kills the target, the Kill after it has nothing to do.
  // REQUIRES: the capability "overlap".
  virtual Result<verdict::Observation> Overlap(const scenario::Overlap&) {
    return Status(Code::kInvalid, "the target's clients cannot overlap");
  }

  // Adapts the database, the time limits and any standby to a scenario, before its first start.
  virtual void PrepareFor(const scenario::Scenario&) {}
  // The next three functions are for a target with the capability "sql". Its directory shows the
  // rows as files (harness/drivers/database/target_store.h).
  // Updates the directory of every node; `with_files` also reads the database's own files.
  virtual Status ShowRows(bool /*with_files*/) { return {}; }
  // Stores what the harness has changed in a node's directory, and executes the statements among
  // the operations. The error is kUnsupported if no rows correspond to the files.
  virtual Status ChangeRows(const std::string& /*node*/, const scenario::Tamper&) { return {}; }
  virtual Result<verdict::Observation> ActOnDatabase(const scenario::Database&) {
    return Status(Code::kInvalid, "the target has no database");
  }

  // Where the target keeps its store. Files there are changed by the harness only while the target
  // is stopped.
  virtual env::FileSystem& files() = 0;
  virtual std::string directory() const = 0;
  // The process of a target that runs and has one: files that it holds open can be looked at.
  virtual std::optional<int> process() const { return std::nullopt; }
  // What a target that is a program wrote to its output streams since the last call, as it is.
  virtual std::string TakeOutput() { return ""; }
  // From now on, a JetStream server is asked for its numbers where that loads nothing new
  // (Observation::state), and an adapter's standard error and refusals count as its output.
  // REQUIRES: nodes have been made.
  virtual void WatchState() {}
  // Records the file system calls of the processes that the target starts from now on. If that is
  // not possible, the recording says why. REQUIRES: nodes have been made, and no step was done.
  virtual void StartRecording() {}
  // Like StartRecording, but also records when files are closed and when clients are answered.
  // It fails if the target is not a process that can be recorded.
  virtual Status StartCrashRecording() {
    return Status(Code::kUnsupported, "the target is not a process that keeps its store in files");
  }
  // The calls since the previous call of this function. It is null if nobody has started a
  // recording, and for a target that runs in this process.
  virtual std::shared_ptr<const verdict::Recording> TakeRecording() { return nullptr; }
  // A channel that the driver itself uses in the store of a running target, "" for none. It is no
  // part of what the target shows.
  virtual std::string barrier_channel() const { return ""; }

 private:
  static Status NoNodes() { return Status(Code::kInvalid, "the target is no cluster"); }
};

struct DriverOptions {
  // Where the target's directory is made on disk; "" keeps it in memory where the driver can.
  std::string directory;
  uint64_t seed = 1;  // of the target's entropy, where it takes one
  // The least time that a target has for an answer where the driver bounds it, and a factor on all
  // such times.
  int64_t answer_ms = 10'000;
  int patience = 1;
  // The target is only started on an empty store, before any test. One that hangs there is given up
  // sooner (start_limit.h).
  bool is_trial = false;
  // For server programs: the folder of target files (harness/targets), that of this program's own
  // executables, and the program to be run instead of the one that the target file names; "" for
  // that one.
  std::string targets = "harness/targets";
  std::string executables;
  std::string server;
  // The older program of two, for starts that ask for it; "" where there is none.
  std::string older_server;
  // The deliberate defect (reference/base/fault.h) of a target that can have one, and the file that
  // a server program is to make when it first executes; "" for none.
  std::string fault;
  std::string fault_trace;
  // "postgres" or "mysql" gives a server program an SQL store in place of its file store.
  std::string store;
  // A server program is driven as if it had no control channel: like any other.
  bool wire_only = false;
  // If it is false, Driver::StartRecording leaves the target's processes alone.
  bool may_record = true;
  // Where the target runs (platform.h), whatever it shows itself; "" if nobody has said.
  std::string platform;
  // For a server that something else starts and stops (attach_server.h).
  struct Hooks {
    std::string start;
    std::string stop;
    std::string kill;
    std::string directory;
  };
  Hooks hooks;
  // More variables for a server program. Those of its target file take precedence.
  std::map<std::string, std::string> environment = {};
};

inline DriverOptions ForTrial() {
  DriverOptions options;
  options.is_trial = true;
  return options;
}

// Has the target as a whole do ACTION. REQUIRES: one that is for the target, rather than for its
// files.
Result<verdict::Observation> Do(Driver& driver, const scenario::Action& action,
                                const std::map<std::string, std::string>& keys);

// Wraps a target that is known not to get ready, so that no scenario waits for it.
std::unique_ptr<Driver> WithTrouble(std::unique_ptr<Driver> target, verdict::Observation trouble);

// Whether a path or a line of a log speaks of a snapshot. This holds in any format.
bool NamesSnapshot(const std::string& text);

// Makes a fresh target with an empty store.
using DriverFactory = std::function<Result<std::unique_ptr<Driver>>(const DriverOptions&)>;

}  // namespace atrest::driver
