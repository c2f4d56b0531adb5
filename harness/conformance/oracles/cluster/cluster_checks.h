// All checkers of a cluster for one run, simulated or of real servers. Whoever runs the cluster
// writes its History and calls each of all() as checker.h says:
//
//   cluster::ClusterChecks checks;
//   sim::Simulation(options, checks.all(), nullptr).Run();
//   for (const cluster::NamedFinding& finding : checks.findings()) ...
//
// Of the nodes' files, which are read once for all, and only where they changed:
// forgotten     a channel is forgotten only by what files say         forgotten_check.h
// acked         no acknowledged message is lost                       acked_check.h
// stored        what is stored was sent, and is the same everywhere   stored_check.h
// logs          the decrypted logs of all nodes agree                 log_check.h
// leak          no payload byte in clear                              leak_check.h
// nonce-reuse   no nonce twice under one key                          reuse_check.h
// own-key       every node's files are under its own key              own_key_check.h
// snapshots     snapshots are whole and fit their node                snapshot_check.h
// outcome       nodes end as documented, and for no other reason      outcome_check.h
// Of the history alone (run_checkers.h):
// one-leader    a term has one leader
// applied-alike the same entry at the same index on all nodes
// delivery      what is delivered was published, and comes in order
// read-back     a new subscription gets all that was acknowledged
//
// Where a node had a damaging fault, demands that its documented outcome breaks are not made
// (documented_outcomes.h).
// Ownership: owns the checkers; one object for one run.
// Threads: none shared.
#pragma once

#include <memory>
#include <vector>

#include "harness/conformance/execute/checker.h"
#include "harness/conformance/oracles/cluster/named_finding.h"

namespace atrest::cluster {

class ClusterChecks {
 public:
  ClusterChecks();
  ~ClusterChecks();
  ClusterChecks(const ClusterChecks&) = delete;
  ClusterChecks& operator=(const ClusterChecks&) = delete;

  const std::vector<Checker*>& all() const { return all_; }
  // In the order in which they were found.
  const std::vector<NamedFinding>& findings() const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
  std::vector<Checker*> all_;
};

}  // namespace atrest::cluster
