// The kinds of file that nats-server writes from 2.9 on, recognised by their paths; see
// docs/reference/formats.md. A temporary or discarded file has the kind of what it replaces or was.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/conformance/oracles/disk/disk_finding.h"

namespace atrest::disktruth {

enum class FileKind {
  kUnknown,
  kKey,             // meta.key, N.key
  kConfiguration,   // meta.inf
  kChecksum,        // meta.sum
  kBlock,           // N.blk, N.new
  kIndex,           // index.db
  kBlockIndex,      // N.idx
  kConsumerState,   // o.dat
  kExpiries,        // thw.db
  kNameList,        // N.fss, sched.db, sources.db
  kRaftState,       // peers.idx, tav.idx, commit.idx
  kRaftSnapshot,    // snap.TERM.INDEX
  kWriteProbe,      // an empty file that tests whether a directory is writable
  kRestoreStaging,  // a backup that is being unpacked
};

struct StoreFile {
  enum class Group { kNone, kStream, kBatch, kRaft };

  FileKind kind = FileKind::kUnknown;
  Group group = Group::kNone;
  std::string node = {};      // The part of the path before "jetstream/".
  std::string account = {};   // For a Raft group, its name, as in the derivation of keys.
  std::string name = {};      // Of the stream, the batch or the Raft group.
  std::string consumer = {};  // Empty unless the file belongs to a consumer.
  std::optional<uint64_t> block = {};
  bool is_temporary = false;  // It is about to be renamed to its final name.
  bool is_discarded = false;  // It lies in a directory that is being deleted.
  // The path without the parts that vary from run to run, such as nodes and block numbers.
  std::string shown = {};

  // What the key of its key file is derived from, besides the account: "S", "S:1" or "S.C".
  std::string Context() const;
  // The same for all files that are encrypted with the data key in one key file.
  std::string Owner() const;
  // "the state of a consumer", "a temporary copy of a block of a Raft group".
  std::string Description() const;
  // Whether it is a permanent file of a stream, a consumer or a Raft group.
  bool IsPermanent() const;
  // Whether it is a block in the store of a server or a node, and not in a copy of that store.
  bool IsBlockInPlace(bool is_of_cluster) const;
  // Whether real servers are known to write subjects or configurations to it in plaintext.
  bool HoldsNames() const;
};

// PATH is relative to the store directory, or to a directory with the stores of several nodes.
StoreFile ClassifyFile(std::string_view path);

// A finding about FILE. Its level follows from the prefix of REQUIREMENT.
Finding FindingAbout(const StoreFile& file, Check check, const std::string& requirement,
                     const std::string& expected, const std::string& seen);

}  // namespace atrest::disktruth
