#include "harness/conformance/runner/workspace.h"

#include "reference/base/assign.h"
#include "reference/env/folders.h"

namespace atrest::runner {
namespace {

constexpr uint64_t kFileMax = 1u << 30;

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
  for (const std::string& path : paths) {
    ATREST_ASSIGN(const auto bytes, env::ReadWhole(files, directory + "/" + path, kFileMax));
    disk.sizes.emplace_back(path, bytes.size());
    for (verdict::ScanHit& hit : disk.hits) {
      if (path.find(hit.text) != std::string::npos) hit.names.push_back(path);
      const size_t at = AsText(bytes).find(hit.text);
      if (at != std::string_view::npos) {
        hit.contents.push_back(path + " at " + std::to_string(at));
      }
    }
  }
  return Status();
}

}  // namespace atrest::runner
