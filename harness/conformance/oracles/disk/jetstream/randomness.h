// Tests whether keys and nonces look random, each by itself and in comparison with others of their
// kind. Truly random values fail a test with a probability of about 2^-44 or less.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <string>
#include <utility>

#include "reference/base/bytes.h"

namespace atrest::disktruth {

// Why VALUE, of 16 to 32 bytes, cannot be random: "is all zero". Empty if it can be.
std::string WhyNotRandom(ByteView value);

class RandomValues {
 public:
  // As WhyNotRandom, but also compares VALUE with earlier values of the same KIND and size.
  // REQUIRES: VALUE was not added before.
  std::string Add(const std::string& kind, ByteView value);

 private:
  struct Series {
    std::deque<Bytes> recent;
    Bytes varying;  // The bits that were not the same in all values.
    size_t count = 0;
  };
  std::map<std::pair<std::string, size_t>, Series> series_;
};

}  // namespace atrest::disktruth
