// Classifies every page of a raft.log (cluster.md 1.1). The pages are read in the order of the file
// and not of its trees, so free pages and those beyond the high-water mark get the same checks as
// live ones.
// Errors: the caller must check the status of the log. Threads: none shared.
#pragma once

#include "harness/stores/raftlog/log_file.h"
#include "harness/tools/audit/stan/message_lookup.h"
#include "harness/tools/audit/stan/records.h"

namespace atrest::audit::raftlog {

void AuditPages(const stores::RaftLogFile& log, stan::MessageLookup& messages,
                stan::RecordAudit& audit);

}  // namespace atrest::audit::raftlog
