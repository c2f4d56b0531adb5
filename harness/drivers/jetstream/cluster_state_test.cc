// When the descriptions of streams and consumers say that a cluster has settled.
#include "harness/drivers/jetstream/cluster_state.h"

#include <gtest/gtest.h>

#include <chrono>
#include <nlohmann/json.hpp>
#include <set>
#include <string>

namespace atrest::driver {
namespace {

using Causes = std::set<std::string>;

const Uptimes kLongRunning = {
    {"a", std::chrono::seconds(9)}, {"b", std::chrono::seconds(9)}, {"c", std::chrono::seconds(9)}};

// A stream of three replicas. The follower b is current, and `more` describes the other one.
ClusterState StreamLedBy(const std::string& leader, const std::string& more) {
  ReplicaGroup group{"SHOP", "ORDERS"};
  ReadGroup(nlohmann::json::parse(
                R"({"config": {"num_replicas": 3}, "cluster": {"leader": ")" + leader +
                R"(", "replicas": [{"name": "b", "current": true, "active": 5})" + more + "]}}"),
            group);
  return {true, {group}};
}

constexpr char kCurrentFollower[] = R"(, {"name": "c", "current": true, "active": 2000000000})";

TEST(ClusterStateTest, IsSettledWhenAllFollowersAreCurrent) {
  EXPECT_EQ(StreamLedBy("a", kCurrentFollower).Unsettled(kLongRunning, true), Causes());
  EXPECT_EQ(StreamLedBy("", kCurrentFollower).Unsettled(kLongRunning, true),
            Causes{"the stream ORDERS in SHOP has no leader"});
  EXPECT_EQ(ClusterState().Unsettled(kLongRunning, true), Causes{"the streams cannot be listed"});
}

TEST(ClusterStateTest, AFollowerThatLagsCountsOnlyWhileItsNodeRuns) {
  const ClusterState state = StreamLedBy("a", R"(, {"name": "c", "current": true, "lag": 4})");
  EXPECT_EQ(state.Unsettled(kLongRunning, true),
            Causes{"the stream ORDERS in SHOP is behind on node c"});
  EXPECT_EQ(state.Unsettled({{"b", std::chrono::seconds(9)}}, false), Causes());
}

TEST(ClusterStateTest, ARestartedFollowerMustHaveAnsweredSinceItsStart) {
  EXPECT_EQ(StreamLedBy("a", kCurrentFollower).Unsettled({{"c", std::chrono::seconds(1)}}, true),
            Causes{"the stream ORDERS in SHOP is behind on node c"});
}

TEST(ClusterStateTest, WaitsForTheReplicasOfAStreamThatIsScaledUp) {
  EXPECT_EQ(StreamLedBy("a", "").Unsettled(kLongRunning, true),
            Causes{"the stream ORDERS in SHOP has too few replicas"});
}

TEST(ClusterStateTest, DoesNotWaitForAStreamWhoseOnlyNodeIsStopped) {
  ReplicaGroup group{"SHOP", "ORDERS", "billing"};
  group.is_offline = true;
  const ClusterState state{true, {group}};
  EXPECT_EQ(state.Unsettled({}, false), Causes());
  EXPECT_EQ(state.Unsettled({}, true),
            Causes{"the consumer billing of the stream ORDERS in SHOP has no leader"});
}

TEST(ClusterStateTest, NoticesThatALeaderHasChanged) {
  EXPECT_TRUE(StreamLedBy("c", "").HasOtherLeadersThan(StreamLedBy("a", "")));
  EXPECT_FALSE(StreamLedBy("a", "").HasOtherLeadersThan(StreamLedBy("a", "")));
  EXPECT_FALSE(StreamLedBy("a", "").HasOtherLeadersThan(ClusterState()));
}

}  // namespace
}  // namespace atrest::driver
