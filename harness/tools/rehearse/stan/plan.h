// A planned NATS Streaming server, or any program that takes its options (config.h), alone or
// as a cluster (cluster.h). It listens on this machine alone.
// The copies of a cluster are the stores of all nodes, then their Raft logs.
// Errors and threads: as plan.h.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/drivers/process/temporary_folder.h"
#include "harness/drivers/server/server_process.h"
#include "harness/drivers/server/target_file.h"
#include "harness/stores/stan/contents.h"
#include "harness/tools/common/dry_run/forecast.h"
#include "harness/tools/rehearse/copy_audit.h"
#include "harness/tools/rehearse/plan.h"
#include "harness/tools/rehearse/stan/cluster.h"
#include "harness/tools/rehearse/stan/config.h"
#include "harness/tools/rehearse/stan/contents.h"
#include "harness/tools/rehearse/stan/reader.h"

namespace atrest::rehearse {

class StanPlan : public Plan {
 public:
  // For an SQL store, whose copy is named by its data source (sql/database_copy.h).
  struct SqlStore {
    std::string driver;
    uint64_t messages = 0;
    analysis::Findings findings = {};  // Of the original.
    std::optional<stores::ServerInfo> server = {};
  };
  struct Planned {
    Setup setup;
    std::vector<std::vector<std::string>> arguments;  // of each node
    Login login;                                      // Its servers admit no other client.
    // How the first node is started, if it already runs with the planned channel limits.
    std::optional<forecast::Settings> with_same_limits = {};
    std::optional<SqlStore> sql = {};
  };
  static Result<std::unique_ptr<Plan>> Make(Planned planned);

  Result<Contents> Read(const Folders& copies) override;
  std::string server() const override { return server_; }
  std::vector<std::string> Notes() const override;
  analysis::Findings Findings() const override { return findings_; }
  Result<Seen> Start(const Folders& copies, std::optional<size_t> trial, size_t start) override;
  std::vector<Trial> Trials() const override { return trials_; }
  Evidence Look() const override;
  Result<Use> TryUse(const Folders& copies, const std::vector<std::string>& absent,
                     const Copier& copy) override;

 private:
  // A start with other settings than the planned ones.
  struct Variant {
    StanConfig config;
    std::optional<std::string> key;  // in place of the planned one
    bool is_clear = false;           // no key at all
  };

  explicit StanPlan(Planned planned) : planned_(std::move(planned)) {}
  using Variants = std::vector<Variant>;  // for each node
  struct Running {
    std::unique_ptr<driver::Server> nats;  // between the nodes of a cluster
    NodeGroup nodes;
    std::vector<uint16_t> monitoring;  // ports, of the nodes of a cluster

    uint16_t port() const { return nats ? nats->port() : nodes.port(); }
  };

  bool HasAnyKey() const;
  Variants AsPlanned() const;
  void FindTrials();
  // The rehearsal server runs without TLS, logins and partitioning, so the reference judges these.
  void CheckAccess(const Folders& copies);
  Result<Running> StartNodes(const Folders& copies, const Variants& variants);
  Result<std::unique_ptr<driver::Server>> StartServer(const std::string& store,
                                                      const Variant& variant,
                                                      std::vector<std::string> arguments);
  // What clients get where this node serves them.
  Result<Contents> ReadNode(Running& running, size_t node) const;
  // Starts the server as planned, lets CLIENTS use it, and ends it. Returns false, and adds a
  // finding to USE, if it has not served them.
  Result<bool> Serve(const Folders& copies, const std::function<Status(const StanServer&)>& clients,
                     Use& use);

  const Planned planned_;
  std::string server_;
  driver::TemporaryFolder scratch_;
  std::vector<StanConfig> configs_;  // of each node
  std::optional<StanCluster> cluster_;
  driver::TargetFile nats_target_;
  driver::TargetFile target_;
  stores::NamedKeys keys_;  // the planned one, and those given
  StanStored stored_;
  std::optional<CopyAudit> audit_;  // It is empty if no key is planned.
  analysis::Findings findings_;
  std::set<std::string> access_notes_;
  Status durables_read_;           // of a cluster
  bool is_beyond_limits_ = false;  // A start has served a channel without its oldest message.
  int patience_ = 1;
  std::vector<Trial> trials_;
  std::vector<Variants> variants_;  // beside them
};

}  // namespace atrest::rehearse
