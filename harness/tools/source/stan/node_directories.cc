#include "harness/tools/source/stan/node_directories.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <iterator>
#include <optional>
#include <system_error>
#include <utility>

#include "harness/stores/file_source.h"
#include "harness/stores/probe.h"
#include "harness/stores/raftlog/log_file.h"
#include "harness/stores/stan/contents.h"
#include "harness/stores/stan/frames.h"
#include "harness/stores/stan/store.h"
#include "harness/tools/common/folder.h"

namespace atrest::source {
namespace {

constexpr size_t kNodeSearchDepth = 6;
constexpr size_t kNodeSearchListings = 2000;

struct FoundBelow {
  std::vector<std::string> stores;
  std::vector<std::string> raft_logs;
  bool has_files = false;  // Outside of these.
};

FoundBelow SearchBelow(env::FileSystem& files, const std::string& top) {
  FoundBelow found;
  std::vector<std::pair<std::string, size_t>> queue = {{top, 0}};
  for (size_t i = 0; i < queue.size() && i < kNodeSearchListings; ++i) {
    const auto [path, depth] = queue[i];
    stores::Probe probe(files);
    const stores::DirectoryEntries entries = probe.List(path);
    const bool has_only_snapshots = entries.size() == 1 && entries[0].name == "snapshots";
    if (stores::HasFileNamed(entries, stores::kRaftLogName) || has_only_snapshots) {
      found.raft_logs.push_back(path);
      continue;
    }
    if (stores::kStanFileFormat.matches(probe, path)) {
      found.stores.push_back(path);
      continue;
    }
    for (const env::DirectoryEntry& entry : entries) {
      found.has_files = found.has_files || !entry.is_directory;
      if (entry.is_directory && depth < kNodeSearchDepth)
        queue.emplace_back(stores::JoinPath(path, entry.name), depth + 1);
    }
  }
  std::ranges::sort(found.stores);
  std::ranges::sort(found.raft_logs);
  return found;
}

std::optional<stores::ServerInfo> ServerInfoOf(env::FileSystem& files, const std::string& store) {
  inspect::FileSource file(files, stores::JoinPath(store, stores::kServerFile));
  stores::DamageList damage;
  return file.status().ok() ? stores::ReadServer(file, stores::Checksum(), damage) : std::nullopt;
}

// A directory that is named twice must not count as two nodes.
void AddNewPaths(const std::vector<std::string>& paths, std::vector<std::string>& to) {
  for (const std::string& path : paths) {
    std::error_code error;
    const auto is_same = [&](const std::string& known) {
      return std::filesystem::equivalent(known, path, error);
    };
    if (std::ranges::none_of(to, is_same)) to.push_back(path);
  }
}

size_t SharedDepth(const std::filesystem::path& a, const std::filesystem::path& b) {
  return static_cast<size_t>(
      std::distance(a.begin(), std::mismatch(a.begin(), a.end(), b.begin(), b.end()).first));
}

// Of the Raft directories below one path, returns those of STORE's cluster, with its own first.
std::vector<std::string> RankedFor(env::FileSystem& files, const std::string& store,
                                   std::vector<std::string> logs) {
  const stores::ServerInfo server = ServerInfoOf(files, store).value_or(stores::ServerInfo());
  const auto is_other = [&](const std::string& log) {
    return !log.ends_with("/" + server.cluster_id);
  };
  if (!std::ranges::all_of(logs, is_other)) std::erase_if(logs, is_other);
  std::ranges::stable_sort(logs, std::greater(), [&](const std::string& log) {
    return std::pair(SharedDepth(store, log), log.contains("/" + server.node_id + "/"));
  });
  return logs;
}

}  // namespace

std::vector<std::string> NodeDirectories::RaftLogsFor(size_t store) const {
  if (stores.size() == 1) return raft_logs;
  // A node's own directory is closer to its store than to any other, or has the same position.
  auto own = std::ranges::find_if(raft_logs, [&](const std::string& log) {
    return std::ranges::count_if(stores, [&](const std::string& other) {
             return SharedDepth(other, log) >= SharedDepth(stores[store], log);
           }) == 1;
  });
  if (own == raft_logs.end() && raft_logs.size() == stores.size())
    own = raft_logs.begin() + static_cast<std::ptrdiff_t>(store);
  if (own == raft_logs.end()) return {};
  std::vector<std::string> ordered = {*own};
  AddNewPaths(raft_logs, ordered);
  return ordered;
}

NodeDirectories FindNodeDirectories(env::FileSystem& files, const std::vector<std::string>& paths,
                                    const std::vector<std::string>& raft_logs) {
  using diagnosis::FolderKind;
  NodeDirectories nodes;
  std::vector<std::string> empty;
  std::vector<std::vector<std::string>> logs_by_path;
  const auto is_of_node = [&](const std::string& store) {
    const auto server = ServerInfoOf(files, store);
    return server && !server->node_id.empty();
  };
  for (const std::string& path : paths) {
    const auto folder = diagnosis::Recognise(files, path);
    const FolderKind kind = folder.ok() ? folder.value().kind : FolderKind::kFile;
    if (kind == FolderKind::kStore) {
      AddNewPaths({path}, nodes.stores);
      continue;
    }
    const bool is_searched =
        kind == FolderKind::kRaftLog || kind == FolderKind::kEmpty || kind == FolderKind::kOther;
    const FoundBelow found = is_searched ? SearchBelow(files, path) : FoundBelow();
    AddNewPaths(found.stores, nodes.stores);
    if (std::ranges::any_of(found.stores, is_of_node)) nodes.is_of_cluster = true;
    if (!found.raft_logs.empty()) {
      logs_by_path.push_back(found.raft_logs);
    } else if (found.stores.empty() && is_searched && !found.has_files) {
      empty.push_back(path);
      logs_by_path.push_back({path});
    } else if (found.stores.empty()) {
      nodes.others.push_back(path);
    }
  }
  // An empty directory stands for a lost Raft directory only beside another part of a cluster.
  if (logs_by_path.size() == empty.size() && std::ranges::none_of(nodes.stores, is_of_node)) {
    AddNewPaths(empty, nodes.others);
    logs_by_path.clear();
  }
  for (const std::string& path : raft_logs) {
    const FoundBelow found = SearchBelow(files, path);
    logs_by_path.push_back(found.raft_logs.empty() ? std::vector{path} : found.raft_logs);
  }
  for (const std::vector<std::string>& logs : logs_by_path) {
    AddNewPaths(nodes.stores.size() == 1 ? RankedFor(files, nodes.stores.front(), logs) : logs,
                nodes.raft_logs);
  }
  if (!nodes.raft_logs.empty()) nodes.is_of_cluster = true;
  return nodes;
}

}  // namespace atrest::source
