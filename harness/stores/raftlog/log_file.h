// An open raft.log, read one leaf page at a time. A large file is mapped, so memory does not grow
// with the log. A small one is copied, which also gives a stable view of a running node's log.
// Ownership: pairs are views that are valid as long as the RaftLogFile.
// Errors: a file that cannot be read is a Status; damage is data (BoltFile::damages).
// Threads: one.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/stores/raftlog/bolt_file.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::stores {

inline constexpr char kRaftLogName[] = "raft.log";
inline constexpr char kLogBucket[] = "logs";

class RaftLogFile {
 public:
  static Result<std::unique_ptr<RaftLogFile>> Open(env::FileSystem& files, const std::string& path);

  uint64_t size() const { return bytes_.size(); }
  ByteView bytes() const { return bytes_; }
  const BoltFile& outline() const { return outline_; }

  // A bucket is divided into parts, which are numbered from 0 in the order of their keys.
  size_t PartCount(const std::string& bucket) const;
  std::vector<BoltPair> ReadPart(const std::string& bucket, size_t part);
  void ForEachPair(const std::string& bucket, const std::function<void(const BoltPair&)>& visit);
  void ForEachFreeLeaf(const std::function<void(const BoltLeaf&)>& visit) const;

  // Fails if the file shrank, or a page was overwritten, after it was opened.
  Status status() const;

 private:
  RaftLogFile() = default;

  std::string path_;
  Bytes copy_;
  std::unique_ptr<env::Mapping> mapping_;
  ByteView bytes_;
  BoltFile outline_;
  bool has_changed_ = false;
};

}  // namespace atrest::stores
