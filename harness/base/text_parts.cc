#include "harness/base/text_parts.h"

#include <algorithm>
#include <chrono>
#include <cstdio>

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
  char text[64];
  std::snprintf(text, sizeof text, "%04d-%02u-%02uT%02d:%02d:%02d.%09dZ",
                static_cast<int>(date.year()), static_cast<unsigned>(date.month()),
                static_cast<unsigned>(date.day()), static_cast<int>(of_day / 3600),
                static_cast<int>(of_day / 60 % 60), static_cast<int>(of_day % 60),
                static_cast<int>(fraction));
  return text;
}

}  // namespace atrest::inspect
