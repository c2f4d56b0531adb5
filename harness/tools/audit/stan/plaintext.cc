#include "harness/tools/audit/stan/plaintext.h"

#include <algorithm>

#include "harness/stores/sealing.h"
#include "reference/base/utf8.h"

namespace atrest::audit::stan {
namespace {

constexpr size_t kChannelNameBytesMax = 4096;
// Random bytes have such a run of text at one offset in 2^66.
constexpr size_t kTextRunBytes = 48;
constexpr size_t kCutTextBytesMin = 12;

enum MessageTag : uint8_t {
  kSequenceTag = 0x08,
  kSubjectTag = 0x12,
  kReplyTag = 0x1A,
  kPayloadTag = 0x22,
  kTimestampTag = 0x28,
};

// Consumes TAG and the varint after it.
std::optional<uint64_t> TakeTagged(ByteView& bytes, MessageTag tag) {
  constexpr size_t kTaggedBytesMax = 11;
  if (bytes.empty() || bytes[0] != tag) return std::nullopt;
  uint64_t value = 0;
  for (size_t at = 1; at < std::min(bytes.size(), kTaggedBytesMax); ++at) {
    value |= uint64_t{bytes[at] & 0x7FU} << (7 * (at - 1));
    if (bytes[at] >= 0x80) continue;
    bytes = bytes.subspan(at + 1);
    return value;
  }
  return std::nullopt;
}

// Consumes a field, and returns as much of its value as there is.
ByteView TakeValue(ByteView& bytes, MessageTag tag) {
  const uint64_t size = TakeTagged(bytes, tag).value_or(0);
  const ByteView value = bytes.first(std::min<uint64_t>(size, bytes.size()));
  bytes = bytes.subspan(value.size());
  return value;
}

std::optional<EmbeddedMessage> MessageAt(ByteView bytes, size_t begin, std::string_view channel) {
  ByteView rest = bytes.subspan(begin);
  if (!TakeTagged(rest, kSequenceTag)) return std::nullopt;
  const ByteView subject = TakeValue(rest, kSubjectTag);
  TakeValue(rest, kReplyTag);
  const ByteView payload = TakeValue(rest, kPayloadTag);
  if (payload.empty() || !IsName(subject)) return std::nullopt;
  const bool has_timestamp = LeadingTimestamp(rest) != 0;
  const bool has_end = TakeTagged(rest, kTimestampTag).has_value();
  const bool is_text = payload.size() >= kCutTextBytesMin &&
                       std::ranges::all_of(payload.first(kCutTextBytesMin), IsTextByte);
  const bool is_of_channel =
      AsText(subject) == channel && (has_end || rest.size() < kTimestampFieldBytes);
  if (!has_timestamp && !is_text && !is_of_channel) return std::nullopt;
  return EmbeddedMessage{begin, bytes.size() - rest.size(), AsText(subject), payload, !has_end};
}

}  // namespace

// Tests each window from its end, so that most bytes of a ciphertext are never read.
bool HasTextRun(ByteView bytes, size_t length) {
  for (size_t begin = 0; begin + length <= bytes.size();) {
    size_t at = begin + length;
    while (at > begin && IsTextByte(bytes[at - 1])) --at;
    if (at == begin) return true;
    begin = at;
  }
  return false;
}

bool IsAllZero(ByteView bytes) {
  return bytes.empty() || (bytes[0] == 0 && Equal(bytes.first(bytes.size() - 1), bytes.subspan(1)));
}

bool IsName(ByteView bytes) {
  return !bytes.empty() && bytes.size() <= kChannelNameBytesMax &&
         std::ranges::all_of(bytes, [](uint8_t byte) { return byte >= ' '; }) &&
         ReplaceBadUtf8(AsText(bytes)) == AsText(bytes);
}

bool HasServerNonce(ByteView data) {
  if (data.size() < stores::kOverheadBytes) return false;
  const uint64_t counter = LoadBe64(data.data() + 5);
  return counter > 0 && counter >> 48 == 0;
}

bool CannotBeCiphertext(ByteView envelope) {
  if (HasTextRun(envelope, kTextRunBytes)) return true;
  if (HasServerNonce(envelope)) return false;
  if (envelope.size() < kTextRunBytes) return HasTextRun(envelope, stores::kOverheadBytes - 1);
  const auto high = static_cast<size_t>(
      std::ranges::count_if(envelope, [](uint8_t byte) { return byte >= 0x80; }));
  // Half of all random bytes have their high bit set.
  return std::min(high, envelope.size() - high) <= (envelope.size() - stores::kOverheadBytes) / 8;
}

uint64_t LeadingTimestamp(ByteView bytes) {
  constexpr uint64_t kYear2001 = 1'000'000'000'000'000'000;
  const uint64_t time = TakeTagged(bytes, kTimestampTag).value_or(0);
  return time >= kYear2001 && time < 4 * kYear2001 ? time : 0;
}

std::optional<EmbeddedMessage> FindMessage(ByteView bytes, size_t from, std::string_view channel) {
  const std::string_view text = AsText(bytes);
  for (size_t at = text.find(kSequenceTag, from); at != std::string_view::npos;
       at = text.find(kSequenceTag, at + 1)) {
    if (const auto message = MessageAt(bytes, at, channel)) return message;
  }
  return std::nullopt;
}

}  // namespace atrest::audit::stan
