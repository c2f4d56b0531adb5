// The inspector of a clustered node's Raft directory: reads raft.log and the snapshots without
// changing or locking them and says what is in them and what is wrong. docs/reference/json.md is
// the contract.
// Errors: a raft.log or directory that cannot be read is a Status; damage is data.
// Threads: none shared.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/stores/raftlog/inspection.h"
#include "harness/stores/raftlog/log_file.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::inspect {

// Whether DIRECTORY is one that InspectRaft is for: it has a raft.log.
bool IsRaftDirectory(env::FileSystem& files, const std::string& directory);

// Reads the entries on demand, so that memory does not grow with the log.
class RaftReader {
 public:
  static Result<RaftReader> Open(env::FileSystem& files, const std::string& directory,
                                 const std::vector<stores::Secret>& keys,
                                 bool keep_payloads = false);

  // Everything except the entries and the free pages.
  const RaftInspection& summary() const { return found_; }
  uint64_t entry_count() const { return entry_count_; }
  uint64_t encrypted_count() const { return encrypted_count_; }
  // The number of entries that any of KEYS decrypts.
  uint64_t CountDecrypted(const std::vector<stores::Secret>& keys);

  // The log is divided into small parts, which are numbered from 0 in the order of their indexes.
  size_t part_count() const { return log_->PartCount(stores::kLogBucket); }
  std::vector<StoredEntry> ReadPart(size_t part);
  void ForEachEntry(const std::function<void(StoredEntry&)>& visit);
  void ForEachFreePage(const std::function<void(RaftFreePage&)>& visit);
  // Fails if the log has changed since it was opened.
  Status status() const { return log_->status(); }

 private:
  RaftReader() = default;

  StoredEntry Decode(const stores::RaftEntry& entry);
  void ReadBuckets();
  void ForEachEncrypted(const std::function<void(const stores::RaftEntry&, stores::Cipher)>& visit);
  void FindNonceReuse();
  Status ReadSnapshots(env::FileSystem& files, const std::string& directory);
  void ReadSnapshot(env::FileSystem& files, const std::string& directory, const std::string& name);
  void AddDamage(const std::string& file, std::optional<uint64_t> page, std::string why);

  std::unique_ptr<stores::RaftLogFile> log_;
  std::vector<stores::Opener> openers_;
  RaftInspection found_;
  uint64_t entry_count_ = 0;
  uint64_t encrypted_count_ = 0;
};

// Returns an opener of Raft entries for each of KEYS.
std::vector<stores::Opener> RaftOpeners(const std::vector<stores::Secret>& keys);

// Holds all entries in memory.
// KEYS are as configured, each tried on every sealed command. Plaintext is printed with
// KEEP_PAYLOADS alone.
Result<RaftInspection> InspectRaft(env::FileSystem& files, const std::string& directory,
                                   const std::vector<stores::Secret>& keys,
                                   bool keep_payloads = false);

}  // namespace atrest::inspect
