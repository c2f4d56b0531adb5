#include "harness/stores/mapped_source.h"

#include <gtest/gtest.h>

#include <csignal>

#include "reference/base/random.h"
#include "reference/env/posix_env.h"
#include "reference/env/temporary_directory.h"

namespace atrest::inspect {
namespace {

class MappedSourceTest : public testing::Test {
 protected:
  MappedSourceTest() {
    Random(1).Fill(bytes_);
    ATREST_CHECK(env::WriteWhole(files_, path_, bytes_).ok());
  }

  env::PosixFileSystem files_;
  env::TemporaryDirectory folder_;
  const std::string path_ = folder_.path() + "/file";
  Bytes bytes_ = Bytes(9'000'001);  // more than a window
};

TEST_F(MappedSourceTest, GivesTheBytesOfTheFileWhereverWindowsEnd) {
  MappedSource file(files_, path_);
  for (const auto& [offset, size] : {std::pair<size_t, size_t>(1, 7),
                                     {8'388'600, 16},
                                     {9'000'000, 1},
                                     {9'000'001, 0},
                                     {3, 8'999'998}}) {
    EXPECT_TRUE(AsText(file.At(offset, size)) == AsText(bytes_).substr(offset, size)) << offset;
  }
  EXPECT_TRUE(file.status().ok());
}

TEST_F(MappedSourceTest, AFileThatBecomesShorterIsReported) {
  for (const size_t cut : {1u, 100'000u}) {
    MappedSource file(files_, path_);
    const ByteView last = file.At(file.size() - 1, 1);
    std::filesystem::resize_file(path_, file.size() - cut);
    EXPECT_EQ(last[0], 0);
    EXPECT_EQ(file.status().message(), stores::kBecameShorter);
  }
}

TEST_F(MappedSourceTest, AlsoWhereItHasGrownAgain) {
  MappedSource file(files_, path_);
  const ByteView first = file.At(0, 1);
  std::filesystem::resize_file(path_, 0);
  EXPECT_EQ(first[0], 0);
  ASSERT_TRUE(env::WriteWhole(files_, path_, bytes_).ok());
  EXPECT_EQ(file.At(bytes_.size() - 1, 1)[0], bytes_.back());
  EXPECT_FALSE(file.status().ok());
}

TEST_F(MappedSourceTest, AnotherBusErrorStillEndsTheProcess) {
  MappedSource file(files_, path_);
  EXPECT_EQ(file.At(0, 1)[0], bytes_[0]);
  EXPECT_DEATH(std::raise(SIGBUS), "");
}

}  // namespace
}  // namespace atrest::inspect
