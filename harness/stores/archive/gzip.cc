// Deflate can only be read from its beginning, so the first pass saves the state of zlib at regular
// distances. A piece is decompressed again from the nearest saved state before it.
//
// Reads in random order waste most of that work on the pieces that they skip, especially in a
// large file. Once the waste exceeds a budget, a read that would skip pieces moves the whole
// interval between two saved states to a spool. The total work is therefore linear in the size of
// the file and the number of pieces read. Without room for the spool, reads are only slower.
#include "harness/stores/archive/gzip.h"

#include <algorithm>
#include <atomic>
#include <deque>
#include <iterator>
#include <map>
#include <mutex>
#include <span>
#include <string>
#include <utility>

#include "harness/stores/archive/piece_spool.h"
#include "harness/stores/inflater.h"
#include "reference/base/assign.h"

namespace atrest::stores::archive {
namespace {

// The state of the decompression at the beginning of a piece.
struct GzipState {
  Inflater inflater{Inflater::Format::kGzip};
  size_t piece = 0;
  uint64_t consumed = 0;
  bool has_ended = false;
  std::string damage;  // Why it has ended early.
};

class GzipFile : public PiecewiseExpansion {
 public:
  using PiecewiseExpansion::PiecewiseExpansion;

 private:
  using SavedState = std::shared_ptr<const GzipState>;

  static constexpr size_t kSavedStatesMax = 1024;
  static constexpr size_t kRecentStatesMax = 32;
  // One read is enough for a piece, even if it is incompressible.
  static constexpr uint64_t kInputBytes = kVolumePieceBytes + 1024;

  // Returns the number of bytes written to OUTPUT.
  static size_t InflateSome(const Bytes& input, std::span<uint8_t> output, GzipState& state) {
    // Tape drives and some tools pad the file with zeros.
    if (state.inflater.is_between_members() && input.front() == 0) {
      state.consumed += static_cast<uint64_t>(
          std::ranges::find_if(input, [](uint8_t byte) { return byte != 0; }) - input.begin());
      return 0;
    }
    const Inflater::Step step = state.inflater.Inflate(input, output);
    state.consumed += step.consumed;
    if (step.damage != nullptr) {
      state.has_ended = true;
      state.damage = "its gzip data is damaged before byte " + std::to_string(state.consumed) +
                     " (" + step.damage + ")";
    }
    return step.produced;
  }

  Result<Bytes> Inflate(GzipState& state) const {
    Bytes piece(kVolumePieceBytes);
    size_t filled = 0;
    while (filled < piece.size() && !state.has_ended) {  // Each round uses input or output.
      ATREST_ASSIGN(const Bytes input, ReadFile(state.consumed, kInputBytes));
      if (!input.empty()) {
        filled += InflateSome(input, std::span(piece).subspan(filled), state);
        continue;
      }
      state.has_ended = true;
      if (!state.inflater.is_between_members())
        state.damage = "it is cut off after " + std::to_string(file_size()) + " bytes";
    }
    piece.resize(filled);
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
      saved_[first_pass_.piece] = std::make_shared<const GzipState>(first_pass_);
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

  // Accounts for a read that skips COUNT pieces. Returns false if the budget does not allow it.
  bool MaySkip(size_t count) {
    const std::lock_guard lock(mutex_);
    if (skipped_ + count > reread_ + first_pass_.piece / 4) return false;
    skipped_ += count;
    ++reread_;
    return true;
  }

  Status SpoolIntervalOf(size_t number) {
    const auto next = saved_.upper_bound(number);
    const size_t end = next == saved_.end() ? first_pass_.piece : next->first;
    GzipState state = *std::prev(next)->second;
    while (state.piece < end && can_spool_) {
      ATREST_ASSIGN(const Bytes piece, Inflate(state));
      if (!spool_.Put(state.piece - 1, piece).ok()) can_spool_ = false;
    }
    return {};
  }

  Result<Bytes> ExpandAgain(size_t number) override {
    const SavedState nearest = NearestState(number);
    if (can_spool_ && !spool_.Has(number) && !MaySkip(number - nearest->piece))
      ATREST_TRY(SpoolIntervalOf(number));
    if (spool_.Has(number)) return spool_.Get(number);
    const auto state = std::make_shared<GzipState>(*nearest);
    while (state->piece < number) {
      ATREST_ASSIGN(Bytes earlier, Inflate(*state));
      cache().Put(state->piece - 1, std::move(earlier));
    }
    ATREST_ASSIGN(Bytes piece, Inflate(*state));
    // The next piece is usually wanted next.
    const std::lock_guard lock(mutex_);
    std::erase(recent_, nearest);
    recent_.push_back(state);
    if (recent_.size() > kRecentStatesMax) recent_.pop_front();
    return piece;
  }

  GzipState first_pass_;
  size_t distance_ = 16;  // Between the saved states, in pieces.
  std::map<size_t, SavedState> saved_;
  PieceSpool spool_{PieceSpool::Limit::kQuarterOfFreeSpace};
  std::atomic<bool> can_spool_ = true;

  std::mutex mutex_;  // Guards the members below.
  std::deque<SavedState> recent_;
  size_t reread_ = 0;   // The pieces that were decompressed again for a reader.
  size_t skipped_ = 0;  // The pieces that were decompressed again on the way to those.
};

}  // namespace

std::unique_ptr<Expansion> OpenGzip(Tree& tree, const TreeEntry& file) {
  return std::make_unique<GzipFile>(tree, file);
}

}  // namespace atrest::stores::archive
