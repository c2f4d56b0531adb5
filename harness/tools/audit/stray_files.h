// Audits a file that no format recognises. It is searched for the plaintext messages of both kinds
// of server, also if it is compressed. Anything else is unknown, except for a signed account
// JWT and the server's log, pid file and ports file.
// Errors: none. A file that cannot be read is entered as such. Threads: one.
#pragma once

#include "harness/tools/audit/input.h"

namespace atrest::audit {

void AuditStrayFile(const Directory& directory, const stores::TreeEntry& entry, const Part& part,
                    const Settings& settings);

}  // namespace atrest::audit
