// tests/conformance/block_effects_test.py has the verdicts on a real server.
#include "harness/conformance/oracles/run/effect_watch.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace atrest::runner {
namespace {

class EffectWatchTest : public testing::Test {
 protected:
  using Call = verdict::FileCall;
  using Effect = scenario::BlockEffect::Kind;

  static Call Written(uint64_t file, const std::string& path, size_t bytes) {
    return {
        .kind = Call::Kind::kWrite, .file = file, .path = path, .data = std::string(bytes, 'x')};
  }

  // The block has 100 bytes from an earlier step.
  static size_t CutsOf(const std::string& block, const std::vector<Call>& calls) {
    RaftCuts cuts;
    cuts.Follow({{Written(1, block, 100)}});
    return cuts.Follow({calls}).size();
  }

  static size_t CutsByTruncation(const std::string& block, uint64_t size) {
    return CutsOf(block,
                  {{.kind = Call::Kind::kTruncate, .file = 1, .path = block, .offset = size}});
  }

  static size_t CutsByCopy(const std::string& block, size_t size) {
    const std::string copy = block + ".tmp";
    return CutsOf(
        block, {Written(2, copy, size),
                {.kind = Call::Kind::kRename, .file = 2, .path = copy, .to = block, .other = 1}});
  }
};

TEST_F(EffectWatchTest, OnlyARaftBlockThatLosesAPartIsCut) {
  const std::string raft = "a/jetstream/SYS/_js_/S-R3F-abc/msgs/1.blk";
  for (const auto cuts : {CutsByTruncation, CutsByCopy}) {
    EXPECT_EQ(cuts(raft, 60), 1U);
    EXPECT_EQ(cuts(raft, 0), 0U);
    EXPECT_EQ(cuts(raft, 100), 0U);
    EXPECT_EQ(cuts("a/jetstream/$G/streams/S/msgs/1.blk", 60), 0U);
  }
}

TEST_F(EffectWatchTest, BlocksAreCountedOnTheNodeThatHasChangedMost) {
  const BlockSizes old = {{1, 90}, {2, 90}, {3, 90}, {4, 10}};
  const StreamBlocks before = {{"a", old}, {"b", old}};
  const StreamBlocks after = {{"a", old}, {"b", {{2, 90}, {3, 40}, {4, 90}, {5, 90}, {6, 10}}}};
  EXPECT_EQ(CountChangedBlocks(Effect::kClosed, before, after), 2U);
  EXPECT_EQ(CountChangedBlocks(Effect::kShrunk, before, after), 1U);
  EXPECT_EQ(CountChangedBlocks(Effect::kRemoved, before, after), 1U);
  EXPECT_EQ(CountChangedBlocks(Effect::kRemoved, before, {}), 4U);
  EXPECT_EQ(CountChangedBlocks(Effect::kClosed, {}, before), 3U);
  for (const Effect effect : {Effect::kClosed, Effect::kShrunk, Effect::kRemoved})
    EXPECT_EQ(CountChangedBlocks(effect, before, before), 0U);
}

}  // namespace
}  // namespace atrest::runner
