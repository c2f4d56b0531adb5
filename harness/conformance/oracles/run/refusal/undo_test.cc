// What an undo gives back, and which losses it excuses.
#include "harness/conformance/oracles/run/refusal/undo.h"

#include <gtest/gtest.h>

#include "harness/conformance/oracles/run/refusal/file_sweep.h"
#include "harness/conformance/oracles/run/refusal/holdings.h"

namespace atrest::runner {
namespace {

class DamageUndoTest : public testing::Test {
 protected:
  using Damage = SweptFile::Damage;
  static constexpr char kBlock[] = "jetstream/$G/streams/S/msgs/1.blk";
  static constexpr char kKey[] = "jetstream/$G/streams/S/msgs/1.key";
  static constexpr char kIndex[] = "jetstream/$G/streams/S/msgs/index.db";

  static std::string Numbers(int first, size_t size) {
    std::string text;
    while (text.size() < size) text += std::to_string(first++);
    return text.substr(0, size);
  }

  void Harm(const char* path, Damage damage) {
    for (const SweptFile& swept : SweepOfFiles(intact_)) {
      if (swept.path == path && swept.damage == damage)
        left_ = damaged_ = WithSweptFile(intact_, swept);
    }
  }
  DamageUndo Undo(StoreKind kind = StoreKind::kJetstream) const {
    return {intact_, damaged_, left_, kind};
  }
  bool BringsBack(const char* path) const {
    for (const StoreImage& repair : Undo().Repairs()) {
      if (repair.ContentsOf(path) == intact_.ContentsOf(path)) return true;
    }
    return false;
  }

  // A stream has three messages of 100 bytes, and a consumer that has moved.
  Holdings Unexcused(size_t lost, size_t lost_when_met) const {
    const std::vector<StoreProbe> probes = {{"", "S", "", {}}, {"", "S", "C", {}}};
    const auto without = [](size_t count, uint64_t position) {
      ServedStore served = {{}, {.position = position}};
      for (uint64_t i = 1; i + count <= 3; ++i) served[0].messages[i] = {.payload_bytes = 100};
      return served;
    };
    Holdings missing = {HoldingOf(without(0, 3)[0], false), HoldingOf(without(0, 3)[1], true)};
    StrikeServed(without(lost, 1), missing);
    StrikeExcused(probes, without(0, 3), without(lost_when_met, 0), Undo().Allowance(), true,
                  missing);
    return missing;
  }

