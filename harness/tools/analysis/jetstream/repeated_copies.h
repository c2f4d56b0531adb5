// Finds the messages that a sourcing stream copies a second time after a start. A server resumes a
// source after the last message that the stream still has from it, so it copies the later ones
// again if the stream has removed them. From 2.15 on, sources.db remembers these too.
// Ownership: everything is borrowed. Threads: ForgetfulSourcesOf is pure; the class belongs to one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <vector>

#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/stores/jetstream/origins.h"
#include "harness/stores/jetstream/recovery.h"
#include "harness/tools/analysis/finding.h"

namespace atrest::analysis::jetstream {

// The end of a sentence of advice.
inline constexpr char kHowToDeleteRepeats[] =
    "save the sourcing stream with `atrest export`, and delete only those messages whose "
    "Nats-Stream-Source header shows that they were copied before. New messages lie among them, "
    "and a deleted one is not copied again.";

// A source whose last copied messages the stream has, or may have, removed.
struct ForgetfulSource {
  stores::jetstream::Origin origin = {};  // Its position is that at which 2.15 resumes.
  // Sequences of the origin, or 0: that of the last message that the stream still has from it, and
  // that of the last one that the files show to be copied.
  uint64_t held = 0;
  uint64_t copied = 0;
  // Set if later messages of the stream have left no record: the time of its last message.
  std::optional<int64_t> untraced_until_ns = {};
  bool is_only_input = false;    // The stream has no subjects and no other source.
  bool is_saved = false;         // sources.db is current.
  bool resumes_by_time = false;  // If it has neither a position nor a start sequence.
  bool is_in_cluster = false;
  uint64_t last = 0;  // The last sequence of the sourcing stream.
};

// RECOVERY is that of the latest release.
std::vector<ForgetfulSource> ForgetfulSourcesOf(const stores::jetstream::StreamBlocks& blocks,
                                                const stores::jetstream::StreamScan& scan,
                                                const stores::jetstream::Recovery& recovery);

class RepeatedCopies {
 public:
  RepeatedCopies(const stores::StoreToRead& store, const stores::jetstream::ClusterNodes& nodes,
                 int64_t now_ns)
      : store_(store), nodes_(nodes), now_ns_(now_ns) {}

  // Adds a finding if RELEASE copies messages of SOURCE into the stream in FOLDER again. ORIGIN is
  // null if the store lacks it.
  void Add(const stores::jetstream::StreamFolder& folder, const ForgetfulSource& source,
           const stores::jetstream::StreamFolder* origin, const release::Release& release,
           Findings& findings);

 private:
  struct Repeats {
    uint64_t count = 0;
    bool is_certain = false;
  };

  // Counts the messages of ORIGIN from the sequence FROM on that SOURCE seems to have copied.
  Repeats Count(const ForgetfulSource& source, const stores::jetstream::StreamFolder& origin,
                uint64_t from);

  const stores::StoreToRead& store_;
  const stores::jetstream::ClusterNodes& nodes_;
  const int64_t now_ns_;
  std::map<std::tuple<const ForgetfulSource*, uint64_t>, Repeats> counted_;
  // The origin that was read last, which many streams may share.
  const stores::jetstream::StreamFolder* read_ = nullptr;
  stores::jetstream::StreamFiles files_;
  stores::jetstream::StreamScan scan_;
  stores::jetstream::Sequences served_;
};

}  // namespace atrest::analysis::jetstream
