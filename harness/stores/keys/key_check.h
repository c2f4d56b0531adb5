// Which of the given keys opens how much, and in which reading: a key file with a line end opens
// nothing, and what people mean is the key without it (harness/stores/keys).
// Errors: those of inspect::Inspect. Threads: none shared.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/stores/keys/given_key.h"
#include "harness/stores/keys/store_summary.h"

namespace atrest::diagnosis {

struct KeyFinding {
  std::string source;  // keys::GivenKey
  bool is_empty = false;
  uint64_t opens = 0;   // sealed records, with its exact bytes
  std::string reading;  // another reading that opens more, "without its line end"; "" if none does
  uint64_t reading_opens = 0;
  stores::Secret best;  // the key in the reading that opens most

  uint64_t best_opens() const { return reading.empty() ? opens : reading_opens; }
};

// SUMMARY was made with KEYS. Other readings are tried where the keys leave something closed.
Result<std::vector<KeyFinding>> CheckKeys(env::FileSystem& files, const std::string& directory,
                                          const std::vector<keys::GivenKey>& keys,
                                          const StoreSummary& summary,
                                          const inspect::InspectOptions& options);

// The finding that opens most, the first of equals; null if there is none.
const KeyFinding* BestOf(const std::vector<KeyFinding>& findings);

}  // namespace atrest::diagnosis
