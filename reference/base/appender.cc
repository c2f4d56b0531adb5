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

void Appender::Flush() {
  if (used_ > 0) to_.insert(to_.end(), gathered_.data(), gathered_.data() + used_);
  used_ = 0;
}

void Appender::PutLarge(ByteView bytes) {
  Flush();
  Append(to_, bytes);
}

}  // namespace atrest
