// The results of a target's steps, as facts. They are what two targets must agree on if they do not
// share the file format of NATS Streaming: what clients get, and whether the files hold plaintext.
// The log, the wording of errors and all ciphertext are left out.
// Errors: those of the file system.
// Threads: one.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/peer/facts.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::compare {

// There is one for each target, for as long as one case runs.
class ResultFacts {
 public:
  // All payloads of a dense history begin alike, so they need not be kept.
  explicit ResultFacts(bool is_jetstream, bool is_dense = false)
      : is_jetstream_(is_jetstream), is_dense_(is_dense) {}

  // Must be told of each step before it is performed.
  void Follow(const scenario::Action& action);
  Facts Of(const verdict::Observation& seen) const;
  // Says whether a stopped target's files hold a payload that was only ever stored under a key.
  // For a dense history, there is a fact for each stream that has one.
  Result<Facts> OnDisk(env::FileSystem& files, const std::string& directory) const;

 private:
  void NoteSent(const std::string& payload);
  Fact ErrorFact(const char* field, const std::string& error) const;
  std::string PayloadText(const std::string& payload) const;
  Facts OfRead(const verdict::Read& read) const;

  const bool is_jetstream_;
  const bool is_dense_;
  bool is_encrypting_ = false;
  bool has_sequences_ = true;  // Those in the answer to the latest step are compared.
  std::set<std::string> sent_;
  std::set<std::string> secrets_;  // Those that were sent since the last start without a key.
};

}  // namespace atrest::compare
