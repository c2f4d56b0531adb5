#include "harness/tools/backup/archive_writer.h"

#include <gtest/gtest.h>

#include <string>

#include "harness/stores/jetstream/s2.h"

namespace atrest::backup {
namespace {

// Returns the tar archive of one file, after a padding chunk has followed every output.
std::string TarOfOneFile(const std::string& path, const std::string& contents, size_t& stored) {
  Bytes stream;
  ArchiveWriter writer(
      [&](ByteView chunks) {
        Append(stream, chunks);
        Append(stream, PaddingChunk());
        return Status();
      },
      {});
  EXPECT_TRUE(writer.Put(path, AsBytes(contents)).ok());
  EXPECT_TRUE(writer.Finish().ok());
  EXPECT_TRUE(stores::jetstream::BeginsS2Stream(stream));
  stored = stream.size();
  const auto read = stores::jetstream::ReadS2Stream(stream, 4 << 20);
  EXPECT_EQ(read.why, "");
  return std::string(AsText(read.bytes));
}

TEST(ArchiveWriter, CompressesALargeFileAndPadsIt) {
  const std::string contents(700'001, 'x');
  size_t stored = 0;
  const std::string tar = TarOfOneFile("msgs/1.blk", contents, stored);
  ASSERT_EQ(tar.size(), 512 + 700'416 + 1024);
  EXPECT_EQ(std::stoull(tar.substr(124, 12), nullptr, 8), contents.size());
  EXPECT_EQ(tar.substr(512, contents.size()), contents);
  EXPECT_LT(stored, contents.size() / 10);
}

TEST(ArchiveWriter, GivesALongPathARecordThatCountsItself) {
  // The record's length passes from three digits to four among these.
  for (size_t length = 985; length < 995; ++length) {
    const std::string path(length, 'p');
    size_t stored = 0;
    const std::string tar = TarOfOneFile(path, "", stored);
    ASSERT_EQ(tar.at(156), 'x');
    const std::string record = tar.substr(512, std::stoull(tar.substr(124, 12), nullptr, 8));
    EXPECT_EQ(record, std::to_string(record.size()) + " path=" + path + "\n");
  }
}

}  // namespace
}  // namespace atrest::backup
