// Audits every file in directories, whatever stores they hold.
// Errors: a Status if a directory cannot be listed. Threads: one caller.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/audit/input.h"

namespace atrest::audit {

// PATHS are on the disk or in mounted archives. One that lies within another is audited only once.
Status AuditDirectories(const std::vector<std::string>& paths, const Settings& settings);
// The same for one tree, which may be in memory if it has no files of NATS Streaming.
Status AuditDirectory(const Directory& directory, const Settings& settings);

}  // namespace atrest::audit
