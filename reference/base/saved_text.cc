#include "reference/base/saved_text.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "reference/base/utf8.h"

namespace atrest {
namespace {

constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";
constexpr std::string_view kLittleMark = "\xFF\xFE";
constexpr std::string_view kBigMark = "\xFE\xFF";

enum class Order { kLittle, kBig };

// Takes the mark off BYTES. Without one a zero byte tells: no text of ours holds the character 0,
// and the first character of such a file is hardly ever beyond Latin.
std::optional<Order> OrderOf(std::string_view& bytes) {
  for (const auto& [mark, order] :
       {std::pair(kLittleMark, Order::kLittle), {kBigMark, Order::kBig}}) {
    if (!bytes.starts_with(mark)) continue;
    bytes.remove_prefix(mark.size());
    return order;
  }
  if (bytes.size() < 2 || (bytes[0] == 0) == (bytes[1] == 0)) return std::nullopt;
  return bytes[0] == 0 ? Order::kBig : Order::kLittle;
}

Result<std::string> FromUtf16(std::string_view bytes, Order order) {
  const auto broken = [] { return Status(Code::kInvalid, "UTF-16 text with half a character"); };
  if (bytes.size() % 2 != 0) return broken();
  const auto unit = [&](size_t at) {
    const auto first = static_cast<uint8_t>(bytes[at]);
    const auto second = static_cast<uint8_t>(bytes[at + 1]);
    return order == Order::kBig ? uint32_t{first} << 8 | second : uint32_t{second} << 8 | first;
  };
  std::string text;
  for (size_t at = 0; at < bytes.size(); at += 2) {
    uint32_t character = unit(at);
    if (character >= 0xD800 && character < 0xE000) {
      at += 2;
      const uint32_t low = at < bytes.size() ? unit(at) : 0;
      if (character >= 0xDC00 || low < 0xDC00 || low >= 0xE000) return broken();
      character = 0x10000 + ((character - 0xD800) << 10) + (low - 0xDC00);
    }
    AppendUtf8(character, text);
  }
  return text;
}

std::string WithLineFeeds(std::string_view text) {
  if (text.find('\r') == std::string_view::npos) return std::string(text);
  std::string clean;
  clean.reserve(text.size());
  for (size_t at = 0; at < text.size(); ++at) {
    const bool is_return = text[at] == '\r';
    clean += is_return ? '\n' : text[at];
    if (is_return && at + 1 < text.size() && text[at + 1] == '\n') ++at;
  }
  return clean;
}

}  // namespace

Result<std::string> SavedText(std::string_view bytes) {
  if (bytes.starts_with(kUtf8Mark)) return WithLineFeeds(bytes.substr(kUtf8Mark.size()));
  const auto order = OrderOf(bytes);
  if (!order) return WithLineFeeds(bytes);
  const auto text = FromUtf16(bytes, *order);
  return text.ok() ? WithLineFeeds(text.value()) : text;
}

}  // namespace atrest
