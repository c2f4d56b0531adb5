// The contents of a gzip file, which may have several members. They end at the first damage.
// Memory: at most 40 MB of saved decompressor states, whatever the size of the file. A large file
// that is read out of order is copied to a temporary file, as far as TMPDIR has room.
// Errors and threads: as expansion.h.
#pragma once

#include <memory>

#include "harness/stores/archive/expansion.h"

namespace atrest::stores::archive {

// TREE is borrowed.
std::unique_ptr<Expansion> OpenGzip(Tree& tree, const TreeEntry& file);

}  // namespace atrest::stores::archive
