// Tells in which steps a store with an opaque format may differ from another target, as the section
// "What may differ" of docs/reference/own-formats.md says. There is one object for each case, and
// it must be told of every start and publish that both targets have accepted.
// Ownership: the scenario is borrowed.
// Threads: one.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"

namespace atrest::compare {

// Returns the settings to try in turn while a store lacks one of them: first without the cipher,
// and then with only the store and its encryption.
std::vector<scenario::Settings> FallbacksOf(const scenario::Settings& settings, bool is_jetstream);

class AllowedDifferences {
 public:
  explicit AllowedDifferences(const scenario::Scenario& scenario) : scenario_(scenario) {}

  void NoteStarted(const scenario::Settings& settings);
  void NoteStored(const std::string& channel, const std::string& payload);

  // Whether the key of a start is wrong or missing, so that the start may be refused.
  bool MayRefuse(const scenario::Settings& settings) const;
  // Whether the deliveries of a channel now depend on whether its plaintext was converted.
  bool DependsOnConversion(const std::string& channel) const;
  // Whether a step names a channel that NATS Streaming refuses only because it names a directory
  // after it: the name is too long, or differs from an earlier one only in case.
  bool NamesUnportableChannel(const scenario::Action& action) const;

 private:
  // Returns "" for a start without encryption.
  std::string KeyOf(const scenario::Settings& settings) const;

  const scenario::Scenario& scenario_;
  std::string key_;                       // That of the last start.
  std::set<std::string> accepted_keys_;   // Those of all starts.
  std::set<std::string> message_keys_;    // Those under which messages were stored or converted.
  std::set<std::string> with_plaintext_;  // The channels that got a message without encryption.
  std::set<std::string> with_lookalike_;  // Those where such a message begins like a ciphertext.
};

}  // namespace atrest::compare
