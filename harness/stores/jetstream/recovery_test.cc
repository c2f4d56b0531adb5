// What each release serves of a stream after its start.
#include "harness/stores/jetstream/recovery.h"

#include <gtest/gtest.h>

#include "harness/stores/jetstream/testing/made_stream.h"

namespace atrest::stores::jetstream {
namespace {

constexpr Release k2910 = {2, 9, 10};
constexpr Release k21029 = {2, 10, 29};
constexpr Release k2145 = {2, 14, 5};

std::string RemovedBy(Removal removal, Recovery recovery) {
  return Shown(recovery.removed[removal]);
}

std::string TtlHeader(const std::string& ttl) {
  return "NATS/1.0\r\nNats-TTL: " + ttl + "\r\n\r\n";
}

TEST(RecoveryTest, ACurrentIndexDecidesAndAStaleOneIsForgotten) {
  MadeStream stream;
  stream.Publish(1, 1, 5);
  stream.Index({{1, 3, 5}});
  EXPECT_EQ(stream.Start(k21029).index, IndexUse::kAccepted);
  EXPECT_EQ(Shown(stream.Start(k21029).served), "3-5");
  stream.Delete(1, 4);
  const Recovery rebuilt = stream.Start(k21029);
  EXPECT_EQ(rebuilt.index, IndexUse::kStale);
  EXPECT_EQ(Shown(rebuilt.served), "1-3,5");
  EXPECT_EQ(Shown(rebuilt.returned), "1-2");
  EXPECT_EQ(rebuilt.last_sequence, 5U);
}

TEST(RecoveryTest, AnIndexOfALaterReleaseIsRejected) {
  MadeStream stream;
  stream.Publish(1, 1, 5);
  stream.Index({{1, 3, 5}}, 3);
  EXPECT_EQ(stream.Start({2, 12, 0}).index, IndexUse::kAccepted);
  EXPECT_EQ(stream.Start({2, 11, 17}).index, IndexUse::kRejected);
  EXPECT_EQ(stream.Start(k2910).index, IndexUse::kAbsent);
  const StreamScan& scan = stream.Scan();
  EXPECT_EQ(Shown(Recover(stream.read, scan, {k2145, true}).returned), "1-2");
}

TEST(RecoveryTest, LimitsAreAppliedAgainAfterAKill) {
  for (const char* limit : {R"("max_msgs":2,)", R"("max_bytes":104,)"}) {
    MadeStream stream(limit);
    stream.Publish(1, 1, 6);
    stream.Delete(1, 6);
    EXPECT_EQ(Shown(stream.Start(k2145).Held()), "4-5") << limit;
    EXPECT_EQ(Shown(stream.Start(k2145).returned), "4") << limit;
  }
  MadeStream bucket(R"("max_msgs_per_subject":2,)");
  bucket.Publish(1, 1, 1, "b");
  bucket.Publish(1, 2, 40);
  EXPECT_EQ(Shown(bucket.Start(k2145).Held()), "1,39-40");
}

TEST(RecoveryTest, ALimitThatMayBeNewerThanAMessageIsNotTakenToHaveEvictedIt) {
  for (const char* limit : {R"("max_msgs":2,)", R"("max_msgs_per_subject":2,)"}) {
    for (const int64_t configured_ns : {int64_t{0}, MadeStream::kBegin + 2 * MadeStream::kSecond}) {
      MadeStream stream(limit);
      stream.configured_ns = configured_ns;
      stream.Publish(1, 1, 3);
      stream.Delete(1, 3);
      const Recovery recovery = stream.Start(k2145);
      EXPECT_EQ(Shown(recovery.returned), "") << limit;
      EXPECT_EQ(recovery.doubts, (Doubts{{Doubt::kPossiblyEvicted, Sequences::Of({1})}})) << limit;
    }
  }
}

TEST(RecoveryTest, ALimitThatWasLoweredMayHaveEvictedOlderMessages) {
  for (const char* limit : {R"("max_msgs":1,)", R"("max_msgs_per_subject":1,)"}) {
    MadeStream stream(limit);
    stream.Publish(1, 1, 3);
    stream.Delete(1, 2);
    stream.Delete(1, 3);
    EXPECT_EQ(Shown(stream.Start(k2145).returned), "") << limit;
    EXPECT_EQ(stream.Start(k2145).doubts, (Doubts{{Doubt::kPossiblyEvicted, Sequences::Of({1})}}));
  }
}

TEST(RecoveryTest, FinishedJobsReturnWithoutTheirTombstonesAndCanDisplaceOthers) {
  for (const std::string retention : {"workqueue", "interest"}) {
    MadeStream stream(R"("max_msgs":2,"retention":")" + retention + "\",");
    stream.Publish(1, 1, 3);
    stream.Delete(3, 4);
    stream.Consume("all", "*", 0, 4, {1});
    const Recovery recovery = stream.Start(k21029);
    EXPECT_EQ(recovery.doubts, (Doubts{{Doubt::kAcknowledged, Sequences::Of({2, 3})}}));
    EXPECT_EQ(RemovedBy(Removal::kDisplaced, recovery), "1");
    EXPECT_EQ(Shown(stream.Start(k2145).served), retention == "interest" ? "" : "2-3");
  }
}

TEST(RecoveryTest, ACurrentIndexProvesThatAJobIsStillQueued) {
  MadeStream stream(R"("retention":"workqueue",)");
  stream.Publish(1, 1, 2);
  stream.Consume("all", "*", 2, 2);
  EXPECT_EQ(Shown(stream.Start(k2145).doubts[Doubt::kPossiblyAcknowledged]), "1-2");
  stream.Index({{1, 1, 2}});
  EXPECT_TRUE(Recover(stream.read, stream.Scan(), {k2145, true}).doubts.empty());
}

TEST(RecoveryTest, AnAcknowledgementIsNoDelete) {
  for (const std::string retention : {"workqueue", "interest"}) {
    MadeStream stream(R"("max_msgs":2,"retention":")" + retention + "\",");
    stream.Publish(1, 1, 3);
    stream.Delete(1, 2);
    stream.Delete(1, 3);
    EXPECT_EQ(stream.Start(k2145).doubts, (Doubts{{Doubt::kPossiblyEvicted, Sequences::Of({1})}}));
    stream.configured_ns += 4 * MadeStream::kSecond;
    EXPECT_EQ(Shown(stream.Start(k2145).served), "1");
    EXPECT_TRUE(stream.Start(k2145).doubts.empty());
  }
}

