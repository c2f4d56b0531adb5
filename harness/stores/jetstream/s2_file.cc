#include "harness/stores/jetstream/s2_file.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/jetstream/s2.h"
#include "reference/base/assign.h"

namespace atrest::stores::jetstream {
namespace {

constexpr uint64_t kS2HeadBytes = 4;
constexpr uint64_t kS2BodyMax = kS2ChunkMax + (64 << 10);

struct ChunkHead {
  uint8_t type = 0;
  uint64_t size = 0;  // Of the body.

  // REQUIRES: BYTES are at least kS2HeadBytes.
  explicit ChunkHead(ByteView bytes) : type(bytes[0]), size(LoadLe32(bytes.data()) >> 8) {}
  bool has_data() const { return type <= kS2PlainChunk && size > 4 && size <= kS2BodyMax; }
  // The format lets a reader skip many more types, but that would hide a damaged type.
  bool is_skipped() const {
    constexpr uint8_t kIndex = 0x99;
    constexpr uint8_t kPadding = 0xFE;
    constexpr uint8_t kIdentifier = 0xFF;
    return (type == kIdentifier && size == 6) ||
           ((type == kIndex || type == kPadding) && size <= kS2BodyMax);
  }
};

// A piece is a run of intact chunks, or one damaged chunk.
class S2File : public archive::PiecewiseExpansion {
 public:
  using PiecewiseExpansion::PiecewiseExpansion;

 private:
  struct PiecePlace {
    uint64_t begin = 0;
    uint64_t end = 0;
    bool is_damaged = false;
  };
  enum class Salvaged { kCorrected, kCut, kDoubtful };

  // Decodes intact chunks from BYTES until TO is full. Returns how many bytes they take.
  static size_t DecodeRun(ByteView bytes, Bytes& to) {
    size_t at = 0;
    while (to.size() < kPieceBytes && bytes.size() - at >= kS2HeadBytes) {
      const ChunkHead head(bytes.subspan(at));
      if (head.size > bytes.size() - at - kS2HeadBytes) break;
      const size_t before = to.size();
      const ByteView body = bytes.subspan(at + kS2HeadBytes, head.size);
      if (!head.is_skipped() && !(head.has_data() && AppendS2Chunk(head.type, body, to))) {
        to.resize(before);
        break;
      }
      at += kS2HeadBytes + head.size;
    }
    return at;
  }

  // Returns the bytes of the chunk at OFFSET, and those of further ones if it is small.
  Result<Bytes> ReadChunks(uint64_t offset) const {
    constexpr uint64_t kReadBytesMin = 64 << 10;
    ATREST_ASSIGN(Bytes bytes, ReadFile(offset, kReadBytesMin));
    if (bytes.size() < kS2HeadBytes) return bytes;
    const uint64_t size = kS2HeadBytes + std::min(ChunkHead(bytes).size, kS2BodyMax);
    return size <= bytes.size() ? Result<Bytes>(std::move(bytes)) : ReadFile(offset, size);
  }

  // Returns where the first intact chunk from BEGIN on lies, or the size of the file.
  Result<uint64_t> FindChunk(uint64_t begin) {
    for (; begin < file_size() && search_budget_ > 0; begin += kS2BodyMax) {
      ATREST_ASSIGN(const Bytes window, ReadFile(begin, 2 * (kS2BodyMax + kS2HeadBytes)));
      for (size_t at = 0; at < kS2BodyMax && at + kS2HeadBytes < window.size(); ++at) {
        if (window[at] > kS2PlainChunk) continue;
        const ChunkHead head(ByteView(window).subspan(at));
        const size_t end = at + kS2HeadBytes + head.size;
        if (!head.has_data() || end > window.size()) continue;
        // Few places pass this test, which is far cheaper than a checksum.
        if (window.size() - end >= kS2HeadBytes) {
          const ChunkHead next(ByteView(window).subspan(end));
          if (!next.has_data() && !next.is_skipped()) continue;
        }
        Bytes decoded;
        if (AppendS2Chunk(head.type, ByteView(window).subspan(end - head.size, head.size), decoded))
          return begin + at;
        search_budget_ -= std::min<uint64_t>(search_budget_, decoded.capacity());
        if (search_budget_ == 0) break;
      }
    }
    return file_size();
  }

  // Returns where the chunk after the damaged one at BEGIN lies.
  Result<uint64_t> EndOfDamage(uint64_t begin) {
    ATREST_ASSIGN(const Bytes own, ReadFile(begin, kS2HeadBytes));
    if (own.size() < kS2HeadBytes) return file_size();
    const uint64_t declared = begin + kS2HeadBytes + ChunkHead(own).size;
    ATREST_ASSIGN(const Bytes next, ReadFile(declared, kS2HeadBytes));
    if (declared == file_size()) return declared;
    if (ChunkHead(own).size > 0 && next.size() == kS2HeadBytes && ChunkHead(next).has_data())
      return declared;
    return FindChunk(begin + 1);
  }

