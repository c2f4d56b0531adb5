// What the inspector found in a clustered node's Raft directory: plain values, in the order that
// docs/reference/json.md fixes, which also says what each of them means. Names and strings are the
// bytes of the files; the printers (raft_json.h, raft_text.h) make text of them.
// Threads: values.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/raftlog/bolt_file.h"
#include "harness/stores/raftlog/node_snapshot.h"
#include "harness/stores/raftlog/operation_details.h"
#include "harness/stores/raftlog/raft_records.h"
#include "harness/stores/sealing.h"

namespace atrest::inspect {

struct RaftDamage {
  std::string file;  // relative to the directory
  std::optional<uint64_t> page;
  std::string why;  // for people; its words may change
};

struct RaftValue {
  std::string name;
  Bytes value;
};

struct RaftChannelId {
  std::string name;
  uint64_t id = 0;
};

struct StoredEntry {
  uint64_t index = 0;
  uint64_t term = 0;
  stores::EntryType type = stores::EntryType::kCommand;
  std::optional<stores::EntryTime> appended_at;
  Bytes data;                            // as it lies in the file
  std::optional<stores::Cipher> cipher;  // of a command, as the data looks
  stores::NonceBytes nonce{};            // zeros without a cipher
  std::vector<size_t> opened_by;         // numbers, from 1, of the given keys
  std::optional<Bytes> plaintext;        // opened, or the data of what is not sealed
  std::optional<stores::OperationDetails> operation;
};

struct RaftFreePage {
  uint64_t page = 0;
  std::vector<StoredEntry> entries;
};

struct RaftNonceReuse {
  stores::Cipher cipher = stores::Cipher::kAes;
  stores::NonceBytes nonce{};
  std::vector<uint64_t> indexes;
};

struct StoredSnapshot {
  std::string name;  // of its directory
  stores::SnapshotMetaLine meta;
  bool crc_ok = false;
  std::optional<stores::SnapshotState> state;
};

struct RaftInspection {
  std::array<stores::BoltMeta, 2> metas;
  std::vector<RaftValue> conf;
  std::vector<RaftChannelId> channels;
  std::vector<StoredEntry> entries;
  std::vector<RaftFreePage> free_pages;
  std::vector<RaftNonceReuse> nonce_reuse;
  std::vector<StoredSnapshot> snapshots;
  std::vector<RaftDamage> damage;
  bool payloads_kept = false;  // as was asked
};

}  // namespace atrest::inspect
