// Writes recovered streams in the format of `nats stream backup`, and reads each one back.
// Errors: a Status of the disk; kCorrupt if the source has changed meanwhile, or if a backup
// differs from what was written. Ownership: all is borrowed. Threads: the workers.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/common/out_folder.h"
#include "harness/tools/rescue/jetstream/recovered_stream.h"
#include "harness/tools/rescue/report.h"

namespace atrest::backup {

// The folder of each of STREAMS within a backup. It is STREAM/, as with `nats account backup`, or
// ACCOUNT/STREAM/ if there are several accounts.
std::vector<std::string> FoldersFor(const std::vector<rescue::RecoveredStream>& streams);

Status WriteBackup(const std::vector<rescue::RecoveredStream>& streams,
                   const stores::Workers& workers, const analysis::Question& question,
                   rescue::OutFolder& out);

// REPORT describes what was recovered, and OUT is where the backup of STREAMS lies.
std::string BackupReportText(const rescue::Report& report, const std::string& out, bool is_verbose);
std::string BackupReportJson(const rescue::Report& report,
                             const std::vector<rescue::RecoveredStream>& streams,
                             const std::string& out);

}  // namespace atrest::backup
