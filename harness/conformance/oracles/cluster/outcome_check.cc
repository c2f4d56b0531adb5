#include "harness/conformance/oracles/cluster/outcome_check.h"

#include <algorithm>
#include <string_view>

#include "harness/conformance/oracles/cluster/snapshot_check.h"

namespace atrest::cluster {
namespace {

constexpr char kRequirement[] = "K-node-start";
constexpr char kHeals[] = "K-cluster-heals";

// Why RECORD cannot be read with KEY; "" if it can.
std::string Unreadable(const LogRecord& record, KeyId key) {
  if (record.seal == nullptr) return "";
  if (record.is_sealed() && record.seal->keys[0] == key) return "";
  return stores::CipherOf(record.seal->code) == std::string("CHACHA")
             ? "chacha20poly1305: message authentication failed"
             : "cipher: message authentication failed";
}

// The messages before the one that it applies are missing, and the leader did not give them.
bool AskedInVain(const std::string& text) {
  return text.starts_with("panic: failed to store replicated message ") &&
         (text.ends_with(": nats: timeout") ||
          text.ends_with(": nats: no responders available for request"));
}

uint64_t CoveredBy(const NodeView& view) {
  const SnapshotNow* newest = NewestSnapshot(view);
  return newest != nullptr ? newest->meta->index : 0;
}

// The first entry behind the newest snapshot that existed before start BEFORE and cannot be read.
const LogRecord* FirstUnreadable(const NodeView& view, KeyId key, size_t before) {
  for (auto at = view.log.upper_bound(CoveredBy(view)); at != view.log.end(); ++at) {
    const LogRecord& record = at->second;
    if (record.starts.last < before && !Unreadable(record, key).empty()) return &record;
  }
  return nullptr;
}

}  // namespace

std::optional<StartEnd> PredictStart(const NodeView& view, const NodeSettings& settings,
                                     KeyId key) {
  if (view.log.empty()) {
    const bool is_new = view.snapshots.empty() && !view.has_votes;
    if (!is_new || !view.has_server_record) return std::nullopt;
    return StartEnd{1, "streaming state was recovered but cluster log path"};
  }
  if (!SealsLog(settings)) return std::nullopt;
  const LogRecord& last = view.log.rbegin()->second;
  const std::string why_last = Unreadable(last, key);
  if (!why_last.empty()) {
    return StartEnd{
        1, "failed to get last log at index " + std::to_string(last.index) + ": " + why_last};
  }
  const LogRecord* first = FirstUnreadable(view, key, SIZE_MAX);
  if (first == nullptr) return std::nullopt;
  return StartEnd{2, Unreadable(*first, key)};
}

bool OutcomeCheck::IsDocumentedEnd(const NodeHistory& node, size_t number) {
  const std::string& text = *node.exit_text;
  if (LeewayNow(number).starts_end && IsEndOfDamage(node.exit_code, text)) return true;
  if (node.exit_code == 2) return LeewayNow(number).gaps_stored && AskedInVain(text);
  if (node.exit_code != 1) return false;
  // Nobody led who could have given it the messages of a snapshot (3j); it may start again.
  if (text.ends_with("unable to restore messages, aborting")) return true;
  // Nobody led for as long as it asked to be let in (3j).
  const bool names_peers = node.starts.back().settings.names_peers;
  if (!names_peers && text.starts_with("failed to join Raft group ")) return true;
  // The real server does not start either where it was ended between making a file and writing its
  // version; the cure is to wipe the node (3d).
  return text.find("unable to verify file version") != std::string::npos &&
         view_.node(number).has_begun_file;
}

void OutcomeCheck::JudgeEnd(const NodeHistory& node, size_t number) {
  const NodeSettings& settings = node.starts.back().settings;
  const std::string& text = *node.exit_text;
  const auto expected = PredictStart(view_.node(number), settings, view_.keys().Add(settings.key));
  if (!expected) {
    if (IsDocumentedEnd(node, number)) return;
    Say(number, kRequirement, "the node ended by itself: " + text);
    return;
  }
  if (node.exit_code == expected->exit_code && text.find(expected->text) != std::string::npos) {
    return;
  }
  // The store is opened before the log.
  const bool is_of_store = node.exit_code == 1 && text.starts_with("unable to recover ");
  if (LeewayNow(number).starts_end && is_of_store) return;
  Say(number, kRequirement,
      "exit " + std::to_string(node.exit_code) + ", " + text + "; its files call for exit " +
          std::to_string(expected->exit_code) + ", " + expected->text);
}

// The node took part although an entry that it has had to read at its start does not open.
void OutcomeCheck::JudgeStarted(const NodeHistory& node, size_t number) {
  const NodeStart& start = node.starts.back();
  if (start.counted.event == UINT64_MAX || !SealsLog(start.settings)) return;
  const LogRecord* unreadable = FirstUnreadable(
      view_.node(number), view_.keys().Add(start.settings.key), node.starts.size() - 1);
  if (unreadable == nullptr) return;
  Say(number, kRequirement,
      "the node took part, although entry " + std::to_string(unreadable->index) +
          " does not open under its key");
}

void OutcomeCheck::JudgeNode(const History& history, size_t number) {
  const NodeHistory& node = history.nodes[number];
  for (const NodeDamage& damage : node.damages) {
    if (FindOutcome(damage.fault) == nullptr) {
      Say(number, kRequirement, "the fault " + damage.fault + " has no documented outcome");
    }
  }
  if (node.starts.empty()) return;
  if (node.exit_text) {
    JudgeEnd(node, number);
  } else {
    JudgeStarted(node, number);
  }
}

bool OutcomeCheck::MustEnd(const NodeHistory& node, size_t number) {
  if (!node.exit_text || node.starts.empty()) return false;
  const NodeSettings& settings = node.starts.back().settings;
  return PredictStart(view_.node(number), settings, view_.keys().Add(settings.key)).has_value();
}

void OutcomeCheck::JudgeRest(const History& history) {
  const auto may_wait = [&](size_t node) {
    return LeewayNow(node).restore_fails && history.nodes[node].cannot_restore_ns.has_value();
  };
  for (const size_t node : history.restore_blocked) {
    if (may_wait(node)) continue;
    Say(node, kHeals,
        "the node stays behind, since nobody gives it the messages of its snapshot; no fault of "
        "this run makes them unreadable");
  }
  if (!history.quorum_lost.empty()) JudgeQuorum(history, may_wait);
}

// One is down for a documented reason, or cannot be given its snapshot's messages; others wait for
// a leader to give them theirs, or to let them in.
void OutcomeCheck::JudgeQuorum(const History& history,
                               const std::function<bool(size_t)>& may_wait) {
  bool has_reason = false;
  for (size_t node = 0; node < history.nodes.size(); ++node) {
    const NodeHistory& one = history.nodes[node];
    if (one.is_up && !one.cannot_restore_ns) continue;
    const bool must_end = one.is_damaged() && (LeewayNow(node).starts_end || MustEnd(one, node));
    has_reason = has_reason || must_end || may_wait(node);
    const bool is_outside = !one.starts.empty() && !one.starts.back().settings.names_peers;
    if (must_end || one.cannot_restore_ns || is_outside) continue;
    Say(node, kHeals, "the node is down for no reason, and nobody can be elected for want of it");
  }
  if (has_reason) return;
  Say(kCluster, kHeals, "nobody can be elected, and no fault of this run has that outcome");
}

}  // namespace atrest::cluster
