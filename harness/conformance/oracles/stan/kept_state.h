// The model of what a NATS Streaming server or cluster must keep: messages, durable subscriptions
// with their positions, and the deletion of channels. Unlike the model of the documentation, it
// follows nodes with different keys, and speaks in every suite, but only of harm: a loss, wrong
// data, plaintext, or a store that its right key no longer opens.
// harness/conformance/oracles/README.md says where it stops judging.
// Ownership: the scenario and the target are borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/model/listed_answer.h"
#include "harness/conformance/oracles/stan/durable_ledger.h"
#include "harness/conformance/oracles/stan/node_keys.h"
#include "harness/drivers/server/driver.h"

namespace atrest::judge {

// Why a server may rightly answer otherwise than 0.25.6. It is known even where nothing is judged.
struct Latitude {
  bool is_damaged = false;      // The scenario has tampered with the files.
  bool has_unreadable = false;  // A key mistake, a crash or a payload has left what 0.25.6 rejects.
  bool may_refuse_start = false;    // These two are about the latest start.
  bool must_start = false;          // The store has data, and has opened with these settings.
  bool has_refused_client = false;  // It has declined a request while it had a wrong key.
};

class KeptState {
 public:
  KeptState(const scenario::Scenario& scenario, driver::Driver& target);

  // A node then owes all plaintext under its first key, although the documentation asks for less.
  void OwePlaintext() { owes_plaintext_ = true; }
  void Adopt(const scenario::KnownStore& store);
  // Takes every step that was completed. What is `listed` is no harm.
  void Observe(size_t index, const scenario::Step& step,
               const std::vector<verdict::Observation>& seen,
               oracle::ListedAnswer listed = oracle::ListedAnswer::kNone);

  // The first harm. What follows may be its consequence, and is not reported.
  const std::optional<verdict::Finding>& harm() const { return harm_; }
  // Whether channels could have been deleted for inactivity, but none was seen to be.
  bool MissedDeletion() const;
  bool is_following() const { return !is_silent_; }
  const Latitude& latitude() const { return latitude_; }
  const NodeKeys& nodes() const { return nodes_; }
  bool WasPublished(const std::string& channel, uint64_t sequence,
                    const std::string& payload) const;
  // Whether a later start has had a new key or cipher, to which a server may convert its store.
  bool MayBeConverted(const std::string& channel, uint64_t sequence) const;
  // The channel of a `read` or a `receive`.
  std::string ChannelOf(const scenario::Action& action) const;
  bool IsDurable(const std::string& subscription) const { return durable_.contains(subscription); }

 private:
  struct Message {
    std::string payload;
    std::vector<std::optional<KeyId>> keys;  // For each node that has stored it.
    bool is_owed = true;
    size_t changes = 0;  // The value of `changes_` when it was stored.
  };
  struct Channel {
    std::map<uint64_t, Message> messages;
    bool has_unknown_end = false;  // A publish has failed, so later sequences are unknown.
    bool may_be_deleted = false;
    bool was_deleted = false;

    uint64_t last() const { return messages.empty() ? 0 : messages.rbegin()->first; }
  };

  // These follow the history (kept_state.cc).
  void Follow(const scenario::Step& step, const std::vector<verdict::Observation>& seen);
  void Start(const scenario::Settings& settings, const verdict::Observation& seen);
  bool MayRefuse(const NodeKey& node) const;
  void NoteCause(const NodeKey& before, const NodeKey& after);
  void End(const std::string& name, bool is_orderly);
  void Tamper(const scenario::Action& action, const std::string& name);
  void CatchUp();
  void NoteWrite(NodeKey& node) const;
  void NoteWrite();
  std::string SnapshotsOf(const NodeKey& node) const;
  bool FindNewSnapshot();
  void ApplyLimits(Channel& channel) const;
  void Publish(const scenario::Publish& publish, const verdict::Published& published);
  void Act(const scenario::ClientStep& step, const verdict::Outcome& outcome);
  void Subscribe(const scenario::Subscribe& request, const std::string& error);

  // These judge (kept_state_checks.cc).
  bool MustServe() const { return nodes_.HasMajority() && !nodes_.RunsWithWrongKey(); }
  static bool LooksEncrypted(const std::string& payload);
  bool CanRead(const NodeKey& node, const Message& message) const;
  Owed DutyFor(const Channel& channel, uint64_t sequence) const;
  verdict::Impact WithCause(verdict::Impact missing) const;
  void CheckServed(const std::string& request, const std::string& error);
  void CheckDeliveries(const std::string& name, const verdict::Read& seen);
  void CheckRead(const scenario::Read& read, const verdict::Read& seen);
  void CheckReceived(const std::string& subscription, const verdict::Read& seen);
  void CheckFiles(const NodeKey& node, const verdict::Disk& disk);
  void ReportLoss(const char* symptom, const std::string& text, const verdict::Impact& impact,
                  const std::string& evidence = "");
  void ReportExposure(verdict::Oracle oracle, const char* requirement, const std::string& text);

  const scenario::Scenario& scenario_;
  driver::Driver& target_;
  const scenario::Observables observables_;
  const bool has_raft_log_;  // It is a cluster in the format of NATS Streaming.
  NodeKeys nodes_;
  DurableLedger durables_;
  std::map<std::string, Channel> channels_;
  std::map<std::string, std::string> subscribed_to_;
  std::set<std::string> durable_;  // Both are by the scenario's names for its subscriptions.
  // For each durable name, whether all nodes have had a key whenever they could store it.
  std::map<std::string, bool> is_secret_name_;
  std::set<std::string> snapshot_paths_;  // Those of all nodes, after the previous step.
  size_t changes_ = 0;  // The starts with a key, and with another key or cipher than before.
  uint64_t max_messages_ = 0;
  bool deletes_channels_ = false;
  bool owes_plaintext_ = false;
  bool has_lookalike_ = false;  // A plaintext payload begins like a ciphertext.
  bool was_killed_ = false;     // Since all nodes were last down.
  bool is_silent_ = false;
  const char* cause_;  // The requirement that a loss violates, after the latest change of settings.
  std::vector<scenario::Settings> accepted_;  // Those of the starts that have succeeded.
  std::string leader_;  // It is known only from an election to the next start or end.
  size_t step_ = 0;
  Latitude latitude_;
  std::optional<verdict::Finding> harm_;
};

}  // namespace atrest::judge
