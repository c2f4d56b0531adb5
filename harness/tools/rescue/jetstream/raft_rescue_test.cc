// Rescues one node of a real cluster after damaging its metadata in different ways.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/stores/jetstream/meta_group.h"
#include "harness/tools/rescue/jetstream/rescue.h"
#include "reference/env/posix_env.h"
#include "reference/env/temporary_directory.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::Assignments;
using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr char kMetaPath[] = "jetstream/$SYS/_js_/_meta_/";

class RescuedNode : public testing::TestWithParam<const char*> {
 protected:
  void SetUp() override {
    stores::PosixTree disk(std::string("fixtures/jetstream/") + GetParam() + "/store/n1");
    for (const auto& entry : disk.List().value()) {
      if (entry.kind == stores::TreeEntry::Kind::kStored)
        tree_.Put(entry.path, disk.Read(entry, 0).value());
    }
    intact_ = MetadataIn(tree_);
    ASSERT_FALSE(intact_.assignments.empty());
  }

  // The files of the metadata group whose paths contain PART.
  std::vector<std::string> MetaFiles(const std::string& part) {
    std::vector<std::string> paths;
    for (const auto& entry : tree_.List().value()) {
      if (entry.path.starts_with(kMetaPath) && entry.path.contains(part))
        paths.push_back(entry.path);
    }
    return paths;
  }

  void RemoveAll(const std::string& part) {
    for (const auto& entry : tree_.List().value()) {
      if (entry.path.contains(part)) tree_.Remove(entry.path);
    }
  }

  stores::jetstream::MetaGroup MetadataIn(stores::Tree& tree) const {
    const stores::StoreToRead store{tree, tree.List().value(), "", keys_};
    stores::jetstream::Keyring keyring(keys_);
    for (const auto& folder : stores::jetstream::FoldersOf(store)) {
      if (folder.path == kMetaPath)
        return stores::jetstream::ReadMetaGroup(
            {&tree, folder, ReadStreamFiles(tree, folder, keyring)});
    }
    return {};
  }

  Report Rescue() {
    JetstreamRequest request;
    request.stores.push_back({tree_, tree_.List().value(), "", keys_});
    request.names = {"n1"};
    request.standing = keys_;
    out_ = OutFolder::Make(files_, directory_.path() + "/new").value();
    return JetstreamRescue(request, *out_, entropy_).Run().value();
  }

  Assignments WrittenAssignments() const {
    stores::PosixTree tree(out_->path());
    return MetadataIn(tree).assignments;
  }

  void ExpectComplete() {
    const Report report = Rescue();
    EXPECT_TRUE(report.is_all()) << PrintReport(report, "new");
    EXPECT_EQ(WrittenAssignments(), intact_.assignments);
  }

  void ExpectWarning(const std::string& cause) {
    const Report report = Rescue();
    EXPECT_FALSE(report.is_all());
    EXPECT_THAT(report.cluster.to_check, Contains(HasSubstr(cause)));
    EXPECT_THAT(report.next, Contains(HasSubstr("Do not start")));
    EXPECT_THAT(report.next, Not(Contains(HasSubstr("Start the server"))));
  }

  const stores::NamedKeys keys_ = {{"key", stores::Secret(AsBytes("golden-key-1")), true}};
  stores::MemoryTree tree_;
  stores::jetstream::MetaGroup intact_;
  env::TemporaryDirectory directory_;
  env::PosixFileSystem files_;
  env::SystemEntropy entropy_;
  std::unique_ptr<OutFolder> out_;
};

TEST_P(RescuedNode, NeedsNoRepairIfItIsIntact) {
  const Report report = Rescue();
  EXPECT_TRUE(report.is_all()) << PrintReport(report, "new");
  EXPECT_THAT(report.cluster.repaired, IsEmpty());
  EXPECT_EQ(WrittenAssignments(), intact_.assignments);
}

TEST_P(RescuedNode, KeepsItsMetadataIfItHasNoStream) {
  RemoveAll("/streams/");
  EXPECT_TRUE(Rescue().has_any());
  EXPECT_EQ(WrittenAssignments(), intact_.assignments);
}

TEST_P(RescuedNode, KeepsItsMetadataWithoutMetaKey) {
  for (const std::string& path : MetaFiles("meta.key")) tree_.Put(path, {});
  ExpectComplete();
}

TEST_P(RescuedNode, GetsAFlippedBitOfItsSnapshotCorrected) {
  Bytes snapshot = tree_.At(kMetaPath + intact_.log.snapshot);
  snapshot[100] ^= 4;
  tree_.Put(kMetaPath + intact_.log.snapshot, snapshot);
  ExpectComplete();
}

