// The oracles that judge a scenario's steps by themselves, each asked about every step: the model,
// the ideal, the disk oracle and the reference. Which of their findings counts is for found.h.
// To them a cluster is one server, which is what its clients see, as long as all its nodes are
// treated alike or are merely absent (scenario/absence.h). Otherwise they are silent, except for
// the model of JetStream and stan/kept_state.h. The disk oracle goes on: it asks of the files of
// all nodes what holds whichever node has written them.
// In a scenario with check_replicas, the replica oracle takes over from the models at that point.
// Ownership: everything given is borrowed.
// Threads: none shared.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/oracles/disk_follower.h"
#include "harness/conformance/oracles/found.h"
#include "harness/conformance/oracles/model/ideal.h"
#include "harness/conformance/oracles/model/listed_answer.h"
#include "harness/conformance/oracles/model/model.h"
#include "harness/conformance/oracles/nodes_follower.h"
#include "harness/conformance/oracles/reference_follower.h"
#include "harness/conformance/oracles/stan/overlap_order.h"

namespace atrest::oracle {
class JetstreamModel;
}  // namespace atrest::oracle

namespace atrest::judge {

class ChannelSurvey;
class KeptState;
class MissingMessages;
class ReplicaOracle;
class StreamSurvey;
class Survey;

class Oracles {
 public:
  // DISK: whether the disk oracle speaks. Without ON_REFERENCE there is nothing to compare with.
  Oracles(const scenario::Scenario& scenario, driver::Driver& target, bool disk,
          OnReference on_reference);
  ~Oracles();

  // See Options::is_users_file in judge.h. Call this before anything else.
  void JudgeAsUsersFile();
  void Adopt(const scenario::KnownStore& store);
  void Before(const scenario::Step& step);

  // What they have against what step number INDEX showed, the disk oracle's last. An outcome that
  // ends the scenario is for the disk oracle only.
  Result<std::vector<Found>> Observe(size_t index, const scenario::Step& step,
                                     const std::vector<verdict::Observation>& seen, bool is_ending);

  // What the scenario's publishes left, as far as the expectations ask for it.
  const oracle::History& history() const { return model_.history(); }
  std::vector<std::string> Canaries() const { return model_.Canaries(); }
  // Whether a start that was refused just now may have been so for what it found in its files.
  bool FoundReasonToRefuse() const;
  // Whether clients did something that they were silent about.
  bool has_missed() const { return has_missed_; }
  // Whether the model promises nothing about a read of the latest run that has had any.
  bool has_unjudged_read() const { return has_unjudged_read_; }
  // Whether a read of a user's file has lacked messages that may or may not be lost.
  bool has_open_read() const;
  // Why they cannot let the scenario pass; empty if they can.
  std::string WhyUndecided() const;
  // Whether the models are behind, because the order of an overlap is not known yet.
  bool holds_steps() const { return overlaps_.holds_steps(); }
  Survey& survey();
  // Null for JetStream.
  const KeptState* kept() const { return kept_.get(); }
  // Null unless the scenario is of JetStream.
  const StreamSurvey* streams() const { return streams_.get(); }
  // Whether the models have stopped following at least one stream, because the nodes are no longer
  // alike.
  bool is_lost() const { return is_lost_ || has_damaged_node_; }

 private:
  void NoteRead(const scenario::Action& action, const verdict::Observation& seen);
  void AskReplicas(size_t index, const scenario::Step& step,
                   const std::vector<verdict::Observation>& seen, std::vector<Found>& found);
  void AskJetstream(size_t index, const scenario::Action& action, const verdict::Observation& seen,
                    const std::string& node, std::vector<Found>& found);
  Status AskClients(size_t index, const scenario::Action& action, const verdict::Observation& seen,
                    std::vector<Found>& found);
  Status AskChannels(size_t index, const scenario::Action& written,
                     const verdict::Observation& seen, std::vector<Found>& found);
  std::vector<oracle::Finding> AskModel(const scenario::Action& action,
                                        const verdict::Observation& seen,
                                        oracle::ListedAnswer listed);
  oracle::ListedAnswer ListedAt(size_t index) const;
  Status AskDisk(size_t index, const scenario::Step& step,
                 const std::vector<verdict::Observation>& seen, std::vector<Found>& found);

  // Of JetStream it is the one that speaks, and those behind it are silent.
  std::unique_ptr<oracle::JetstreamModel> jetstream_;
  std::unique_ptr<StreamSurvey> streams_;    // The steps reach that model through this.
  std::unique_ptr<ChannelSurvey> channels_;  // It is null if `streams_` is not.
  std::unique_ptr<KeptState> kept_;
  oracle::Model model_;
  std::unique_ptr<MissingMessages> missing_;  // Only for a user's file of NATS Streaming.
  bool is_users_file_ = false;
  std::map<size_t, oracle::ListedAnswer> listed_;  // By step, because an overlap delays the models.
  oracle::Ideal ideal_;
  OverlapOrder overlaps_;  // Outside JetStream, the steps reach the models through this.
  std::optional<DiskFollower> disk_;
  std::optional<NodesFollower> nodes_;
  std::optional<ReferenceFollower> reference_;
  bool tampered_ = false;
  std::vector<std::string> damaged_files_;
  bool is_lost_ = false;  // nodes are no longer alike
  bool has_damaged_node_ = false;  // The model of JetStream may still follow the other streams.
  bool has_missed_ = false;
  bool has_read_ = false;  // Since the last start.
  bool has_unjudged_read_ = false;
  // A node seals its log as well, also while it holds no message: what it was started with before
  // is a reason to refuse.
  const bool is_clustered_;
  const bool knows_key_rules_;
  const scenario::Scenario& scenario_;
  std::unique_ptr<ReplicaOracle> replicas_;  // Null unless the scenario needs "node_faults".
  std::vector<scenario::Settings> starts_;  // of a cluster, so far
};

}  // namespace atrest::judge
