#include "harness/tools/rescue/stan/right_versions.h"

#include <algorithm>
#include <array>
#include <utility>

#include "harness/stores/stan/frames.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

constexpr std::array<uint8_t, 4> kVersion = {1, 0, 0, 0};

class VersionedFile : public env::File {
 public:
  explicit VersionedFile(std::unique_ptr<env::File> below) : below_(std::move(below)) {}

  Result<size_t> ReadAt(uint64_t offset, std::span<uint8_t> into) const override {
    auto read = below_->ReadAt(offset, into);
    for (size_t i = 0; read.ok() && i < read.value() && offset + i < kVersion.size(); ++i)
      into[i] = kVersion[offset + i];
    return read;
  }
  Status WriteAt(uint64_t offset, ByteView bytes) override {
    return below_->WriteAt(offset, bytes);
  }
  Status Append(ByteView bytes) override { return below_->Append(bytes); }
  Status Truncate(uint64_t size) override { return below_->Truncate(size); }
  Status Sync() override { return below_->Sync(); }
  Result<bool> TryLock() override { return below_->TryLock(); }
  Result<uint64_t> Size() const override { return below_->Size(); }

 private:
  const std::unique_ptr<env::File> below_;
};

}  // namespace

Result<std::unique_ptr<env::File>> RightVersions::Open(const std::string& path, Mode mode) {
  auto opened = below_.Open(renamed_.contains(path) ? renamed_.at(path) : path, mode);
  const bool has_version =
      path.ends_with(stores::kDataSuffix) || path.ends_with(stores::kIndexSuffix);
  if (!opened.ok() || mode != Mode::kRead || !has_version) return opened;
  std::array<uint8_t, 4> version;
  const auto read = opened.value()->ReadAt(0, version);
  if (!read.ok() || read.value() != version.size() || version == kVersion) return opened;
  const std::lock_guard lock(mutex_);
  wrong_.insert(path);
  return std::unique_ptr<env::File>(std::make_unique<VersionedFile>(std::move(opened).value()));
}

Result<std::vector<env::DirectoryEntry>> RightVersions::List(const std::string& directory) {
  ATREST_ASSIGN(auto entries, below_.List(directory));
  std::vector<env::DirectoryEntry*> misnamed;
  std::vector<std::string> missing;
  for (env::DirectoryEntry& entry : entries) {
    if (!entry.is_regular) continue;
    if (const auto slice = stores::SliceFileOf(entry.name)) {
      const std::string data = stores::SliceName(directory, slice->number, stores::kDataSuffix);
      if (!below_.Exists(data)) missing.push_back(data);
    } else if (entry.name.starts_with(stores::kSlicePrefix) &&
               entry.name.ends_with(stores::kDataSuffix)) {
      misnamed.push_back(&entry);
    }
  }
  if (misnamed.size() != 1 || missing.size() != 1) return entries;
  renamed_[missing[0]] = directory + "/" + misnamed[0]->name;
  misnamed[0]->name = missing[0].substr(directory.size() + 1);
  std::ranges::sort(entries, {}, &env::DirectoryEntry::name);
  return entries;
}

}  // namespace atrest::rescue
