// The file is decompressed once, from its beginning. Each piece is compressed again, as a Zstandard
// frame of its own, and kept for the reads that follow.
#include "harness/stores/archive/compressed_file.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

#include "harness/stores/archive/piece_spool.h"
#include "harness/stores/zstd_decoder.h"
#include "reference/base/assign.h"

namespace atrest::stores::archive {
namespace {

// The files of a volume are read in any order, and each read costs at least one piece.
constexpr size_t kVolumePieceBytes = 64 << 10;

template <typename Decoder>
class CompressedFile : public PiecewiseExpansion {
 public:
  template <typename... Arguments>
  CompressedFile(Tree& tree, const TreeEntry& file, std::string format, Arguments... of_decoder)
      : PiecewiseExpansion(tree, file), format_(std::move(format)), decoder_(of_decoder...) {}

 private:
  // Returns the number of bytes written to OUTPUT, which are the contents from offset AT on.
  Result<size_t> DecodeSome(std::span<uint8_t> output, uint64_t at) {
    constexpr uint64_t kInputBytes = 128 << 10;
    if (unused_.empty()) {
      ATREST_ASSIGN(input_, ReadFile(consumed_, kInputBytes));
      unused_ = input_;
    }
    Inflater::Step step;
    if (decoder_.is_between_members() && (unused_.empty() || unused_.front() == 0)) {
      // Tape drives and some tools pad the file with zeros.
      has_ended_ = unused_.empty();
      step.consumed = static_cast<size_t>(
          std::ranges::find_if(unused_, [](uint8_t byte) { return byte != 0; }) - unused_.begin());
    } else {
      step = decoder_.Inflate(unused_, output);
    }
    unused_ = unused_.subspan(step.consumed);
    consumed_ += step.consumed;
    if (step.damage != nullptr) {
      End(at + step.produced, "its " + format_ + " data is damaged near byte " +
                                  std::to_string(consumed_) + " (" + step.damage + ")");
    } else if (step.needs_input) {
      End(at, "it is cut off after " + std::to_string(file_size()) + " bytes");
    }
    return step.produced;
  }

  void End(uint64_t at, std::string why) {
    has_ended_ = true;
    AddFlaw({at, 0, std::move(why)});
  }

  Result<Bytes> ExpandNext(uint64_t& consumed) override {
    // libzstd does not report the output of a step that fails, so steps are small.
    constexpr size_t kStepBytes = 16 << 10;
    Bytes piece(has_ended_ ? 0 : kVolumePieceBytes);
    size_t filled = 0;
    while (filled < piece.size() && !has_ended_) {  // Each round uses input or output.
      const auto room =
          std::span(piece).subspan(filled, std::min(kStepBytes, piece.size() - filled));
      ATREST_ASSIGN(const size_t produced, DecodeSome(room, expanded() + filled));
      filled += produced;
    }
    piece.resize(filled);
    if (has_ended_) piece.shrink_to_fit();
    if (!piece.empty()) ATREST_TRY(frames_.Add(ZstdFrameOf(piece)));
    consumed = consumed_;
    return piece;
  }

  Result<Bytes> ExpandAgain(size_t number) override {
    ATREST_ASSIGN(const Bytes frame, frames_.Get(number));
    Bytes piece(kVolumePieceBytes);
    piece.resize(ZstdDecoder().Inflate(frame, piece).produced);
    return piece;
  }

  const std::string format_;
  Decoder decoder_;
  Bytes input_;
  ByteView unused_;  // The end of input_.
  uint64_t consumed_ = 0;
  bool has_ended_ = false;
  PieceSpool frames_;
};

}  // namespace

std::unique_ptr<Expansion> OpenZstd(Tree& tree, const TreeEntry& file) {
  return std::make_unique<CompressedFile<ZstdDecoder>>(tree, file, "zstd");
}

std::unique_ptr<Expansion> OpenGzip(Tree& tree, const TreeEntry& file) {
  return std::make_unique<CompressedFile<Inflater>>(tree, file, "gzip", Inflater::Format::kGzip);
}

}  // namespace atrest::stores::archive
