// How a scenario's store directory is searched, and named in what is logged.
// Threads: pure functions on the given file systems.
#pragma once

#include <string>
#include <vector>

#include "harness/scenario/verdict/observation.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::runner {

// Fills DISK's sizes, and its hits for each of TEXTS: in the contents of every file, and in the
// names of files and directories.
Status Scan(env::FileSystem& files, const std::string& directory,
            const std::vector<std::string>& texts, verdict::Disk& disk);

// TEXT with every DIRECTORY in it replaced by PLACEHOLDER: what is logged must not depend on where
// a store happens to be.
std::string ReplacePath(std::string text, const std::string& directory,
                        const std::string& placeholder);

}  // namespace atrest::runner
