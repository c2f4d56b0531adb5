// Backups of real servers, whole and damaged, and archives that no server writes.
#include "harness/stores/jetstream/backup.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdio>
#include <numeric>

#include "harness/stores/checksum.h"
#include "harness/stores/jetstream/store_tree.h"
#include "harness/stores/jetstream/testing/made_stream.h"

namespace atrest::stores::jetstream {
namespace {

constexpr const char* kBackupReleases[] = {"2.9.10", "2.14.5", "2.15.1"};

std::string BackupFolder(const std::string& release) {
  return "fixtures/jetstream/backups/" + release;
}

Result<Backup> OpenArchive(MemoryTree& tree, Bytes archive) {
  tree.Put(kBackupDescription, ToBytes(R"({"config":{"name":"ORDERS"}})"));
  tree.Put(kBackupArchive, std::move(archive));
  const std::vector<TreeEntry> files = tree.List().value();
  return Backup::Open(tree, files.at(0), files.at(1));
}

bool EndsInDamage(const Backup& backup) {
  return std::ranges::any_of(backup.files(),
                             [&](const auto& file) { return !backup.Read(file.second).ok(); });
}

// An S2 stream with CONTENTS in uncompressed chunks.
Bytes AsS2(ByteView contents) {
  Bytes stream = {0xFF, 6, 0, 0, 'S', '2', 's', 'T', 'w', 'O'};
  while (!contents.empty()) {
    const ByteView chunk = contents.first(std::min<size_t>(contents.size(), 100'000));
    const uint32_t sum = Checksum(0x82F63B78)(chunk);
    MadeStream::PutFixed(stream, 1 | (chunk.size() + 4) << 8, 4);
    MadeStream::PutFixed(stream, (sum >> 15 | sum << 17) + 0xA282EAD8, 4);
    Append(stream, chunk);
    contents = contents.subspan(chunk.size());
  }
  return stream;
}

// A tar archive with one empty entry.
Bytes TarWith(const std::string& name, char type) {
  std::string tar(1024, '\0');
  tar.replace(0, name.size(), name);
  tar[124] = '0';
  tar.replace(148, 8, 8, ' ');
  tar[156] = type;
  std::snprintf(&tar[148], 8, "%06o", std::accumulate(tar.begin(), tar.end(), 0U));
  return AsS2(AsBytes(tar));
}

TEST(BackupTest, HoldsTheMessagesAndTheConsumer) {
  for (const std::string release : kBackupReleases) {
    SCOPED_TRACE(release);
    StoreTree tree(BackupFolder(release));
    const StoreToRead store{tree, tree.List().value()};
    Keyring keys(store.keys);
    const StreamFolder folder = FoldersOf(store).at(0);
    const StreamFiles files = ReadStreamFiles(tree, folder, keys);
    const Recovery recovery = Recover(files, ScanStream(store, folder, files, 0), {{15, 1}});
    EXPECT_EQ(folder.shown, "$G/ORDERS");
    EXPECT_TRUE(files.damage.empty());
    EXPECT_EQ(Shown(recovery.served), "1-4,6-7");
    EXPECT_EQ(recovery.last_sequence, 8U);
    const ConsumerState state = files.consumers.at(0).state.value();
    EXPECT_EQ(state.acknowledged.stream, 1U);
    EXPECT_EQ(state.delivered.stream, 3U);
    EXPECT_THAT(state.pending, testing::ElementsAre(testing::Key(2)));
  }
}

TEST(BackupTest, ACutArchiveNeverLooksWhole) {
  for (const std::string release : kBackupReleases) {
    PosixTree folder(BackupFolder(release));
    const Bytes whole = folder.Read(folder.List().value().at(1), 0).value();
    MemoryTree tree;
    EXPECT_FALSE(EndsInDamage(OpenArchive(tree, whole).value()));
    for (size_t size = 0; size < whole.size(); size += 7) {
      const Bytes cut(whole.begin(), whole.begin() + static_cast<std::ptrdiff_t>(size));
      EXPECT_TRUE(EndsInDamage(OpenArchive(tree, cut).value())) << release << " " << size;
    }
  }
}

TEST(BackupTest, EntriesThatPointOutsideAreRefused) {
  MemoryTree tree;
  EXPECT_TRUE(OpenArchive(tree, TarWith("msgs/1.blk", '0')).value().files().contains("msgs/1.blk"));
  for (const char* name : {"../x", "/x", "msgs/../../x", "..\\x"})
    EXPECT_FALSE(OpenArchive(tree, TarWith(name, '0')).ok()) << name;
  EXPECT_FALSE(OpenArchive(tree, TarWith("msgs", '2')).ok());
}

TEST(BackupTest, LargeMessagesFillSeveralBlocks) {
  constexpr uint64_t kPayloadBytes = 3 << 20;
  Bytes archive = ToBytes("NATSARC1");
  for (const uint64_t sequence : {1U, 2U, 9U}) {
    MadeStream::PutNumbers(archive, {1, 0, sequence, 0, kPayloadBytes});
    archive.resize(archive.size() + 1 + kPayloadBytes, 'a');
  }
  archive.resize(archive.size() + 5);
  MemoryTree tree;
  const Backup backup = OpenArchive(tree, AsS2(archive)).value();
  for (const uint64_t block : {1U, 2U}) {
    const Backup::File& file = backup.files().at(MadeStream::BlockName(block));
    EXPECT_EQ(backup.Read(file).value().size(), file.size);
    EXPECT_EQ(file.messages, block == 1 ? 2U : 1U);
  }
}

}  // namespace
}  // namespace atrest::stores::jetstream
