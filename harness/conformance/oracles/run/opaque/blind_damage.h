// Chooses bytes to change in a store whose format is unknown.
//
// The scenario publishes payloads so large that their ciphertext makes up most of any file that
// holds them, so a byte that is chosen at random very probably belongs to a message.
// Errors: those of the file system. Threads: pure functions on the given file system.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::runner {

// The number of incompressible bytes that each payload must have.
inline constexpr size_t kDamagedPayloadBytes = 16 << 10;

// The offsets of the letters and digits that another one follows. Replacing such a byte by the next
// one keeps base64 and hexadecimal well-formed, so that the change reaches the cipher. Padding and
// preallocated space have no such pairs.
std::vector<size_t> DamageCandidatesIn(ByteView bytes);

// Changes one byte in each file that is large enough to hold such a payload. The result has no
// operation if there is no such file.
Result<scenario::Tamper> ChooseBlindDamage(env::FileSystem& files, const std::string& directory,
                                           uint64_t seed);

}  // namespace atrest::runner
