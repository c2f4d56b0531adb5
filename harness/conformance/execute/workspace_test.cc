#include "harness/conformance/execute/workspace.h"

#include <gtest/gtest.h>

#include "harness/conformance/execute/disk.h"
#include "reference/env/asking_file_system.h"
#include "reference/env/mem_file_system.h"

namespace atrest::runner {
namespace {

class WorkspaceTest : public testing::Test {
 protected:
  void Write(const std::string& path, const std::string& text) {
    const size_t slash = path.rfind('/');
    ASSERT_TRUE(files_.MakeDirectories(path.substr(0, slash)).ok());
    ASSERT_TRUE(env::WriteWhole(files_, path, AsBytes(text)).ok());
  }
  env::MemFileSystem files_;
};

TEST_F(WorkspaceTest, TextsAreFoundInContentsAndNames) {
  Write("/d/needle-channel/msgs", "hay");
  Write("/d/x", "hay needle hay");
  verdict::Disk disk;
  ASSERT_TRUE(Scan(files_, "/d", {"needle", "nothing"}, disk).ok());
  EXPECT_EQ(disk.hits[0].contents, std::vector<std::string>{"x at 4"});
  EXPECT_EQ(disk.hits[0].names, std::vector<std::string>{"needle-channel/msgs"});
  EXPECT_TRUE(disk.hits[1].contents.empty());
  EXPECT_EQ(disk.sizes,
            (std::vector<std::pair<std::string, uint64_t>>{{"needle-channel/msgs", 3}, {"x", 14}}));
}

TEST(ReplacePathTest, EveryPlaceIsReplacedOnce) {
  EXPECT_EQ(ReplacePath("a \"/store/x\" and /store", "/store", "<root>/store"),
            "a \"<root>/store/x\" and <root>/store");
  EXPECT_EQ(ReplacePath("nothing", "/store", "x"), "nothing");
}

TEST(LookAtNodeTest, FindsATextInASnapshotThatIsRenamedMeanwhile) {
  struct Renaming : env::AskingFileSystem {
    using AskingFileSystem::AskingFileSystem;
    Status Ask(std::string_view operation, const std::string& path) override {
      const bool is_opened = operation == "open" && path.ends_with("1.tmp/state.bin");
      return is_opened ? Rename("b/1.tmp", "b/1") : Status();
    }
  };
  env::MemFileSystem files;
  ASSERT_TRUE(files.MakeDirectories("b/1.tmp").ok());
  ASSERT_TRUE(env::WriteWhole(files, "b/1.tmp/state.bin", AsBytes("secret")).ok());
  Renaming renaming(files);
  EXPECT_EQ(LookAtNode(renaming, "b", {}, {}, {"secret"}).value().hits.at(0).contents,
            std::vector<std::string>{"1/state.bin at 0"});
}

}  // namespace
}  // namespace atrest::runner
