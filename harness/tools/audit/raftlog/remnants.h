// Parses what remains of a leaf of raft.log whose first pages were reused. bbolt allocates from the
// beginning of a run of free pages, so a remnant always reaches to the end of its leaf: it is the
// end of one entry, then whole entries with their keys, and then zeros up to a page boundary.
// Ownership: views refer to the given bytes. Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "harness/stores/raftlog/raft_records.h"

namespace atrest::audit::raftlog {

inline constexpr size_t kLogKeyBytes = 8;

struct Remnant {
  // The first entry, whose data is all that precedes the members after Data. That may be only the
  // end of the real data, or include the end of the key and of the first members.
  stores::RaftEntry cut = {};
  std::vector<stores::RaftEntry> whole = {};
  size_t size = 0;  // Without the zeros.
};

// Returns the remnant with which PAGES begin.
std::optional<Remnant> ReadRemnant(ByteView pages, size_t page_size);

// Returns the entry with which BYTES begin after its key, if it has the form that a server writes.
std::optional<stores::RaftEntry> ReadKeyedEntry(ByteView bytes);

// Returns the suffixes of CUT.data that could be the whole data of the entry, because what precedes
// them is the end of a matching header.
std::vector<ByteView> WholeDataCandidates(const stores::RaftEntry& cut);

}  // namespace atrest::audit::raftlog
