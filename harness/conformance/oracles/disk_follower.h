// Follows a scenario with the disk oracle (harness/conformance/oracles/disk): tells it what each
// step did, and has it look at the target's files behind every step. Of a target that writes the
// known file format, in a scenario whose publishes are all the harness's own, every byte is judged.
// Of any other target with files, and in any other scenario, only whether a secret stands there in
// clear, up to the step in which the harness itself changes the files, or starts a single node of a
// cluster without encryption. The recorded file system calls of the target are searched for the
// same secrets.
// Ownership: the driver is borrowed.
// Threads: none shared.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/conformance/oracles/derived_keys.h"
#include "harness/conformance/oracles/disk/clear_watch.h"
#include "harness/conformance/oracles/disk/disk_truth.h"
#include "harness/conformance/oracles/disk/keystream_reuse.h"
#include "harness/conformance/oracles/disk_tree.h"
#include "harness/conformance/oracles/jetstream/follower.h"
#include "harness/conformance/oracles/model/finding.h"
#include "harness/conformance/oracles/recording_follower.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/known_store.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "reference/base/status.h"

namespace atrest::judge {

// The requirement that a reused keystream breaks, if the scenario is about that; otherwise empty.
// On a target with its own format, such a scenario is judged by disk/keystream_reuse.h.
std::string KeystreamRequirementOf(const scenario::Scenario& scenario);

class DiskFollower {
 public:
  DiskFollower(const scenario::Scenario& scenario, driver::Driver& driver);

  // Takes the derived keys and the logs of all nodes, before Observe gets the first observation.
  void Prepare(const std::vector<verdict::Observation>& seen);
  // What is wrong on disk after this step, and was not said before.
  Result<std::vector<oracle::Finding>> Observe(const scenario::Step& step,
                                               const verdict::Observation& seen);

  // The nodes begin with a golden cluster, whose encrypted payloads must stay secret.
  void Adopt(const std::vector<scenario::KnownMessage>& messages);

 private:
  Result<disktruth::Findings> Look(const scenario::Step& step, const verdict::Observation& seen);
  RecordingFollower::Secrets SecretsSoFar() const;
  disktruth::Mode ModeOf(const scenario::Settings& settings) const;
  // A start with another polynomial than the first: what it writes has no one format any more.
  bool HasOtherChecksums(const scenario::Action& action) const;
  bool MakesNodesDiffer(const scenario::Step& step) const;
  void FollowOverlap(const scenario::Overlap& step, const verdict::Outcome& outcome);
  void FollowDeliveries(const std::string& channel, const verdict::Observation& seen);
  void Follow(const scenario::Action& action, const verdict::Observation& seen);
  void WatchFor(const scenario::Action& action);
  void WatchFor(const scenario::ClientStep& step);

  const scenario::Scenario& scenario_;
  std::unique_ptr<disktruth::DiskTruth> truth_;   // none where the format is not judged
  std::unique_ptr<disktruth::ClearWatch> watch_;  // none where TRUTH_ judges to the end
  std::unique_ptr<JetstreamFollower> jetstream_;  // in place of the others, for its format
  std::unique_ptr<DiskTree> tree_;                // none where there is neither
  std::map<std::string, std::string> channels_;   // by named subscription
  std::unique_ptr<disktruth::KeystreamReuse> keystreams_;
  RecordingFollower recording_;
  DerivedKeys derived_keys_;
  bool knows_layout_ = true;
  bool is_damaged_ = false;  // Blind damage adds no secret, so the search goes on after it.
  bool is_sql_ = false;
  bool is_encrypting_ = false;  // By the last start.
  bool is_running_ = false;
};

}  // namespace atrest::judge
