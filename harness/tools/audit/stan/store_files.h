// Classifies the bytes of the files of a file store (standalone.md 1.2 to 1.6). Every record
// counts, whether or not an index names it. REST is the cause of bytes that are not understood.
// Errors: the caller must check the status of the file. Threads: none shared.
#pragma once

#include "harness/tools/audit/stan/records.h"

namespace atrest::audit::stan {

void AuditMessageFile(stores::Source& file, const Cause& rest, RecordAudit& audit);
void AuditIndexFile(stores::Source& file, const Cause& rest, RecordAudit& audit);
void AuditJournal(stores::Journal journal, stores::Source& file, const Cause& rest,
                  RecordAudit& audit);

}  // namespace atrest::audit::stan
