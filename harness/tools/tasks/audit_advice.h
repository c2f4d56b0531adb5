// Builds the shell command that turns a store into one that passes the audit. It may have several
// steps, because only `reseal` encrypts everything, and it reads neither a damaged store nor an
// archive. Each step writes to a path that does not exist yet.
// For a NATS Streaming node that lacks data, inspect is advised instead. The answer stays unknown
// after reseal alone has copied a damaged JetStream Raft group, and if bytes were appended to a
// file that is never encrypted, such as peers.idx, because no command removes those. For NATS
// Streaming, reseal leaves out unknown fields, foreign buckets, free pages and unfinished
// snapshots.
// Ownership: the arguments are borrowed by the result. Threads: one.
#pragma once

#include "harness/tools/audit/key_causes.h"
#include "harness/tools/tasks/audit.h"

namespace atrest::tasks {

// The name of a known key that the audit has found by itself is this, followed by the key.
inline constexpr char kGuessedKeyPrefix[] = "the text ";

// FIRST is the first source of TASK, and LEDGER is what the audit has found with KEYS.
audit::RewriteCommand RewriteCommandOf(const AuditTask& task, const source::Source& first,
                                       const audit::Keys& keys, const audit::OwnKeys& own_keys,
                                       const audit::Ledger& ledger);

}  // namespace atrest::tasks
