// The keys that were given, and what they may stand for besides.
// Threads: pure.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/keys/given_key.h"

namespace atrest::exporting {

using stores::NamedKey;
// The forms of KEYS[INDEX], beginning with its exact bytes.
std::vector<NamedKey> ReadingsOf(const std::vector<keys::GivenKey>& keys, size_t index);
// Exact bytes come before any reading.
std::vector<NamedKey> AllReadings(const std::vector<keys::GivenKey>& keys);

}  // namespace atrest::exporting
