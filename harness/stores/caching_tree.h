// Keeps the small files of another tree in memory until the next listing. The analysis of a store
// reads each configuration and key file several times, which dominates with thousands of streams.
// Errors: those of the other tree. Threads: after List, Read may be called by several at once.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/file_tree.h"

namespace atrest::stores {

class CachingTree : public Tree {
 public:
  static constexpr uint64_t kFileBytesMax = 2048;
  static constexpr uint64_t kDefaultCapacity = 24 << 20;

  explicit CachingTree(std::unique_ptr<Tree> source, uint64_t capacity = kDefaultCapacity)
      : source_(std::move(source)), capacity_(capacity) {}

  Result<std::vector<TreeEntry>> List() override;
  Result<Bytes> Read(const TreeEntry& entry, uint64_t from) override;

 private:
  const std::unique_ptr<Tree> source_;
  const uint64_t capacity_;
  std::mutex mutex_;
  std::map<std::string, Bytes> beginnings_;  // By path.
  uint64_t used_ = 0;
};

}  // namespace atrest::stores