TEST(RecoveryTest, OnlyARecordOrARollupProvesThatAReturnedMessageWasRemoved) {
  MadeStream stream(R"("max_msgs_per_subject":1,"allow_rollup_hdrs":true,)");
  stream.Publish(1, 1, 1, "a");
  stream.Publish(1, 2, 2, "b");
  stream.Publish(1, 3, 3, "c");
  stream.Index({{1, 2, 3}});
  stream.Publish(1, 4, 4, "b");
  stream.Publish(1, 5, 5, "c", "NATS/1.0\r\nNats-Rollup: sub\r\n\r\n");
  stream.Delete(1, 4);
  stream.Delete(1, 5);
  EXPECT_EQ(stream.Start(k2145).doubts, (Doubts{{Doubt::kRemoved, Sequences::Of({1, 3})},
                                                {Doubt::kLikelyEvicted, Sequences::Of({2})}}));
}

TEST(RecoveryTest, AMessageThatWasDeletedInTimeHasEvictedNothing) {
  for (const char* limit : {R"("max_msgs":2,)", R"("max_msgs_per_subject":2,)"}) {
    MadeStream stream(limit);
    stream.Publish(1, 1, 2);
    stream.Delete(1, 2);
    stream.Publish(1, 3, 3);
    stream.Delete(1, 3);
    EXPECT_EQ(Shown(stream.Start(k2145).returned), "") << limit;
  }
}

TEST(RecoveryTest, AMessageWhoseTombstoneMayBeLostDoesNotCountAgainstALimit) {
  for (const uint64_t block : {2U, 3U}) {
    MadeStream stream(R"("max_msgs":2,)");
    stream.Publish(1, 1, 2);
    stream.Publish(block, 4, 4);
    stream.Delete(block, 4);
    EXPECT_EQ(Shown(stream.Start(k2145).returned), block == 2 ? "1" : "");
  }
}

