// Guesses the lost configurations of an account's streams from their messages. A guess never
// deletes a message, and its subjects overlap neither another guess nor a stream that still has its
// configuration. The length of the lost file, which is often known, can only refute a guess.
// Memory: bounded for each stream, however many subjects it has.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/jetstream/config_check.h"
#include "harness/stores/store.h"
#include "harness/tools/rescue/jetstream/configuration.h"

namespace atrest::rescue {

// What is known of a stream without its configuration.
struct KnownOfStream {
  std::string name;
  // These match the subjects of its messages. Where those are many, they end with a wildcard.
  std::vector<std::string> subjects = {};
  uint64_t most_of_subject = 0;  // No subject has more messages. Set only for a key-value bucket.
  int64_t first_ns = 0;          // The time of its first message.
  uint64_t length = 0;           // Of the lost JSON; 0 if unknown.
  bool has_sourced_messages = false;
};

// Collects what the messages of a stream reveal.
class MessageCensus {
 public:
  explicit MessageCensus(const std::string& stream);

  void Add(const stores::FoundMessage& message);
  KnownOfStream Known() const;

 private:
  KnownOfStream known_;
  std::set<std::string> subjects_;
  size_t depth_;  // Longer subjects are cut to this many tokens and a wildcard.
  // Messages by a hash of their subject. Subjects that share a counter only make it too high.
  std::vector<uint32_t> counters_;
};

// Returns a guess for each of STREAMS. CLAIMS has the subjects of the account's other streams.
std::vector<NewConfiguration> GuessConfigurations(const std::vector<KnownOfStream>& streams,
                                                  stores::jetstream::SubjectClaims claims);

}  // namespace atrest::rescue
