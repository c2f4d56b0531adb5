#include "harness/tools/common/out_folder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "reference/env/mem_file_system.h"

namespace atrest::rescue {
namespace {

using testing::HasSubstr;

TEST(OutFolder, HasItsNameOnceAllIsThere) {
  env::MemFileSystem files;
  auto out = OutFolder::Make(files, "/new/").value();
  ASSERT_TRUE(out->Put("a/b/file", AsBytes("text")).ok());
  EXPECT_FALSE(files.Exists("/new"));
  ASSERT_TRUE(out->Finish().ok());
  EXPECT_EQ(AsText(env::ReadWhole(files, "/new/a/b/file", 100).value()), "text");
  out.reset();
  EXPECT_TRUE(files.Exists("/new/a/b/file"));
  EXPECT_FALSE(files.Exists("/new.unfinished"));
}

TEST(OutFolder, CanBeNamedFromTheWorkingDirectory) {
  env::MemFileSystem files;
  const auto out = OutFolder::Make(files, "new").value();
  ASSERT_TRUE(out->Put("a/file", AsBytes("text")).ok());
  ASSERT_TRUE(out->Finish().ok());
  EXPECT_TRUE(files.Exists("new/a/file"));
}

TEST(OutFolder, LeavesNothingOfWhatIsNotFinished) {
  env::MemFileSystem files;
  auto out = OutFolder::Make(files, "/new").value();
  ASSERT_TRUE(out->Put("file", AsBytes("text")).ok());
  ASSERT_TRUE(files.Exists("/new.unfinished/file"));
  out.reset();
  EXPECT_FALSE(files.Exists("/new.unfinished"));
  EXPECT_FALSE(files.Exists("/new"));
}

TEST(OutFolder, SyncsManyFilesAtOnceBeforeItTakesItsName) {
  const OutFolder::SyncAll fails = [](const std::string& path) { return Status(Code::kIo, path); };
  for (const int count : {3, 100}) {
    env::MemFileSystem files;
    const auto out = OutFolder::Make(files, "/new", fails).value();
    for (int i = 0; i < count; ++i) ASSERT_TRUE(out->Put(std::to_string(i), AsBytes("text")).ok());
    EXPECT_EQ(out->Finish().message(), count == 3 ? "" : "/new.unfinished");
    EXPECT_EQ(files.Exists("/new"), count == 3);
  }
}

TEST(OutFolder, TakesAnEmptyFolderAndNoOther) {
  env::MemFileSystem files;
  ASSERT_TRUE(files.MakeDirectories("/new").ok());
  ASSERT_TRUE(OutFolder::Make(files, "/new").value()->Finish().ok());
  ASSERT_TRUE(env::WriteWhole(files, "/new/mine", AsBytes("text")).ok());
  const auto refused = OutFolder::Make(files, "/new");
  ASSERT_FALSE(refused.ok());
  EXPECT_THAT(refused.status().message(), HasSubstr("not empty"));
  EXPECT_FALSE(OutFolder::Make(files, ".").ok());
}

TEST(OutFolder, CopiesLargeFilesWhole) {
  env::MemFileSystem files;
  stores::MemoryTree tree;
  Bytes large(3 << 20);
  for (size_t i = 0; i < large.size(); ++i) large[i] = static_cast<uint8_t>(i * 31 >> 8);
  tree.Put("large", large);
  const auto out = OutFolder::Make(files, "/new").value();
  ASSERT_TRUE(out->Copy(tree, tree.List().value().at(0), "large").ok());
  EXPECT_EQ(env::ReadWhole(files, "/new.unfinished/large", 4 << 20).value(), large);
}

}  // namespace
}  // namespace atrest::rescue
