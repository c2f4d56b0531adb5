#include "harness/tools/move/target_account.h"

#include <gtest/gtest.h>

#include "harness/base/parse_json.h"

namespace atrest::moving {
namespace {

using Limits = std::vector<uint64_t>;

Result<Limits> Fit(const std::string& account, const std::vector<Demand>& demands) {
  return FitIntoAccount(ParseJsonMessage(account).value(), demands);
}

bool IsRefusedWith(const Result<Limits>& result, const std::string& text) {
  return result.status().code() == Code::kInvalid && result.status().message().contains(text);
}

TEST(TargetAccountTest, AnAccountWithoutLimitsTakesEverything) {
  const std::string account = R"({"storage":5,"limits":{"max_storage":-1,"max_streams":-1}})";
  EXPECT_EQ(Fit(account, {{"a", uint64_t{1} << 50, 3, true}}).value(), Limits{0});
}

TEST(TargetAccountTest, EveryReplicaCountsAgainstTheAccount) {
  const std::string account = R"({"storage":100,"limits":{"max_storage":1000}})";
  EXPECT_TRUE(Fit(account, {{"a", 300, 3, true}}).ok());
  EXPECT_TRUE(IsRefusedWith(Fit(account, {{"a", 300, 3, true}, {"b", 1, 1, false}}),
                            "room for 900 more bytes, but the messages need about 901"));
}

TEST(TargetAccountTest, ATierCountsOneReplica) {
  const std::string account = R"({"tiers":{"R3":{"storage":300,"limits":{"max_storage":1000}}}})";
  EXPECT_TRUE(Fit(account, {{"a", 900, 3, true}}).ok());
  EXPECT_TRUE(IsRefusedWith(Fit(account, {{"a", 901, 3, true}}), "room for 900"));
  EXPECT_TRUE(IsRefusedWith(Fit(account, {{"a", 1, 1, true}}), "no tier R1"));
}

TEST(TargetAccountTest, OnlyNewStreamsCountAgainstMaxStreams) {
  const std::string account = R"({"streams":2,"limits":{"max_streams":2}})";
  EXPECT_TRUE(Fit(account, {{"a", 1, 1, false}}).ok());
  EXPECT_TRUE(IsRefusedWith(Fit(account, {{"a", 1, 1, true}}), "would need 3"));
}

TEST(TargetAccountTest, RequiredLimitsShareWhatIsNotReserved) {
  const std::string account =
      R"({"reserved_storage":200,"limits":{"max_storage":1000,"max_bytes_required":true}})";
  EXPECT_EQ(Fit(account, {{"a", 100, 1, true}, {"b", 300, 1, true}, {"c", 0, 1, false}}).value(),
            (Limits{300, 500, 0}));
}

TEST(TargetAccountTest, ARequiredLimitStaysWithinTheLimitForOneStream) {
  const std::string account =
      R"({"limits":{"storage_max_stream_bytes":500,"max_bytes_required":true}})";
  EXPECT_EQ(Fit(account, {{"a", 400, 1, true}}).value(), Limits{500});
  EXPECT_TRUE(IsRefusedWith(Fit(account, {{"a", 501, 1, true}}), "channel a needs about 501"));
}

}  // namespace
}  // namespace atrest::moving
