// The expectations are what the real releases did with such stores.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "harness/tools/analysis/jetstream/testing/analysed_store.h"
#include "harness/tools/analysis/next_step.h"

namespace atrest::analysis::jetstream {
namespace {

class UnconvertedBlocksTest : public testing::Test, protected AnalysedStore {
 protected:
  static constexpr int64_t kMinuteNs = 60'000'000'000;
  static constexpr char kStaysPlaintext[] = "blocks-stay-plaintext";
  static constexpr char kIndex[] = "jetstream/$G/streams/BLK/msgs/index.db";

  // Plans a start with a key, `minutes` after the last message. The window is two minutes.
  void PlanKey(const std::string& store, int64_t minutes) {
    Load(store);
    Problems();
    request_.question.now_ns = found_.streams.at(0).last_ns + minutes * kMinuteNs;
    Config().encryption.key = stores::jetstream::kFirstKey;
  }

  Finding FoundFor(const std::string& release, const std::string& id) {
    Problems(release);
    return Found(id);
  }
};

TEST_F(UnconvertedBlocksTest, AnOldStreamKeepsItsClosedBlocksInPlaintext) {
  PlanKey("2.10.27/blocks-plain", 3);
  for (const char* release : {"2.10.27", "2.11.17", "2.12.15", "2.14.5", "2.15.1"}) {
    const Finding finding = FoundFor(release, kStaysPlaintext);
    EXPECT_THAT(finding.cause, testing::StartsWith("A server leaves")) << release;
    EXPECT_GT(finding.messages, 0U);
    EXPECT_LT(finding.messages, found_.streams.at(0).held);
    EXPECT_THAT(NextStepOf(found_).command, testing::HasSubstr("reseal"));
  }
}

TEST_F(UnconvertedBlocksTest, AYoungStreamIsConvertedOnlyByALaterReleaseThatStartsInTime) {
  PlanKey("2.10.27/blocks-plain", 1);
  EXPECT_THAT(FoundFor("2.11.17", kStaysPlaintext).cause, testing::StartsWith("A server leaves"));
  EXPECT_THAT(FoundFor("2.12.15", kStaysPlaintext).cause, testing::StartsWith("Unless it starts"));
  PlanKey("2.10.27/blocks-plain", -60);
  EXPECT_EQ(FoundFor("2.12.15", kStaysPlaintext).id, "");
  EXPECT_NE(Found("conversion-deadline").id, "");
}

TEST_F(UnconvertedBlocksTest, AServerThatReadsEveryBlockConvertsIt) {
  PlanKey("2.15.1/blocks-plain", 3);
  Move(kIndex, "");
  EXPECT_EQ(FoundFor("2.15.1", kStaysPlaintext).id, "");
  PlanKey("2.9.10/blocks-plain", 3);
  EXPECT_EQ(FoundFor("2.9.10", kStaysPlaintext).id, "");
  PlanKey("2.15.1/plain", 3);
  EXPECT_EQ(FoundFor("2.15.1", kStaysPlaintext).id, "");
}

TEST_F(UnconvertedBlocksTest, AChangeSkipsBlocksOnlyIfTheIndexIsInPlaintext) {
  PlanKey("2.15.1/blocks-aes", 3);
  EXPECT_EQ(FoundFor("2.15.1", "blocks-keep-cipher").id, "");
  Config().encryption = {"the next key", stores::jetstream::kFirstKey, "aes"};
  EXPECT_THAT(Problems("2.15.1"), testing::Not(testing::Contains("blocks-keep-previous-key")));
}

}  // namespace
}  // namespace atrest::analysis::jetstream
