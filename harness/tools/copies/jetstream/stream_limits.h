// The settings by which a stream removes messages: how they differ between its copies, and how they
// must change so that a server keeps the messages of a merge.
// Memory: the subjects of the stream, if it is a queue or limits them.
// Ownership: the copies are borrowed. Threads: none shared.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/copies/jetstream/merge.h"

namespace atrest::rescue {

// These describe each such setting that differs, as in "max_msgs (-1, later 10)".
std::vector<std::string> ChangedSettings(const StreamCopy& older, const StreamCopy& later);
std::vector<std::string> ChangedSettings(const stores::jetstream::ConsumerFiles& older,
                                         const stores::jetstream::ConsumerFiles& later);

// Returns the names of the settings that would remove messages of MERGED which one of its copies
// would keep. RETURNED are the messages that only older copies have. It reads all copies.
std::vector<std::string> SettingsWithoutRoom(const MergedStream& merged,
                                             const stores::jetstream::Sequences& returned);

// Changes the settings so that a server keeps all messages of MERGED, and describes each change. A
// limit gets the value of another copy if that is enough, and otherwise leaves room for new
// messages. In a queue, the RETURNED messages that no consumer is waiting for are added to
// MergedStream::undelivered. It reads all copies.
std::vector<std::string> MakeRoom(const stores::jetstream::Sequences& returned,
                                  MergedStream& merged);

}  // namespace atrest::rescue
