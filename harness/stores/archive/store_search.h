// Finds the stores in an archive by the names of their files, at any depth.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/archive/mounts.h"
#include "harness/stores/archive/volume.h"

namespace atrest::stores::archive {

// Returns the directories that a user may mean. The JetStream stores of several nodes count as one,
// and so do several stream backups, because the tools read a directory that holds them.
std::vector<std::string> FindStores(const Volume& volume, Wanted wanted);

// Returns the path of a file or directory that seems to be a dump of a database, or "".
std::string FindDump(const Volume& volume);

}  // namespace atrest::stores::archive
