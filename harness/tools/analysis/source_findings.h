// The findings and remarks about a store that is read from an archive or from stream backups.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/jetstream/source_notes.h"
#include "harness/tools/analysis/analysis.h"

namespace atrest::analysis {

// PROBLEMS are as stores::archive::ArchiveProblems returns them.
void AddArchiveFindings(const std::vector<std::string>& problems, Findings& findings);

// STREAM is the outcome of the stream that BACKUP holds.
void AddBackupFindings(const stores::jetstream::BackupNote& backup, const StreamOutcome& stream,
                       const Commands& commands, Findings& findings);

// BACKUP holds neither a configuration nor messages, so the store has no folder for it.
void AddEmptyBackupFinding(const stores::jetstream::BackupNote& backup, Findings& findings);

// Says what a backup is, and that it is plaintext.
Remark BackupRemark(size_t backups);

}  // namespace atrest::analysis
