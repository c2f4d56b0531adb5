// How a block differs from the forms that a server reads. The values name defects of nats-server.
#pragma once

#include <cstdint>

namespace atrest::stores::jetstream {

enum class BlockForm : uint8_t {
  kRegular,
  kWrongLayers,     // It is compressed after it was encrypted, or lacks the compression header.
  kAppended,        // Records were written behind its compressed data.
  kWrongKeystream,  // Its last records are under another part of the keystream, or in plaintext.
  kFalseHeader,     // The size of its first record reads like the compression header.
};

}  // namespace atrest::stores::jetstream
