#include "harness/tools/common/folder.h"

#include <algorithm>
#include <utility>

#include "harness/stores/file_tree.h"
#include "harness/stores/formats/store_formats.h"
#include "harness/stores/jetstream/store.h"
#include "harness/stores/stan/store.h"

namespace atrest::diagnosis {
namespace {

constexpr size_t kDepthMax = 4;
constexpr size_t kNearbyMax = 5;
constexpr size_t kAncestorsMax = 3;

std::string ParentOf(std::string path) {
  while (path.size() > 1 && path.ends_with('/')) path.pop_back();
  const size_t slash = path.rfind('/');
  const std::string name = path.substr(slash == std::string::npos ? 0 : slash + 1);
  if (name == "." || name == ".." || path == "/") return path + "/..";
  if (slash == std::string::npos) return ".";
  return slash == 0 ? "/" : path.substr(0, slash);
}

class Search {
 public:
  explicit Search(env::FileSystem& files) : probe_(files) {}

  FolderKind KindOf(const std::string& path) {
    const auto entries = probe_.List(path);
    if (entries.empty()) return FolderKind::kEmpty;
    if (stores::HasFileNamed(entries, "raft.log")) return FolderKind::kRaftLog;
    if (stores::kStanFileFormat.matches(probe_, path)) return FolderKind::kStore;
    const bool is_of_stream = stores::HasFileMatching(entries, [](const std::string& file) {
      return file == "meta.inf" || file.ends_with(".blk");
    });
    if (is_of_stream) return FolderKind::kJetStream;
    return stores::IsChannelDirectory(entries) ? FolderKind::kChannel : FolderKind::kOther;
  }

  // Breadth first, so that the nearest come first.
  std::vector<std::string> Below(const std::string& top, bool& has_streams) {
    std::vector<std::string> found;
    std::vector<std::string> level = {top};
    for (size_t depth = 0; depth < kDepthMax; ++depth) {
      std::vector<std::string> next;
      for (const std::string& path : level) {
        for (const env::DirectoryEntry& entry : probe_.List(path)) {
          if (!entry.is_directory) continue;
          const std::string child = stores::JoinPath(path, entry.name);
          const FolderKind kind = KindOf(child);
          if (kind == FolderKind::kJetStream) has_streams = true;
          if (kind == FolderKind::kStore || kind == FolderKind::kRaftLog) {
            if (found.size() < kNearbyMax) found.push_back(child);
          } else {
            next.push_back(child);
          }
        }
      }
      level = std::move(next);
    }
    return found;
  }

  std::vector<std::string> Above(const std::string& path) {
    std::string parent = path;
    for (size_t i = 0; i < kAncestorsMax; ++i) {
      parent = ParentOf(parent);
      if (KindOf(parent) == FolderKind::kStore) return {parent};
    }
    return {};
  }

 private:
  stores::Probe probe_;
};

FolderKind KindOfStore(const stores::Format& format) {
  if (&format == &stores::kStanFileFormat) return FolderKind::kStore;
  return &format == &stores::kJetStreamFormat ? FolderKind::kJetStreamStore
                                              : FolderKind::kOtherStore;
}

std::string Named(FolderKind kind) {
  switch (kind) {
    case FolderKind::kStore:
      return "a NATS Streaming file store";
    case FolderKind::kRaftLog:
      return "the Raft directory of a clustered server. The messages are in the directory given by "
             "the server's -dir option";
    case FolderKind::kJetStreamStore:
      return "a store, but not a NATS Streaming store";
    case FolderKind::kOtherStore:
      return "a store of a format that this command does not support";
    case FolderKind::kJetStream:
      return "part of a JetStream store, but contains no readable message block. Specify a "
             "stream's directory or one of its parent directories";
    case FolderKind::kEmpty:
      return "an empty directory, not a store";
    case FolderKind::kChannel:
      return "one channel of a store, not the whole store";
    case FolderKind::kFile:
      return "a file, not a store directory or a database dump";
    case FolderKind::kOther:
      return "not a store. It contains neither NATS Streaming files (server.dat or channel "
             "directories) nor JetStream streams";
  }
  return "";
}

}  // namespace

Result<Folder> Recognise(env::FileSystem& files, const std::string& path) {
  Folder folder;
  folder.format = stores::DetectFormat(files, path);
  if (folder.format != nullptr) {
    folder.kind = KindOfStore(*folder.format);
    return folder;
  }
  Search search(files);
  const auto listed = files.List(path);
  if (!listed.ok()) {
    if (!files.Open(path, env::FileSystem::Mode::kRead).ok()) return listed.status();
    folder.kind = FolderKind::kFile;
  } else {
    folder.kind = search.KindOf(path);
  }
  if (folder.kind == FolderKind::kRaftLog) return folder;
  bool has_streams = false;
  if (folder.kind == FolderKind::kOther) folder.nearby = search.Below(path, has_streams);
  if (folder.nearby.empty() && has_streams) folder.kind = FolderKind::kJetStream;
  if (folder.nearby.empty()) folder.nearby = search.Above(path);
  return folder;
}

std::string WhatIs(const std::string& path, const Folder& folder) {
  std::string text = path + " is " + Named(folder.kind) + ".";
  if (folder.kind == FolderKind::kOther && folder.nearby.empty() &&
      stores::IsJetStreamStoreDir(path))
    return text +
           " If its server has lost all streams, `atrest rescue` makes a store from a backup.";
  if (folder.nearby.empty()) return text;
  text += " Did you mean ";
  for (size_t i = 0; i < folder.nearby.size(); ++i)
    text += (i == 0 ? "" : " or ") + folder.nearby[i];
  return text + "?";
}

}  // namespace atrest::diagnosis
