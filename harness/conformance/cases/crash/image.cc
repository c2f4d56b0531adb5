#include "harness/conformance/cases/crash/image.h"

#include <cstdint>
#include <utility>

#include "reference/base/assign.h"
#include "reference/env/folders.h"

namespace atrest::crash {
namespace {

constexpr uint64_t kImageBytesMax = uint64_t{64} << 20;

// A path of A that B lacks or has with other contents.
std::string FirstUnmatched(const Image& a, const Image& b) {
  for (const auto& [path, bytes] : a.files) {
    const auto other = b.files.find(path);
    if (other == b.files.end() || other->second != bytes) return path;
  }
  for (const std::string& path : a.directories) {
    if (!b.directories.contains(path)) return path;
  }
  return "";
}

}  // namespace

bool IsAtOrBelow(const std::string& path, const std::string& folder) {
  return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

Result<Image> ReadImage(env::FileSystem& files, const std::string& directory,
                        const std::string& ignored) {
  ATREST_ASSIGN(const env::FolderContents contents, env::ContentsOf(files, directory));
  const auto is_wanted = [&](const std::string& path) {
    return ignored.empty() || !IsAtOrBelow(path, ignored);
  };
  Image image;
  for (const std::string& path : contents.directories) {
    if (is_wanted(path)) image.directories.insert(path);
  }
  uint64_t room = kImageBytesMax;
  for (const std::string& path : contents.files) {
    if (!is_wanted(path)) continue;
    const auto bytes = env::ReadWhole(files, directory + "/" + path, room);
    if (bytes.status().code() == Code::kCorrupt) {
      return Status(Code::kUnsupported, "the store is larger than " +
                                            std::to_string(kImageBytesMax >> 20) +
                                            " MiB, which is too large for crash testing");
    }
    ATREST_TRY(bytes.status());
    room -= bytes.value().size();
    image.files[path] = AsText(bytes.value());
  }
  return image;
}

Status WriteImage(const Image& image, env::FileSystem& files, const std::string& directory) {
  ATREST_TRY(files.MakeDirectories(directory));
  for (const std::string& path : image.directories)
    ATREST_TRY(files.MakeDirectories(directory + "/" + path));
  for (const auto& [path, bytes] : image.files)
    ATREST_TRY(env::WriteWhole(files, directory + "/" + path, AsBytes(bytes)));
  return Status();
}

std::string FirstDifference(const Image& a, const Image& b) {
  const std::string path = FirstUnmatched(a, b);
  return path.empty() ? FirstUnmatched(b, a) : path;
}

}  // namespace atrest::crash
