#include "harness/cli/quick_build.h"

#include <cstdint>
#include <filesystem>
#include <iostream>

namespace atrest::cli {
namespace {

#ifdef ATREST_QUICK
constexpr bool kIsQuickBuild = true;
#else
constexpr bool kIsQuickBuild = false;
#endif

bool IsLargeInput(const std::vector<std::string>& paths) {
  constexpr uint64_t kLargeBytes = 100'000'000;
  constexpr uint64_t kLargeFiles = 20'000;
  uint64_t bytes = 0;
  uint64_t files = 0;
  const auto is_large_with = [&](const std::filesystem::path& path) {
    std::error_code error;
    const uint64_t size = std::filesystem::file_size(path, error);
    if (!error) bytes += size;
    return bytes >= kLargeBytes || ++files >= kLargeFiles;
  };
  using Options = std::filesystem::directory_options;
  for (const std::string& path : paths) {
    if (is_large_with(path)) return true;
    std::error_code error;
    std::filesystem::recursive_directory_iterator at(path, Options::skip_permission_denied, error);
    for (; !error && at != end(at); at.increment(error)) {
      if (is_large_with(at->path())) return true;
    }
  }
  return false;
}

}  // namespace

void NoteQuickBuild() {
  if (!kIsQuickBuild) return;
  std::cerr << "atrest: this is the quick build, which runs slowly. For full speed, run "
               "`cmake --preset package && cmake --build --preset package` in the checkout, and "
               "use build/package/bin.\n";
}

void NoteQuickBuildIfLarge(const std::vector<std::string>& paths) {
  if (kIsQuickBuild && IsLargeInput(paths)) NoteQuickBuild();
}

}  // namespace atrest::cli
