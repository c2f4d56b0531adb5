#include "harness/stores/caching_tree.h"

#include <gtest/gtest.h>

namespace atrest::stores {
namespace {

struct CachedFile {
  explicit CachedFile(const Bytes& bytes, uint64_t capacity = CachingTree::kDefaultCapacity) {
    auto owned = std::make_unique<MemoryTree>();
    source = owned.get();
    source->Put("file", bytes);
    tree = std::make_unique<CachingTree>(std::move(owned), capacity);
    entry = tree->List().value().at(0);
  }

  Bytes Read(uint64_t from, uint64_t end) const {
    return tree->Read({entry.path, entry.kind, end}, from).value();
  }

  MemoryTree* source = nullptr;
  std::unique_ptr<CachingTree> tree;
  TreeEntry entry;
};

TEST(CachingTreeTest, ReadsASmallFileOncePerListing) {
  const CachedFile file({1, 2, 3});
  EXPECT_EQ(file.Read(0, 1), Bytes{1});
  EXPECT_EQ(file.Read(0, 3), (Bytes{1, 2, 3}));
  EXPECT_EQ(file.Read(0, 2), (Bytes{1, 2}));
  EXPECT_EQ(file.Read(0, 3), (Bytes{1, 2, 3}));
  EXPECT_EQ(file.source->reads(), 2U);
  EXPECT_EQ(file.Read(1, 3), (Bytes{2, 3}));

  file.source->Put("file", {4, 5, 6});
  ASSERT_TRUE(file.tree->List().ok());
  EXPECT_EQ(file.Read(0, 3), (Bytes{4, 5, 6}));
}

TEST(CachingTreeTest, KeepsNeitherALargeFileNorMoreThanItsCapacity) {
  const auto reads_of = [](const CachedFile& file) {
    EXPECT_EQ(file.Read(0, file.entry.size), file.Read(0, file.entry.size));
    return file.source->reads();
  };
  EXPECT_EQ(reads_of(CachedFile(Bytes(CachingTree::kFileBytesMax))), 1U);
  EXPECT_EQ(reads_of(CachedFile(Bytes(CachingTree::kFileBytesMax + 1))), 2U);
  EXPECT_EQ(reads_of(CachedFile(Bytes(100), 99)), 2U);
}

}  // namespace
}  // namespace atrest::stores
