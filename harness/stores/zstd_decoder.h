// Decompresses Zstandard frames step by step, and verifies the checksums of those that have one.
// It is used like an Inflater, whose members correspond to frames.
// Memory: the window of a frame, which may be up to 128 MiB, as for the zstd program.
// Errors: damage is reported in the result; std::bad_alloc. Threads: one at a time.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "harness/stores/inflater.h"

struct ZSTD_DCtx_s;

namespace atrest::stores {

// Whether HEAD begins with a frame. This includes the skippable frames that pzstd writes.
bool BeginsZstdFrame(std::string_view head);

// Returns BYTES as one frame. Speed matters more than size.
Bytes ZstdFrameOf(ByteView bytes);

class ZstdDecoder {
 public:
  ZstdDecoder();
  ZstdDecoder(const ZstdDecoder&) = delete;
  ZstdDecoder& operator=(const ZstdDecoder&) = delete;
  ~ZstdDecoder();

  // Stops at the end of INPUT, of OUTPUT or of a frame. REQUIRES: OUTPUT is not empty.
  Inflater::Step Inflate(ByteView input, std::span<uint8_t> output);
  bool is_between_members() const { return is_between_members_; }

 private:
  ZSTD_DCtx_s* const context_;
  bool is_between_members_ = false;
};

}  // namespace atrest::stores
