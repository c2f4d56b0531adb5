// The contents of a gzip or Zstandard file, which may have several members or frames. They end at
// the first damage.
// Memory: the decoder's window and 32 MiB. A larger file needs a nameless temporary file of about
// its own size in TMPDIR.
// Errors and threads: as expansion.h.
#pragma once

#include <memory>

#include "harness/stores/archive/expansion.h"

namespace atrest::stores::archive {

// TREE is borrowed.
std::unique_ptr<Expansion> OpenGzip(Tree& tree, const TreeEntry& file);
std::unique_ptr<Expansion> OpenZstd(Tree& tree, const TreeEntry& file);

}  // namespace atrest::stores::archive
