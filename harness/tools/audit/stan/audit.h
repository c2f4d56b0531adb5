// Audits the file stores, Raft logs and snapshots of NATS Streaming.
// A payload that begins with the byte 1 or 2, and that no key decrypts, is plaintext only if it is
// too short or too regular to be ciphertext. Nonces are compared within each source.
// Errors: none. What cannot be read is entered as unknown. Threads: one caller.
#pragma once

#include "harness/stores/source.h"
#include "harness/tools/audit/input.h"

namespace atrest::audit::stan {

// Enters those of FILES that belong to NATS Streaming, at any depth, and returns the others.
Files AuditFiles(const Directory& directory, Files files, const Settings& settings);

// Returns the plaintext payloads of NATS Streaming that are found anywhere in BYTES, which have an
// unknown format. Several threads may call this at once.
Amount SearchPlaintext(ByteView bytes, const Settings& settings);

}  // namespace atrest::audit::stan
