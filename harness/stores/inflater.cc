#include "harness/stores/inflater.h"

#include <zlib.h>

#include <new>

namespace atrest::stores {

Inflater::Inflater(Format format) : stream_(std::make_unique<z_stream>()) {
  constexpr int kGzipOnly = 16;
  constexpr int kEitherHeader = 32;
  const int window_bits = MAX_WBITS + (format == Format::kGzip ? kGzipOnly : kEitherHeader);
  if (inflateInit2(stream_.get(), window_bits) != Z_OK) throw std::bad_alloc();
}

Inflater::~Inflater() { inflateEnd(stream_.get()); }

Inflater::Step Inflater::Inflate(ByteView input, std::span<uint8_t> output) {
  z_stream& stream = *stream_;
  stream.next_in = const_cast<Bytef*>(input.data());  // zlib does not change its input.
  stream.avail_in = static_cast<uInt>(input.size());
  stream.next_out = output.data();
  stream.avail_out = static_cast<uInt>(output.size());
  const int result = inflate(&stream, Z_NO_FLUSH);
  if (result == Z_MEM_ERROR) throw std::bad_alloc();
  Step step{input.size() - stream.avail_in, output.size() - stream.avail_out,
            result == Z_BUF_ERROR};
  is_between_members_ = result == Z_STREAM_END;
  if (is_between_members_) {
    inflateReset(&stream);
  } else if (result != Z_OK && !step.needs_input) {
    step.damage = stream.msg != nullptr ? stream.msg : zError(result);
  }
  return step;
}

}  // namespace atrest::stores
