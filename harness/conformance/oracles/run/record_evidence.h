// The records of a store that a finding is about, for reports: the one that it names or points
// into, and those that share a nonce with it.
// Errors: a store that cannot be read has no records to show; the verdict stands without them.
// Threads: pure functions on the given file system.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/scenario/verdict/finding.h"
#include "harness/scenario/verdict/shown_record.h"
#include "reference/base/bytes.h"
#include "reference/env/env.h"

namespace atrest::runner {

// At most four, by channel and position. KEYS (name -> bytes) are left out wherever they stand.
std::vector<verdict::ShownRecord> RecordsOf(const verdict::Finding& finding, env::FileSystem& files,
                                            const std::string& directory,
                                            const std::map<std::string, std::string>& keys);

// The parts of RECORD, a record of a file of messages as a whole; IS_SEALED: its data looks so.
std::vector<verdict::RecordPart> PartsOf(ByteView record, bool is_sealed,
                                         const std::map<std::string, std::string>& keys);

}  // namespace atrest::runner
