#include "harness/drivers/process/temporary_folder.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <optional>

#include "harness/drivers/process/scratch_folder.h"

namespace atrest::driver {
namespace {

class TemporaryFolderTest : public testing::Test {
 protected:
  TemporaryFolderTest() {
    if (const char* const given = std::getenv("TMPDIR")) before_ = given;
  }
  ~TemporaryFolderTest() override {
    ::unsetenv("TMPDIR");
    if (before_) ::setenv("TMPDIR", before_->c_str(), 1);
  }

 private:
  std::optional<std::string> before_;
};

TEST_F(TemporaryFolderTest, IsWhereTheUserWantsIt) {
  ::setenv("TMPDIR", "/tmp", 1);
  const std::string outer = MakeTemporaryFolder().value();
  ::setenv("TMPDIR", outer.c_str(), 1);
  const std::string inner = MakeTemporaryFolder().value();
  EXPECT_TRUE(inner.starts_with(outer + "/")) << inner;
  EXPECT_TRUE(std::filesystem::is_directory(inner));
  std::filesystem::remove_all(outer);
  const auto none = MakeTemporaryFolder();
  EXPECT_EQ(none.status().code(), Code::kIo);
  EXPECT_NE(none.status().message().find("No such file or directory"), std::string::npos);
}

TEST_F(TemporaryFolderTest, ATmpfsIsUsedOnlyIfTheUserAndTheTargetLeaveTheChoice) {
  for (const bool is_chosen : {true, false}) {
    ::unsetenv("TMPDIR");
    if (is_chosen) ::setenv("TMPDIR", "/tmp", 1);
    std::string fastest;
    {
      const ScratchFolder scratch;
      fastest = ScratchParent(/*may_use_tmpfs=*/true);
      EXPECT_TRUE(std::filesystem::is_directory(fastest));
      EXPECT_TRUE(ScratchParent(/*may_use_tmpfs=*/false).starts_with("/tmp/"));
      EXPECT_TRUE(!is_chosen || fastest.starts_with("/tmp/")) << fastest;
    }
    EXPECT_FALSE(std::filesystem::exists(fastest));
  }
}

TEST_F(TemporaryFolderTest, AnEmptyVariableIsNotTheRootFolder) {
  ::setenv("TMPDIR", "", 1);
  EXPECT_EQ(TemporaryParent(), "/tmp");
  ::unsetenv("TMPDIR");
  EXPECT_EQ(TemporaryParent(), "/tmp");
}

}  // namespace
}  // namespace atrest::driver
