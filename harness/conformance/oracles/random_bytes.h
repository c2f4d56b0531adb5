// Tells which parts of a server's answers may differ between two runs of the same scenario. These
// are nonces, ciphertexts and the checksums of records. Everything else is compared exactly.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"

namespace atrest::judge {

class RandomBytes {
 public:
  // Learns the payloads that a step publishes or forges.
  void Follow(const scenario::Action& action);

  // Whether two correct servers could have delivered these for the same message.
  bool IsSamePayload(const std::string& of_reference, const std::string& of_target) const;

 private:
  bool MayBeEnvelope(const std::string& payload) const;

  std::set<std::string> published_;
  std::set<size_t> envelope_sizes_;
  std::vector<std::string> forged_;  // Each is repeated until it fills a record's data.
  bool is_tampered_ = false;
};

// Returns an error's text without the values of checksums, which cover times and nonces.
std::string WithoutChecksums(std::string text);

}  // namespace atrest::judge
