// Damages each file of a store in turn, without knowing its format.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/conformance/runner/own_format/store_image.h"

namespace atrest::runner {

struct SweptFile {
  enum class Damage { kFlip, kCut, kRemoval };
  std::string path;
  Damage damage = Damage::kFlip;
};

// Each file has a bit flipped in its middle, loses its last third, and is removed. Of files whose
// paths differ only in their digits, such as the blocks of a stream, the first and the last are
// taken.
std::vector<SweptFile> SweepOfFiles(const StoreImage& image);

StoreImage WithSweptFile(StoreImage image, const SweptFile& swept);

}  // namespace atrest::runner
