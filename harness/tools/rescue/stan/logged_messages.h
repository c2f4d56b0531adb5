// Writes the messages of a cluster's Raft logs that its stores lack into a temporary file store,
// which a rescue then reads as one more copy. A message of an encrypted entry stays encrypted.
// Memory: a buffer of fixed size for all channels together.
// Errors: a Status of the disk. Ownership: all is borrowed. Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/raftlog/cluster_history.h"
#include "harness/tools/common/out_folder.h"

namespace atrest::rescue {

// Whether NAME, which may come from damaged bytes, can name a directory in a store.
bool IsPlainDirectoryName(const std::string& name);

class LoggedMessages : public stores::HistoryVisitor {
 public:
  using IsStored = std::function<bool(const stores::Message&)>;

  LoggedMessages(env::FileSystem& files, OutFolder& scratch, const stores::Checksum& checksum,
                 std::vector<stores::Secret> keys, IsStored is_stored)
      : files_(files),
        scratch_(scratch),
        checksum_(checksum),
        keys_(std::move(keys)),
        is_stored_(std::move(is_stored)) {}

  Status See(const stores::Message& message, const Origin& origin) override;
  Status Forget(const std::string& channel) override;
  // Writes what is buffered. Call it once more at the end.
  Status Flush();

  // The channels with a message that is not Origin::is_trusted.
  const std::set<std::string>& doubtful() const { return doubtful_; }

 private:
  struct Record {
    uint64_t sequence = 0;
    int64_t timestamp_ns = 0;
    Bytes bytes = {};
  };

  env::FileSystem& files_;
  OutFolder& scratch_;
  const stores::Checksum& checksum_;
  const std::vector<stores::Secret> keys_;
  const IsStored is_stored_;
  std::map<std::string, std::vector<Record>> buffered_;
  uint64_t buffered_bytes_ = 0;
  std::map<std::string, uint64_t> slices_;  // How many each channel has.
  std::set<std::string> doubtful_;
};

}  // namespace atrest::rescue
