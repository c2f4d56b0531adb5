#include "harness/conformance/execute/condensed_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>
#include <vector>

#include "harness/drivers/process/descriptor.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"
#include "reference/env/os_error.h"
#include "reference/env/posix_env.h"

namespace atrest::judge {
namespace {

constexpr size_t kZeroBlockBytes = 4096;
constexpr uint64_t kCondensedRunMin = uint64_t{256} << 10;
constexpr uint64_t kCopiedDataMax = uint64_t{1} << 30;
// A marker has no letters or digits, so blind damage never chooses it.
constexpr std::string_view kHoleMagic =
    "\xF7\xA3\xC9\x9E\xB1\xE5\x8D\xD2\xAB\x96\xEC\xB8\xC4\x91\xDF\xA6";
constexpr size_t kHoleOffsetNibbles = 16;
constexpr size_t kHoleMarkerBytes = kHoleMagic.size() + kHoleOffsetNibbles;

// The bytes between two markers.
struct DataExtent {
  size_t position = 0;
  uint64_t offset = 0;
  size_t size = 0;
};

std::vector<DataExtent> DataExtentsOf(std::string_view bytes) {
  std::vector<DataExtent> extents = {{0, 0, bytes.size()}};
  for (size_t at = bytes.find(kHoleMagic);
       at != std::string_view::npos && at + kHoleMarkerBytes <= bytes.size();
       at = bytes.find(kHoleMagic, at + kHoleMarkerBytes)) {
    uint64_t offset = 0;
    for (const char nibble : bytes.substr(at + kHoleMagic.size(), kHoleOffsetNibbles))
      offset = offset << 4 | (static_cast<uint8_t>(nibble) & 0xFU);
    extents.back().size = at - extents.back().position;
    extents.push_back({at + kHoleMarkerBytes, offset, bytes.size() - at - kHoleMarkerBytes});
  }
  return extents;
}

// Some zeros stay on both sides of a marker, because they may belong to a record.
void AppendZeroRun(uint64_t begin, uint64_t end, std::string& bytes) {
  if (end - begin < kCondensedRunMin) {
    bytes.append(end - begin, '\0');
    return;
  }
  bytes.append(kZeroBlockBytes, '\0').append(kHoleMagic);
  for (size_t i = kHoleOffsetNibbles; i-- > 0;)
    bytes += static_cast<char>(0x80U | ((end - kZeroBlockBytes) >> 4 * i & 0xFU));
  bytes.append(kZeroBlockBytes, '\0');
}

bool HasFilesOnDisk(env::FileSystem& files) {
  return dynamic_cast<env::PosixFileSystem*>(&files) != nullptr;
}

Result<std::string> CondenseOpenFile(int file, const std::string& path, uint64_t limit) {
  constexpr off_t kChunkBytes = 64 << 10;
  const off_t size = lseek(file, 0, SEEK_END);
  if (size < 0) return env::SystemError("read", path, errno);
  // Preallocated space counts as data once the kernel has read ahead into it.
  (void)posix_fadvise(file, 0, 0, POSIX_FADV_RANDOM);
  const std::string zeros(kZeroBlockBytes, '\0');
  std::string chunk(static_cast<size_t>(std::min(size, kChunkBytes)), '\0');
  std::string bytes;
  uint64_t data_end = 0;
  for (off_t at = 0; at < size && bytes.size() <= limit;) {
    const off_t data = lseek(file, at, SEEK_DATA);
    if (data >= size || (data < 0 && errno == ENXIO)) break;
    at = std::max(at, data);
    const ssize_t got =
        pread(file, chunk.data(), static_cast<size_t>(std::min(size - at, kChunkBytes)), at);
    if (got < 0) return env::SystemError("read", path, errno);
    if (got == 0) break;
    const std::string_view part(chunk.data(), static_cast<size_t>(got));
    for (size_t i = 0; i < part.size(); i += kZeroBlockBytes) {
      const std::string_view block = part.substr(i, kZeroBlockBytes);
      if (zeros.starts_with(block)) continue;
      AppendZeroRun(data_end, static_cast<uint64_t>(at) + i, bytes);
      bytes += block;
      data_end = static_cast<uint64_t>(at) + i + block.size();
    }
    at += got;
  }
  AppendZeroRun(data_end, static_cast<uint64_t>(size), bytes);
  if (bytes.size() <= limit) return bytes;
  return Status(Code::kCorrupt,
                path + " has more than " + std::to_string(limit) + " bytes of data");
}

}  // namespace

Result<std::string> ReadCondensed(env::FileSystem& files, const std::string& path, uint64_t limit) {
  if (!HasFilesOnDisk(files)) {
    ATREST_ASSIGN(const Bytes bytes, env::ReadWhole(files, path, limit));
    return std::string(AsText(bytes));
  }
  const driver::descriptor::Fd file(open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (file.get() < 0) return env::SystemError("open", path, errno);
  return CondenseOpenFile(file.get(), path, limit);
}

Status WriteExpanded(env::FileSystem& files, const std::string& path, std::string_view bytes) {
  if (!HasFilesOnDisk(files)) return env::WriteWhole(files, path, AsBytes(bytes));
  ATREST_ASSIGN(const auto file, files.Open(path, env::FileSystem::Mode::kCreate));
  ATREST_TRY(file->Truncate(0));
  for (const DataExtent& extent : DataExtentsOf(bytes))
    ATREST_TRY(file->WriteAt(extent.offset, AsBytes(bytes.substr(extent.position, extent.size))));
  return {};
}

Status CopyStore(env::FileSystem& from_files, const std::string& from, env::FileSystem& to_files,
                 const std::string& to) {
  if (!from_files.Exists(from)) return {Code::kNotFound, from + " does not exist"};
  ATREST_ASSIGN(const auto contents, env::ContentsOf(from_files, from));
  ATREST_TRY(to_files.MakeDirectories(to));
  const std::string source = from + "/";
  const std::string copy = to + "/";
  for (const std::string& path : contents.directories)
    ATREST_TRY(to_files.MakeDirectories(copy + path));
  for (const std::string& path : contents.files) {
    const auto bytes = ReadCondensed(from_files, source + path, kCopiedDataMax);
    if (bytes.status().code() == Code::kNotFound) continue;
    ATREST_TRY(bytes.status());
    ATREST_TRY(WriteExpanded(to_files, copy + path, bytes.value()));
  }
  return {};
}

uint64_t FileOffsetOf(std::string_view bytes, size_t position) {
  const DataExtent last = DataExtentsOf(bytes.substr(0, position)).back();
  return last.offset + position - last.position;
}

size_t CondensedPositionOf(std::string_view bytes, uint64_t offset) {
  const std::vector<DataExtent> extents = DataExtentsOf(bytes);
  for (const DataExtent& extent : extents) {
    if (offset >= extent.offset &&
        (offset - extent.offset < extent.size || &extent == &extents.back()))
      return extent.position + (offset - extent.offset);
  }
  return std::string_view::npos;
}

bool IsInHoleMarker(std::string_view bytes, size_t position) {
  const size_t marker = bytes.rfind(kHoleMagic, position);
  return marker != std::string_view::npos && position < marker + kHoleMarkerBytes;
}

// A ciphertext may end in a few zeros by chance.
size_t SizeWithoutPadding(std::string_view bytes) {
  constexpr size_t kPaddingMin = 64;
  size_t used = 0;
  for (const DataExtent& extent : DataExtentsOf(bytes)) {
    const size_t last = bytes.substr(extent.position, extent.size).find_last_not_of('\0');
    if (last != std::string_view::npos) used = extent.position + last + 1;
  }
  return bytes.size() - used >= kPaddingMin ? used : bytes.size();
}

}  // namespace atrest::judge
