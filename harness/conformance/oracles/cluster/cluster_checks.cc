#include "harness/conformance/oracles/cluster/cluster_checks.h"

#include "harness/conformance/oracles/cluster/acked_check.h"
#include "harness/conformance/oracles/cluster/finding_watch.h"
#include "harness/conformance/oracles/cluster/forgotten_check.h"
#include "harness/conformance/oracles/cluster/leak_check.h"
#include "harness/conformance/oracles/cluster/log_check.h"
#include "harness/conformance/oracles/cluster/outcome_check.h"
#include "harness/conformance/oracles/cluster/own_key_check.h"
#include "harness/conformance/oracles/cluster/reuse_check.h"
#include "harness/conformance/oracles/cluster/run_checkers.h"
#include "harness/conformance/oracles/cluster/snapshot_check.h"
#include "harness/conformance/oracles/cluster/stored_check.h"

namespace atrest::cluster {

struct ClusterChecks::Parts {
  ClusterView view;
  ForgottenCheck forgotten{view};
  AckedCheck acked{view};
  StoredCheck stored{view};
  LogCheck logs{view};
  LeakCheck leak{view};
  ReuseCheck reuse{view};
  OwnKeyCheck own_key{view};
  SnapshotCheck snapshots{view};
  OutcomeCheck outcome{view};
  FindingWatch findings{view};
  std::unique_ptr<Checker> leader = MakeLeaderChecker();
  std::unique_ptr<Checker> applied = MakeAppliedChecker();
  std::unique_ptr<Checker> delivery = MakeDeliveryChecker();
  std::unique_ptr<Checker> read_back = MakeReadBackChecker();
};

ClusterChecks::ClusterChecks()
    : parts_(std::make_unique<Parts>()), all_{&parts_->forgotten,     &parts_->acked,
                                              &parts_->stored,        &parts_->logs,
                                              &parts_->leak,          &parts_->reuse,
                                              &parts_->own_key,       &parts_->snapshots,
                                              &parts_->outcome,       &parts_->findings,
                                              parts_->leader.get(),   parts_->applied.get(),
                                              parts_->delivery.get(), parts_->read_back.get()} {}

ClusterChecks::~ClusterChecks() = default;

const std::vector<NamedFinding>& ClusterChecks::findings() const {
  return parts_->findings.findings();
}

}  // namespace atrest::cluster
