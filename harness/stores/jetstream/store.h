// A JetStream store as a Store. Its address is any directory that streams.h accepts. The files are
// listed once, when the store is opened, and are read from the disk through a PosixTree.
// Memory: the metadata of one stream, and one message block for each worker.
// Errors and threads: as harness/stores/store.h.
#pragma once

#include "harness/stores/format.h"

namespace atrest::stores {

extern const Format kJetStreamFormat;

}  // namespace atrest::stores
