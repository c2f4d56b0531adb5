// Generates long, mixed histories of a JetStream server: what applications do to streams, buckets,
// object stores, consumers and MQTT sessions, interleaved with what operators do to the server.
// A history is a valid scenario, and a function of the seed and the options on every machine. Apart
// from the feature kRefusals, its steps are meant to succeed: it deletes messages that exist and
// acknowledges messages that were fetched. Its payloads differ from each other and can be found by
// a search for plaintext, except where the protocol requires an empty one. Most streams have blocks
// of 32,000 bytes, so that blocks are closed, compacted, compressed and removed. A history ends by
// reading every stream and stopping the server.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "harness/conformance/cases/random/jetstream/features.h"
#include "harness/scenario/scenario.h"

namespace atrest::generate {

inline constexpr uint64_t kHistoryMessagesMax = 200'000;

struct HistoryOptions {
  size_t steps = 100;     // The history has at least this many, and a few more to read at the end.
  uint64_t messages = 0;  // About this many are published; 0 means five for each step.
  Features features = AllFeatures();  // Those that the servers lack are ignored.
  // Swarm testing: each history uses a random subset of the features. Features that suppress each
  // other, such as purges and long streams, are then also tested apart.
  bool swarm = true;
  bool cluster = false;  // Three nodes, and a spare one if the history changes the topology.
  // If false, the history avoids what is known to make `server` lose data, such as a key change
  // while a consumer exists, so that a known defect does not hide unknown ones.
  bool known_defects = false;
  // The same for what is known to leave plaintext or erased messages on disk, but loses nothing.
  bool known_leaks = false;
  Release server = kNewestRelease;
  std::optional<Release> older_server = {};  // Upgrades need it.
  // It is written for one server, but will run with replicas, whose known defects it must avoid.
  bool will_be_replicated = false;
  // The history leaves out most kinds of step, and repeats a few on one stream with values around
  // the server's thresholds (thresholds.h). It needs the feature kUpdates to get many blocks.
  bool extremes = false;
  // These two are set only by a history that shares its server (shared_history.h).
  std::string owner = {};
  bool can_overlap = false;
};

// These features take long or need a spare node, so not every user of histories can afford them.
inline constexpr Feature kCostlyFeatures[] = {Feature::kFullBlocks, Feature::kTopology,
                                              Feature::kIdleTime};

// The features that histories with these options can use.
Features UsableFeatures(const HistoryOptions& options);

// The scenario is judged by the model and cites the requirement J-kept.
scenario::Scenario GenerateHistory(uint64_t seed, const HistoryOptions& options);

}  // namespace atrest::generate
