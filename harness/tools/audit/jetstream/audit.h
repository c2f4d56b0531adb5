// Audits JetStream stores and stream backups.
// Errors: none. What cannot be read is entered as unknown. Threads: one caller.
#pragma once

#include "harness/tools/audit/input.h"
#include "harness/tools/audit/jetstream/nonce_uses.h"

namespace atrest::audit::jetstream {

// Each enters those of FILES that it recognises, at any depth, and returns the others.
Files AuditFiles(const Directory& directory, Files files, const Settings& settings,
                 NonceUses& nonces);
Files AuditBackups(const Directory& directory, Files files, const Settings& settings);

}  // namespace atrest::audit::jetstream
