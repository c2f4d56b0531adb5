// Brings back the messages of a stream that was deleted and created again. Their sequences are
// taken, so they get new ones after the last message of the present stream.
// Ownership: the copies are borrowed and changed. Threads: none shared.
#pragma once

#include <vector>

#include "harness/tools/copies/jetstream/merge.h"

namespace atrest::rescue {

// Makes MESSAGES, which COPY has under sequences that mean other messages now,
// a copy of their own in MERGED.earlier. COPY owns it.
void SplitOffEarlierStream(const stores::jetstream::Sequences& messages, StreamCopy& copy,
                           MergedStream& merged);

// Groups the copies in MERGED.earlier and MERGED.deleted by the stream that they belong to.
std::vector<std::vector<StreamCopy*>> EarlierStreamsOf(const MergedStream& merged);

// Moves COPIES, one of those groups, to MERGED.copies without their consumers, says so in the
// remarks, and returns their new sequences. A mirror cannot take further messages. In a bucket, the
// keys that the present stream has are set aside, because their old values would become current.
stores::jetstream::Sequences AppendEarlierStream(const std::vector<StreamCopy*>& copies,
                                                 MergedStream& merged);

}  // namespace atrest::rescue
