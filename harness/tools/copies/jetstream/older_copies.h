// Recognises backups and older copies among the inputs of a merge. No file says which input is the
// backup, or which node a store belongs to, so this goes by their number and by the times at
// which streams, consumers and messages were created. Where those do not decide, no copy is older.
// Ownership: the copies are borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::rescue {

// These return 0 if the time is unknown.
int64_t NanosecondsOf(const std::string& time);
int64_t CreatedNs(const StreamCopy& copy);

// Whether the two copies certainly share only the name of their stream.
bool AreOtherStreams(const StreamCopy& a, const StreamCopy& b);
// Whether COPY was created after a message of OLDER, and no record shows that it continues OLDER.
bool MayBeRecreated(const StreamCopy& copy, const StreamCopy& older);
// Returns the messages of a replica that were stored before its cluster created the stream. Either
// the stream was restored, or the node has missed the deletion of an earlier one.
stores::jetstream::Sequences OlderThanStream(const StreamCopy& copy);
// Whether the replica COPY shows the latter, because its new messages have the sequences EARLIER.
bool HasReused(const StreamCopy& copy, const stores::jetstream::Sequences& earlier);

// Whether COPIES, which are of one stream, are anything but one copy of each of its replicas.
bool MayIncludeOlderCopies(const std::vector<StreamCopy*>& copies, const NodeMetadata& nodes);

// Sets `absence`, `absent_consumers` and `on_other_servers` in the copies of all inputs.
void MarkWhatLaterStoresLack(std::vector<StreamCopy>& copies);

// Two copies that have both continued from one state.
struct Fork {
  uint64_t after = UINT64_MAX;  // The last sequence on which they agree; UINT64_MAX if all do.
  stores::jetstream::Sequences conflicts = {};  // Both hold these, with different contents.
};
struct MergedStream;
// Compares COPY with the first copy of MERGED, and reads both unless they are replicas.
Fork ForkFromLatest(const StreamCopy& copy, const MergedStream& merged);

}  // namespace atrest::rescue
