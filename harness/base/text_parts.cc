#include "harness/base/text_parts.h"

#include <algorithm>
#include <chrono>

#include "reference/base/go_quote.h"
#include "reference/base/utf8.h"

namespace atrest::inspect {

std::string ShownPayload(ByteView payload) {
  constexpr size_t kTextMax = 160;
  constexpr size_t kBytesMax = 32;
  const std::string_view text = AsText(payload);
  size_t end = 0;
  while (end < text.size() && end < kTextMax) {
    const size_t length = Utf8Length(text.substr(end));
    if (length == 0) break;
    end += length;
  }
  const bool is_text = end == text.size() || end >= kTextMax;
  const size_t shown = is_text ? end : std::min(payload.size(), kBytesMax);
  std::string line = is_text ? GoQuote(text.substr(0, shown)) : "0x" + ToHex(payload.first(shown));
  if (shown < payload.size()) line += "... (" + std::to_string(payload.size()) + " bytes)";
  return line;
}

// A calendar, not a clock, is asked.
std::string Utc(int64_t timestamp_ns) {
  constexpr int64_t kSecond = 1'000'000'000;
  int64_t second = timestamp_ns / kSecond;
  int64_t fraction = timestamp_ns % kSecond;
  if (fraction < 0) {
    fraction += kSecond;
    --second;
  }
  int64_t day = second / 86400;
  if (second % 86400 < 0) --day;
  const std::chrono::year_month_day date{std::chrono::sys_days(std::chrono::days(day))};
  const int64_t of_day = second - day * 86400;
  // An export prints a time for each message, and printf would take a tenth of its time.
  std::string text = "0000-00-00T00:00:00.000000000Z";
  const auto put = [&](size_t end, int64_t number) {
    for (; number > 0; number /= 10) text[--end] = static_cast<char>('0' + number % 10);
  };
  put(4, static_cast<int>(date.year()));
  put(7, static_cast<unsigned>(date.month()));
  put(10, static_cast<unsigned>(date.day()));
  put(13, of_day / 3600);
  put(16, of_day / 60 % 60);
  put(19, of_day % 60);
  put(29, fraction);
  return text;
}

}  // namespace atrest::inspect
