// The messages of a slice added up, so that they need not be kept. Sequences and nonces count
// upwards, so they are held as runs: one for each start of the server, however many messages.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "harness/stores/stan/slice_messages.h"

namespace atrest::inspect {

// The numbers FIRST to LAST of one series. Sequences are all of series 0; that of a nonce is its
// cipher and its random part.
struct NumberRun {
  uint64_t series = 0;
  uint64_t first = 0;
  uint64_t last = 0;
};
using NumberRuns = std::vector<NumberRun>;

// Lengthens the last of RUNS where RUN follows it directly.
void AppendRun(NumberRuns& runs, const NumberRun& run);
// The numbers that are in any of RUNS, and those that are in several: sorted, in runs that neither
// touch nor overlap.
NumberRuns UnionOf(NumberRuns runs);
NumberRuns OverlapsOf(NumberRuns runs);
// REQUIRES, of both: SORTED is as UnionOf returns it.
uint64_t CountOf(const NumberRuns& sorted);
bool HasNonceOf(const NumberRuns& sorted, const stores::StoredMessage& message);

NumberRun NonceRun(stores::Cipher cipher, const stores::NonceBytes& nonce);
// Whether SORTED, as UnionOf returns it, contains the first number of RUN.
bool ContainsFirstOf(const NumberRuns& sorted, const NumberRun& run);
// The numbers of series 0 that are in RUNS but not in REMOVED. Both are as UnionOf returns them.
NumberRuns DifferenceOf(const NumberRuns& runs, const NumberRuns& removed);

struct Tally {
  uint64_t messages = 0;
  uint64_t sealed = 0;           // as they look
  uint64_t opened = 0;           // of them: by some given key
  uint64_t in_clear = 0;         // with a payload that does not look sealed
  uint64_t unindexed = 0;        // that the index lacks, or has otherwise
  uint64_t inner_decrypted = 0;  // See inner_layers.h for these two.
  uint64_t inner_locked = 0;
  std::vector<uint64_t> opened_by;  // for each given key
  int64_t first_ns = 0;             // of those with a right checksum
  int64_t last_ns = 0;
  NumberRuns sequences;  // in the order of the files, as the nonces are
  NumberRuns nonces;

  explicit Tally(size_t keys = 0) : opened_by(keys) {}
  void Add(const stores::StoredMessage& message);
  // REQUIRES: it is of as many keys.
  void Add(const Tally& next);
};

}  // namespace atrest::inspect
