// Gives the searches of the disk oracle the keys and the payloads of a store of short histories,
// and tells which history each of their findings concerns. They are the searches of a written
// scenario: in the files, in the output, in each recorded write, and for a reused keystream.
// Ownership: all that is given is borrowed.
// Errors: a Status if the files cannot be read.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/conformance/cases/exhaustive/exhaustive_tests.h"
#include "harness/conformance/cases/exhaustive/histories.h"
#include "harness/conformance/oracles/disk/clear_watch.h"
#include "harness/conformance/oracles/disk/jetstream/block_keystreams.h"
#include "harness/conformance/oracles/disk/keystream_reuse.h"
#include "harness/conformance/oracles/disk_tree.h"
#include "harness/conformance/oracles/recording_follower.h"
#include "harness/scenario/verdict/finding.h"

namespace atrest::enumeration {

// A payload or a key that was written in plaintext, or a keystream that was used twice.
struct Leak {
  std::string history;  // Its name. It is empty if the leak belongs to all histories.
  bool is_from_before;  // It is a payload that was published before the change.
  disktruth::Finding found;

  bool is_in_output() const { return found.file == judge::DiskTree::kOutput; }
};

class LeakWatch {
 public:
  LeakWatch(std::span<const ShortHistory> histories, const Course& course,
            const scenario::Scenario& scenario, driver::Driver& server);

  // The next look also searches the log and the output of this observation.
  void AddOutput(const verdict::Observation& seen) { tree_->AddOutput(seen); }

  // Searches what the step has written and removed again, or has written outside the store. What
  // could not be recorded is added to `gaps`.
  std::vector<Leak> FollowWrites(const scenario::Step& step, const verdict::Observation& seen,
                                 std::set<std::string>& gaps);

  // Each file has at most one leak of each history from before the change, and one from after it.
  // In a course without any key, all payloads count, which makes it the control of the search.
  Result<std::vector<Leak>> Look();
  Result<std::vector<Leak>> LookForReuse();
  // Learns the store that an earlier run has left.
  Status Adopt();

 private:
  using Folders = std::vector<stores::jetstream::StreamFolder>;

  disktruth::ClearWatch NewWatch() const;
  static Leak LeakOfSecret(disktruth::Finding found);
  Result<Folders> FoldersOfStreams(stores::Tree& tree) const;

  std::span<const ShortHistory> histories_;
  const Course& course_;
  const std::map<std::string, std::string>& keys_;
  const bool is_jetstream_;  // NATS Streaming never converts its old messages, but JetStream does.
  const bool knows_blocks_;
  driver::Driver& server_;
  std::optional<judge::DiskTree> tree_;  // Each look gets a new one.
  const disktruth::ClearWatch secrets_ = NewWatch();
  judge::RecordingFollower writes_;
  const stores::NamedKeys named_keys_;
  disktruth::JetstreamKeyFiles key_files_{named_keys_};
  disktruth::BlockKeystreams blocks_;
  disktruth::KeystreamReuse masks_;
};

// Appends a known plaintext to the small payloads of a channel, for the search for keystreams.
void AddKnownPlaintext(scenario::Scenario& scenario);

// `is_at_end` says whether the leak was seen at the last stop of the exhaustive test.
verdict::Finding FindingOf(const Leak& leak, const ExhaustiveTest& test, bool is_at_end);

}  // namespace atrest::enumeration
