// Reads MessagePack from front to back, in the spellings that the server's library accepts. It
// shares no code with the reference's reader, whose output it has to judge.
// Ownership: borrows the bytes, and returns views of them.
// Errors: after the first one, failed() is true and every result is empty or zero.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "reference/base/bytes.h"

namespace atrest::stores {

class MsgpackCursor {
 public:
  explicit MsgpackCursor(ByteView bytes) : bytes_(bytes) {}

  bool failed() const { return failed_; }
  size_t position() const { return at_; }
  void Fail() { failed_ = true; }

  // Consumes `bytes` if they come next.
  bool Accept(std::string_view bytes);
  bool AcceptNil() { return Accept("\xC0"); }
  ByteView Take(uint64_t count);
  uint64_t BigEndian(size_t count);

  // A string or binary data. Nil is empty.
  ByteView Raw();
  // Nil is zero.
  uint64_t Unsigned();
  uint64_t MapSize();
  uint64_t ArraySize();
  // Passes over one value of any type.
  void Skip();

 private:
  uint8_t Marker() { return static_cast<uint8_t>(BigEndian(1)); }
  uint64_t Required(std::optional<uint64_t> value);
  // These read what follows `marker`, unless it begins another type.
  std::optional<uint64_t> RawSize(uint8_t marker);
  std::optional<uint64_t> Count(uint8_t marker, uint8_t fixed, uint8_t wide);
  std::optional<uint64_t> ScalarSize(uint8_t marker);

  ByteView bytes_;
  size_t at_ = 0;
  bool failed_ = false;
};

}  // namespace atrest::stores
