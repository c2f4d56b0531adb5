// Words and numbers as the text reports have them.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>

#include "harness/base/text.h"
#include "reference/base/bytes.h"

namespace atrest::inspect {

// "2026-11-21T20:56:26.123456789Z"
std::string Utc(int64_t timestamp_ns);

// PAYLOAD for a line of a report: text in quotes, anything else in hexadecimal digits; a long one
// is cut, with its length behind it.
std::string ShownPayload(ByteView payload);

// "1,2,3"
template <typename List>
std::string Joined(const List& numbers) {
  std::string joined;
  for (const auto& number : numbers) joined += (joined.empty() ? "" : ",") + std::to_string(number);
  return joined;
}

}  // namespace atrest::inspect
