// What the checkers of this folder have in common: they look at one ClusterView, are told of what
// is new in it, and say each violation once.
// Ownership: the view is borrowed.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/execute/checker.h"
#include "harness/conformance/oracles/cluster/cluster_view.h"
#include "harness/conformance/oracles/cluster/documented_outcomes.h"

namespace atrest::cluster {

class SharedCheck : public Checker, protected Observer {
 public:
  SharedCheck(const SharedCheck&) = delete;
  SharedCheck& operator=(const SharedCheck&) = delete;

  const char* name() const override { return name_; }
  // Takes in what is new, and judges nothing that needs a node to be down or all to be quiet.
  void OnLook(const History& history, size_t node, std::vector<Violation>& found) override;
  void OnNodeDown(const History& history, size_t node, std::vector<Violation>& found) override;
  void AtRest(const History& history, std::vector<Violation>& found) override;

 protected:
  SharedCheck(const char* name, ClusterView& view) : name_(name), view_(view) { view.Add(this); }

  // After NODE's files were read; after all were, and all is quiet.
  virtual void JudgeNode(const History&, size_t /*node*/) {}
  virtual void JudgeRest(const History&) {}

  // NODE: its number, or kCluster.
  static constexpr size_t kCluster = SIZE_MAX;
  void Say(size_t node, const char* requirement, std::string text,
           Nature nature = Nature::kAsRequired);
  const Leeway& LeewayNow(size_t node) const { return view_.LeewayNow(node); }
  // Whether NODE has a snapshot and not, or not all of, what it stands for: nobody could give it
  // that so far (cluster.md 3j).
  bool IsInstalling(size_t node) const;
  std::string NameOf(size_t node) const { return "node " + view_.history().nodes[node].id; }

  const char* const name_;
  ClusterView& view_;

 private:
  void HandOver(std::vector<Violation>& found);

  uint64_t round_ = 0;
  std::vector<Violation> pending_;
  std::set<std::string> said_;
};

}  // namespace atrest::cluster
