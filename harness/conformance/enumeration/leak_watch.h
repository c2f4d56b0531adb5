// Gives the search for plaintext (judge/disk/clear_watch.h) the payloads of a store of short
// histories, and tells whose payloads it has found.
// Ownership: all that is given is borrowed.
// Errors: a Status if the files cannot be read.
// Threads: one.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "harness/conformance/enumeration/histories.h"
#include "harness/conformance/enumeration/trials.h"
#include "harness/scenario/verdict/finding.h"

namespace atrest::enumeration {

// A payload that a file holds in plaintext.
struct Leak {
  std::string history;  // Its name.
  bool is_from_before;  // It was published before the change.
  std::string file;
  uint64_t offset;
  bool is_encoded;
};

class LeakWatch {
 public:
  // NATS Streaming never converts its old messages, but JetStream does.
  LeakWatch(std::span<const ShortHistory> histories, const Course& course, bool converts,
            driver::Driver& server)
      : histories_(histories), course_(course), converts_(converts), server_(server) {}

  // Each file has at most one leak of each history from before the change, and one from after it.
  // In a course without any key, all payloads count, which makes it the control of the search.
  Result<std::vector<Leak>> Look();

 private:
  std::span<const ShortHistory> histories_;
  const Course& course_;
  const bool converts_;
  driver::Driver& server_;
};

// `is_at_end` says whether the leak was seen at the last stop of the trial.
verdict::Finding FindingOf(const Leak& leak, const Trial& trial, bool is_at_end);

}  // namespace atrest::enumeration
