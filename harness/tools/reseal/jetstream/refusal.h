// Decides from the analysis of a JetStream store whether reseal must refuse it.
// Threads: pure functions.
#pragma once

#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::reseal {

// Returns kInvalid if a key is missing or STORE is only a part of a store, and kCorrupt if a stream
// or consumer has lost data. What a server would merely do wrong with the store is no obstacle.
Status WhyRefused(const rescue::ExaminedStore& store);

}  // namespace atrest::reseal
