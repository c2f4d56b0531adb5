// Deflate can only be read from its beginning, so the first pass saves the state of zlib at regular
// distances. A piece is decompressed again from the nearest saved state before it.
#include "harness/stores/archive/gzip.h"

#include <zlib.h>

#include <algorithm>
#include <deque>
#include <iterator>
#include <map>
#include <mutex>
#include <new>
#include <utility>

#include "reference/base/assign.h"

namespace atrest::stores::archive {
namespace {

// The state of the decompression at the beginning of a piece.
struct Inflater {
  Inflater() {
    constexpr int kGzipOnly = 16;
    if (inflateInit2(&stream, MAX_WBITS + kGzipOnly) != Z_OK) throw std::bad_alloc();
  }
  Inflater(const Inflater& other)
      : piece(other.piece),
        consumed(other.consumed),
        is_between_members(other.is_between_members),
        has_ended(other.has_ended) {
    // zlib does not change its source here.
    if (inflateCopy(&stream, const_cast<z_stream*>(&other.stream)) != Z_OK) throw std::bad_alloc();
  }
  Inflater& operator=(const Inflater&) = delete;
  ~Inflater() { inflateEnd(&stream); }

  z_stream stream = {};
  size_t piece = 0;
  uint64_t consumed = 0;
  bool is_between_members = false;
  bool has_ended = false;
  std::string damage;  // Why it has ended early.
};

class GzipFile : public PiecewiseExpansion {
 public:
  using PiecewiseExpansion::PiecewiseExpansion;

 private:
  using SavedState = std::shared_ptr<const Inflater>;

  static constexpr size_t kSavedStatesMax = 1024;
  static constexpr size_t kRecentStatesMax = 32;
  static constexpr uint64_t kInputBytes = 64 << 10;

  static void InflateSome(Bytes& input, Inflater& state) {
    z_stream& stream = state.stream;
    // Tape drives and some tools pad the file with zeros.
    if (state.is_between_members && input.front() == 0) {
      state.consumed += static_cast<uint64_t>(
          std::ranges::find_if(input, [](uint8_t byte) { return byte != 0; }) - input.begin());
      return;
    }
    stream.next_in = input.data();
    stream.avail_in = static_cast<uInt>(input.size());
    const int result = inflate(&stream, Z_NO_FLUSH);
    state.consumed += input.size() - stream.avail_in;
    state.is_between_members = result == Z_STREAM_END;
    if (result == Z_STREAM_END) inflateReset(&stream);
    if (result == Z_STREAM_END || result == Z_OK) return;
    if (result == Z_MEM_ERROR) throw std::bad_alloc();
    state.has_ended = true;
    state.damage = "its gzip data is damaged before byte " + std::to_string(state.consumed) + " (" +
                   (stream.msg != nullptr ? stream.msg : "unknown error") + ")";
  }

  Result<Bytes> Inflate(Inflater& state) const {
    Bytes piece(kPieceBytes);
    state.stream.next_out = piece.data();
    state.stream.avail_out = static_cast<uInt>(piece.size());
    while (state.stream.avail_out > 0 && !state.has_ended) {  // Each round uses input or output.
      ATREST_ASSIGN(Bytes input, ReadFile(state.consumed, kInputBytes));
      if (!input.empty()) {
        InflateSome(input, state);
        continue;
      }
      state.has_ended = true;
      if (!state.is_between_members)
        state.damage = "it is cut off after " + std::to_string(file_size()) + " bytes";
    }
    piece.resize(piece.size() - state.stream.avail_out);
    if (state.has_ended) piece.shrink_to_fit();
    ++state.piece;
    return piece;
  }

  Result<Bytes> ExpandNext(uint64_t& consumed) override {
    if (first_pass_.has_ended) return Bytes();
    if (saved_.size() == kSavedStatesMax) {
      distance_ *= 2;
      std::erase_if(saved_, [&](const auto& saved) { return saved.first % distance_ != 0; });
    }
    if (first_pass_.piece % distance_ == 0)
      saved_[first_pass_.piece] = std::make_shared<const Inflater>(first_pass_);
    ATREST_ASSIGN(Bytes piece, Inflate(first_pass_));
    if (!first_pass_.damage.empty()) AddFlaw({expanded() + piece.size(), 0, first_pass_.damage});
    consumed = first_pass_.consumed;
    return piece;
  }

  SavedState NearestState(size_t number) {
    SavedState nearest = std::prev(saved_.upper_bound(number))->second;
    const std::lock_guard lock(mutex_);
    for (const SavedState& state : recent_) {
      if (state->piece <= number && state->piece > nearest->piece) nearest = state;
    }
    return nearest;
  }

  Result<Bytes> ExpandAgain(size_t number) override {
    const auto state = std::make_shared<Inflater>(*NearestState(number));
    while (state->piece < number) {
      ATREST_ASSIGN(Bytes earlier, Inflate(*state));
      cache().Put(state->piece - 1, std::move(earlier));
    }
    ATREST_ASSIGN(Bytes piece, Inflate(*state));
    // The next piece is usually wanted next.
    const std::lock_guard lock(mutex_);
    recent_.push_back(state);
    if (recent_.size() > kRecentStatesMax) recent_.pop_front();
    return piece;
  }

  Inflater first_pass_;
  size_t distance_ = 1;  // Between the saved states, in pieces.
  std::map<size_t, SavedState> saved_;
  std::mutex mutex_;  // Of recent_.
  std::deque<SavedState> recent_;
};

}  // namespace

std::unique_ptr<Expansion> OpenGzip(Tree& tree, const TreeEntry& file) {
  return std::make_unique<GzipFile>(tree, file);
}

}  // namespace atrest::stores::archive
