// Text as it reads once its escapes are undone: those of JSON, C, Python, URLs, XML and SQL, and
// lines that were wrapped. For the canary search, so that a payload in a JSON string or a wrapped
// line of base64 is found whatever way its writer escapes; so it is lenient, and what is no escape
// stays as it is. Bytes that are no text come out nearly as they went in.
// Not for reading any of these formats.
// Threads: pure.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

#include "reference/base/bytes.h"

namespace atrest::disktruth {

struct Unescaped {
  Bytes bytes;
  // Places behind an escape: offset in BYTES, offset in the text. Ascending.
  std::vector<std::pair<size_t, size_t>> places;

  // Where the byte at AT of BYTES comes from.
  size_t OffsetOf(size_t at) const;
};
Unescaped Unescape(ByteView text);

}  // namespace atrest::disktruth
