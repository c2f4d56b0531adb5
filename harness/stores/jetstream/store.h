// A JetStream store as a Store. Its address is any directory that streams.h accepts. The files are
// listed once, when the store is opened, and are read from the disk through a PosixTree.
// Memory: the metadata of one stream, and one message block for each worker.
// Errors and threads: as harness/stores/store.h.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/recovery.h"

namespace atrest::stores {

extern const Format kJetStreamFormat;

namespace jetstream {

// The server whose view a Store gives. kJetStreamFormat opens a store with the default.
struct AssumedServer {
  // Both ends are included. By default, each stream's index tells which releases can have written
  // it.
  std::optional<Release> first = {};
  Release last = {};
  int64_t start_ns = kTimeUnknown;
};

Result<std::unique_ptr<Store>> OpenStoreAs(const std::string& address, const OpenOptions& options,
                                           const AssumedServer& server);

}  // namespace jetstream

}  // namespace atrest::stores
