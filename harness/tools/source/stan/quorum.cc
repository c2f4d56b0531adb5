#include "harness/tools/source/stan/quorum.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>

#include "harness/stores/archive/mounts.h"
#include "harness/stores/raftlog/node_log.h"

namespace atrest::source {

std::optional<std::string> DoubtAboutNode(const Source& store, const std::string& node) {
  if (node.empty()) return std::nullopt;
  stores::archive::SourceFileSystem files;
  std::set<std::filesystem::path> logs;
  size_t members = 0;
  for (const std::string& log : store.raft_logs) {
    const auto state = stores::ReadNodeState(files, log, {});
    if (!state.ok() || state.value().is_empty) continue;
    std::error_code error;
    const std::filesystem::path path = std::filesystem::canonical(log, error);
    logs.insert(error ? std::filesystem::path(log) : path);
    members = std::max(members, state.value().members);
  }
  if (members > 0 && 2 * logs.size() > members) return std::nullopt;
  return "Node " + node +
         " may lack the newest messages, because it was not compared with a majority of its "
         "cluster. Give its own Raft directory and then those of the other nodes with --raft-log.";
}

}  // namespace atrest::source
