#include "harness/stores/zstd_decoder.h"

#include <zstd.h>
#include <zstd_errors.h>

#include <new>

namespace atrest::stores {

bool BeginsZstdFrame(std::string_view head) {
  if (head.size() < sizeof(uint32_t)) return false;
  const uint32_t magic = LoadLe32(AsBytes(head).data());
  return magic == ZSTD_MAGICNUMBER ||
         (magic & ZSTD_MAGIC_SKIPPABLE_MASK) == ZSTD_MAGIC_SKIPPABLE_START;
}

Bytes ZstdFrameOf(ByteView bytes) {
  constexpr int kFastLevel = -1;
  Bytes frame(ZSTD_compressBound(bytes.size()));
  const size_t size =
      ZSTD_compress(frame.data(), frame.size(), bytes.data(), bytes.size(), kFastLevel);
  // The frame has enough room, so only an allocation can fail.
  if (ZSTD_isError(size) != 0) throw std::bad_alloc();
  frame.resize(size);
  frame.shrink_to_fit();
  return frame;
}

ZstdDecoder::ZstdDecoder() : context_(ZSTD_createDCtx()) {
  if (context_ == nullptr) throw std::bad_alloc();
}

ZstdDecoder::~ZstdDecoder() { ZSTD_freeDCtx(context_); }

Inflater::Step ZstdDecoder::Inflate(ByteView input, std::span<uint8_t> output) {
  ZSTD_inBuffer from{input.data(), input.size(), 0};
  ZSTD_outBuffer to{output.data(), output.size(), 0};
  const size_t result = ZSTD_decompressStream(context_, &to, &from);
  const ZSTD_ErrorCode error = ZSTD_getErrorCode(result);
  if (error == ZSTD_error_memory_allocation) throw std::bad_alloc();
  is_between_members_ = result == 0;
  Inflater::Step step{from.pos, to.pos};
  if (error == ZSTD_error_frameParameter_windowTooLarge) {
    step.damage = "a frame needs a window above 128 MiB; decompress it with `zstd -d --long=31`";
  } else if (error != ZSTD_error_no_error) {
    step.damage = ZSTD_getErrorString(error);
  } else {
    step.needs_input = input.empty() && to.pos == 0 && !is_between_members_;
  }
  return step;
}

}  // namespace atrest::stores
