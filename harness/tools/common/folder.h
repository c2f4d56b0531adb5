// What a folder is that somebody takes for a store, and where the store is that they mean: people
// name the folder above it, a channel in it, or the file beside it.
// Not for reading what is in the files (harness/tools/inspect).
// Errors: a path that does not exist or cannot be listed is a Status.
// Threads: pure but for the listings, of which there are at most a few hundred.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::diagnosis {

enum class FolderKind {
  kStore,    // a file store of NATS Streaming
  kRaftLog,  // of a clustered node
  kJetStreamStore,
  kOtherStore,  // of a format that can only be read through the Store interface
  kJetStream,   // a part of a JetStream store
  kEmpty,
  kChannel,  // one folder of a store
  kFile,     // no folder at all
  kOther,
};

struct Folder {
  FolderKind kind = FolderKind::kOther;
  const stores::Format* format = nullptr;  // Set if it is a store.
  // Stores and Raft logs above and below, the nearest first; of what is not a store itself.
  std::vector<std::string> nearby;
};

Result<Folder> Recognise(env::FileSystem& files, const std::string& path);

// What it is and what may have been meant, for an error or the head of a report: "PATH is ...".
std::string WhatIs(const std::string& path, const Folder& folder);

}  // namespace atrest::diagnosis
