#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/scenario/jetstream/blocks.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/print.h"

namespace atrest::scenario {
namespace {

class BlockMembersTest : public testing::Test {
 protected:
  static Result<Scenario> Parse(const std::string& text) {
    const auto known = Requirements::Parse("requirements", R"([
        {"id": "J", "suite": "conformance", "level": "MUST", "source": "page", "text": "x"}])");
    return LoadScenario("file", "id", text, known.value());
  }

  // The stream S has small blocks, and L has large ones.
  static Result<Scenario> Load(const std::string& steps) {
    return Parse(R"({"title": "t", "requirement": ["J"], "suite": "conformance", "level": "MUST",
        "needs": ["file", "jetstream"], "expect": "model", "steps": [{"start": {}},
        {"make_stream": {"stream": "S", "max_bytes": 120000}}, {"make_stream": {"stream": "L"}},)" +
                 steps + "]}");
  }

  static std::string Filling(const std::string& stream, int count, int blocks) {
    return R"({"publish": {"channel": "S", "payloads": [{"series": "order", "count": )" +
           std::to_string(count) + R"(}]}, "fills": {"stream": ")" + stream + R"(", "blocks": )" +
           std::to_string(blocks) + "}}";
  }

  static std::string Removing(const std::string& file) {
    return R"({"stop": {}}, {"tamper": [{"op": "remove", "file": )" + file + "}]}";
  }

  static std::string RemovedFile(const Scenario& scenario) {
    return std::get<RemoveFile>(As<Tamper>(scenario.steps.back().action)->operations.at(0)).file;
  }
};

TEST_F(BlockMembersTest, FillingLengthensThePayloadsAndStatesItsEffect) {
  const Scenario scenario = Load(Filling("S", 7, 2)).value();
  const Step& step = scenario.steps.back();
  // A block of 32,000 bytes holds three of them, so the seventh begins the third block.
  EXPECT_THAT(As<Publish>(step.action)->payloads, testing::Each(testing::SizeIs(8001)));
  EXPECT_EQ(step.reaches, (BlockEffect{BlockEffect::Kind::kClosed, "S", 2}));

  const std::string printed = PrintScenario(scenario);
  EXPECT_LT(printed.size(), 2000U);
  const Scenario again = Parse(printed).value();
  EXPECT_EQ(again.steps.back().reaches, step.reaches);
  EXPECT_EQ(As<Publish>(again.steps.back().action)->payloads, As<Publish>(step.action)->payloads);
}

TEST_F(BlockMembersTest, ANamedBlockIsPrintedAsItWasWritten) {
  for (const std::string block : {R"("first")", R"("last", "key": true)", "12"}) {
    const Scenario scenario = Load(Removing(R"({"stream": "S", "block": )" + block + "}")).value();
    const std::string printed = PrintScenario(scenario);
    EXPECT_THAT(printed, testing::Not(testing::HasSubstr("msgs")));
    EXPECT_EQ(RemovedFile(Parse(printed).value()), RemovedFile(scenario));
    EXPECT_EQ(
        NamedBlockIn(RemovedFile(scenario)).value_or(NamedBlock()).PathOf(3),
        std::string("jetstream/$G/streams/S/msgs/3.") + (block.contains("key") ? "key" : "blk"));
  }
  EXPECT_FALSE(NamedBlockIn("jetstream/$G/streams/S/msgs/3.blk"));
  EXPECT_FALSE(NamedBlockIn("a/<"));
}

TEST_F(BlockMembersTest, MistakesAreExplained) {
  const std::vector<std::pair<std::string, std::string>> mistakes = {
      {Filling("S", 2, 2), "needs 3 payloads"},
      {Filling("L", 8, 1), "needs 9 payloads"},
      {Filling("S", 2, 0), "at least one block"},
      {Filling("T", 2, 1), "no earlier step makes this stream"},
      {R"({"stop": {}, "fills": {"stream": "S"}})", "only a publish"},
      {R"({"stop": {}, "reaches": {"effect": "shrunk"}})", "needs one"},
      {R"({"stop": {}, "reaches": {"effect": "raft_cut", "stream": "S"}})", "takes no"},
      {Removing(R"({"stream": "S", "block": "middle"})"), R"("first" or "last")"},
      {Removing(R"({"stream": "..", "block": 1})"), "below the store"}};
  for (const auto& [steps, why] : mistakes)
    EXPECT_THAT(Load(steps).status().message(), testing::HasSubstr(why)) << steps;
}

}  // namespace
}  // namespace atrest::scenario
