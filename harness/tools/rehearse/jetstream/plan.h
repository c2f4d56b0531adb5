// A planned nats-server with JetStream, or a cluster of them: the program, and each node's
// configuration as far as that decides what becomes of the store (config.h). They listen
// on this machine alone, with a password, and reach nobody but each other.
// Errors and threads: as plan.h.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/drivers/process/temporary_folder.h"
#include "harness/drivers/server/server_process.h"
#include "harness/drivers/server/target_file.h"
#include "harness/tools/rehearse/copy_audit.h"
#include "harness/tools/rehearse/jetstream/cluster.h"
#include "harness/tools/rehearse/jetstream/config.h"
#include "harness/tools/rehearse/jetstream/contents.h"
#include "harness/tools/rehearse/jetstream/probes.h"
#include "harness/tools/rehearse/jetstream/sources.h"
#include "harness/tools/rehearse/node_group.h"
#include "harness/tools/rehearse/plan.h"

namespace atrest::rehearse {

class JetstreamPlan : public Plan {
 public:
  struct Node {
    std::string config_file;  // "" for a server without one
    std::string name;         // in a cluster; "" for the one in its configuration
  };
  struct Planned {
    Setup setup;
    std::vector<Node> nodes;           // beside the stores
    std::string password;              // of the clients of the rehearsal
    std::vector<std::string> options;  // the command line that is planned for each node
  };
  static Result<std::unique_ptr<Plan>> Make(Planned planned);

  Result<Contents> Read(const Folders& copies) override;
  std::string server() const override { return server_; }
  std::vector<std::string> Notes() const override;
  analysis::Findings Findings() const override { return findings_; }
  bool CanBeStarted() const override {
    return renamed_.empty() && (is_complete_ || !refused_config_.empty());
  }
  Result<Seen> Start(const Folders& copies, std::optional<size_t> trial, size_t start) override;
  std::vector<Trial> Trials() const override;
  Evidence Look() const override;
  Result<Use> TryUse(const Folders& copies, const std::vector<std::string>& absent,
                     const Copier& copy) override;

 private:
  explicit JetstreamPlan(Planned planned) : planned_(std::move(planned)) {}
  bool is_cluster() const { return configs_.size() > 1; }
  // Whether the store of a single server is planned to run in clustered mode.
  bool joins_cluster() const {
    return !is_cluster() && !configs_.front().planned.ClusteredBy().empty();
  }
  bool HasAnyKey() const;
  Evidence LookAtKeys() const;
  Status Configure(const Node& node);
  // Lets the planned program check the configuration file.
  Status CheckFile(analysis::ServerConfig& planned);
  Status CheckNodes();
  Status MakeLogins();
  Status Analyze(const Folders& copies);
  void FindTrials();
  Result<Contents> ReadNodes(NodeGroup& nodes, const Unsettled& unsettled) const;
  Result<NodeGroup> StartNodes(const Folders& copies, std::optional<size_t> trial);
  Unsettled Settle(NodeGroup& nodes) const;
  void AwaitCopying(NodeGroup& nodes, size_t start, analysis::Findings& findings);
  // What clients would get if each node led: SERVED, with the messages that its files have.
  Status AddReplicas(const Folders& copies, const Contents& served, Seen& seen) const;
  // Starts the server as planned, lets CLIENTS use it, and ends it. Returns false, and adds a
  // finding to USE, if it has not served them.
  Result<bool> Serve(const Folders& copies, const std::function<Status(NodeGroup&)>& clients,
                     Use& use);
  // Publishes at the very first start on a new copy, and restarts the server, without reading.
  Status TryUnreadCopy(const Copier& copy, const ProbeSetup& setup, Use& use);

  const Planned planned_;
  std::string server_;
  std::string refused_config_;  // why the program refuses its configuration; "" if it does not
  bool is_complete_ = true;  // False if a configuration needs a value that is not available here.
  driver::TargetFile target_;
  driver::TemporaryFolder scratch_;
  std::vector<JetstreamConfig> configs_;    // of each node
  std::vector<std::string> planned_names_;  // the server names that the plan itself states
  std::vector<std::string> renamed_;        // those of them that the cluster does not have
  analysis::Findings findings_;
  stores::NamedKeys keys_;  // the planned ones, and those given
  JetstreamStored stored_;
  CopyingStreams copying_;
  std::set<std::string> silent_sources_;   // Those that did not resume at the previous start.
  std::optional<CopyAudit> audit_;         // It is empty if no key is planned.
  std::vector<EncryptionConfig> present_;  // of each node's store, as far as the keys tell
  Logins logins_;
  int patience_ = 1;
  std::vector<Trial> trials_;
  std::vector<std::vector<EncryptionConfig>> tried_;  // beside them, for each node
};

}  // namespace atrest::rehearse
