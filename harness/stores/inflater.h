// Decompresses gzip members or zlib streams step by step, and verifies their checksums. The caller
// decides what may follow a member, and what the end of its input means.
// Errors: damage is reported in the result; std::bad_alloc. Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

#include "reference/base/bytes.h"

struct z_stream_s;

namespace atrest::stores {

class Inflater {
 public:
  enum class Format { kGzip, kGzipOrZlib };
  struct Step {
    size_t consumed = 0;
    size_t produced = 0;
    bool needs_input = false;      // The input is empty, and no output is left.
    const char* damage = nullptr;  // What is wrong with the data. No further step may follow.
  };

  explicit Inflater(Format format);
  Inflater(const Inflater&) = delete;
  Inflater& operator=(const Inflater&) = delete;
  ~Inflater();

  // Stops at the end of INPUT, of OUTPUT or of a member. REQUIRES: OUTPUT is not empty, and both
  // are smaller than 4 GiB.
  Step Inflate(ByteView input, std::span<uint8_t> output);
  // Whether the last step ended a member, so that the next one would begin another.
  bool is_between_members() const { return is_between_members_; }

 private:
  const std::unique_ptr<z_stream_s> stream_;
  bool is_between_members_ = false;
};

}  // namespace atrest::stores
