// Finds plaintext JetStream records among bytes of an unknown format, also if they are compressed
// with S2 or cut off. It needs no checksum, and so no stream name.
// Threads: a pure function.
#pragma once

#include "harness/tools/audit/ledger.h"

namespace atrest::audit::jetstream {

// Returns the records that have a payload or a header, and how many of BYTES they occupy.
Amount SearchPlaintext(ByteView bytes);

}  // namespace atrest::audit::jetstream
