#include "harness/scenario/jetstream/old_stores.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "harness/scenario/kinds.h"
#include "harness/scenario/loader.h"

namespace atrest::scenario {
namespace {

class OldStoresTest : public testing::Test {
 protected:
  // The server creates the stream S with `config`, performs `steps`, is killed and starts again.
  static Result<Scenario> Load(const std::string& config, const std::string& steps,
                               const std::string& expect = R"("model")") {
    const auto known = Requirements::Parse("requirements", R"([
        {"id": "J", "suite": "conformance", "level": "MUST", "source": "page", "text": "x"}])");
    return LoadScenario("file", "id",
                        R"({"title": "t", "requirement": ["J"], "suite": "conformance",
                            "level": "MUST", "needs": ["file", "jetstream", "kill"],
                            "old_stores": true, "expect": )" +
                            expect +
                            R"(, "steps": [{"start": {}}, {"make_stream": {"stream": "S")" +
                            config + "}}," + steps + R"(, {"kill": {}}, {"start": {}},
                            {"read": {"channel": "S", "from": "first"}, "as": "all"}]})",
                        known.value());
  }

  static std::string Publishing(int count, int size = 0, const std::string& more = "") {
    return R"({"publish": {"channel": "S", "payloads": [{"series": "order", "count": )" +
           std::to_string(count) + R"(, "size": )" + std::to_string(size) + "}]" + more + "}}";
  }

  static std::string KindsOf(const Scenario& scenario) {
    std::string kinds;
    for (const Step& step : scenario.steps) kinds += std::string(KindOf(step.action).name) + " ";
    return kinds;
  }

  static MakeStream StreamOf(const Scenario& scenario) {
    return *As<MakeStream>(scenario.steps.at(1).action);
  }

  static std::vector<std::string> PublishedBy(const Scenario& scenario) {
    return As<Publish>(scenario.steps.at(2).action)->payloads;
  }
};

TEST_F(OldStoresTest, MessagesFillSeveralBlocksAndStayBelowTheLimit) {
  for (const int count : {2, 3, 7, 40, 300}) {
    const Scenario old = Load("", Publishing(count)).value();
    const std::vector<std::string> payloads = PublishedBy(old);
    uint64_t bytes = 0;
    for (const std::string& payload : payloads) bytes += payload.size() + 31;
    EXPECT_GT(bytes, 32'000U) << count;
    EXPECT_LT(bytes, StreamOf(old).max_bytes) << count;
    EXPECT_LT(StreamOf(old).max_bytes, 128'000U);
    EXPECT_EQ(std::set(payloads.begin(), payloads.end()).size(), payloads.size());
  }
}

TEST_F(OldStoresTest, TheWindowPassesAfterTheKill) {
  const Scenario old = Load("", Publishing(3)).value();
  ASSERT_EQ(KindsOf(old), "start make_stream publish kill wait start read ");
  EXPECT_EQ(StreamOf(old).duplicate_window_ms, 100);
  EXPECT_GT(As<Wait>(old.steps[4].action)->ms, 100);
}

TEST_F(OldStoresTest, AStreamWithItsOwnLimitKeepsItsSizes) {
  const Scenario old = Load(R"(, "max_bytes": 50000)", Publishing(10, 7000)).value();
  EXPECT_EQ(StreamOf(old).max_bytes, 50'000U);
  EXPECT_EQ(PublishedBy(old).front().size(), 7000U);
}

TEST_F(OldStoresTest, AScenarioThatDependsOnTheWindowOrOnSizesIsRefused) {
  for (const char* config : {R"(, "duplicate_window_ms": 60000)", R"(, "max_message_size": 64)",
                             R"(, "max_bytes": 500)", R"(, "memory": true)"}) {
    EXPECT_THAT(Load(config, Publishing(3)).status().message(), testing::HasSubstr("/old_stores"))
        << config;
  }
  EXPECT_FALSE(Load("", Publishing(3, 0, R"(, "headers": {"Nats-Msg-Id": "1"})")).ok());
  EXPECT_FALSE(Load("", Publishing(1)).ok());
}

TEST_F(OldStoresTest, AnExpectedPayloadIsLengthenedLikeThePublishedOne) {
  const Scenario old =
      Load("", Publishing(3), R"([{"step": "all", "receives": [[1, "order#000001"]]}])").value();
  EXPECT_EQ(std::get<std::string>(old.expectations.at(0).receives.value().at(0).payload),
            PublishedBy(old).front());
}

TEST_F(OldStoresTest, ARemovalMeetsUnloadedBlocksUnlessARestartWouldLoseADelivery) {
  const std::string removal = R"(, {"remove_messages": {"stream": "S", "sequences": [1]}})";
  EXPECT_EQ(KindsOf(Load("", Publishing(3) + removal).value()),
            "start make_stream publish stop wait start remove_messages kill wait start read ");
  const std::string fetch = R"(, {"make_consumer": {"stream": "S", "consumer": "c"}},
                               {"fetch": {"stream": "S", "consumer": "c"}})";
  EXPECT_THAT(KindsOf(Load("", Publishing(3) + fetch + removal).value()),
              testing::HasSubstr("publish make_consumer fetch remove_messages"));
}

}  // namespace
}  // namespace atrest::scenario
