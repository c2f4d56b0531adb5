// The analysis against what real servers did with the stores in fixtures/jetstream.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "harness/tools/analysis/jetstream/testing/analysed_store.h"

namespace atrest::analysis::jetstream {
namespace {

using stores::jetstream::GoldenJson;
using stores::jetstream::KeyOf;

class RecordedServersTest : public testing::Test, protected AnalysedStore {};

TEST_F(RecordedServersTest, AStoreIsSafeIfAndOnlyIfItsOwnServerGaveAll) {
  size_t visits = 0;
  for (const std::string& name : stores::jetstream::GoldenNames()) {
    // The consumers of a rotated store were lost before its contents were recorded.
    if (name.contains("/cluster-") || name.ends_with("/rotated")) continue;
    const std::string version = name.substr(0, name.find('/'));
    const auto expect = GoldenJson(name, "expect.json");
    Load(name);
    FindingIds problems = Problems(version);
    // The recordings read by sequence. In these stores, 2.10.27 does not find message 7 by subject.
    const bool hides_subject =
        name.starts_with("2.10.27/blocks-") || name.starts_with("2.10.27/s2-");
    const auto is_misindexed = [](const std::string& id) { return id == "subject-misindexed"; };
    EXPECT_EQ(std::erase_if(problems, is_misindexed) > 0, hides_subject) << name;
    for (const auto& visit : expect.at("opening")) {
      if (visit.at("by") != "nats-server " + version || visit.at("as") != "same") continue;
      ++visits;
      const bool gave_all = visit.at("gives").dump().contains("\"all\"");
      EXPECT_EQ(problems.empty(), gave_all) << name << testing::PrintToString(problems);
    }
    Problems();
    EXPECT_TRUE(found_.releases.Contains(ParseReleases(version).value())) << name;
  }
  EXPECT_GT(visits, 35U);
}

TEST_F(RecordedServersTest, EachCrashIsNamedAndTheMessagesOfBothStartsArePredicted) {
  const std::map<std::string, std::string> causes = {
      {"key-beside-clear-block", "interrupted-encryption"},
      {"key-beside-clear-consumer", "consumer-crashes-server"},
      {"key-beside-clear-meta", "interrupted-encryption"},
      {"keys-never-synced", "lost-block-key"},
      {"last-block-compressed", "last-block-compressed"},
      {"new-block-without-key", "block-without-key"},
      {"new-key-old-block", "interrupted-rotation"},
      {"purge-before-index", "interrupted-purge"},
      {"rotation-half-done", "interrupted-rotation"},
      {"update-before-checksum", "interrupted-update"}};
  for (const auto& [name, cause] : causes) {
    const auto expect = GoldenJson("crashes/" + name, "expect.json");
    Load("crashes/" + name);
    keys_ = {KeyOf(expect.at("settings_before").value("key", "crash-key-one")),
             KeyOf(expect.at("settings").at("key"))};
    for (const auto& [server, starts] : expect.at("servers").items()) {
      SCOPED_TRACE(name + " " + server);
      const FindingIds problems = Problems(server.substr(server.rfind('-') + 1));
      const size_t first = starts[0].at("messages").size();
      const size_t second = starts[1].at("messages").size();
      EXPECT_EQ(found_.streams.at(0).served_at_first_start, first);
      EXPECT_EQ(found_.streams.at(0).served_at_second_start, second);
      EXPECT_EQ(PreventsStart(found_.findings), !starts[0].at("started").get<bool>());
      if (second > 0 && second == found_.streams.at(0).held) {
        EXPECT_THAT(problems, testing::IsEmpty());
        continue;
      }
      EXPECT_EQ(found_.answer(), Answer::kNotSafe);
      EXPECT_THAT(Found(cause).command, testing::StartsWith("atrest rescue "));
    }
  }
}

// 2.12.15 served the messages 594 to 597 at its first start, and lost the first two at its second.
// It survives the same crash of 2.15.1 only because it cannot read that release's index.
TEST_F(RecordedServersTest, AnInterruptedPurgeAlsoHarmsAnOlderReleaseThatAcceptsTheIndex) {
  Load("crashes/purge-before-index-2.12.15");
  keys_ = {KeyOf("crash-key-one")};
  EXPECT_THAT(Problems("2.12.15"), testing::Contains("interrupted-purge"));
  EXPECT_EQ(found_.streams.at(0).served_at_first_start, 4U);
  EXPECT_EQ(found_.streams.at(0).served_at_second_start, 2U);
}

}  // namespace
}  // namespace atrest::analysis::jetstream
