// The work that reads in random order cause in archives that are larger than the cache.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/archive/compressed_file.h"
#include "harness/stores/archive/piece_spool.h"
#include "harness/stores/checksum.h"
#include "harness/stores/zstd_decoder.h"
#include "reference/env/posix_env.h"
#include "reference/env/temporary_directory.h"

namespace atrest::stores::archive {
namespace {

class MeteredArchiveTree : public MemoryTree {
 public:
  Result<Bytes> Read(const TreeEntry& entry, uint64_t from) override {
    bytes_read += entry.size - from;
    return MemoryTree::Read(entry, from);
  }

  uint64_t bytes_read = 0;
};

class ExpansionTest : public testing::Test {
 protected:
  static constexpr uint64_t kMemberBytes = 50'000;
  static constexpr uint64_t kMembers = 1'600;
  static constexpr uint64_t kTotal = kMembers * kMemberBytes;
  static constexpr uint64_t kScattered = 617;  // It has no factor in common with kMembers.

  void SetUp() override {
    if (const char* old = std::getenv("TMPDIR")) old_tmpdir_ = old;
    ::setenv("TMPDIR", folder_.path().c_str(), 1);
  }
  void TearDown() override {
    old_tmpdir_ ? ::setenv("TMPDIR", old_tmpdir_->c_str(), 1) : ::unsetenv("TMPDIR");
  }

  static Bytes Member(uint64_t number) {
    Bytes member(kMemberBytes, 'x');
    StoreLe64(member.data(), number);
    StoreLe64(&member[kMemberBytes - sizeof number], number);
    return member;
  }

  static Bytes StoredGzip(ByteView contents) {
    const auto size = static_cast<uint32_t>(contents.size());
    Bytes gzip = {0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 3, 1, 0, 0, 0, 0};
    StoreLe32(&gzip[11], ~size << 16 | size);
    Append(gzip, contents);
    Bytes trailer(8);
    StoreLe32(trailer.data(), Checksum()(contents));
    StoreLe32(&trailer[4], size);
    Append(gzip, trailer);
    return gzip;
  }

  void Open(Bytes (*compress)(ByteView), decltype(OpenGzip) open) {
    Bytes file;
    for (uint64_t i = 0; i < kMembers; ++i) Append(file, compress(Member(i)));
    tree_.Put("archive", std::move(file));
    contents_ = open(tree_, tree_.List().value().front());
    EXPECT_EQ(contents_->Finish().value(), kTotal);
    tree_.bytes_read = 0;
  }

  void ReadMembers(uint64_t count, uint64_t stride) {
    for (uint64_t i = 0; i < count; ++i) {
      const uint64_t number = i * stride % kMembers;
      ASSERT_TRUE(contents_->Read(number * kMemberBytes, kMemberBytes).value() == Member(number));
    }
  }

  // Returns a path to the open temporary file, or "" if there is none.
  std::string TemporaryFile() const {
    for (const auto& open : std::filesystem::directory_iterator("/proc/self/fd")) {
      std::error_code error;
      const std::string target = std::filesystem::read_symlink(open, error);
      if (target.starts_with(std::filesystem::canonical(folder_.path()).string()))
        return open.path();
    }
    return "";
  }

  env::TemporaryDirectory folder_;
  std::optional<std::string> old_tmpdir_;
  MeteredArchiveTree tree_;
  std::unique_ptr<Expansion> contents_;
};

TEST_F(ExpansionTest, GzipIsReadOnlyOnce) {
  Open(StoredGzip, OpenGzip);
  ReadMembers(kMembers, kScattered);
  EXPECT_EQ(tree_.bytes_read, 0U);
}

TEST_F(ExpansionTest, OnlyWhatExceedsTheMemoryNeedsATemporaryDirectory) {
  ::setenv("TMPDIR", (folder_.path() + "/missing").c_str(), 1);
  PieceSpool spool(4);
  EXPECT_TRUE(spool.Add(ToBytes("four")).ok());
  EXPECT_THAT(spool.Add(ToBytes("more")).message(), testing::HasSubstr("TMPDIR"));
}

TEST_F(ExpansionTest, ZstdIsReadOnlyOnce) {
  Open(ZstdFrameOf, OpenZstd);
  ReadMembers(kMembers, kScattered);
  EXPECT_EQ(tree_.bytes_read, 0U);
}

TEST_F(ExpansionTest, TheTemporaryFileIsUnnamedEncryptedAndAuthenticated) {
  PieceSpool spool(4);
  const std::vector<std::string> pieces = {"one", "a secret payload", "3"};
  for (const std::string& piece : pieces) ASSERT_TRUE(spool.Add(ToBytes(piece)).ok());
  for (size_t i = 0; i < pieces.size(); ++i) EXPECT_EQ(spool.Get(i).value(), ToBytes(pieces[i]));
  EXPECT_TRUE(std::filesystem::is_empty(folder_.path()));
  env::PosixFileSystem files;
  const Bytes stored = env::ReadWhole(files, TemporaryFile(), kTotal).value();
  EXPECT_THAT(std::string(AsText(stored)), testing::Not(testing::HasSubstr("secret")));
  std::filesystem::resize_file(TemporaryFile(), stored.size() / 2);
  EXPECT_FALSE(spool.Get(2).ok());
}

}  // namespace
}  // namespace atrest::stores::archive
