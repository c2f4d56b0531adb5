#include "harness/tools/source/source.h"

#include <filesystem>
#include <utility>

#include "harness/stores/archive/mounts.h"
#include "harness/stores/formats/store_formats.h"
#include "harness/stores/jetstream/store.h"
#include "harness/stores/live/view.h"
#include "harness/stores/raftlog/node_store.h"
#include "harness/stores/sql/store.h"
#include "harness/stores/volume_files.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/source/place.h"
#include "harness/tools/source/sql/input.h"
#include "harness/tools/source/stan/node_directories.h"
#include "reference/base/assign.h"

namespace atrest::source {
namespace {

using diagnosis::FolderKind;
using stores::archive::Wanted;

Kind KindOfFolder(FolderKind kind) {
  switch (kind) {
    case FolderKind::kStore:
      return Kind::kStanFiles;
    case FolderKind::kRaftLog:
      return Kind::kRaftLog;
    case FolderKind::kJetStreamStore:
      return Kind::kJetStream;
    case FolderKind::kOtherStore:
      return Kind::kOtherStore;
    case FolderKind::kEmpty:
      return Kind::kEmpty;
    default:
      return Kind::kNoStore;
  }
}

// Replaces each of PATHS, as the user gave it, with the directory to read.
Status MountAll(std::vector<std::string>& paths, Wanted wanted, const Progress& progress) {
  constexpr uint64_t kMegabyte = 1'000'000;
  stores::archive::Settings().on_progress = [progress](uint64_t done, uint64_t all) {
    if (progress) progress(done / kMegabyte, all / kMegabyte, "MB of the archive", done);
  };
  for (std::string& path : paths) {
    ATREST_ASSIGN(path, stores::archive::MountSource(path, wanted));
  }
  return Status();
}

// The parent of the missing directory must exist, so that a key that was typed in its place is not
// printed.
void TakeLostRaftDirectory(env::FileSystem& files, std::vector<std::string>& paths,
                           std::vector<std::string>& raft_logs) {
  if (paths.size() != 2 || files.Exists(paths[1])) return;
  const std::string parent = std::filesystem::path(paths[1]).parent_path().string();
  if (parent.empty() || !files.Exists(parent)) return;
  if (FindNodeDirectories(files, {paths[0]}, {}).stores.empty()) return;
  raft_logs.insert(raft_logs.begin(), paths[1]);
  paths.pop_back();
}

// A volume may also be mounted as the directory "jetstream" of a store_dir.
Status CheckIsFinished(env::FileSystem& files, const std::string& path) {
  ATREST_TRY(stores::CheckHasNoUnfinishedOutput(files, path));
  return stores::CheckHasNoUnfinishedOutput(files, path + "/jetstream");
}

void AddNodes(const NodeDirectories& found, Sources& sources) {
  for (size_t i = 0; i < found.stores.size(); ++i) {
    sources.nodes.push_back(At(found.stores[i]));
    sources.nodes.back().raft_logs = found.RaftLogsFor(i);
  }
  for (const std::string& path : found.others) sources.others.push_back(At(path));
  sources.raft_logs = found.raft_logs;
  sources.is_of_cluster = found.is_of_cluster;
}

// A directory that is no store can be of any size, and is not listed.
void TakeView(const Request& request, const Sources& sources) {
  if (!request.view) return;
  std::vector<std::string> directories = request.raft_logs;
  for (const Source& named : sources.named) {
    const bool is_store = named.kind == Kind::kJetStream || named.kind == Kind::kStanFiles ||
                          named.kind == Kind::kRaftLog || stores::IsJetStreamStoreDir(named.name);
    if (is_store) directories.push_back(named.name);
  }
  for (const Source& node : sources.nodes) directories.push_back(node.name);
  directories.insert(directories.end(), sources.raft_logs.begin(), sources.raft_logs.end());
  request.view->Take(directories);
}

}  // namespace

Status Source::Refusal() const {
  if (!trouble.ok()) return trouble;
  return {Code::kInvalid, rows ? name +
                                     " is an SQL store of NATS Streaming, which this command "
                                     "does not support"
                               : diagnosis::WhatIs(name, folder)};
}

Source At(const std::string& directory) {
  stores::archive::SourceFileSystem files;
  Source source{directory};
  auto folder = diagnosis::Recognise(files, directory);
  source.trouble = folder.status();
  if (!folder.ok()) return source;
  source.folder = std::move(folder).value();
  source.kind = KindOfFolder(source.folder.kind);
  return source;
}

Result<Sources> Open(const Request& request, Reach reach) {
  const bool is_search = reach == Reach::kNodes || reach == Reach::kNodesWithLostLog;
  std::vector<std::string> paths = request.paths;
  std::vector<std::string> raft_logs = request.raft_logs;
  ATREST_ASSIGN(std::optional<Source> sql, OpenSql(request));
  if (reach != Reach::kDirectories) {
    if (!sql)
      ATREST_TRY(MountAll(paths, is_search ? Wanted::kNodes : Wanted::kStore, request.progress));
    ATREST_TRY(MountAll(raft_logs, is_search && !sql ? Wanted::kNodes : Wanted::kRaftDirectory,
                        request.progress));
  }
  stores::archive::SourceFileSystem files;
  for (const std::string& path : raft_logs) ATREST_TRY(CheckIsFinished(files, path));
  Sources sources;
  if (sql) {
    sql->raft_logs = raft_logs;
    sources.named.push_back(std::move(*sql));
    TakeView(request, sources);
    return sources;
  }
  if (reach == Reach::kNodesWithLostLog) TakeLostRaftDirectory(files, paths, raft_logs);
  for (const std::string& path : paths) {
    ATREST_TRY(CheckIsFinished(files, path));
    sources.named.push_back(At(path));
    sources.named.back().raft_logs = raft_logs;
  }
  if (is_search) AddNodes(FindNodeDirectories(files, paths, raft_logs), sources);
  TakeView(request, sources);
  return sources;
}

ListedStore::ListedStore(const Source& source, const Request& request, bool follows_links)
    : tree_(source.name, {.follow_links = follows_links}),
      store_{tree_,
             {},
             PlaceOf(source.name),
             exporting::AllReadings(request.keys),
             FileWorkers(request)} {}

Status ListedStore::List() {
  ATREST_ASSIGN(store_.files, tree_.List());
  return Status();
}

Result<std::unique_ptr<stores::Store>> OpenMessages(const Source& source,
                                                    const stores::OpenOptions& options) {
  std::string raft_log = source.raft_logs.empty() ? "" : source.raft_logs.front();
  if (!raft_log.empty()) {
    // The server's -cluster_log_path is one level above raft.log.
    const auto found = FindNodeDirectories(options.files, {}, {raft_log}).raft_logs;
    if (found.size() == 1) raft_log = found.front();
  }
  if (source.kind != Kind::kStanSql) {
    if (source.folder.format == nullptr) return source.Refusal();
    return stores::OpenStore({source.name, source.folder.format, raft_log}, options);
  }
  ATREST_ASSIGN(auto store, stores::OpenSqlStore(source.rows, options, env::SystemClock().NowNs()));
  if (raft_log.empty()) return store;
  return stores::WithRaftLog(std::move(store), raft_log, options);
}

Result<std::unique_ptr<stores::Store>> OpenMessagesAs(const Source& source,
                                                      const stores::OpenOptions& options,
                                                      const analysis::Releases& releases,
                                                      int64_t now_ns) {
  if (source.kind != Kind::kJetStream) return OpenMessages(source, options);
  return stores::jetstream::OpenStoreAs(source.name, options,
                                        {releases.first, releases.last, now_ns});
}

}  // namespace atrest::source
