// PUB and MSG as libraries and servers write them: a verb, up to three names and a size with one
// blank between them, CR LF, the payload, CR LF. The quick way of both parsers (nats_parser.h,
// nats_server_parser.h), which read everything else themselves. Specification: wire.md 1.4.
// Threads: pure functions. Results borrow from the input.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

#include "reference/base/bytes.h"

namespace atrest::wire {

struct NatsFrame {
  std::array<std::string_view, 3> names;  // "" behind the last; there is one at least
  std::string_view size_text;
  ByteView payload;
  size_t size = 0;  // of all of it
};

// One to nine digits, which is what either side takes for a size.
std::optional<size_t> ParseNatsSize(std::string_view text);

// The frame that INPUT begins with, if it is all there and begins with VERB, which ends in its
// blank. The rest of its line, CR LF included, has at most LINE_MAX bytes.
std::optional<NatsFrame> ParseWholeFrame(std::string_view verb, std::string_view input,
                                         size_t line_max);

// How many bytes TEXT has before its first blank or control character; its size if there is none.
size_t WordLength(std::string_view text);

}  // namespace atrest::wire
