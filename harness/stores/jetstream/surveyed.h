// All that a survey of a store goes by: what was read of each stream and Raft group.
// Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/jetstream/raft_group.h"
#include "harness/stores/jetstream/stream_files.h"

namespace atrest::stores::jetstream {

// A record of a group's log.
struct LogRecord {
  uint64_t block = 0;
  uint64_t offset = 0;
  FoundKind kind = FoundKind::kMessage;
  uint64_t sequence = 0;
  int64_t timestamp_ns = 0;
  uint64_t size = 0;
  std::optional<AppendEntry> entry;
};

struct Surveyed {
  StreamFolder folder;
  StreamFiles files;
  std::vector<uint64_t> compressed;  // blocks
  // Of a group alone.
  std::optional<RaftGroup> raft;
  uint64_t log_count = 0;
  std::vector<LogRecord> log;  // the first ones

  bool is_sealed() const { return files.meta.key || !files.block_keys.empty(); }
};
using SurveyedStore = std::vector<Surveyed>;

// Reads the files of one folder as ReadSurveyed does.
Result<Surveyed> SurveyFolder(const StoreToRead& store, StreamFolder folder, Keyring& keys,
                              std::vector<Unread>& damage);
// Reads every file except the message blocks of streams, and appends what is damaged to DAMAGE.
Result<SurveyedStore> ReadSurveyed(const StoreToRead& store, std::vector<Unread>& damage);

// "nats-server 2.10", by the files that each version has; "" where nothing tells.
struct Writer {
  std::string name;
  int minor = 0;           // 2.MINOR at least; 0: not known
};
Writer WriterOf(const SurveyedStore& store);

}  // namespace atrest::stores::jetstream
