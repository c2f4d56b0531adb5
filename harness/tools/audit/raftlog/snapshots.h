// Classifies the bytes of a Raft snapshot (cluster.md 2), which names channels and subscriptions
// but holds no message.
// Errors: the caller must check the status of the file. Threads: none shared.
#pragma once

#include "harness/tools/audit/stan/records.h"

namespace atrest::audit::raftlog {

void AuditSnapshotMeta(stores::Source& file, stan::RecordAudit& audit);
void AuditSnapshotState(stores::Source& file, stan::RecordAudit& audit);

}  // namespace atrest::audit::raftlog
