#include "harness/conformance/oracles/cluster/shared_check.h"

#include <utility>

#include "harness/conformance/oracles/cluster/snapshot_check.h"

namespace atrest::cluster {
namespace {

// What one checker says in a run: the first says it all, mostly.
constexpr size_t kSaidMax = 40;

}  // namespace

void SharedCheck::OnLook(const History& history, size_t node, std::vector<Violation>& found) {
  view_.UpdateOnce(history, node, round_);
  HandOver(found);
}

void SharedCheck::OnNodeDown(const History& history, size_t node, std::vector<Violation>& found) {
  view_.UpdateOnce(history, node, round_);
  JudgeNode(history, node);
  HandOver(found);
}

void SharedCheck::AtRest(const History& history, std::vector<Violation>& found) {
  view_.UpdateOnce(history, ClusterView::kAll, round_);
  for (size_t node = 0; node < view_.size(); ++node) JudgeNode(history, node);
  JudgeRest(history);
  HandOver(found);
}

void SharedCheck::HandOver(std::vector<Violation>& found) {
  for (Violation& violation : std::exchange(pending_, {})) {
    found.push_back(std::move(violation));
  }
}

bool SharedCheck::IsInstalling(size_t node) const {
  const SnapshotNow* newest = NewestSnapshot(view_.node(node));
  return newest != nullptr && newest->meta->index > view_.history().nodes[node].applied_index;
}

void SharedCheck::Say(size_t node, const char* requirement, std::string text, Nature nature) {
  const std::string id = node == kCluster ? "" : view_.history().nodes[node].id;
  if (said_.size() >= kSaidMax || !said_.insert(id + " " + text).second) return;
  pending_.push_back({name_, id, requirement, std::move(text), nature});
}

}  // namespace atrest::cluster
