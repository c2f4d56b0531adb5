// Rescues nodes of real clusters, and copies of real streams, into a store for a single server.
#include "harness/tools/rescue/jetstream/join.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>

#include "harness/tools/rescue/jetstream/rescue.h"
#include "reference/env/posix_env.h"
#include "reference/env/temporary_directory.h"

namespace atrest::rescue {
namespace {

using testing::Contains;
using testing::HasSubstr;

class JoinedNodes : public testing::Test {
 protected:
  // Leaves out the files whose paths contain WITHOUT.
  void Add(const std::string& directory, const std::string& without = "?") {
    stores::PosixTree disk("fixtures/" + directory);
    stores::MemoryTree& tree = trees_.emplace_back();
    for (const auto& entry : disk.List().value()) {
      if (entry.kind == stores::TreeEntry::Kind::kStored && !entry.path.contains(without)) {
        tree.Put(entry.path, disk.Read(entry, 0).value());
      }
    }
    request_.stores.push_back({tree, tree.List().value(), "", keys_});
    request_.names.push_back(directory);
  }
  void AddKilled(const std::string& node, const std::string& without = "?") {
    Add("jetstream-cluster/killed-2.14.5/" + node, without);
  }

  Report Rescue() {
    request_.standing = keys_;
    out_ = OutFolder::Make(files_, directory_.path() + "/new").value();
    return JetstreamRescue(request_, *out_, entropy_).Run().value();
  }

  const stores::NamedKeys keys_ = {{"key", stores::Secret(AsBytes("case key")), true}};
  std::deque<stores::MemoryTree> trees_;
  JetstreamRequest request_;
  env::TemporaryDirectory directory_;
  env::PosixFileSystem files_;
  env::SystemEntropy entropy_;
  std::unique_ptr<OutFolder> out_;
};

TEST_F(JoinedNodes, KeepTheMessagesThatOnlyTheRaftLogsHave) {
  for (const char* node : {"n0", "n1", "n2"}) AddKilled(node);
  const Report report = Rescue();
  EXPECT_TRUE(report.is_all()) << PrintReport(report, "new");
  EXPECT_EQ(report.messages(), 200U);
  EXPECT_THAT(report.streams.at(0).mended, Contains("stored 24 messages that only a Raft log had"));
}

TEST_F(JoinedNodes, OneNodeKeepsItsLogUnlessItIsForASingleServer) {
  AddKilled("n0");
  const Report report = Rescue();
  EXPECT_TRUE(report.is_all()) << PrintReport(report, "new");
  EXPECT_EQ(report.judgement.output->streams.at(0).served_at_first_start, 200U);
  EXPECT_TRUE(files_.Exists(out_->path() + "/jetstream/$SYS/_js_/S-R3F-H9PH1M7t/msgs/1.blk"));
}

TEST_F(JoinedNodes, TheOnlyNodeLeftGivesASingleServerButMayHaveBeenBehind) {
  AddKilled("n0");
  request_.for_single_server = true;
  const Report report = Rescue();
  EXPECT_EQ(report.messages(), 200U);
  EXPECT_EQ(report.judgement.output->answer(), analysis::Answer::kSafe);
  EXPECT_FALSE(files_.Exists(out_->path() + "/jetstream/$SYS"));
  EXPECT_THAT(report.streams.at(0).to_check, Contains(HasSubstr("only 1 of its 3 replicas")));
}

TEST_F(JoinedNodes, TakeALostConfigurationFromTheMetadata) {
  for (const char* node : {"n0", "n1"}) AddKilled(node, "/L/meta.inf");
  const Report report = Rescue();
  EXPECT_TRUE(report.is_all()) << PrintReport(report, "new");
  EXPECT_THAT(report.streams.at(0).mended, Contains(HasSubstr("from the cluster metadata")));
}

TEST_F(JoinedNodes, NameAConsumerThatNoGivenNodeHas) {
  for (const char* node : {"n1", "n2"})
    Add(std::string("jetstream/2.10.27/cluster-plain/store/") + node, "/obs/");
  EXPECT_THAT(Rescue().streams.at(0).lost, Contains(HasSubstr("none of the given nodes")));
}

TEST_F(JoinedNodes, TakeReplicasWithDifferentTimesOfCreationForOneStream) {
  for (const char* node : {"n1", "n2", "n3"})
    Add(std::string("jetstream/2.10.27/cluster-plain/store/") + node, "_meta_");
  const Report report = Rescue();
  EXPECT_THAT(report.streams.at(0).to_check, testing::IsEmpty());
}

// The two stores were written one after the other, with the same stream names.
TEST_F(JoinedNodes, DoNotMixAStreamWithAnEarlierOneOfItsName) {
  Add("jetstream/2.10.27/plain/store");
  Add("jetstream/2.15.1/plain/store");
  const Report report = Rescue();
  EXPECT_THAT(report.streams.at(0).to_check,
              Contains(HasSubstr("created again. Its copy in jetstream/2.10.27")));
  EXPECT_THAT(report.streams.at(0).lost, testing::IsEmpty());
}

}  // namespace
}  // namespace atrest::rescue
