#include "reference/base/appender.h"

#include <charconv>
#include <limits>

namespace atrest {

void Appender::PutDecimal(uint64_t number) {
  constexpr size_t kDigitsMax = std::numeric_limits<uint64_t>::digits10 + 1;
  PutAtMost<kDigitsMax>([number](uint8_t* at) {
    char* const begin = reinterpret_cast<char*>(at);
    return at + (std::to_chars(begin, begin + kDigitsMax, number).ptr - begin);
  });
}

void Appender::PutLarge(ByteView bytes) {
  Flush();
  Append(to_, bytes);
}

}  // namespace atrest
