// What counts as damage of a stream and what does not, and which files belong to one.
#include "harness/stores/jetstream/stream_scan.h"

#include <gtest/gtest.h>

#include "harness/stores/jetstream/testing/made_stream.h"

namespace atrest::stores::jetstream {
namespace {

// Blocks 1 to 3 with three messages each, as a clean stop leaves them.
MadeStream ThreeBlocks(const std::string& settings = "") {
  MadeStream stream(settings);
  for (uint64_t block = 1; block <= 3; ++block) stream.Publish(block, 3 * block - 2, 3 * block);
  stream.Index({{1, 1, 3}, {2, 4, 6}, {3, 7, 9}});
  return stream;
}

Sequences MissingIn(const StreamScan& scan) {
  std::vector<const Sequences*> all;
  all.reserve(scan.missing.size());
  for (const MissingMessages& missing : scan.missing) all.push_back(&missing.sequences);
  return Sequences::UnionOf(all);
}

std::string MissingOf(const StreamScan& scan) { return Shown(MissingIn(scan)); }

TEST(StreamScanTest, WhatACurrentIndexListsMustBeThere) {
  for (uint64_t block = 1; block <= 3; ++block) {
    MadeStream stream = ThreeBlocks();
    EXPECT_EQ(MissingOf(stream.Scan()), "");
    stream.Block(block).resize(2 * MadeStream::kRecordBytes);
    EXPECT_EQ(MissingOf(stream.Scan()), std::to_string(3 * block));
    stream.Block(block).clear();
    EXPECT_EQ(MissingIn(stream.Scan()).size(), 3U);
    stream.files.erase(MadeStream::BlockName(block));
    EXPECT_EQ(MissingIn(stream.Scan()).size(), 3U);
  }
}

TEST(StreamScanTest, BlocksMayGoAfterTheIndexWasWritten) {
  MadeStream bucket = ThreeBlocks(R"("max_msgs_per_subject":1,)");
  bucket.Publish(3, 10, 12);
  bucket.files.erase("msgs/2.blk");
  bucket.files["msgs/2.key"] = Bytes(64);
  EXPECT_EQ(MissingOf(bucket.Scan()), "");
  EXPECT_TRUE(bucket.Scan().unexplained_gaps.empty());
  EXPECT_TRUE(bucket.read.retired_keys.contains(2));

  MadeStream aging = ThreeBlocks(R"("max_age":100000000000,)");
  aging.files.erase("msgs/1.blk");
  EXPECT_EQ(MissingOf(aging.Scan(102)), "1-3");
  EXPECT_EQ(MissingOf(aging.Scan(103)), "");
}

TEST(StreamScanTest, AGapNeedsTombstonesInAStreamWithoutRules) {
  MadeStream stream = ThreeBlocks();
  stream.Publish(3, 10, 10);
  stream.files.erase("msgs/2.blk");
  EXPECT_EQ(stream.Scan().unexplained_gaps, (std::vector<SequenceRange>{{4, 6}}));
  stream.Delete(3, 4);
  stream.Delete(3, 5);
  EXPECT_TRUE(stream.Scan().unexplained_gaps.empty());
}

// Whether the loss of BLOCK and of the index is noticed, SECONDS after the stream began.
bool IsGapNoticed(MadeStream stream, uint64_t block, int64_t seconds = 0) {
  stream.files.erase("msgs/index.db");
  stream.files.erase(MadeStream::BlockName(block));
  return !stream.Scan(seconds).unexplained_gaps.empty();
}

TEST(StreamScanTest, OnlyALimitThatIsReachedExplainsTheFirstGap) {
  EXPECT_TRUE(IsGapNoticed(ThreeBlocks(), 1));
  EXPECT_TRUE(IsGapNoticed(ThreeBlocks(R"("max_msgs":7,)"), 1));
  EXPECT_FALSE(IsGapNoticed(ThreeBlocks(R"("max_msgs":6,)"), 1));
  EXPECT_TRUE(IsGapNoticed(ThreeBlocks(R"("max_msgs":3,)"), 2));
  EXPECT_TRUE(IsGapNoticed(ThreeBlocks(R"("max_bytes":315,)"), 1));
  EXPECT_FALSE(IsGapNoticed(ThreeBlocks(R"("max_bytes":220,)"), 1));
  EXPECT_TRUE(IsGapNoticed(ThreeBlocks(R"("max_age":100000000000,)"), 1, 50));
  EXPECT_FALSE(IsGapNoticed(ThreeBlocks(R"("max_age":100000000000,)"), 1, 104));
  EXPECT_FALSE(IsGapNoticed(ThreeBlocks(R"("first_seq":4,)"), 1));
  MadeStream emptied(R"("max_bytes":30000,)");
  for (uint64_t i = 4; i <= 6; ++i) emptied.Delete(4, i);
  emptied.Publish(2, 3, 3);
  emptied.Publish(4, 7, 9);
  EXPECT_FALSE(IsGapNoticed(emptied, 1));
  MadeStream purged = ThreeBlocks();
  purged.Delete(2, 3);
  EXPECT_FALSE(IsGapNoticed(purged, 1));
}

TEST(StreamScanTest, OnlyAFeatureThatWasUsedExplainsAGap) {
  MadeStream queue = ThreeBlocks(R"("retention":"workqueue",)");
  queue.Consume("C", "a", 3, 3);
  EXPECT_FALSE(IsGapNoticed(queue, 1));
  EXPECT_TRUE(IsGapNoticed(queue, 2));
  EXPECT_TRUE(IsGapNoticed(ThreeBlocks(R"("mirror":{},)"), 2));
  for (const auto& [setting, header] :
       {std::pair{R"("allow_rollup_hdrs":true,)", "Nats-Rollup: sub"},
        {R"("allow_msg_ttl":true,)", "Nats-TTL: 1"}}) {
    MadeStream stream = ThreeBlocks(setting);
    EXPECT_TRUE(IsGapNoticed(stream, 2, 20)) << setting;
    stream.Publish(3, 10, 10, "a", "NATS/1.0\r\n" + std::string(header) + "\r\n\r\n");
    EXPECT_FALSE(IsGapNoticed(stream, 2, 20)) << setting;
  }
}

TEST(StreamScanTest, OneNewValueCannotDisplaceAWholeBlock) {
  MadeStream bucket = ThreeBlocks(R"("max_msgs_per_subject":1,)");
  bucket.Publish(3, 10, 10);
  bucket.files.erase("msgs/2.blk");
  EXPECT_EQ(bucket.Scan().unexplained_gaps, (std::vector<SequenceRange>{{4, 6}}));
}

TEST(StreamScanTest, TombstonesGoWithTheLastBlock) {
  MadeStream stream = ThreeBlocks();
  stream.Publish(5, 13, 13);
  EXPECT_TRUE(IsGapNoticed(stream, 2));
  stream.Delete(5, 12);
  EXPECT_FALSE(IsGapNoticed(stream, 2));
}

TEST(StreamScanTest, RemovalsAcrossItsBoundariesExplainABlock) {
  const auto is_noticed_after = [](std::initializer_list<uint64_t> deleted) {
    MadeStream stream;
    for (uint64_t block = 1; block <= 3; ++block) stream.Publish(block, 5 * block - 4, 5 * block);
    for (const uint64_t sequence : deleted) stream.Delete(3, sequence);
    return IsGapNoticed(stream, 2);
  };
  EXPECT_FALSE(is_noticed_after({4, 5}));
  EXPECT_FALSE(is_noticed_after({11, 12}));
  EXPECT_FALSE(is_noticed_after({4, 5, 6, 8, 9, 11, 12}));
  EXPECT_FALSE(is_noticed_after({6, 7}));
  EXPECT_TRUE(is_noticed_after({6}));
  EXPECT_TRUE(is_noticed_after({5, 11}));
  EXPECT_TRUE(is_noticed_after({4, 5, 8, 11, 12}));
  EXPECT_TRUE(is_noticed_after({4, 5, 6, 8, 9}));
}

TEST(StreamScanTest, ALimitExplainsAGapAfterABlockThatIsKeptForItsTombstones) {
  MadeStream stream = ThreeBlocks(R"("max_msgs":3,)");
  stream.Delete(1, 1);
  EXPECT_TRUE(IsGapNoticed(stream, 2));
  stream.Delete(1, 2);
  stream.Delete(1, 3);
  stream.Delete(3, 5);
  EXPECT_FALSE(IsGapNoticed(stream, 2));
}

TEST(StreamScanTest, ABlockOfOneMessageIsNotTakenForDeleted) {
  MadeStream stream;
  for (uint64_t block = 1; block <= 3; ++block) stream.Publish(block, block, block);
  EXPECT_TRUE(IsGapNoticed(stream, 1));
  EXPECT_TRUE(IsGapNoticed(stream, 2));
  stream.Delete(3, 2);
  EXPECT_FALSE(IsGapNoticed(stream, 2));
}

// Three blocks of 600 values. Message N has the key that KEY_OF returns for N.
MadeStream BucketOf(uint64_t (*key_of)(uint64_t)) {
  MadeStream bucket(R"("max_msgs_per_subject":1,"allow_rollup_hdrs":true,)");
  for (uint64_t n = 1; n <= 1800; ++n)
    bucket.Publish((n + 599) / 600, n, n, std::to_string(key_of(n)));
  return bucket;
}

TEST(StreamScanTest, OverwritesThatEmptyABlockReachItsNeighbours) {
  MadeStream distinct = BucketOf([](uint64_t n) { return n; });
  EXPECT_TRUE(IsGapNoticed(distinct, 1));
  EXPECT_TRUE(IsGapNoticed(distinct, 2));
  distinct.Publish(3, 1801, 1801, "7", "NATS/1.0\r\nNats-Rollup: sub\r\n\r\n");
  EXPECT_TRUE(IsGapNoticed(distinct, 2));
  distinct.Publish(3, 1802, 1802, "7", "NATS/1.0\r\nNats-Rollup: all\r\n\r\n");
  EXPECT_FALSE(IsGapNoticed(distinct, 1));

  EXPECT_FALSE(IsGapNoticed(BucketOf([](uint64_t n) { return n % 1000; }), 1));
  MadeStream compacted = BucketOf([](uint64_t n) { return n; });
  compacted.Block(1).resize(9 * MadeStream::kRecordBytes);
  EXPECT_FALSE(IsGapNoticed(compacted, 2));
  MadeStream burst = BucketOf([](uint64_t n) { return n >= 590 && n <= 1201 ? 0 : n; });
  EXPECT_FALSE(IsGapNoticed(burst, 2));
  burst.files["msgs/2.key"] = Bytes(64);
  EXPECT_TRUE(IsGapNoticed(burst, 2));
}

TEST(StreamScanTest, AnOverwrittenKeyStillHasAValue) {
  for (const std::string key : {"a", "b"}) {
    MadeStream bucket(R"("max_msgs_per_subject":1,)");
    bucket.Publish(1, 1, 1, "a");
    bucket.Publish(2, 2, 2, "b");
    bucket.subjects = {{"a", 1}, {"b", 2}};
    bucket.Index({{1, 1, 1}, {2, 2, 2}});
    bucket.Publish(2, 3, 4, key);
    bucket.files.erase("msgs/1.blk");
    EXPECT_EQ(bucket.Scan().unexplained_gaps.empty(), key == "a");
  }
}

TEST(StreamScanTest, AFullLastBlockMayHaveHadASuccessor) {
  constexpr uint64_t kFitting = 32'000 / MadeStream::kRecordBytes;
  MadeStream stream;
  stream.Publish(1, 1, kFitting - 1);
  EXPECT_TRUE(stream.Scan().unexplained_gaps.empty());
  stream.Publish(1, kFitting, kFitting);
  EXPECT_EQ(stream.Scan().unexplained_gaps,
            (std::vector<SequenceRange>{{kFitting + 1, kFitting + 1}}));
  stream.Index({{1, 1, kFitting}});
  EXPECT_TRUE(stream.Scan().unexplained_gaps.empty());
}

TEST(StreamScanTest, ExpiryAtAStartLeavesKeysOfLaterBlocks) {
  MadeStream stream(R"("max_age":1000000000,)");
  stream.Delete(1, 90);
  stream.files["msgs/2.key"] = stream.files["msgs/14.key"] = Bytes(64);
  EXPECT_TRUE(stream.Scan().missing.empty());
  stream.Publish(1, 91, 900);
  ASSERT_EQ(stream.Scan().missing.size(), 1U);
  EXPECT_EQ(stream.Scan().missing[0].block, 2U);
}

TEST(StreamScanTest, TheOtherFilesOfALostLastBlockRevealIt) {
  for (const char* file : {"msgs/2.key", "msgs/2.fss"}) {
    MadeStream stream;
    stream.Publish(1, 1, 3);
    stream.files[file] = Bytes(64);
    ASSERT_EQ(stream.Scan().missing.size(), 1U) << file;
    EXPECT_EQ(stream.Scan().missing[0].block, 2U);
  }
}

TEST(StreamScanTest, AnIndexOfAMissingBlockIsALoss) {
  MadeStream stream;
  stream.Publish(2, 4, 6);
  stream.files["msgs/1.idx"] = {22, 1, 3, 105, 1, 0, 3, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8};
  EXPECT_EQ(MissingOf(stream.Scan()), "1-3");
}

TEST(StreamScanTest, ARepeatedRecordCountsOnce) {
  MadeStream stream;
  stream.Publish(1, 1, 3);
  stream.Publish(1, 3, 3);
  stream.Publish(2, 3, 4);
  EXPECT_EQ(stream.Start({2, 14, 0}).served.size(), 4U);
  EXPECT_EQ(stream.Scan().OutOfOrderCount(), 0U);
  stream.Publish(2, 2, 2);
  EXPECT_EQ(stream.Scan().OutOfOrderCount(), 1U);
}

TEST(StreamScanTest, OnlyTheEndOfTheLastBlockIsATornWrite) {
  for (const uint64_t block : {2U, 3U}) {
    MadeStream stream = ThreeBlocks();
    stream.Block(block).pop_back();
    EXPECT_EQ(stream.Scan().damage.at(0).is_tail, block == 3);
  }
}

TEST(StreamScanTest, UnusualButValidFiles) {
  MadeStream stream;
  stream.Publish(1, 1, 1, "a", "NATS/1.0\r\nA: b");
  stream.files["msgs/1.key"] = Bytes(64);
  constexpr uint64_t kEntries = 300'000;
  Bytes& expiries = stream.files["msgs/thw.db"] = {1};
  MadeStream::PutFixed(expiries, kEntries, 8);
  expiries.resize(expiries.size() + 8);
  const Bytes entry = {0x81, 0x81, 0x01, 0x81, 0x01};
  for (uint64_t i = 0; i < kEntries; ++i) Append(expiries, entry);
  EXPECT_TRUE(stream.Scan().damage.empty());
  EXPECT_TRUE(stream.read.damage.empty());
  EXPECT_TRUE(stream.read.plaintext_block_keys.contains(1));
  expiries.pop_back();
  stream.Scan();
  EXPECT_EQ(stream.read.damage.size(), 1U);
}

TEST(StreamScanTest, ALargeEncryptedIndexIsReadInPieces) {
  constexpr uint64_t kSubjects = 12'000;
  Bytes index = {11, 1};
  MadeStream::PutNumbers(index, {0, 0, 1, 0, 0, 0, kSubjects});
  for (uint64_t i = 0; i < kSubjects; ++i) {
    index.push_back(100);
    index.resize(index.size() + 100, 'a');
    MadeStream::PutNumbers(index, {1, 1});
  }
  MadeStream::PutNumbers(index, {0, 7});
  index.resize(index.size() + 8);
  const Seed seed{Cipher::kChaCha, Secret(Bytes(32, 1)), {}};
  Bytes sealed = SealWithNonce(seed.cipher, seed.key, Bytes(24, 2), index);
  MemorySource file(sealed);
  EXPECT_EQ(NamedHash("S")(file, file.size()), NamedHash("S")(sealed));
  StreamIndexReader reader;
  ASSERT_TRUE(OpenInPieces(seed, file, file.size(), [&](ByteView piece) { reader.Add(piece); }));
  const StreamIndex read = reader.Finish().value();
  EXPECT_EQ(read.subject_messages, kSubjects);
  EXPECT_EQ(read.last_block, 7U);
  sealed[99] ^= 1;
  EXPECT_FALSE(OpenInPieces(seed, file, file.size(), [](ByteView) {}));
}

TEST(StreamScanTest, AnIndexMayListTwoMillionBlocks) {
  for (const uint64_t blocks : {2'000'000U, 2'000'001U}) {
    Bytes index = {11, 1};
    MadeStream::PutNumbers(index, {0, 0, 1, 0, 0, 0, 0, blocks});
    index.resize(index.size() + 7 * blocks + 1 + 8);
    StreamIndexReader reader;
    reader.Add(index);
    EXPECT_EQ(reader.Finish().has_value(), blocks == 2'000'000);
    EXPECT_EQ(reader.is_too_large(), blocks != 2'000'000);
  }
}

TEST(StreamScanTest, ALaterIndexVersionIsNotUnderstood) {
  MadeStream stream;
  stream.Publish(1, 1, 1);
  stream.Index({{1, 1, 1}}, 5);
  stream.Scan();
  EXPECT_EQ(stream.read.unknown_versions, (std::set<std::string>{"A/streams/S/msgs/index.db"}));
}

StoreLayout LayoutOfPaths(const std::vector<std::string>& paths) {
  MemoryTree tree;
  for (const std::string& path : paths) tree.Put(path, {});
  return LayoutOf({tree, tree.List().value()});
}

TEST(StoreLayoutTest, LeftoversAreNoStreams) {
  const std::map<std::string, Leftover> leftovers = {
      {"A/streams/S/batches/x/meta.inf", Leftover::kAtomicBatch},
      {"A/streams/S/batches/x/msgs/1.blk", Leftover::kAtomicBatch},
      {"A/streams/.S/msgs/1.blk", Leftover::kDeletedStream},
      {"A/__snapshots__/snap-1/msgs/1.blk", Leftover::kRestore},
      {"A/streams/S/__msgs__/1.blk", Leftover::kPurge},
      {"A/streams/S/msgs/2.blk.tmp", Leftover::kTemporary}};
  for (const auto& [path, kind] : leftovers) {
    const StoreLayout layout = LayoutOfPaths({"A/streams/S/msgs/2.blk", path});
    ASSERT_EQ(layout.folders.size(), 1U) << path;
    EXPECT_EQ(layout.folders[0].files.size(), 1U) << path;
    EXPECT_EQ(layout.leftovers.at(0).leftover, kind) << path;
  }
}

TEST(StoreLayoutTest, StreamsMayHaveTheNamesOfLeftovers) {
  for (const std::string name : {"batches", "__msgs__", "__new_msgs__", "__snapshots__"}) {
    for (const std::string& top : {"A/streams/" + name, "batches/streams/" + name}) {
      const StoreLayout layout = LayoutOfPaths(
          {top + "/meta.inf", top + "/msgs/1.blk", top + "/obs/" + name + "/meta.inf"});
      ASSERT_EQ(layout.folders.size(), 1U) << top;
      EXPECT_EQ(layout.folders[0].files.size(), 3U) << top;
    }
  }
}

TEST(StoreLayoutTest, APurgeIsFinishedOnceItsNewBlockHasMoved) {
  const StreamFolder finished =
      LayoutOfPaths({"S/msgs/1.blk", "S/msgs/index.db", "S/__new_msgs__/2.blk"}).folders.at(0);
  EXPECT_EQ(finished.files.size(), 1U);
  EXPECT_EQ(finished.BlockEntry(2).path, "S/__new_msgs__/2.blk");
  EXPECT_TRUE(finished.has_interrupted_purge);
  const StreamFolder undone =
      LayoutOfPaths({"S/msgs/1.blk", "S/msgs/2.blk", "S/__new_msgs__/2.key"}).folders.at(0);
  EXPECT_EQ(undone.blocks, std::set<uint64_t>{1});
}

TEST(StoreLayoutTest, OtherFilesAreUnknown) {
  const StoreLayout layout =
      LayoutOfPaths({"A/streams/S/msgs/1.blk", "A/streams/S/msgs/1.seg", "A/templates/T/meta.inf"});
  ASSERT_EQ(layout.unknown.size(), 2U);
  EXPECT_EQ(layout.unknown[0].folder, "A/streams/S/");
  EXPECT_EQ(layout.unknown[1].folder, std::nullopt);
}

}  // namespace
}  // namespace atrest::stores::jetstream
