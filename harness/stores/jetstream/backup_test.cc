// Backups of real servers, whole and damaged, and archives that no server writes.
#include "harness/stores/jetstream/backup.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <numeric>

#include "harness/stores/archive/mounts.h"
#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/s2_file.h"
#include "harness/stores/jetstream/store_tree.h"
#include "harness/stores/jetstream/testing/made_stream.h"
#include "harness/stores/jetstream/testing/plain_s2.h"

namespace atrest::stores::jetstream {
namespace {

constexpr const char* kBackupReleases[] = {"2.9.10", "2.14.5", "2.15.1"};

using BackedUpPayloads = std::map<uint64_t, std::string>;

std::string BackupFolder(const std::string& release) {
  return "fixtures/jetstream/backups/" + release;
}

Bytes ArchiveOfRelease(const std::string& release) {
  PosixTree folder(BackupFolder(release));
  return folder.Read(folder.List().value().at(1), 0).value();
}

Result<Backup> OpenArchive(MemoryTree& tree, Bytes bytes) {
  tree.Put(archive::kBackupDescription, ToBytes(R"({"config":{"name":"ORDERS"}})"));
  tree.Put(archive::kBackupArchive, std::move(bytes));
  const std::vector<TreeEntry> files = tree.List().value();
  return Backup::Open(tree, &files.at(0), &files.at(1), "");
}

// Those of the records with a valid checksum.
BackedUpPayloads PayloadsIn(const Backup& backup) {
  BackedUpPayloads payloads;
  for (const auto& [path, file] : backup.files()) {
    const auto bytes = backup.Read(file, 0, file.size);
    if (!path.ends_with(".blk") || !bytes.ok()) continue;
    MemorySource source(bytes.value());
    BlockWalk walk(source, "ORDERS", std::strtoull(path.c_str() + 5, nullptr, 10));
    std::optional<FoundMessage> message;
    std::optional<Unread> unread;
    while (walk.Next(message, unread)) {
      if (message && message->is_right && message->kind == FoundKind::kMessage)
        payloads[message->sequence] = AsText(message->payload);
    }
  }
  return payloads;
}

// A tar archive with one empty entry.
Bytes TarWith(const std::string& name, char type) {
  std::string tar(1024, '\0');
  tar.replace(0, name.size(), name);
  tar[124] = '0';
  tar.replace(148, 8, 8, ' ');
  tar[156] = type;
  std::snprintf(&tar[148], 8, "%06o", std::accumulate(tar.begin(), tar.end(), 0U));
  return PlainS2(AsBytes(tar), 100'000);
}

TEST(BackupTest, HoldsTheMessagesAndTheConsumer) {
  for (const std::string release : kBackupReleases) {
    SCOPED_TRACE(release);
    StoreTree tree(BackupFolder(release));
    const StoreToRead store{tree, tree.List().value()};
    Keyring keys(store.keys);
    const StreamFolder folder = FoldersOf(store).at(0);
    const StreamFiles files = ReadStreamFiles(tree, folder, keys);
    const Recovery recovery = Recover(files, ScanStream(store, folder, files, 0), {{2, 15, 1}});
    EXPECT_EQ(folder.shown, "$G/ORDERS");
    EXPECT_TRUE(files.damage.empty());
    EXPECT_TRUE(tree.notes().backups.at(0).damage.empty());
    EXPECT_EQ(Shown(recovery.served), "1-4,6-7");
    EXPECT_EQ(recovery.last_sequence, 8U);
    const ConsumerState state = files.consumers.at(0).state.value();
    EXPECT_EQ(state.acknowledged.stream, 1U);
    EXPECT_EQ(state.delivered.stream, 3U);
    EXPECT_EQ(state.pending.size(), 1U);
    EXPECT_TRUE(state.pending.contains(2));
  }
}

TEST(BackupTest, DamageIsNoticedAndGivesNoWrongMessage) {
  for (const std::string release : kBackupReleases) {
    const Bytes whole = ArchiveOfRelease(release);
    MemoryTree tree;
    const BackedUpPayloads all = PayloadsIn(OpenArchive(tree, whole).value());
    size_t most_of_cut = 0;
    for (size_t at = 10; at < whole.size(); at += 13) {
      Bytes flipped = whole;
      flipped[at] ^= 0x10;
      const Bytes cut(whole.begin(), whole.begin() + static_cast<std::ptrdiff_t>(at));
      for (const Bytes& bytes : {flipped, cut}) {
        const Backup backup = OpenArchive(tree, bytes).value();
        const BackedUpPayloads left = PayloadsIn(backup);
        EXPECT_TRUE(std::ranges::includes(all, left)) << release << " " << at;
        // A copy may be changed into one that gives the same bytes.
        EXPECT_TRUE(!backup.note().damage.empty() || (bytes == flipped && left == all))
            << release << " " << at;
        if (bytes == cut) most_of_cut = std::max(most_of_cut, left.size());
      }
    }
    EXPECT_GE(most_of_cut, 5U) << release;
  }
}

// The last chunk then seems to be cut, and no checksum covers it.
TEST(BackupTest, BytesMissingFromTheMiddleGiveNoWrongMessage) {
  const Bytes compressed = ArchiveOfRelease("2.15.1");
  const Bytes plain = PlainS2(ReadS2Stream(compressed, 1 << 20).bytes, 1 << 20);
  for (const Bytes& whole : {compressed, plain}) {
    MemoryTree tree;
    const BackedUpPayloads all = PayloadsIn(OpenArchive(tree, whole).value());
    for (size_t at = whole.size() - 200; at + 40 < whole.size(); ++at) {
      Bytes bytes = whole;
      const auto gap = bytes.begin() + static_cast<std::ptrdiff_t>(at);
      bytes.erase(gap, gap + 17);
      EXPECT_TRUE(std::ranges::includes(all, PayloadsIn(OpenArchive(tree, bytes).value()))) << at;
    }
  }
}

TEST(BackupTest, ReadingGoesOnAfterALostChunk) {
  constexpr size_t kChunkBytes = 100;
  for (const std::string release : kBackupReleases) {
    MemoryTree tree;
    const Bytes plain = ReadS2Stream(ArchiveOfRelease(release), 1 << 20).bytes;
    const Bytes whole = PlainS2(plain, kChunkBytes);
    const BackedUpPayloads all = PayloadsIn(OpenArchive(tree, whole).value());
    for (size_t at = 10; at + 8 + kChunkBytes <= whole.size(); at += 8 + kChunkBytes) {
      Bytes bytes = whole;
      std::fill_n(&bytes[at], 8 + kChunkBytes, 0);
      const Backup backup = OpenArchive(tree, bytes).value();
      const BackedUpPayloads left = PayloadsIn(backup);
      EXPECT_TRUE(backup.note().is_incomplete) << release << " " << at;
      EXPECT_TRUE(std::ranges::includes(all, left)) << release << " " << at;
      EXPECT_GE(left.size() + 4, all.size()) << release << " " << at;
    }
  }
}

TEST(BackupTest, EntriesThatPointOutsideAreRefused) {
  MemoryTree tree;
  EXPECT_TRUE(OpenArchive(tree, TarWith("msgs/1.blk", '0')).value().files().contains("msgs/1.blk"));
  for (const char* name : {"../x", "/x", "msgs/../../x", "..\\x"})
    EXPECT_FALSE(OpenArchive(tree, TarWith(name, '0')).ok()) << name;
  EXPECT_FALSE(OpenArchive(tree, TarWith("msgs", '6')).ok());
  Bytes entries = ToBytes("NATSARC1");
  MadeStream::PutNumbers(entries, {14, 0, 0, 0, 0});
  Append(entries, AsBytes("consumers/../x"));
  entries.resize(entries.size() + 5);
  EXPECT_FALSE(OpenArchive(tree, PlainS2(entries, 100)).ok());
}

TEST(BackupTest, LargeMessagesFillSeveralBlocks) {
  constexpr uint64_t kPayloadBytes = 600 << 10;
  Bytes entries = ToBytes("NATSARC1");
  for (const uint64_t sequence : {1U, 2U, 9U}) {
    MadeStream::PutNumbers(entries, {1, 0, sequence, 0, kPayloadBytes});
    entries.resize(entries.size() + 1 + kPayloadBytes, 'a');
  }
  entries.resize(entries.size() + 5);
  MemoryTree tree;
  const Backup backup = OpenArchive(tree, PlainS2(entries, 100'000)).value();
  EXPECT_TRUE(backup.files().contains("msgs/2.blk"));
  const std::string payload(kPayloadBytes, 'a');
  EXPECT_TRUE(PayloadsIn(backup) == (BackedUpPayloads{{1, payload}, {2, payload}, {9, payload}}));
}

}  // namespace
}  // namespace atrest::stores::jetstream
