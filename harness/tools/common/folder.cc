#include "harness/tools/common/folder.h"

#include <algorithm>
#include <utility>

#include "harness/stores/formats/store_formats.h"
#include "harness/stores/raftlog/inspect.h"

namespace atrest::diagnosis {
namespace {

constexpr size_t kListingsMax = 500;
constexpr size_t kDepthMax = 4;
constexpr size_t kFormatDepthMax = 8;  // that of a folder with the nodes of a cluster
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

std::string Within(const std::string& directory, const std::string& name) {
  return directory.ends_with('/') ? directory + name : directory + "/" + name;
}

class Search {
 public:
  explicit Search(env::FileSystem& files) : files_(files) {}

  FolderKind KindOf(const std::string& path) {
    const auto entries = List(path);
    if (entries.empty()) return FolderKind::kEmpty;
    if (HasFile(entries, "raft.log")) return FolderKind::kRaftLog;
    if (HasFile(entries, stores::kServerFile) || HasFile(entries, stores::kClientsFile)) {
      return FolderKind::kStore;
    }
    if (HasFile(entries, "meta.inf") || HasBlocks(entries)) return FolderKind::kJetStream;
    if (HoldsMessages(entries)) return FolderKind::kChannel;
    // A store whose server file is lost.
    for (const env::DirectoryEntry& entry : entries) {
      if (entry.is_directory && HoldsMessages(List(Within(path, entry.name)))) {
        return FolderKind::kStore;
      }
    }
    return FolderKind::kOther;
  }

  // Breadth first, so that the nearest come first.
  std::vector<std::string> Below(const std::string& top, bool& has_streams) {
    std::vector<std::string> found;
    std::vector<std::string> level = {top};
    for (size_t depth = 0; depth < kDepthMax; ++depth) {
      std::vector<std::string> next;
      for (const std::string& path : level) {
        for (const env::DirectoryEntry& entry : List(path)) {
          if (!entry.is_directory) continue;
          const std::string child = Within(path, entry.name);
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

  // Whether the files below TOP are those of a format that is read by one way.
  bool HasFormat(const std::string& top) {
    std::vector<stores::TreeEntry> files;
    std::vector<std::string> level = {""};
    for (size_t depth = 0; depth < kFormatDepthMax; ++depth) {
      std::vector<std::string> next;
      for (const std::string& folder : level) {
        for (const env::DirectoryEntry& entry : List(Within(top, folder))) {
          if (entry.is_directory) {
            next.push_back(folder + entry.name + "/");
          } else {
            files.push_back({folder + entry.name, stores::TreeEntry::Kind::kStored, 0, 0, 0});
          }
        }
      }
      if (stores::FormatOf(files) != nullptr) return true;
      level = std::move(next);
    }
    return false;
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
  using Entries = std::vector<env::DirectoryEntry>;

  // None of what cannot be listed, or once too much was.
  Entries List(const std::string& path) {
    if (listings_ == kListingsMax) return {};
    ++listings_;
    auto entries = files_.List(path);
    return entries.ok() ? std::move(entries).value() : Entries();
  }

  // Whether ENTRIES have a file whose name FITS.
  template <typename Fits>
  static bool HasAny(const Entries& entries, const Fits& fits) {
    return std::ranges::any_of(entries, [&](const env::DirectoryEntry& entry) {
      return !entry.is_directory && fits(entry.name);
    });
  }
  static bool HasFile(const Entries& entries, std::string_view name) {
    return HasAny(entries, [&](const std::string& file) { return file == name; });
  }
  static bool HoldsMessages(const Entries& entries) {
    return HasFile(entries, stores::kSubscriptionsFile) ||
           HasAny(entries, [](const std::string& file) {
             return file.starts_with(stores::kSlicePrefix) &&
                    (file.ends_with(stores::kDataSuffix) || file.ends_with(stores::kIndexSuffix));
           });
  }
  // Message blocks of a stream.
  static bool HasBlocks(const Entries& entries) {
    return HasAny(entries, [](const std::string& file) { return file.ends_with(".blk"); });
  }

  env::FileSystem& files_;
  size_t listings_ = 0;
};

std::string Named(FolderKind kind) {
  switch (kind) {
    case FolderKind::kStore:
      return "a NATS Streaming file store";
    case FolderKind::kRaftLog:
      return "the Raft directory of a clustered server. The messages are in the directory given by "
             "the server's -dir option";
    case FolderKind::kOtherFormat:
      return "a store, but not a NATS Streaming store";
    case FolderKind::kJetStream:
      return "part of a JetStream store, but contains no readable message block. Specify a "
             "stream's directory or one of its parent directories";
    case FolderKind::kEmpty:
      return "an empty directory, not a store";
    case FolderKind::kChannel:
      return "one channel of a store, not the whole store";
    case FolderKind::kFile:
      return "a file, not a store directory";
    case FolderKind::kOther:
      return "not a store. It contains neither NATS Streaming files (server.dat or channel "
             "directories) nor JetStream streams";
  }
  return "";
}

}  // namespace

Result<Folder> Recognise(env::FileSystem& files, const std::string& path) {
  Search search(files);
  Folder folder;
  const auto listed = files.List(path);
  if (!listed.ok()) {
    if (!files.Open(path, env::FileSystem::Mode::kRead).ok()) return listed.status();
    folder.kind = FolderKind::kFile;
  } else {
    folder.kind = search.KindOf(path);
  }
  if (folder.kind == FolderKind::kStore || folder.kind == FolderKind::kRaftLog) return folder;
  const bool may_be_other =
      folder.kind == FolderKind::kOther || folder.kind == FolderKind::kJetStream;
  if (may_be_other && search.HasFormat(path)) {
    folder.kind = FolderKind::kOtherFormat;
    return folder;
  }
  bool has_streams = false;
  if (folder.kind == FolderKind::kOther) folder.nearby = search.Below(path, has_streams);
  if (folder.nearby.empty() && has_streams) folder.kind = FolderKind::kJetStream;
  if (folder.nearby.empty()) folder.nearby = search.Above(path);
  return folder;
}

std::string WhatIs(const std::string& path, const Folder& folder) {
  std::string text = path + " is " + Named(folder.kind) + ".";
  if (folder.nearby.empty()) return text;
  text += " Did you mean ";
  for (size_t i = 0; i < folder.nearby.size(); ++i)
    text += (i == 0 ? "" : " or ") + folder.nearby[i];
  return text + "?";
}

}  // namespace atrest::diagnosis
