// One server of a target, alone or a node of a cluster: its starts, its ends, its log, and what an
// interrupt does to it. Knows nothing of clients (wire_clients.h).
// What is asked of a server that an interrupt has ended is answered without it, until Kill or Stop.
// What the harness itself keeps in a running server's store (Place::uncounted) is removed when the
// server has ended, unless other nodes have it, too.
// Ownership: the server, which ends with this.
// Errors: a Status where the harness could not act.
// Threads: one, which lives as long as this (child_process.h).
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/drivers/client/control_channel.h"
#include "harness/drivers/server/server_process.h"
#include "harness/drivers/server/target_file.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::driver {

class Node {
 public:
  // TARGET is borrowed. PLACE: of each start; its seed changes from one to the next.
  Node(const TargetFile& target, Place place, ServerStarter start)
      : target_(target), place_(std::move(place)), start_(std::move(start)) {}
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // Started, or what came instead.
  Result<verdict::Observation> Start(const scenario::Settings& settings,
                                     const std::map<std::string, std::string>& keys);
  // Whether there is a server, which may have ended by itself a moment ago.
  bool runs() const { return server_ != nullptr; }
  // REQUIRES: runs().
  const Server& server() const { return *server_; }
  Server& server() { return *server_; }
  ControlChannel* control() { return control_.get(); }  // null for none
  bool HasEnded(ChildProcess::Duration limit = ChildProcess::Duration(0)) {
    return !server_ || server_->End(limit).has_value();
  }

  // REQUIRES, of both: it was started, and neither stopped nor killed since.
  verdict::Observation Stop();
  verdict::Observation Kill();

  // How it refused to start although it was ready before, as a node of a cluster may; nullopt for
  // one that runs on.
  std::optional<verdict::Observation> RefusedByNow();
  // REQUIRES: runs().
  std::vector<verdict::LogLine> TakeLog();

  // OUTCOME with what was logged; if the server has ended meanwhile, that is the outcome, unless by
  // an interrupt; a STATUS that is not ok leaves it undecided.
  verdict::Observation Seen(verdict::Outcome outcome, const Status& status = Status());
  // Why no outcome counts any more (Server::WhyUncontrolled); "" while they do.
  const std::string& why_uncontrolled() const { return why_uncontrolled_; }
  // What it wrote since the last call, as it is.
  std::string TakeOutput() { return std::exchange(output_, {}); }

  // Armed at once, or from the next start on. It is kUnsupported if the server is out of reach.
  Status Interrupt(const scenario::Interrupt& interrupt);
  bool InterruptCame() const {
    return disk_is_full_ || WasInterrupted() || (server_ && server_->WasInterrupted());
  }
  // Whether the interrupt has killed this run's server or has failed one of its writes.
  bool InterruptHadEffect() const {
    return WasInterrupted() || has_failed_write_ ||
           (server_ && (server_->WasInterrupted() || server_->HasFailedWrite()));
  }
  // Whether this run's server is gone by an interrupt.
  bool WasInterrupted() const { return !why_gone_.empty(); }
  // Whether this run's disk is to be full.
  bool disk_is_full() const { return disk_is_full_; }

  // Later starts use this database.
  void UseDatabase(std::string data_source) { place_.data_source = std::move(data_source); }
  // In a run in which the database has been away, the server may end by itself.
  void set_has_lost_database(bool has_lost) { has_lost_database_ = has_lost; }
  bool has_lost_database() const { return has_lost_database_; }

  // The file system calls of every later start are recorded in CALLS, if that is permitted.
  void RecordInto(std::shared_ptr<CallLog> calls, bool is_permitted) {
    if (is_permitted) place_.calls = calls;
    gaps_ = std::move(calls);
  }
  // Has the report list something that could not be observed.
  void NoteUnchecked(const std::string& sentence);

  const std::string& store() const { return place_.store; }
  int patience() const { return place_.patience; }
  // The virtual clock of the next start begins so much later.
  void PassTime(int64_t ns) { place_.now_ns += ns; }

 private:
  verdict::Observation Refused(const ProcessEnd& end);
  // Makes the outcome Undecided if a hook or a wrapper has failed. REQUIRES: runs().
  void CheckControl(verdict::Observation& seen);
  bool StartsOnEmptyStore() const;
  void Forget();
  void NoteWhatIsHidden();
  // Whether the run that ends now was over already.
  bool EndInterruptedRun();

  const TargetFile& target_;
  Place place_;
  ServerStarter start_;
  uint64_t starts_ = 0;
  std::unique_ptr<Server> server_;  // null while stopped, and once interrupted
  std::unique_ptr<ControlChannel> control_;
  std::shared_ptr<CallLog> gaps_;
  std::string output_;    // since it was taken
  std::string why_gone_;  // of an interrupted run's server; "" while it is there
  std::string why_uncontrolled_;
  bool disk_is_full_ = false;
  bool has_failed_write_ = false;  // Of a server that is gone, since the last interrupt was armed.
  bool has_lost_database_ = false;
};

}  // namespace atrest::driver
