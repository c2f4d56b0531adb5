#include "harness/tools/common/dry_run/overlay_file_system.h"

#include <gtest/gtest.h>

#include "reference/env/mem_file_system.h"

namespace atrest::forecast {
namespace {

using Mode = env::FileSystem::Mode;

class OverlayFileSystemTest : public testing::Test {
 protected:
  OverlayFileSystemTest() {
    ATREST_CHECK(below_.MakeDirectories("s/foo").ok());
    Put("s/server.dat", "server");
    Put("s/foo/msgs.1.dat", "0123456789");
    before_ = Contents(below_);
    overlay_ = OverlayFileSystem::Make(below_, "s").value();
  }
  void Put(const std::string& path, const std::string& text) {
    ATREST_CHECK(env::WriteWhole(below_, path, AsBytes(text)).ok());
  }
  std::string Read(const std::string& path) {
    const auto bytes = env::ReadWhole(*overlay_, path, 1 << 20);
    return bytes.ok() ? std::string(AsText(bytes.value())) : bytes.status().message();
  }
  std::unique_ptr<env::File> Open(const std::string& path) {
    return overlay_->Open(path, Mode::kCreate).value();
  }
  static std::map<std::string, std::string> Contents(env::FileSystem& files) {
    std::map<std::string, std::string> contents;
    for (const char* path : {"s/server.dat", "s/foo/msgs.1.dat"}) {
      contents[path] = AsText(env::ReadWhole(files, path, 1 << 20).value());
    }
    return contents;
  }
  std::vector<std::string> Names(const std::string& directory) {
    std::vector<std::string> names;
    for (const env::DirectoryEntry& entry : overlay_->List(directory).value()) {
      names.push_back(entry.name + (entry.is_directory ? "/" : ""));
    }
    return names;
  }

  env::MemFileSystem below_;
  std::map<std::string, std::string> before_;
  std::unique_ptr<OverlayFileSystem> overlay_;
};

TEST_F(OverlayFileSystemTest, EveryChangeIsSeenHereAndNoneBelow) {
  const auto data = Open("s/foo/msgs.1.dat");
  ASSERT_TRUE(data->Append(AsBytes("ab")).ok());
  EXPECT_EQ(Read("s/foo/msgs.1.dat"), "0123456789ab");
  ASSERT_TRUE(data->WriteAt(8, AsBytes("XYZ")).ok());
  EXPECT_EQ(Read("s/foo/msgs.1.dat"), "01234567XYZb");
  ASSERT_TRUE(data->Truncate(9).ok());
  EXPECT_EQ(Read("s/foo/msgs.1.dat"), "01234567X");
  ASSERT_TRUE(data->Truncate(3).ok());
  ASSERT_TRUE(data->Truncate(5).ok());
  EXPECT_EQ(Read("s/foo/msgs.1.dat"), std::string("012\0\0", 5));
  ASSERT_TRUE(data->WriteAt(7, AsBytes("!")).ok());
  EXPECT_EQ(Read("s/foo/msgs.1.dat"), std::string("012\0\0\0\0!", 8));
  ASSERT_TRUE(overlay_->Rename("s/server.dat", "s/old").ok());
  ASSERT_TRUE(overlay_->RemoveAll("s/foo").ok());
  ASSERT_TRUE(Open("s/new")->Append(AsBytes("new")).ok());
  EXPECT_EQ(Names("s"), (std::vector<std::string>{"new", "old"}));
  EXPECT_EQ(Read("s/old"), "server");
  EXPECT_EQ(Contents(below_), before_);
  EXPECT_FALSE(below_.Exists("s/new"));
}

TEST_F(OverlayFileSystemTest, RefusesAsFileSystemsDo) {
  EXPECT_EQ(Read("s/nothing"), "open s/nothing: no such file or directory");
  EXPECT_EQ(overlay_->Open("s/foo", Mode::kRead).status().message(), "open s/foo: is a directory");
  EXPECT_EQ(overlay_->Open("s/server.dat", Mode::kCreateExclusive).status().message(),
            "open s/server.dat: file exists");
  EXPECT_EQ(overlay_->Open("elsewhere", Mode::kCreate).status().code(), Code::kNotFound);
  EXPECT_EQ(overlay_->Remove("s/foo").message(), "remove s/foo: directory not empty");
  EXPECT_FALSE(overlay_->Open("s/server.dat", Mode::kRead).value()->Append(AsBytes("x")).ok());
}

TEST_F(OverlayFileSystemTest, OnePathHasManySpellings) {
  EXPECT_EQ(Read("s//foo/./msgs.1.dat"), "0123456789");
  EXPECT_EQ(Read("s/foo/../server.dat"), "server");
  EXPECT_EQ(Names("./s/"), (std::vector<std::string>{"foo/", "server.dat"}));
  const auto whole = OverlayFileSystem::Make(below_, ".").value();
  EXPECT_EQ(whole->List(".").value().size(), 1u);
  EXPECT_EQ(whole->List("s").value().size(), 2u);
  const auto rooted = OverlayFileSystem::Make(below_, "/").value();
  EXPECT_EQ(rooted->List("/").value().size(), 1u);
  EXPECT_EQ(rooted->List("/s/foo").value().size(), 1u);
}

}  // namespace
}  // namespace atrest::forecast