  // A chunk that lacks bytes in its middle is too short as well, but soon stops making sense.
  static bool DecodesToItsEnd(uint8_t type, ByteView body, size_t decoded_size) {
    constexpr size_t kTailBytes = 16;  // More than the checksum and an element without literals.
    if (body.size() <= kTailBytes) return true;
    Bytes without_tail;
    AppendS2Chunk(type, body.first(body.size() - kTailBytes), without_tail);
    return without_tail.size() < decoded_size;
  }

  Result<Salvaged> Salvage(const PiecePlace& place, Bytes& to) const {
    ATREST_ASSIGN(const Bytes bytes, ReadFile(place.begin, std::min(place.end - place.begin,
                                                                    kS2HeadBytes + kS2BodyMax)));
    if (bytes.size() <= kS2HeadBytes) return Salvaged::kCut;
    const ChunkHead head(bytes);
    const ByteView body = ByteView(bytes).subspan(kS2HeadBytes);
    // Perhaps only the type or the size is wrong.
    for (const uint8_t type : {kS2CompressedChunk, kS2PlainChunk}) {
      if (AppendS2Chunk(type, body, to)) return Salvaged::kCorrected;
      to.clear();
    }
    if (head.has_data())
      AppendS2Chunk(head.type, body.first(std::min<uint64_t>(body.size(), head.size)), to);
    const bool is_cut =
        place.end == file_size() && head.size > body.size() &&
        (head.has_data() ? DecodesToItsEnd(head.type, body, to.size()) : head.is_skipped());
    return is_cut ? Salvaged::kCut : Salvaged::kDoubtful;
  }

  Result<Bytes> ExpandDamaged() {
    PiecePlace place{next_, 0, true};
    ATREST_ASSIGN(place.end, EndOfDamage(next_));
    next_ = place.end;
    Bytes piece;
    ATREST_ASSIGN(const Salvaged how, Salvage(place, piece));
    if (!piece.empty()) places_.push_back(place);
    const std::string at = std::to_string(place.begin);
    if (how == Salvaged::kCut) {
      AddFlaw({expanded() + piece.size(), 0,
               "it is cut off after " + std::to_string(file_size()) + " bytes", false,
               piece.size()});
    } else if (how == Salvaged::kCorrected) {
      AddFlaw({expanded(), 0, "the header of the chunk at byte " + at + " is damaged", true});
    } else {
      AddFlaw({expanded(), piece.size(),
               "there is damage between the bytes " + at + " and " + std::to_string(place.end)});
    }
    return piece;
  }

  Result<Bytes> ExpandNext(uint64_t& consumed) override {
    constexpr size_t kFlawsMax = 100'000;
    Bytes piece;
    if (!places_.empty()) piece.reserve(2 * kPieceBytes);
    // Each round takes at least one byte of the file.
    while (piece.empty() && next_ < file_size() && flaws().size() < kFlawsMax) {
      const uint64_t begin = next_;
      for (size_t used = 1; used > 0 && piece.size() < kPieceBytes; next_ += used) {
        ATREST_ASSIGN(const Bytes bytes, ReadChunks(next_));
        used = DecodeRun(bytes, piece);
      }
      if (!piece.empty()) {
        places_.push_back({begin, next_});
      } else if (next_ < file_size()) {
        ATREST_ASSIGN(piece, ExpandDamaged());
      }
    }
    consumed = next_;
    return piece;
  }

  Result<Bytes> ExpandAgain(size_t number) override {
    const PiecePlace& place = places_[number];
    Bytes piece;
    if (place.is_damaged) {
      ATREST_TRY(Salvage(place, piece).status());
      return piece;
    }
    piece.reserve(2 * kPieceBytes);
    for (uint64_t at = place.begin, used = 1; at < place.end && used > 0; at += used) {
      ATREST_ASSIGN(const Bytes bytes, ReadFile(at, std::min(place.end - at, 2 * kS2BodyMax)));
      used = DecodeRun(bytes, piece);
    }
    return piece;
  }

  std::vector<PiecePlace> places_;
  uint64_t next_ = 0;
  // How many bytes the searches for chunks may still decode in vain.
  uint64_t search_budget_ = (64 << 20) + 64 * file_size();
};

}  // namespace

std::unique_ptr<archive::Expansion> OpenS2File(Tree& tree, const TreeEntry& file) {
  return std::make_unique<S2File>(tree, file);
}

}  // namespace atrest::stores::jetstream
