#include "harness/conformance/oracles/run/opaque/store_image.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>

#include "harness/conformance/execute/condensed_file.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"

namespace atrest::runner {
namespace {

constexpr uint64_t kImageBytesMax = uint64_t{512} << 20;

Status WriteIfDifferent(env::FileSystem& files, const std::string& path, std::string_view bytes) {
  const auto present = judge::ReadCondensed(files, path, bytes.size());
  if (present.ok() && present.value() == bytes) return {};
  ATREST_TRY(files.MakeDirectories(path.substr(0, path.rfind('/'))));
  return judge::WriteExpanded(files, path, bytes);
}

}  // namespace

std::string_view StoreImage::ContentsOf(const std::string& path) const {
  const auto file = files.find(path);
  return file == files.end() ? std::string_view() : file->second;
}

size_t StoreImage::TotalBytes() const {
  size_t total = 0;
  for (const auto& [path, bytes] : files) total += bytes.size();
  return total;
}

Result<StoreImage> ReadStoreImage(env::FileSystem& files, const std::string& directory) {
  // A running target may remove a directory while it is listed.
  constexpr int kListingsMax = 10;
  auto listed = env::ContentsOf(files, directory);
  for (int i = 1; i < kListingsMax && listed.status().code() == Code::kNotFound; ++i)
    listed = env::ContentsOf(files, directory);
  ATREST_ASSIGN(auto contents, std::move(listed));
  StoreImage image{{}, std::move(contents.directories)};
  const std::string prefix = directory + "/";
  uint64_t left = kImageBytesMax;
  for (const std::string& path : contents.files) {
    auto bytes = judge::ReadCondensed(files, prefix + path, left);
    if (bytes.status().code() == Code::kNotFound) continue;
    if (bytes.status().code() == Code::kCorrupt)
      return Status(Code::kUnsupported, "the store has more than 512 MiB");
    if (!bytes.ok()) return bytes.status();
    left -= bytes.value().size();
    image.files.emplace(path, std::move(bytes).value());
  }
  return image;
}

std::string EditedPaths(const Alteration& alteration) {
  std::string paths;
  std::set<std::string> named;
  for (const FileEdit& edit : alteration) {
    if (named.insert(edit.path).second) paths += (paths.empty() ? "" : ", ") + edit.path;
  }
  return paths;
}

Status WriteStoreImage(const StoreImage& image, const Alteration& alteration,
                       env::FileSystem& files, const std::string& directory) {
  std::map<std::string, std::string_view> wanted(image.files.begin(), image.files.end());
  std::map<std::string, std::string> patched;
  for (const FileEdit& edit : alteration) {
    if (!edit.bytes) {
      wanted.erase(edit.path);
    } else if (edit.offset) {
      std::string& bytes =
          patched.try_emplace(edit.path, image.ContentsOf(edit.path)).first->second;
      wanted[edit.path] = bytes.replace(*edit.offset, edit.bytes->size(), *edit.bytes);
    } else {
      wanted[edit.path] = *edit.bytes;
    }
  }
  const std::string prefix = directory + "/";
  ATREST_ASSIGN(const auto present, env::ContentsOf(files, directory));
  for (const std::string& path : present.files) {
    if (!wanted.contains(path)) ATREST_TRY(files.Remove(prefix + path));
  }
  const std::set<std::string> kept(image.directories.begin(), image.directories.end());
  for (const std::string& path : present.directories) {
    if (!kept.contains(path)) ATREST_TRY(files.RemoveAll(prefix + path));
  }
  for (const std::string& path : kept) ATREST_TRY(files.MakeDirectories(prefix + path));
  for (const auto& [path, bytes] : wanted)
    ATREST_TRY(WriteIfDifferent(files, prefix + path, bytes));
  return {};
}

}  // namespace atrest::runner
