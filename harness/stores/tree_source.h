// A file of a tree as readers of formats take it.
// Errors and threads: as source.h.
#pragma once

#include <cstdint>
#include <utility>

#include "harness/stores/file_tree.h"
#include "harness/stores/source.h"
#include "reference/base/assign.h"

namespace atrest::stores {

class TreeSource : public PieceSource {
 public:
  // TREE is borrowed.
  TreeSource(Tree& tree, TreeEntry entry) : tree_(tree), entry_(std::move(entry)) {
    Open(entry_.size);
  }

 private:
  Status Read(uint64_t offset, uint64_t size, Bytes& piece) override {
    TreeEntry part = entry_;
    part.size = offset + size;
    ATREST_ASSIGN(piece, tree_.Read(part, offset));
    return {};
  }

  Tree& tree_;
  const TreeEntry entry_;
};

}  // namespace atrest::stores