  const StoreImage intact_ = {
      {{kBlock, Numbers(100, 399)}, {kKey, Numbers(500, 72)}, {kIndex, Numbers(700, 90)}}};
  StoreImage damaged_;
  StoreImage left_;
};

TEST_F(DamageUndoTest, AdditionsAndANewIndexDestroyNothing) {
  Harm(kKey, Damage::kFlip);
  left_.files[kBlock] += "a tombstone";
  left_.files[kIndex] = "rebuilt";
  left_.files["lock"] = "new";
  EXPECT_FALSE(Undo().MayHaveDestroyed());
  EXPECT_TRUE(Undo(StoreKind::kOpaque).MayHaveDestroyed());
}

TEST_F(DamageUndoTest, AFileThatWasMovedAsideIsNotDestroyed) {
  Harm(kBlock, Damage::kFlip);
  left_.files.erase(kBlock);
  left_.files["jetstream/$G/streams/.S/msgs/1.blk"] = damaged_.files[kBlock];
  EXPECT_TRUE(Undo().MayHaveDestroyed());
  left_.files["quarantine/1.blk"] = damaged_.files[kBlock];
  EXPECT_FALSE(Undo().MayHaveDestroyed());
}

TEST_F(DamageUndoTest, NoRepairHasWhatTheServerHasRemoved) {
  for (const Damage damage : {Damage::kFlip, Damage::kCut}) {
    Harm(kKey, damage);
    left_.files.erase(kKey);
    left_.files[kBlock].resize(10);
    EXPECT_FALSE(BringsBack(kKey));
    EXPECT_FALSE(BringsBack(kBlock));
    EXPECT_EQ(Undo().DescribeDestruction(),
              "removed 1 file (S/msgs/1.key) and truncated 1 file (S/msgs/1.blk)");
  }
  EXPECT_EQ(Undo().DescribeDamage(), "a cut of S/msgs/1.key");
}

TEST_F(DamageUndoTest, DamageIsRevertedBesideTheServersOwnWrites) {
  for (const Damage damage : {Damage::kFlip, Damage::kCut}) {
    Harm(kBlock, damage);
    left_.files[kBlock][0] = '!';
    EXPECT_EQ(Undo().Repairs().front().files[kBlock], "!" + intact_.files.at(kBlock).substr(1));
  }
}

TEST_F(DamageUndoTest, AFileThatWasWrittenAnewIsLeftAlone) {
  Harm(kKey, Damage::kFlip);
  left_.files[kKey] = std::string(72, damaged_.files[kKey][36]);
  EXPECT_EQ(Undo().Repairs().front().files, left_.files);
}

TEST_F(DamageUndoTest, AReplacementOfARemovedFileIsTriedToo) {
  Harm(kKey, Damage::kRemoval);
  left_.files[kKey] = "a new key";
  left_.files[kBlock] = "the block under the new key";
  EXPECT_TRUE(BringsBack(kKey));
  EXPECT_EQ(Undo().Repairs().back().files, left_.files);
}

TEST_F(DamageUndoTest, WhatARecoveryHasAppendedMayStayInAnUnknownFormat) {
  Harm(kBlock, Damage::kFlip);
  left_.files[kBlock] += "from the log";
  left_.files.erase(kIndex);
  EXPECT_EQ(Undo(StoreKind::kOpaque).Repairs().back().files[kBlock],
            intact_.files.at(kBlock) + "from the log");
}

TEST_F(DamageUndoTest, TheKeyOfARemovedBlockMayGo) {
  Harm(kBlock, Damage::kRemoval);
  left_.files.erase(kKey);
  EXPECT_FALSE(Undo().MayHaveDestroyed());
}

TEST_F(DamageUndoTest, OnlyTheDamagedTailMayBeCutOff) {
  Harm(kBlock, Damage::kFlip);
  EXPECT_EQ(Unexcused(1, 1)[0].messages.size(), 1U);
  left_.files[kBlock].resize(133);
  EXPECT_TRUE(Unexcused(1, 1)[0].empty());
  EXPECT_EQ(Unexcused(2, 2)[0].messages.size(), 2U);
  Harm(kBlock, Damage::kCut);
  EXPECT_TRUE(Unexcused(2, 2)[0].empty());
  EXPECT_EQ(Unexcused(3, 3)[0].messages.size(), 3U);
}

TEST_F(DamageUndoTest, AConsumerMayMoveOnlyIfItsStreamWasShort) {
  Harm(kKey, Damage::kFlip);
  EXPECT_EQ(Unexcused(0, 0)[1].position, 3U);
  EXPECT_TRUE(Unexcused(0, 1)[1].empty());
}

TEST_F(DamageUndoTest, ASweepSkipsPaddingAndMostFilesOfOneKind) {
  const StoreImage image = {
      {{"1.log", "abcd" + std::string(4096, '\0')}, {"2.log", "b"}, {"3.log", "c"}, {"lock", ""}}};
  const std::vector<SweptFile> sweep = SweepOfFiles(image);
  ASSERT_EQ(sweep.size(), 6U);
  EXPECT_EQ(sweep.back().path, "3.log");
  EXPECT_TRUE(WithSweptFile(image, sweep.front()).ContentsOf("1.log").starts_with("abbd"));
}

TEST_F(DamageUndoTest, NamesTheRewrittenFilesOfAnOpaqueFormatAndNoLockFile) {
  const StoreImage intact{{{"1.msg", "the first message"}, {"2.msg", "the second"}, {"lock", "7"}}};
  StoreImage damaged = intact;
  damaged.files["1.msg"][4] = 'F';
  const StoreImage left{{{"1.msg", damaged.files["1.msg"]}, {"2.msg", "something else"}}};
  const DamageUndo undo(intact, damaged, left, StoreKind::kOpaque);
  EXPECT_EQ(undo.DescribeDestruction(), "rewritten 1 file (2.msg)");
  EXPECT_EQ(undo.DescribeChangedByte(), " (byte 4)");
}

}  // namespace
}  // namespace atrest::runner