TEST(RecoveryTest, ARollupHasRemovedOlderMessages) {
  for (const std::string scope : {"sub", "ALL"}) {
    MadeStream stream(R"("allow_rollup_hdrs":true,)");
    stream.Publish(1, 1, 1, "b");
    stream.Publish(1, 2, 2);
    stream.Publish(1, 3, 3, "a", "NATS/1.0\r\nNats-Rollup: " + scope + "\r\n\r\n");
    stream.Publish(1, 4, 4);
    EXPECT_EQ(Shown(stream.Start(k2145).returned), scope == "sub" ? "2" : "1-2");
  }
}

TEST(RecoveryTest, AStreamThatDiscardsNewMessagesKeepsItsOldOnes) {
  MadeStream stream(R"("max_msgs":2,"discard":"new",)");
  stream.Publish(1, 1, 3);
  EXPECT_EQ(Shown(stream.Start(k21029).served), "1-3");
  EXPECT_EQ(Shown(stream.Start(k2910).served), "2-3");
}

TEST(RecoveryTest, WhatAStartEvictsDespiteDiscardNewIsInDoubtUnlessItWasAcknowledged) {
  MadeStream stream(
      R"("max_msgs":2,"max_msgs_per_subject":9,"discard":"new","retention":"workqueue",)");
  stream.Publish(1, 1, 3);
  EXPECT_EQ(stream.Start(k2910).doubts, (Doubts{{Doubt::kLikelyEvicted, Sequences::Of({1})}}));
  EXPECT_EQ(stream.Start(k21029).doubts, Doubts());
  stream.Delete(3, 4);
  stream.Consume("all", "*", 1, 4, {2, 3});
  EXPECT_EQ(stream.Start(k2910).doubts, Doubts());
}

TEST(RecoveryTest, AnEvictionIsInDoubtWhileAMissingBlockMayHaveMadeRoomInItsSubject) {
  MadeStream stream(R"("max_msgs_per_subject":2,)");
  stream.Publish(1, 1, 2, "a");
  stream.Publish(3, 4, 4, "a");  // Block 2 may have had a tombstone for message 2.
  EXPECT_EQ(stream.Start(k21029).doubts, (Doubts{{Doubt::kLikelyEvicted, Sequences::Of({1})}}));
  stream.Publish(3, 5, 5, "a");
  EXPECT_EQ(stream.Start(k21029).doubts, Doubts());
}

TEST(RecoveryTest, ALimitThatRejectsNewMessagesHasNotRemovedOldOnes) {
  MadeStream stream(R"("max_msgs_per_subject":2,"discard":"new","discard_new_per_subject":true,)");
  stream.Publish(1, 1, 3);
  stream.Index({{1, 2, 3}});
  stream.Publish(1, 4, 4);
  EXPECT_EQ(RemovedBy(Removal::kOverFullSubject, stream.Start(k21029)), "2");
  EXPECT_EQ(Shown(stream.Start(k21029).Held()), "2-4");
}

TEST(RecoveryTest, OverwrittenValuesDisplaceOtherSubjects) {
  MadeStream stream(R"("max_msgs":3,"max_msgs_per_subject":1,)");
  stream.Publish(1, 1, 1, "b");
  stream.Publish(1, 2, 6);
  EXPECT_EQ(Shown(stream.Start(k2145).served), "6");
  EXPECT_EQ(RemovedBy(Removal::kDisplaced, stream.Start(k2145)), "1");
}

TEST(RecoveryTest, AgeAndTimeToLive) {
  const std::string settings = R"("max_age":100000000000,"allow_msg_ttl":true,)";
  for (const bool has_markers : {false, true}) {
    MadeStream stream(settings + (has_markers ? R"("subject_delete_marker_ttl":1,)" : ""));
    stream.Publish(1, 1, 1, "a", TtlHeader("never"));
    stream.Publish(1, 2, 3);
    stream.Publish(1, 4, 4, "a", TtlHeader("1m"));
    stream.Publish(1, 5, 5, "a", TtlHeader("1h"));
    const Recovery recovery = stream.Start(k2145, 102);
    EXPECT_EQ(Shown(recovery.served), has_markers ? "1,3,5" : "3,5");
    EXPECT_EQ(RemovedBy(Removal::kTooOldForever, recovery), has_markers ? "" : "1");
    EXPECT_EQ(RemovedBy(Removal::kTooOld, recovery), "2");
    EXPECT_EQ(RemovedBy(Removal::kPastTtl, recovery), "4");
    EXPECT_EQ(Shown(stream.Start(k21029, 102).served), "3-5");
  }
}

