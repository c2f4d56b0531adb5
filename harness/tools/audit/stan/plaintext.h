// Recognizes plaintext where no checksum or framing helps. Nothing here can show that bytes are
// encrypted. Views refer to the given bytes.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "reference/base/bytes.h"

namespace atrest::audit::stan {

inline bool IsTextByte(uint8_t byte) {
  return (byte >= ' ' && byte <= '~') || byte == '\t' || byte == '\n' || byte == '\r';
}
bool HasTextRun(ByteView bytes, size_t length);
bool IsAllZero(ByteView bytes);
// Whether BYTES are UTF-8 without control characters, and of a length that a channel's name can
// have.
bool IsName(ByteView bytes);

// Whether DATA has a small counter where the nonce of a server's ciphertext has one.
bool HasServerNonce(ByteView data);
// Whether ENVELOPE, which begins like ciphertext, is too regular to be the output of a cipher.
bool CannotBeCiphertext(ByteView envelope);

struct EmbeddedMessage {
  size_t begin = 0;
  size_t end = 0;
  std::string_view subject = {};
  ByteView payload = {};
  bool is_cut = false;  // The bytes end before the message does.
};

// Returns the first message with a payload that begins at or after FROM. Less evidence is required
// of a message whose subject is CHANNEL.
std::optional<EmbeddedMessage> FindMessage(ByteView bytes, size_t from, std::string_view channel);

// The field that follows a payload: a tag, and the nanoseconds since 1970.
inline constexpr size_t kTimestampFieldBytes = 10;
// Returns the time in the field with which BYTES begin, or 0 if it is not in this century.
uint64_t LeadingTimestamp(ByteView bytes);

}  // namespace atrest::audit::stan
