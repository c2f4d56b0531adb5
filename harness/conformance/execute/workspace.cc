#include "harness/conformance/execute/workspace.h"

#include <algorithm>
#include <optional>

#include "harness/conformance/execute/condensed_file.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"

namespace atrest::runner {
namespace {

// A file with much data is read in parts.
constexpr uint64_t kScannedAtOnceMax = 256U << 20;
constexpr uint64_t kScannedPartBytes = 8U << 20;

Result<std::optional<uint64_t>> FindInFile(const env::File& file, uint64_t size,
                                           const std::string& text) {
  Bytes part(std::min(size, kScannedPartBytes + text.size()));
  for (uint64_t from = 0; from < size; from += kScannedPartBytes) {
    ATREST_ASSIGN(const size_t count, file.ReadAt(from, part));
    const size_t at = AsText(part).substr(0, count).find(text);
    if (at != std::string_view::npos) return std::optional<uint64_t>(from + at);
  }
  return std::optional<uint64_t>();
}

Status ScanOneFile(env::FileSystem& files, const std::string& directory, const std::string& path,
                   verdict::Disk& disk) {
  ATREST_ASSIGN(const auto file, files.Open(directory + "/" + path, env::FileSystem::Mode::kRead));
  ATREST_ASSIGN(const uint64_t size, file->Size());
  disk.sizes.emplace_back(path, size);
  if (disk.hits.empty()) return {};
  const auto data = judge::ReadCondensed(files, directory + "/" + path, kScannedAtOnceMax);
  for (verdict::ScanHit& hit : disk.hits) {
    if (path.find(hit.text) != std::string::npos) hit.names.push_back(path);
    std::optional<uint64_t> at;
    if (!data.ok()) {
      ATREST_ASSIGN(at, FindInFile(*file, size, hit.text));
    } else if (const size_t position = data.value().find(hit.text); position != std::string::npos) {
      at = judge::FileOffsetOf(data.value(), position);
    }
    if (at) hit.contents.push_back(path + " at " + std::to_string(*at));
  }
  return {};
}

}  // namespace

std::string ReplacePath(std::string text, const std::string& directory,
                        const std::string& placeholder) {
  for (size_t at = 0; (at = text.find(directory, at)) != std::string::npos;
       at += placeholder.size()) {
    text.replace(at, directory.size(), placeholder);
  }
  return text;
}

Status Scan(env::FileSystem& files, const std::string& directory,
            const std::vector<std::string>& texts, verdict::Disk& disk) {
  ATREST_ASSIGN(const auto paths, env::ListFiles(files, directory));
  for (const std::string& text : texts) disk.hits.push_back({text, {}, {}});
  Status vanished;
  for (const std::string& path : paths) {
    const Status scanned = ScanOneFile(files, directory, path, disk);
    if (scanned.code() != Code::kNotFound) ATREST_TRY(scanned);
    if (!scanned.ok()) vanished = scanned;
  }
  return vanished;
}

}  // namespace atrest::runner
