// The contents of a large S2 stream, such as stream.tar.s2. Reading goes on after damage: a chunk
// that fails its checksum gives what can still be decoded of it, and is listed as a flaw.
// Errors and threads: as harness/stores/archive/expansion.h.
#pragma once

#include <memory>

#include "harness/stores/archive/expansion.h"

namespace atrest::stores::jetstream {

// TREE is borrowed.
std::unique_ptr<archive::Expansion> OpenS2File(Tree& tree, const TreeEntry& file);

}  // namespace atrest::stores::jetstream