TEST(RecoveryTest, InterestEndsWithTheLastMatchingConsumer) {
  MadeStream stream(R"("retention":"interest",)");
  stream.Publish(1, 1, 2, "b");
  stream.Publish(1, 3, 6);
  stream.Consume("all", "*", 3, 6, {4});
  stream.Consume("slow", "b", 1, 1);
  EXPECT_EQ(Shown(stream.Start(k21029).served), "2,4-6");
  EXPECT_EQ(Shown(stream.Start(k2145).served), "2,4");
  EXPECT_EQ(Shown(stream.Start(k2910).served), "1-6");
}

TEST(RecoveryTest, SomeReleasesOverlookAConsumerThatHasAcknowledgedNothing) {
  MadeStream stream(R"("retention":"interest",)");
  stream.Publish(1, 1, 2, "b");
  stream.Publish(1, 3, 6);
  stream.Consume("all", "*", 4, 4);
  stream.Consume("idle", "b", 0, 0);
  EXPECT_EQ(RemovedBy(Removal::kIgnoredConsumer, stream.Start(k2910)), "1-2");
  EXPECT_EQ(Shown(stream.Start(k2910).served), "5-6");
  EXPECT_EQ(Shown(stream.Start({2, 9, 6}).served), "1-6");
  EXPECT_EQ(Shown(stream.Start({2, 9, 16}).served), "1-2,5-6");
}

TEST(RecoveryTest, SomeReleasesPurgeAStreamAtItsFirstSequence) {
  MadeStream stream(R"("first_seq":7,)");
  stream.Publish(1, 7, 9);
  EXPECT_EQ(RemovedBy(Removal::kFirstSequence, stream.Start({2, 10, 27})), "7-9");
  EXPECT_EQ(Shown(stream.Start(k21029).served), "7-9");
  EXPECT_EQ(ReleasesToTry({2, 10, 27}, k21029).size(), 2U);
}

TEST(RecoveryTest, ARebuildStopsAtTheFirstBadRecord) {
  MadeStream stream;
  stream.Publish(1, 1, 4);
  stream.Block(1)[MadeStream::kRecordBytes + 24] ^= 1;
  EXPECT_EQ(RemovedBy(Removal::kBehindDamage, stream.Start(k2145)), "3-4");
  stream.Index({{1, 1, 4}});
  EXPECT_EQ(Shown(stream.Start(k2145).served), "1,3-4");
}

TEST(RecoveryTest, DamageHidesTheBlocksWhoseNamesSortBeforeItFrom29) {
  MadeStream stream;
  for (uint64_t block = 8; block <= 10; ++block) stream.Publish(block, 2 * block, 2 * block + 1);
  stream.Block(9).pop_back();
  EXPECT_EQ(Shown(stream.Start(k2910).served), "16-18");
  EXPECT_EQ(Shown(stream.Start(k21029).served), "16-18,20-21");
}

TEST(RecoveryTest, OfAnInconsistentBlockIndexOnlyTheFirstSequenceCounts) {
  for (const uint64_t counted : {1U, 3U}) {
    MadeStream stream;
    stream.Publish(1, 1, 6);
    Bytes& index = stream.files["msgs/1.idx"] = {22, 1};
    MadeStream::PutNumbers(index, {3, 3 * MadeStream::kRecordBytes, 3, 0, 6, 0, counted});
    Append(index, ByteView(stream.Block(1)).last(8));
    index.push_back(2);
    EXPECT_EQ(Shown(stream.Start(k2910).served), counted == 1 ? "3-4,6" : "3-6");
    EXPECT_TRUE(stream.read.damage.empty());
  }
}

