#include "reference/wire/nats_frame.h"

#include <bit>
#include <cstdint>

namespace atrest::wire {
namespace {

constexpr std::string_view kCrLf = "\r\n";
constexpr size_t kSizeDigitsMax = 9;

bool IsCrLf(const char* at) { return at[0] == '\r' && at[1] == '\n'; }

// The names and the size's text of a line that TEXT begins with; false for another form.
bool ReadLine(std::string_view text, NatsFrame& frame) {
  const char* at = text.data();
  const char* const end = at + text.size();
  for (size_t count = 0; count <= frame.names.size(); ++count) {
    const std::string_view word(at, WordLength({at, static_cast<size_t>(end - at)}));
    at += word.size();
    if (word.empty() || end - at < 2) return false;
    if (IsCrLf(at)) {
      frame.size_text = word;
      return count > 0;
    }
    if (*at++ != ' ' || count == frame.names.size()) return false;
    frame.names[count] = word;
  }
  return false;
}

}  // namespace

std::optional<size_t> ParseNatsSize(std::string_view text) {
  if (text.empty() || text.size() > kSizeDigitsMax) return std::nullopt;
  size_t size = 0;
  for (const char c : text) {
    if (c < '0' || c > '9') return std::nullopt;
    size = size * 10 + static_cast<size_t>(c - '0');
  }
  return size;
}

// Eight bytes at a time: the subtraction sets the top bit of the first byte that is below '!'.
size_t WordLength(std::string_view text) {
  constexpr uint64_t kEach = 0x0101010101010101;
  const uint8_t* const bytes = AsBytes(text).data();
  size_t at = 0;
  for (; at + 8 <= text.size(); at += 8) {
    const uint64_t eight = LoadLe64(bytes + at);
    const uint64_t below = (eight - kEach * '!') & ~eight & kEach * 0x80;
    if (below != 0) return at + static_cast<size_t>(std::countr_zero(below)) / 8;
  }
  while (at < text.size() && bytes[at] > ' ') ++at;
  return at;
}

[[gnu::flatten]] std::optional<NatsFrame> ParseWholeFrame(std::string_view verb,
                                                          std::string_view input, size_t line_max) {
  std::optional<NatsFrame> frame(std::in_place);
  if (!input.starts_with(verb) || !ReadLine(input.substr(verb.size(), line_max), *frame)) {
    frame.reset();
    return frame;
  }
  const size_t begin = static_cast<size_t>(frame->size_text.end() - input.begin()) + kCrLf.size();
  const size_t size = ParseNatsSize(frame->size_text).value_or(input.size());
  frame->size = begin + size + kCrLf.size();
  if (frame->size <= input.size() && IsCrLf(input.data() + begin + size)) {
    frame->payload = {AsBytes(input).data() + begin, size};
  } else {
    frame.reset();
  }
  return frame;
}

}  // namespace atrest::wire
