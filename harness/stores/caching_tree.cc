#include "harness/stores/caching_tree.h"

#include "reference/base/assign.h"

namespace atrest::stores {

Result<std::vector<TreeEntry>> CachingTree::List() {
  beginnings_.clear();
  used_ = 0;
  return source_->List();
}

Result<Bytes> CachingTree::Read(const TreeEntry& entry, uint64_t from) {
  constexpr uint64_t kOverheadPerFile = 128;
  if (from != 0 || entry.size > kFileBytesMax) return source_->Read(entry, from);
  std::unique_lock lock(mutex_);
  const auto found = beginnings_.find(entry.path);
  // A caller reads the beginning of a file by giving a smaller size.
  if (found != beginnings_.end() && found->second.size() >= entry.size)
    return Bytes(found->second.data(), found->second.data() + entry.size);
  lock.unlock();
  ATREST_ASSIGN(Bytes bytes, source_->Read(entry, 0));
  lock.lock();
  const uint64_t cost = bytes.size() + entry.path.size() + kOverheadPerFile;
  if (used_ + cost <= capacity_) {
    used_ += cost;
    beginnings_[entry.path] = bytes;
  }
  return bytes;
}

}  // namespace atrest::stores
