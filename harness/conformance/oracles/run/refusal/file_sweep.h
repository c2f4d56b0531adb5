// Damages each file of a store in turn, without knowing its format.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/conformance/oracles/run/opaque/store_image.h"
#include "harness/conformance/oracles/run/refusal/write_starts.h"

namespace atrest::runner {

struct SweptFile {
  enum class Damage { kFlip, kCut, kRemoval };
  std::string path;
  Damage damage = Damage::kFlip;
  size_t position = 0;  // Of the changed byte or of the cut, in the image.
  uint8_t mask = 1;
};

// Each file has a bit flipped in its middle, loses its last third, and is removed. Of files whose
// paths differ only in their digits, such as the blocks of a stream, the first and the last are
// taken.
std::vector<SweptFile> SweepOfFiles(const StoreImage& image);
// Also changes the first and the last byte of each file, the first byte of several writes,
// and the bytes after one of them at which a length is likely.
std::vector<SweptFile> SweepOfWrites(const StoreImage& image, const WriteStarts& writes);

StoreImage WithSweptFile(StoreImage image, const SweptFile& swept);

}  // namespace atrest::runner
