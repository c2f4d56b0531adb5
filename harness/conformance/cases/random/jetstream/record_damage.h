// Damage that is aimed at one field of a record in a JetStream block. Blocks are encrypted with a
// stream cipher, so a flipped bit has the same effect with and without a key.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"
#include "reference/base/random.h"

namespace atrest::generate {

// `file` begins with records that have no headers, and payloads of these sizes. There is at least
// one. The result flips a bit of a field, or cuts the file there.
scenario::TamperOperation DamageRecordField(Random& random, const std::string& file,
                                            uint64_t subject_bytes,
                                            const std::vector<uint64_t>& payload_bytes);

}  // namespace atrest::generate
