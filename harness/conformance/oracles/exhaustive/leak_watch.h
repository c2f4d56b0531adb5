// Gives the search for plaintext (oracles/disk/clear_watch.h) the keys and the payloads of a store
// of short histories, and tells which of them it has found in the files or in the server's output.
// Ownership: all that is given is borrowed.
// Errors: a Status if the files cannot be read.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/conformance/cases/exhaustive/exhaustive_tests.h"
#include "harness/conformance/cases/exhaustive/histories.h"
#include "harness/conformance/oracles/disk_tree.h"
#include "harness/scenario/verdict/finding.h"

namespace atrest::enumeration {

// A payload or a key that a file or the output holds in plaintext.
struct Leak {
  std::string history;  // Its name. It is empty for a key, which belongs to all histories.
  bool is_from_before;  // It was published before the change.
  std::string file;
  uint64_t offset;
  bool is_encoded;

  bool is_key() const { return history.empty(); }
  bool is_in_output() const { return file == judge::DiskTree::kOutput; }
};

class LeakWatch {
 public:
  LeakWatch(std::span<const ShortHistory> histories, const Course& course,
            const scenario::Scenario& scenario, driver::Driver& server);

  // The next look also searches the log and the output of this observation.
  void AddOutput(const verdict::Observation& seen) { tree_->AddOutput(seen); }

  // Each file has at most one leak of each history from before the change, and one from after it.
  // In a course without any key, all payloads count, which makes it the control of the search.
  Result<std::vector<Leak>> Look();

 private:
  std::span<const ShortHistory> histories_;
  const Course& course_;
  const std::map<std::string, std::string>& keys_;
  const bool converts_;  // NATS Streaming never converts its old messages, but JetStream does.
  driver::Driver& server_;
  std::optional<judge::DiskTree> tree_;  // Each look gets a new one.
};

// `is_at_end` says whether the leak was seen at the last stop of the exhaustive test.
verdict::Finding FindingOf(const Leak& leak, const ExhaustiveTest& test, bool is_at_end);

}  // namespace atrest::enumeration
