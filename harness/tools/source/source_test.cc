#include "harness/tools/source/source.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/tools/source/analysis.h"

namespace atrest::source {
namespace {

std::string SourceFixture(const std::string& path) { return "fixtures/" + path; }

Kind KindOfFixture(const std::string& path) {
  return Open({{SourceFixture(path)}}, Reach::kStores).value().named.at(0).kind;
}

TEST(SourceTest, RecognisesEachKind) {
  EXPECT_EQ(KindOfFixture("stores/plaintext/store"), Kind::kStanFiles);
  EXPECT_EQ(KindOfFixture("cluster/three-nodes-aes/a/raft/gold"), Kind::kRaftLog);
  EXPECT_EQ(KindOfFixture("sql/pg-subscriptions-inserts/dump.sql"), Kind::kStanSql);
  EXPECT_EQ(KindOfFixture("README.md"), Kind::kNoStore);
}

TEST(SourceTest, PairsEachNodeWithItsOwnRaftLog) {
  const Sources sources = Open({{SourceFixture("cluster/three-nodes-aes")}}, Reach::kNodes).value();
  EXPECT_TRUE(sources.is_of_cluster);
  ASSERT_EQ(sources.nodes.size(), 3U);
  EXPECT_THAT(sources.nodes[1].name, testing::EndsWith("/b/store"));
  ASSERT_EQ(sources.nodes[1].raft_logs.size(), 3U);
  EXPECT_THAT(sources.nodes[1].raft_logs[0], testing::EndsWith("/b/raft/gold"));
}

TEST(SourceTest, AMissingPathIsRefusedOnlyWhenItIsUsed) {
  const Sources sources = Open({{SourceFixture("no-such-store")}}, Reach::kStores).value();
  EXPECT_THAT(sources.named.at(0).Refusal().message(), testing::HasSubstr("no-such-store"));
}

TEST(SourceTest, AnSqlStoreMustBeTheOnlyOne) {
  const std::string dump = SourceFixture("sql/pg-subscriptions-inserts/dump.sql");
  EXPECT_FALSE(Open({{dump, SourceFixture("stores/plaintext/store")}}, Reach::kStores).ok());
}

TEST(SourceTest, TheAnalysisOfEachKindNamesItsAssumptions) {
  for (const char* path : {"stores/plaintext/store", "sql/pg-subscriptions-inserts/dump.sql"}) {
    const Request request{{SourceFixture(path)}};
    const Source source = Open(request, Reach::kStores).value().named.at(0);
    const auto assumed = Analyze(source, request, Purpose::kServer).value().analysis.assumptions;
    EXPECT_EQ(assumed.key, "The server runs without -encrypt.") << path;
    EXPECT_EQ(assumed.nodes, "The store belongs to a single server.") << path;
    EXPECT_THAT(assumed.settings, testing::HasSubstr("its options were not given")) << path;
  }
}

}  // namespace
}  // namespace atrest::source
