#include "harness/stores/raftlog/log_file.h"

#include <utility>

#include "reference/base/assign.h"

namespace atrest::stores {
namespace {

constexpr uint64_t kCopiedLogMax = 32 << 20;
constexpr uint64_t kUnmappedLogMax = uint64_t{1} << 34;

}  // namespace

Result<std::unique_ptr<RaftLogFile>> RaftLogFile::Open(env::FileSystem& files,
                                                       const std::string& path) {
  ATREST_ASSIGN(const auto file, files.Open(path, env::FileSystem::Mode::kRead));
  ATREST_ASSIGN(const uint64_t size, file->Size());
  std::unique_ptr<RaftLogFile> log(new RaftLogFile());
  log->path_ = path;
  if (size > kCopiedLogMax) log->mapping_ = file->Map(0, size);
  if (log->mapping_ == nullptr) {
    ATREST_ASSIGN(log->copy_, env::ReadWhole(files, path, kUnmappedLogMax));
  }
  log->bytes_ = log->mapping_ != nullptr ? log->mapping_->bytes() : ByteView(log->copy_);
  ReadBoltOutline(log->bytes_, log->outline_);
  return log;
}

size_t RaftLogFile::PartCount(const std::string& bucket) const {
  const auto tree = outline_.leaves.find(bucket);
  return tree != outline_.leaves.end() ? tree->second.size() : outline_.buckets.count(bucket);
}

std::vector<BoltPair> RaftLogFile::ReadPart(const std::string& bucket, size_t part) {
  const auto tree = outline_.leaves.find(bucket);
  if (tree == outline_.leaves.end()) return outline_.buckets.at(bucket);
  auto pairs = LeafPairs(bytes_, outline_, tree->second.at(part));
  if (pairs) return *std::move(pairs);
  has_changed_ = true;
  return {};
}

void RaftLogFile::ForEachPair(const std::string& bucket,
                              const std::function<void(const BoltPair&)>& visit) {
  for (size_t part = 0, parts = PartCount(bucket); part < parts; ++part) {
    for (const BoltPair& pair : ReadPart(bucket, part)) visit(pair);
  }
}

void RaftLogFile::ForEachFreeLeaf(const std::function<void(const BoltLeaf&)>& visit) const {
  stores::ForEachFreeLeaf(bytes_, outline_, visit);
}

Status RaftLogFile::status() const {
  if (!has_changed_ && (mapping_ == nullptr || !mapping_->has_failed())) return {};
  return {Code::kIo, path_ + " changed while it was being read; is a server using it?"};
}

}  // namespace atrest::stores
