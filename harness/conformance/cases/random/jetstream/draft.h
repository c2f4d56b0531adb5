// A history while it is being generated: its steps so far, and what they have left on the server.
// The actions in actions.h extend it.
// Private to harness/conformance/cases/random/jetstream.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <iterator>
#include <list>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/random/jetstream/history.h"
#include "harness/conformance/cases/random/jetstream/stream_state.h"
#include "harness/scenario/jetstream/neutral_options.h"
#include "reference/base/random.h"

namespace atrest::generate::history {

inline constexpr uint64_t kClusterNodes = 3;
inline constexpr int64_t kHourMs = 3'600'000;
// No message is redelivered because of the time that a run takes.
inline constexpr int64_t kAckWaitSeconds = 3600;
// Below 128,000 bytes, a limit makes the server use its smallest blocks.
inline constexpr uint64_t kSmallBlocksLimit = 120'000;

// What MQTT clients have left in one account.
struct MqttState {
  std::map<std::string, uint64_t> sessions;  // The number of messages that wait for each.
  std::set<std::string> retained;            // Topics.
};

// An expression must not draw more than one random number, except in a braced list, because the
// order of evaluation differs between compilers.
struct Draft {
  Draft(uint64_t seed, const HistoryOptions& asked) : options(asked), random(seed) {}

  bool Chance(uint64_t percent) { return random.Below(100) < percent; }
  uint64_t Between(uint64_t least, uint64_t most) { return least + random.Below(most - least + 1); }
  template <typename T>
  T OneOf(std::initializer_list<T> values) {
    return values.begin()[random.Below(values.size())];
  }
  // Returns a random element of a container that is not empty.
  template <typename Container>
  auto& AnyIn(Container& values) {
    return *std::next(values.begin(), static_cast<std::ptrdiff_t>(random.Below(values.size())));
  }

  uint64_t nodes() const { return kClusterNodes + (features.contains(Feature::kTopology) ? 1 : 0); }

  bool is_shared() const { return !options.owner.empty(); }
  // Returns the name, which a shared history prefixes with its own.
  std::string Own(const std::string& name) const {
    return is_shared() ? options.owner + "_" + name : name;
  }

  // The release of the server that runs.
  Release release() const {
    return settings.server ? options.older_server.value_or(kOldestRelease) : options.server;
  }
  bool IsAtLeast(int series) const { return release().minor >= series; }
  // Whether the history uses `feature` and the running server has it.
  bool Has(Feature feature) const {
    return features.contains(feature) && release() >= IntroducedIn(feature);
  }
  bool Uses(Feature feature, uint64_t percent) { return Has(feature) && Chance(percent); }

  void Add(scenario::Action action, const std::string& node = "");
  // Adds a step that acts on `stream`, after a change to its account if that is needed.
  void AddFor(const StreamState& stream, scenario::Action action);
  void Enter(const std::string& other_account);

  // Returns a short text that the history has not used before.
  std::string Text(const std::string& about);
  // Returns payloads that the history has not used before. A size of 0 means short ones.
  std::vector<std::string> Payloads(const std::string& about, uint64_t count, uint64_t size);
  // Returns a random number of messages for a publish, such that the history reaches its total.
  uint64_t Burst();
  // Returns some of the options, of those that the running server has.
  scenario::ServerOptions SomeOf(const std::vector<scenario::NeutralOptions>& offered);

  StreamState* Find(const std::string& in_account, const std::string& name);
  // Whether a mirror or a sourcing stream copies from `stream`.
  bool IsOrigin(const StreamState& stream) const;

  const HistoryOptions options;
  Random random;
  Features features;
  std::vector<scenario::Step> steps;
  std::map<std::string, std::string> keys;
  scenario::Settings settings;  // Of the last start.
  std::vector<std::string> accounts = {scenario::kGlobalAccount};
  std::string account = scenario::kGlobalAccount;  // The one that clients are in.
  std::list<StreamState> streams;
  std::map<std::string, StreamState> backups;
  std::map<std::string, MqttState> mqtt;  // By account.
  std::string payload_prefix;
  uint64_t texts = 0;
  uint64_t payloads = 0;
  uint64_t subjects = 6;  // Of each stream.
  // A timer or a fault may have changed the streams, so no step may wait for a sequence.
  bool is_guessing = false;

  // The other members are for the option `extremes`.
  std::vector<std::vector<uint64_t>> block_layouts;  // The sizes of the records of a block.
  uint64_t extreme_bytes = 0;
  bool stays_plaintext = false;
  bool has_outwaited_cache = false;
};

}  // namespace atrest::generate::history
