#include "harness/stores/jetstream/leftovers.h"

#include <string_view>

namespace atrest::stores::jetstream {
namespace {

constexpr std::string_view kLiveFolder = "msgs";
constexpr std::string_view kOldFolder = "__msgs__";
constexpr std::string_view kNewFolder = "__new_msgs__";

// A path cut before its last two parts. `above` is empty or ends with a slash.
struct PathEnd {
  std::string above;
  std::string folder;
  std::string name;
};

PathEnd EndOf(const std::string& path) {
  const size_t name = path.rfind('/') + 1;
  if (name < 2) return {"", "", path.substr(name)};
  const size_t folder = path.rfind('/', name - 2) + 1;
  return {path.substr(0, folder), path.substr(folder, name - 1 - folder), path.substr(name)};
}

// A stream or a consumer may have any name, but its metafiles tell its folder from that of blocks.
bool IsOfBlocks(const PathEnd& end) {
  return !end.name.starts_with("meta.") && end.name != "o.dat" && end.name != "sources.db";
}

std::vector<std::string_view> PartsOf(std::string_view path) {
  std::vector<std::string_view> parts;
  for (size_t slash = path.find('/'); slash != std::string_view::npos; slash = path.find('/')) {
    parts.push_back(path.substr(0, slash));
    path.remove_prefix(slash + 1);
  }
  parts.push_back(path);
  return parts;
}

}  // namespace

const char* Describe(Leftover leftover) {
  switch (leftover) {
    case Leftover::kAtomicBatch:
      return "an atomic batch that was not committed";
    case Leftover::kDeletedStream:
      return "a stream that was being deleted";
    case Leftover::kRestore:
      return "a backup that was being restored";
    case Leftover::kPurge:
      return "messages that were being purged";
    case Leftover::kTemporary:
      return "a temporary file";
  }
  return "";
}

LeftoverFinder::LeftoverFinder(const std::vector<TreeEntry>& files, const std::string& place)
    : top_name_(EndOf(place.substr(0, place.find_last_not_of('/') + 1)).name) {
  for (const TreeEntry& entry : files) {
    if (!entry.path.contains("msgs__/")) continue;
    const PathEnd end = EndOf(entry.path);
    if ((end.folder != kOldFolder && end.folder != kNewFolder) || !IsOfBlocks(end)) continue;
    Purge& purge = purges_[end.above];
    if (end.folder == kOldFolder) continue;
    purge.has_new_block = purge.has_new_block || end.name.ends_with(".blk");
    if (end.name.ends_with(".key"))
      purge.keyless_blocks.insert(end.name.substr(0, end.name.find('.')) + ".blk");
  }
}

// A server finishes a purge once its new block has been moved, and otherwise undoes it.
bool LeftoverFinder::IsPurged(const std::string& path) const {
  if (purges_.empty()) return false;
  const PathEnd end = EndOf(path);
  const auto found = purges_.find(end.above);
  if (found == purges_.end() || !IsOfBlocks(end)) return false;
  const Purge& purge = found->second;
  if (end.folder == kLiveFolder)
    return purge.has_new_block || purge.keyless_blocks.contains(end.name);
  return end.folder == kOldFolder || (end.folder == kNewFolder && !purge.has_new_block);
}

std::string LeftoverFinder::PathAfterPurge(const std::string& path) {
  if (!path.contains(kNewFolder)) return path;
  const PathEnd end = EndOf(path);
  const bool is_moved = end.folder == kNewFolder && IsOfBlocks(end);
  return is_moved ? end.above + std::string(kLiveFolder) + "/" + end.name : path;
}

std::optional<Leftover> LeftoverFinder::KindOf(const std::string& path) const {
  const std::vector<std::string_view> parts = PartsOf(path);
  const std::string_view name = parts.back();
  for (size_t i = 0; i + 1 < parts.size(); ++i) {
    const std::string_view parent = i == 0 ? std::string_view(top_name_) : parts[i - 1];
    const size_t below = parts.size() - 1 - i;
    if (parts[i].starts_with('.') && (parent == "streams" || parent == "_js_"))
      return Leftover::kDeletedStream;
    if (parts[i] == ".snap-staging") return Leftover::kRestore;
    if (parts[i] == "__snapshots__" && parent != "streams" && parent != "obs")
      return Leftover::kRestore;
    // A stream, a consumer or an account of this name has other things below it.
    if (parts[i] != "batches" || below < 2 || below > 3) continue;
    const std::string_view id = parts[i + 1];
    const bool is_batch = id != "streams" && id != "_js_" && id != "obs" && id != kLiveFolder &&
                          (below == 2 ? name.starts_with("meta.") : parts[i + 2].ends_with("msgs"));
    if (is_batch) return Leftover::kAtomicBatch;
  }
  if (IsPurged(path)) return Leftover::kPurge;
  const bool is_in_live_folder = parts.size() > 1 && parts[parts.size() - 2] == kLiveFolder;
  if (name.ends_with(".tmp") || name.starts_with("_test_") ||
      (is_in_live_folder && name.ends_with(".new"))) {
    return Leftover::kTemporary;
  }
  return std::nullopt;
}

}  // namespace atrest::stores::jetstream