// The stream has sequences 1 and 3. Its index miscounts, so a server forgets that 2 was deleted.
TEST(RecoveryTest, DeletedMessagesThatReturnDisplaceOthers) {
  for (const char* limit : {R"("max_msgs":2,)", R"("max_msgs_per_subject":2,)"}) {
    MadeStream stream(limit);
    stream.Publish(1, 1, 3);
    Bytes& index = stream.files["msgs/1.idx"] = {22, 1};
    MadeStream::PutNumbers(index, {1, MadeStream::kRecordBytes, 1, 0, 3, 0, 1});
    Append(index, ByteView(stream.Block(1)).last(8));
    index.push_back(1);
    EXPECT_EQ(Shown(stream.Start(k2910).returned), "2") << limit;
    EXPECT_EQ(RemovedBy(Removal::kDisplaced, stream.Start(k2910)), "1") << limit;
  }
}

TEST(RecoveryTest, WhatANodeTakesFromItsRaftGroup) {
  MadeStream stream(R"("retention":"interest",)");
  stream.Publish(1, 1, 4);
  stream.Consume("all", "*", 1, 1);
  StreamScan scan = stream.Scan();
  EXPECT_EQ(Shown(Recover(stream.read, scan, {k2910}).served), "1-4");
  MemoryTree tree;
  scan.log.tail.group = std::make_shared<const RaftFolder>(RaftFolder{&tree, {}, {}});
  scan.log.removed_by_snapshot.Add(3);
  scan.log.stages[4].Add(3);
  EXPECT_EQ(Shown(Recover(stream.read, scan, {k2910}).served), "2-4");
  EXPECT_EQ(Shown(Recover(stream.read, scan, {k21029}).served), "2,4");
}

TEST(StreamRulesTest, TimesToLive) {
  const std::map<std::string, int64_t> seconds = {
      {"90", 90},   {"1h30m", 5400}, {"1.5m", 90}, {"2500ms", 2}, {"NEVER", kLivesForever},
      {"500ms", 0}, {"-5s", 0},      {"5x", 0},    {"h", 0},      {"99999999999999999999h", 0}};
  for (const auto& [text, expected] : seconds)
    EXPECT_EQ(TimeToLive(AsBytes(TtlHeader(text))), expected) << text;
  EXPECT_EQ(TimeToLive(AsBytes("NATS/1.0\r\nX-Nats-TTL: 5\r\nNats-TTL2: 5\r\n\r\n")), 0);
  EXPECT_EQ(SecondsAfter(5, INT64_MAX), kNeverExpires);
}

TEST(SequencesTest, SetOperationsAcrossWords) {
  const Sequences set = Sequences::Of({200, 63, 1, 64, 65, uint64_t{1} << 40});
  const Sequences other = Sequences::Of({2, 64});
  EXPECT_EQ(set.size(), 6U);
  EXPECT_EQ(set.last(), uint64_t{1} << 40);
  EXPECT_TRUE(set.Contains(200));
  EXPECT_FALSE(set.Contains(136));
  EXPECT_EQ(Shown(set.Within({2, 64})), "63-64");
  EXPECT_EQ(Shown(set.Within({65, 64})), "");
  EXPECT_EQ(Shown(set.Without(other).Within({0, 200})), "1,63,65,200");
  EXPECT_EQ(Shown(Sequences::UnionOf({&set, &other}).Within({0, 99})), "1-2,63-65");
}

TEST(RecoveryTest, SomeReleasesRepeatAPurgeOfTheEmptyStream) {
  MadeStream stream;
  stream.Publish(1, 1, 3);
  StreamScan scan = stream.Scan();
  scan.log.tail.group = std::make_shared<const RaftFolder>();
  scan.log.initially_purged = Sequences::Of({1, 2});
  const auto served = [&](Release release) {
    return Shown(Recover(stream.read, scan, {release}).served);
  };
  EXPECT_EQ(served({2, 10, 27}), "3");
  EXPECT_EQ(served({2, 12, 10}), "1-3");
  EXPECT_EQ(served({2, 14, 1}), "3");
  EXPECT_EQ(served({2, 14, 2}), "1-3");
}

}  // namespace
}  // namespace atrest::stores::jetstream
