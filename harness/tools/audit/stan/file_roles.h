// Decides which files of a directory belong to NATS Streaming, and what each of them is.
// Errors: a file that cannot be read is recognized only by its name. Threads: one caller.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/audit/input.h"

namespace atrest::audit::stan {

enum class Role {
  kMessages,
  kIndex,
  kServer,
  kClients,
  kSubscriptions,
  kRaftLog,
  kSnapshotMeta,
  kSnapshotState,
};

struct ServerFile {
  stores::TreeEntry entry;
  Role role = Role::kMessages;
  Part part = {};
  std::string channel = {};
  bool is_leftover = false;  // It is a temporary file, an archived one, or a copy.
};

// Removes the files that it returns from FILES.
std::vector<ServerFile> TakeServerFiles(const Directory& directory, Files& files);

}  // namespace atrest::audit::stan