TEST_P(RescuedNode, GetsItsPeersAndTermBack) {
  const std::string peers = std::string(kMetaPath) + "peers.idx";
  const std::string term = std::string(kMetaPath) + "tav.idx";
  const Bytes original = tree_.At(peers);
  tree_.Put(peers, Bytes(original.size()));
  tree_.Remove(term);
  ExpectComplete();
  const Bytes written = env::ReadWhole(files_, out_->path() + "/" + peers, 100).value();
  EXPECT_THAT(written, testing::UnorderedElementsAreArray(original));
  EXPECT_EQ(LoadLe64(env::ReadWhole(files_, out_->path() + "/" + term, 100).value().data()),
            intact_.log.last_term);
}

TEST_P(RescuedNode, KeepsItsSnapshotButWarnsIfItsLogIsUnreadable) {
  for (const std::string& path : MetaFiles(".blk")) tree_.Put(path, Bytes(100, 0xff));
  ExpectWarning(".blk");
  EXPECT_EQ(WrittenAssignments(), intact_.assignments);
}

TEST_P(RescuedNode, WarnsIfItsLogIsMissing) {
  RemoveAll("_meta_/msgs/");
  ExpectWarning("is missing");
}

TEST_P(RescuedNode, WarnsIfItsLogWasEmptied) {
  RemoveAll("_meta_/commit.idx");
  RemoveAll("_meta_/msgs/1.idx");
  for (const std::string& path : MetaFiles(".blk")) tree_.Put(path, {});
  ExpectWarning("are empty");
}

TEST_P(RescuedNode, WarnsIfItsSnapshotIsNewerThanWhatCanBeRead) {
  tree_.Put(std::string(kMetaPath) + "snapshots/snap.9.99", {});
  ExpectWarning("snap.9.99 is damaged");
  EXPECT_FALSE(files_.Exists(out_->path() + "/" + kMetaPath + "snapshots/snap.9.99"));
}

TEST_P(RescuedNode, WarnsIfSnapshotAndLogAreEmpty) {
  RemoveAll("_meta_/snapshots/");
  for (const std::string& path : MetaFiles(".blk")) tree_.Put(path, {});
  ExpectWarning("does not list the stream");
}

TEST_P(RescuedNode, WarnsIfTheMetadataIsMissing) {
  RemoveAll("_meta_");
  ExpectWarning("(_js_/_meta_) is missing");
}

TEST_P(RescuedNode, WarnsIfAllRaftGroupsAreMissing) {
  RemoveAll("_js_");
  ExpectWarning("(_js_/_meta_) is missing");
}

TEST_P(RescuedNode, PrintsTheWarningAboutMissingMetadataOnce) {
  RemoveAll("/_meta_");
  const std::string text = PrintDetails(Rescue());
  const std::string warning = "The stream seems to belong to a cluster node";
  EXPECT_THAT(text, HasSubstr(warning));
  EXPECT_EQ(text.find(warning), text.rfind(warning)) << text;
}

TEST_P(RescuedNode, WarnsOfAStreamThatTheMetadataDoesNotList) {
  stores::PosixTree disk("fixtures/jetstream/2.10.27/plain/store");
  for (const auto& entry : disk.List().value()) {
    if (entry.path.contains("/WORK/")) tree_.Put(entry.path, disk.Read(entry, 0).value());
  }
  ExpectWarning("This concerns $G/WORK");
}

INSTANTIATE_TEST_SUITE_P(Servers, RescuedNode,
                         testing::Values("2.9.10/cluster-aes", "2.10.27/cluster-plain",
                                         "2.15.1/cluster-aes"));

TEST(MetaOperations, AddAndRemoveStreamsAndConsumers) {
  stores::jetstream::MetaGroup meta;
  const Assignments& assignments = meta.assignments;
  const auto apply = [&](char code, const std::string& json) {
    return stores::jetstream::ApplyMetaOperation(AsBytes(code + json), meta);
  };
  const std::string stream = R"({"client":{"acc":"A","svc":"B"},"stream":{"name":"S"}})";
  const std::string consumer = R"({"client":{"acc":"B"},"stream":"S","name":"C"})";
  EXPECT_TRUE(apply(0, stream) && apply(1, consumer) && apply(11, stream));
  EXPECT_TRUE(assignments.at("B/S").consumers.contains("C"));
  EXPECT_THAT(meta.locked, IsEmpty());
  EXPECT_TRUE(apply(11, R"({"client":{"acc":"B"},"stream":{"name":"S","sealed":true}})"));
  EXPECT_THAT(meta.locked, testing::ElementsAre("B/S"));
  EXPECT_TRUE(apply(3, consumer));
  EXPECT_THAT(assignments.at("B/S").consumers, IsEmpty());
  EXPECT_TRUE(apply(2, stream));
  EXPECT_THAT(assignments, IsEmpty());
  EXPECT_THAT(meta.deleted, testing::ElementsAre("B/S", "B/S/C"));
  EXPECT_FALSE(apply(0, "{"));
  EXPECT_FALSE(apply(99, stream));
}

}  // namespace
}  // namespace atrest::rescue
