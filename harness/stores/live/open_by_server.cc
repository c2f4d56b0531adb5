#include "harness/stores/live/open_by_server.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>

#include "harness/stores/live/store_paths.h"

namespace atrest::stores::live {
namespace {

template <typename Predicate>
bool AnyNumberedEntry(const std::string& directory, const Predicate& matches) {
  constexpr size_t kEntriesMax = 100'000;
  std::error_code error;
  std::filesystem::directory_iterator entry(directory, error);
  for (size_t count = 0; count < kEntriesMax && !error && entry != decltype(entry)(); ++count) {
    const std::string& path = entry->path().native();
    if (std::isdigit(static_cast<unsigned char>(NameIn(path).front())) != 0 && matches(path))
      return true;
    entry.increment(error);
  }
  return false;
}

bool IsServerProcess(const std::string& process) {
  std::string name;
  std::getline(std::ifstream(process + "/comm"), name);
  return name.starts_with("nats") || name == "atrest-server";
}

}  // namespace

bool IsOpenByServer(const std::vector<std::string>& directories) {
  namespace fs = std::filesystem;
  const auto writes_to_store = [&](const std::string& descriptor) {
    std::error_code error;
    const std::string file = fs::read_symlink(descriptor, error);
    const auto contains_it = [&](const std::string& it) { return IsWithin(file, it); };
    if (error || !IsStoreFile(NameIn(file)) || std::ranges::none_of(directories, contains_it))
      return false;
    // The permissions of the link are the mode in which the file is open.
    const fs::perms mode = fs::symlink_status(descriptor, error).permissions();
    return !error && (mode & fs::perms::owner_write) != fs::perms::none;
  };
  return AnyNumberedEntry("/proc", [&](const std::string& process) {
    return IsServerProcess(process) && AnyNumberedEntry(process + "/fd", writes_to_store);
  });
}

}  // namespace atrest::stores::live
