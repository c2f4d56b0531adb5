#include "harness/stores/sql/dump_input.h"

#include <algorithm>
#include <cstring>
#include <memory>

#include "harness/stores/archive/expansion.h"
#include "harness/stores/archive/packing.h"
#include "harness/stores/inflater.h"
#include "harness/stores/zstd_decoder.h"
#include "reference/base/assign.h"
#include "reference/base/saved_text.h"

namespace atrest::stores::sql {
namespace {

constexpr size_t kPullBytes = 64 << 10;
constexpr size_t kMagicBytesMax = 4;

// Returns the size of the free-form data at the start of a gzip member or zstd frame, as far as it
// is buffered. Parallel compressors store a few bytes there, and gzip the name of the file.
uint64_t AnnotationBytes(DumpInput& source) {
  constexpr size_t kGzipHeaderBytes = 10;
  constexpr size_t kBlockSizeFieldBytes = 6;
  constexpr size_t kFileNameBytesMax = 255;
  enum GzipFlag { kHasExtra = 4, kHasName = 8, kHasComment = 16 };
  std::string_view head = source.Peek(2 * kFileNameBytesMax);
  if (head.size() < kGzipHeaderBytes + 2) return 0;
  const uint8_t* bytes = AsBytes(head).data();
  if (head.substr(1).starts_with("\x2A\x4D\x18"))
    return LoadLe32(bytes + 4) > kBlockSizeFieldBytes ? LoadLe32(bytes + 4) : 0;
  if (archive::PackingOf(head) != archive::Packing::kGzip) return 0;
  const auto skip = [&](size_t size) { head.remove_prefix(std::min(size, head.size())); };
  const auto text_size = [&] { return std::min(head.find('\0'), head.size()); };
  skip(kGzipHeaderBytes);
  if ((bytes[3] & kHasExtra) != 0) {
    const size_t size = LoadLe32(bytes + kGzipHeaderBytes - 2) >> 16;
    if (size > kBlockSizeFieldBytes) return size;
    skip(2 + size);
  }
  if ((bytes[3] & kHasName) != 0) {
    if (text_size() > kFileNameBytesMax) return text_size();
    skip(text_size() + 1);
  }
  return (bytes[3] & kHasComment) != 0 ? text_size() : 0;
}

template <typename Decoder>
DumpInput::Pull DecodedBy(const std::shared_ptr<Decoder>& decoder, DumpInput& source,
                          Compression compression, ExpansionBudget& budget) {
  return [decoder, &source, compression, &budget](std::span<char> into) -> Result<size_t> {
    const std::span output(reinterpret_cast<uint8_t*>(into.data()), into.size());
    Inflater::Step step;
    while (step.produced == 0) {
      if (source.offset() == 0 || decoder->is_between_members())
        budget.AddIgnored(AnnotationBytes(source));
      const std::string_view input = source.Peek(kMagicBytesMax);
      ATREST_TRY(source.status());
      if (decoder->is_between_members() && CompressionOf(source) != compression) {
        budget.AddIgnored(source.Drain());
        ATREST_TRY(source.status());
        break;
      }
      step = decoder->Inflate(AsBytes(input), output);
      source.Skip(step.consumed);
      budget.AddCompressed(step.consumed);
      if (step.needs_input) return source.Truncated("in its compressed data");
      if (step.damage != nullptr)
        return Status(Code::kCorrupt,
                      std::string("the compressed data is damaged: ") + step.damage);
    }
    ATREST_TRY(budget.AddExpanded(step.produced));
    return step.produced;
  };
}

}  // namespace

void DumpInput::Fill(size_t count) {
  if (has_ended_) return;
  buffer_.erase(0, begin_);
  end_ -= std::exchange(begin_, 0);
  buffer_.resize(count + kPullBytes);
  while (end_ < count && !has_ended_) {
    const auto pulled = pull_(std::span(buffer_).subspan(end_));
    status_ = pulled.status();
    has_ended_ = !pulled.ok() || pulled.value() == 0;
    if (!has_ended_) end_ += pulled.value();
  }
}

bool DumpInput::SkipIf(std::string_view prefix) {
  if (!Peek(prefix.size()).starts_with(prefix)) return false;
  Skip(prefix.size());
  return true;
}

bool DumpInput::Take(uint64_t count, std::string* to) {
  while (count > 0) {
    const std::string_view part = Peek().substr(0, count);
    if (part.empty()) return false;
    if (to != nullptr) to->append(part);
    Skip(part.size());
    count -= part.size();
  }
  return true;
}

bool DumpInput::TakeLine(std::string& line, size_t limit) {
  line.clear();
  for (std::string_view bytes = Peek(); !bytes.empty(); bytes = Peek()) {
    const size_t end = bytes.find('\n');
    line.append(bytes.substr(0, std::min(end, limit - line.size())));
    Skip(end == std::string_view::npos ? bytes.size() : end + 1);
    if (end == std::string_view::npos) continue;
    while (line.ends_with('\r')) line.pop_back();
    return true;
  }
  return false;
}

Result<size_t> DumpInput::Read(std::span<char> into) {
  const std::string_view part = Peek().substr(0, into.size());
  if (part.empty()) ATREST_TRY(status_);
  part.copy(into.data(), part.size());
  Skip(part.size());
  return part.size();
}

uint64_t DumpInput::Drain() {
  uint64_t count = 0;
  for (std::string_view part = Peek(); !part.empty(); part = Peek()) {
    count += part.size() - static_cast<size_t>(std::ranges::count(part, '\0'));
    Skip(part.size());
  }
  return count;
}

Status DumpInput::Truncated(const std::string& where) const {
  if (!status_.ok()) return status_;
  return Status(Code::kCorrupt, "the dump is cut short: it ends " + where);
}

Status ExpansionBudget::AddExpanded(uint64_t bytes) {
  expanded_ += bytes;
  return archive::CheckExpandedSize(stored_, expanded_ - std::min(expanded_, free_bytes_));
}

Compression CompressionOf(DumpInput& input) {
  const archive::Packing packing = archive::PackingOf(input.Peek(kMagicBytesMax));
  if (packing == archive::Packing::kGzip) return Compression::kDeflate;
  return packing == archive::Packing::kZstd ? Compression::kZstd : Compression::kNone;
}

DumpInput::Pull Decompressed(DumpInput& source, Compression compression, ExpansionBudget& budget) {
  if (compression == Compression::kNone)
    return [&source](std::span<char> into) { return source.Read(into); };
  if (compression == Compression::kZstd)
    return DecodedBy(std::make_shared<ZstdDecoder>(), source, compression, budget);
  return DecodedBy(std::make_shared<Inflater>(Inflater::Format::kGzipOrZlib), source, compression,
                   budget);
}

DumpInput::Pull FromUtf16(DumpInput& source, bool is_big_endian) {
  return [&source, is_big_endian](std::span<char> into) -> Result<size_t> {
    constexpr size_t kPairBytes = 4;
    // Two bytes become at most three. An incomplete pair is left for the next call.
    std::string_view bytes = source.Peek(kPairBytes).substr(0, into.size() / 2);
    if (bytes.size() >= kPairBytes) {
      bytes.remove_suffix(bytes.size() % 2);
      if ((bytes[bytes.size() - (is_big_endian ? 2 : 1)] & 0xFC) == 0xD8) bytes.remove_suffix(2);
    }
    if (bytes.empty()) ATREST_TRY(source.status());
    ATREST_ASSIGN(const std::string text, Utf16ToUtf8(bytes, is_big_endian));
    source.Skip(bytes.size());
    return text.copy(into.data(), text.size());
  };
}

DumpInput::Pull PartOf(DumpInput& source, uint64_t count) {
  return [&source, count](std::span<char> into) mutable -> Result<size_t> {
    if (count == 0) return size_t{0};
    if (source.Peek().empty()) return source.Truncated("in the data of a table");
    auto read = source.Read(into.first(std::min<uint64_t>(count, into.size())));
    if (read.ok()) count -= read.value();
    return read;
  };
}

DumpInput::Pull FromText(std::string_view text) {
  return [text](std::span<char> into) mutable -> Result<size_t> {
    const size_t count = text.copy(into.data(), into.size());
    text.remove_prefix(count);
    return count;
  };
}

}  // namespace atrest::stores::sql
