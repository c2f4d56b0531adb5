// Analyses nodes of real clusters, intact and damaged.
#include "harness/tools/analysis/jetstream/cluster_findings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace atrest::analysis::jetstream {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;

class ClusterNodeAnalysis : public testing::Test {
 protected:
  void SetUp() override { Load("fixtures/jetstream-cluster/killed-2.14.5/n0", ""); }

  void Load(const std::string& directory, const std::string& part) {
    stores::PosixTree disk(directory);
    for (const auto& entry : disk.List().value()) {
      if (entry.kind == stores::TreeEntry::Kind::kStored && entry.path.contains(part)) {
        tree_.Put(entry.path, disk.Read(entry, 0).value());
      }
    }
  }

  void RemoveAll(const std::string& part) {
    for (const auto& entry : tree_.List().value()) {
      if (entry.path.contains(part)) tree_.Remove(entry.path);
    }
  }

  ServerConfig& Configure(bool is_clustered) {
    ServerConfig& config = request_.config.emplace();
    config.has_jetstream = true;
    config.encryption = {"case key", std::nullopt, "aes"};
    config.has_cluster_port = is_clustered;
    config.cluster_name = is_clustered ? "c" : "";
    config.server_name = "n0";
    request_.check_store_dir = false;
    return config;
  }

  // The IDs of the findings that are not safe.
  std::vector<std::string> Problems(const Release& release = {2, 14, 5}) {
    const stores::NamedKeys keys = {{"key", stores::Secret(AsBytes("case key")), true}};
    request_.question.releases = Releases{release, release};
    analysis_ = Analyze({tree_, tree_.List().value(), "", keys}, request_).value();
    std::vector<std::string> ids;
    for (const Finding& finding : analysis_.findings) {
      if (!IsSafe(finding.effect)) ids.push_back(finding.id);
    }
    return ids;
  }

  const std::string group_ = "jetstream/$SYS/_js_/S-R3F-H9PH1M7t/";
  stores::MemoryTree tree_;
  Request request_;
  Analysis analysis_;
};

TEST_F(ClusterNodeAnalysis, CountsAndNamesTheMessagesThatOnlyTheRaftLogHas) {
  EXPECT_THAT(Problems(), IsEmpty());
  EXPECT_EQ(analysis_.streams.at(0).served_at_first_start, 200U);
  EXPECT_THAT(analysis_.findings,
              Contains(testing::AllOf(testing::Field(&Finding::id, "only-in-raft-log"),
                                      testing::Field(&Finding::messages, 40U))));
}

TEST_F(ClusterNodeAnalysis, SomeReleasesForgetAStreamThatWasUpdated) {
  tree_ = {};
  Load("fixtures/jetstream-cluster/updated-2.11.17/n0", "");
  EXPECT_THAT(Problems({2, 11, 17}), ElementsAre("replay-forgets-stream"));
  EXPECT_EQ(analysis_.streams.at(0).served_at_first_start, 0U);
  EXPECT_EQ(analysis_.streams.at(1).served_at_first_start, 1U);
  EXPECT_THAT(Problems({2, 12, 15}), IsEmpty());
}

TEST_F(ClusterNodeAnalysis, Release29EmptiesAReplicaThatWasAdded) {
  tree_ = {};
  Load("fixtures/jetstream-cluster/scaled-2.9.10/n1", "");
  EXPECT_THAT(Problems({2, 9, 10}), ElementsAre("replay-empties-replica"));
}

// The limits of all five streams were lifted, and only ROOMY is still within its old ones.
TEST_F(ClusterNodeAnalysis, SomeReleasesApplyALimitThatWasRaised) {
  tree_ = {};
  Load("fixtures/jetstream-cluster/raised-2.14.5/n0", "");
  EXPECT_THAT(Problems({2, 14, 5}), testing::Each("replay-lowers-limit"));
  std::vector<bool> is_certain;
  is_certain.reserve(analysis_.streams.size());
  for (const auto& stream : analysis_.streams)
    is_certain.push_back(stream.served_at_first_start.has_value());
  EXPECT_THAT(is_certain, ElementsAre(false, false, false, true, false));
  EXPECT_THAT(Problems({2, 15, 1}), IsEmpty());
}

TEST_F(ClusterNodeAnalysis, ReportsALogThatIsCut) {
  Bytes log = tree_.At(group_ + "msgs/1.blk");
  log.resize(log.size() - 5);
  tree_.Put(group_ + "msgs/1.blk", log);
  EXPECT_THAT(Problems(), ElementsAre("raft-log-damaged"));
}

TEST_F(ClusterNodeAnalysis, ReportsADamagedSnapshot) {
  tree_.Put(group_ + "snapshots/snap.1.1", {});
  EXPECT_THAT(Problems(), Contains("raft-file-damaged"));
}

TEST_F(ClusterNodeAnalysis, ReportsAMissingLog) {
  RemoveAll(group_);
  EXPECT_THAT(Problems(), ElementsAre("raft-log-missing"));
}

TEST_F(ClusterNodeAnalysis, ReadsTheLogWithoutTheMetadata) {
  RemoveAll("_meta_");
  EXPECT_THAT(Problems(), ElementsAre("cluster-metadata-missing"));
  EXPECT_EQ(analysis_.streams.at(0).held, 200U);
}

TEST_F(ClusterNodeAnalysis, ReportsIncompleteMetadata) {
  tree_.Put("jetstream/$SYS/_js_/_meta_/snapshots/snap.1.4", {});
  EXPECT_THAT(Problems(), Contains("cluster-metadata-incomplete"));
}

TEST_F(ClusterNodeAnalysis, ReportsAStreamThatTheMetadataDoesNotList) {
  Load("fixtures/jetstream/2.10.27/plain/store", "/WORK/");
  EXPECT_THAT(Problems(), Contains("cluster-lacks-stream"));
  EXPECT_EQ(analysis_.answer(), Answer::kNotSafe);
}

TEST_F(ClusterNodeAnalysis, ReportsAStreamThatIsMissingOnItsNode) {
  RemoveAll("/streams/");
  EXPECT_THAT(Problems(), ElementsAre("stream-missing-on-node"));
}

TEST_F(ClusterNodeAnalysis, ComparesTheNodeWithItsConfiguration) {
  Configure(true);
  EXPECT_THAT(Problems(), IsEmpty());
  Configure(true).server_name = "other";
  EXPECT_THAT(Problems(), ElementsAre("cluster-node-renamed"));
  Configure(true).system_account = "SYS";
  EXPECT_THAT(Problems(), Contains("cluster-system-account-changed"));
  Configure(false);
  EXPECT_THAT(Problems(), ElementsAre("replica-on-single-server"));
}

TEST_F(ClusterNodeAnalysis, ReportsThatAClusterDeletesTheStreamsOfASingleServer) {
  RemoveAll("");
  Load("fixtures/jetstream/2.10.27/plain/store", "");
  Configure(true).encryption = {};
  EXPECT_THAT(Problems(), Contains("cluster-lacks-stream"));
}

}  // namespace
}  // namespace atrest::analysis::jetstream
