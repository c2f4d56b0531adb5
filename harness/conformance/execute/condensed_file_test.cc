#include "harness/conformance/execute/condensed_file.h"

#include <gtest/gtest.h>

#include <string>

#include "harness/drivers/process/temporary_folder.h"
#include "reference/env/posix_env.h"

namespace atrest::judge {
namespace {

class CondensedFileTest : public testing::Test {
 protected:
  static constexpr uint64_t kLimit = 64 << 10;

  env::PosixFileSystem files;
  driver::TemporaryFolder folder = driver::TemporaryFolder::Make().value();
  std::string path = folder.path() + "/file";
};

TEST_F(CondensedFileTest, DataBetweenHugeHolesKeepsItsOffset) {
  constexpr uint64_t kOffset = (uint64_t{5} << 30) - 3;
  const auto file = files.Open(path, env::FileSystem::Mode::kCreate).value();
  ASSERT_TRUE(file->WriteAt(kOffset, AsBytes("secret")).ok());
  ASSERT_TRUE(file->Truncate(2 * kOffset).ok());

  const std::string bytes = ReadCondensed(files, path, kLimit).value();
  const size_t position = bytes.find("secret");
  EXPECT_EQ(FileOffsetOf(bytes, position), kOffset);
  EXPECT_EQ(CondensedPositionOf(bytes, kOffset), position);
  EXPECT_EQ(CondensedPositionOf(bytes, kOffset / 2), std::string::npos);
  EXPECT_EQ(SizeWithoutPadding(bytes), position + 6);
  EXPECT_TRUE(IsInHoleMarker(bytes, bytes.find_first_not_of('\0')));
  EXPECT_FALSE(IsInHoleMarker(bytes, position));

  ASSERT_TRUE(WriteExpanded(files, path, bytes).ok());
  EXPECT_EQ(file->Size().value(), 2 * kOffset);
  EXPECT_EQ(ReadCondensed(files, path, kLimit).value(), bytes);
}

TEST_F(CondensedFileTest, WrittenZerosAreCondensedTooAndComeBack) {
  const std::string whole = "head" + std::string(1'000'001, '\0') + "tail" + std::string(9, '\0');
  ASSERT_TRUE(env::WriteWhole(files, path, AsBytes(whole)).ok());
  EXPECT_EQ(ReadCondensed(files, path, 100).status().code(), Code::kCorrupt);
  ASSERT_TRUE(WriteExpanded(files, path, ReadCondensed(files, path, kLimit).value()).ok());
  EXPECT_TRUE(AsText(env::ReadWhole(files, path, whole.size()).value()) == whole);
}

}  // namespace
}  // namespace atrest::judge
