#include "harness/conformance/cases/random/jetstream/thresholds.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "harness/conformance/cases/random/jetstream/history.h"
#include "harness/conformance/cases/random/jetstream/record_damage.h"
#include "harness/scenario/kinds.h"

namespace atrest::generate {
namespace {

TEST(ThresholdsTest, ExtremeHistoriesHaveFewKindsOfStepAndValuesOnBothSides) {
  constexpr size_t kHistories = 150;
  std::set<uint64_t> records;
  std::set<uint64_t> counts;
  size_t kinds = 0;
  size_t long_streams = 0;
  for (uint64_t seed = 0; seed < kHistories; ++seed) {
    std::set<std::string> own_kinds;
    uint64_t large_records = 0;
    for (const auto& step : GenerateHistory(seed, {.steps = 60, .extremes = true}).steps) {
      own_kinds.insert(scenario::KindOf(step.action).name);
      const auto* publish = scenario::As<scenario::Publish>(step.action);
      if (publish == nullptr) continue;
      counts.insert(publish->payloads.size());
      for (const std::string& payload : publish->payloads) {
        records.insert(30 + publish->channel.size() + payload.size());
        if (payload.size() > 16'000) ++large_records;
      }
    }
    kinds += own_kinds.size();
    if (large_records > history::kLinearSearchBlocks) ++long_streams;
  }
  for (const uint64_t size : {16'383U, 16'385U, 31'970U, 31'971U, 32'000U, 32'001U, 262'145U})
    EXPECT_TRUE(records.contains(size)) << size;
  for (const uint64_t count : {49U, 51U, 999U, 1001U}) EXPECT_TRUE(counts.contains(count)) << count;
  EXPECT_GT(long_streams, kHistories / 10);
  EXPECT_LT(kinds / kHistories, 15U);
}

TEST(ThresholdsTest, DamageReachesEachFieldOfEachRecord) {
  Random random(1);
  std::set<int64_t> flipped;
  for (int i = 0; i < 500; ++i) {
    const auto damage = DamageRecordField(random, "1.blk", /*subject_bytes=*/6, {64, 10});
    if (const auto* flip = std::get_if<scenario::FlipByte>(&damage)) flipped.insert(flip->at);
  }
  EXPECT_EQ(flipped,
            (std::set<int64_t>{0,   2,   3,   4,   5,   11,  18,  20,  21,  22,  28,  92,
                               100, 102, 103, 104, 105, 111, 118, 120, 121, 122, 128, 138}));
}

}  // namespace
}  // namespace atrest::generate
