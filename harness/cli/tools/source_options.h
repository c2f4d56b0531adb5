// Lets a verb take archives and the files of stream backups where it takes store directories. The
// verb must read them through stores::archive::SourceFileSystem or a StoreTree.
// Errors: CommandError. Threads: one, before any other reads.
#pragma once

#include <string>

#include "harness/base/options/verb.h"
#include "harness/stores/archive/mounts.h"

namespace atrest::cli {

// Adds --max-expanded.
void AddArchiveOptions(options::Verb verb);

// Replaces PATH, as the user gave it, with the directory to read.
void ResolveSource(std::string& path,
                   stores::archive::Wanted wanted = stores::archive::Wanted::kStore);

}  // namespace atrest::cli
