// The analysis of a JetStream store: what its files hold, and what a release of nats-server does
// with them at its first and second start, with a publish to every stream in between.
// These are the details of what the files cannot show (docs/reference/analysis.md):
//  - A lost last block is noticed without an index or a consumer only if the previous block is
//    compressed, or is full, has at least 100 messages and was written by 2.10 or later.
//  - A removal leaves no trace if a limit or max_age was raised since the last index, if the
//    message that replaced it was dropped or erased with its subject, or if it overflowed a queue
//    whose configuration was written later. Nor does a purge before a kill of 2.10.27, js-80, or a
//    kill of 2.9 before it has written the index of a block that has had no publish since the
//    start.
//  - A lowered history of a bucket is noticed only if the index exceeds it, or if an older value
//    was deleted later. The answer is then unknown, as for any limit that may be newer than a
//    message.
//  - An old key that decrypts nothing is noted, because a rotation may have deleted consumers.
// Errors: a Status only if the store cannot be read at all. Everything else is a finding.
// Memory: the metadata of one stream at a time, and a summary of each.
// Threads: those of StoreToRead::workers.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/stream_scan.h"
#include "harness/tools/analysis/analysis.h"
#include "harness/tools/analysis/jetstream/config/server_config.h"

namespace atrest::analysis::jetstream {

using StreamObserver = std::function<void(const stores::jetstream::StreamFolder&,
                                          const stores::jetstream::StreamFiles&,
                                          const stores::jetstream::StreamScan&)>;

struct Request {
  Question question = {};
  // Without a configuration, each node's server is taken to fit its store: it has the store's
  // accounts and cipher, no limits, and the one given key that decrypts most of that store.
  std::optional<ServerConfig> config = {};
  bool check_store_dir = true;  // Whether the store must lie in the configuration's store_dir.
  // If set, it is shown what was read of each stream. Several threads may call it at once.
  StreamObserver observe = {};
  std::map<std::string, ServerConfig> node_configs = {};  // By NodeNameOf. They replace `config`.
  // Only the accounts and limits of `config` apply. The server has the key and cipher of the store.
  bool applies_only_limits = false;
};

// STORE.files must have been listed with PosixTree::Options::follow_links.
Result<Analysis> Analyze(const stores::StoreToRead& store, const Request& request);
// The same for a caller that has the LAYOUT of STORE.
Result<Analysis> Analyze(const stores::StoreToRead& store,
                         const stores::jetstream::StoreLayout& layout, const Request& request);

}  // namespace atrest::analysis::jetstream
