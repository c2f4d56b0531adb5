#include "harness/stores/source.h"

#include <algorithm>
#include <utility>

namespace atrest::stores {

void PieceSource::Open(const Result<uint64_t>& size) {
  status_ = size.status();
  if (size.ok()) size_ = size.value();
}

ByteView PieceSource::At(uint64_t offset, size_t size) {
  constexpr uint64_t kPieceMin = 1 << 16;
  constexpr uint64_t kAheadMax = 1 << 18;
  constexpr uint64_t kRecordsAhead = 16;
  if (offset < piece_at_ || offset + size > piece_at_ + piece_.size()) {
    // The record that a piece ends in is read twice, so pieces grow with the records.
    const uint64_t ahead = std::clamp<uint64_t>(kRecordsAhead * size, kPieceMin, kAheadMax);
    const uint64_t wanted = std::min(size_ - offset, std::max<uint64_t>(size, ahead));
    if (status_.ok()) status_ = Read(offset, wanted, piece_);
    if (status_.ok() && piece_.size() < wanted) {
      status_ = Status(Code::kIo, kBecameShorter);
    }
    if (!status_.ok()) piece_.assign(static_cast<size_t>(wanted), 0);
    piece_at_ = offset;
  }
  return ByteView(piece_).subspan(static_cast<size_t>(offset - piece_at_), size);
}

uint64_t ZerosFrom(Source& file) {
  constexpr uint64_t kPiece = 1 << 16;  // as much as a PieceSource reads at least
  uint64_t end = file.size();
  while (end > 0) {
    const uint64_t size = std::min(end, kPiece);
    const ByteView piece = file.At(end - size, static_cast<size_t>(size));
    const auto last =
        std::find_if(piece.rbegin(), piece.rend(), [](uint8_t it) { return it != 0; });
    if (last != piece.rend()) return end - static_cast<uint64_t>(last - piece.rbegin());
    end -= size;
  }
  return 0;
}

}  // namespace atrest::stores
