// What reseal decides about stores that real servers wrote: which it refuses, which streams it
// rewrites, and when the copy counts as complete.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <memory>
#include <string>

#include "harness/stores/jetstream/testing/golden_jetstream.h"
#include "harness/tools/reseal/reseal_report.h"
#include "reference/env/posix_env.h"
#include "reference/env/temporary_directory.h"

namespace atrest::reseal {
namespace {

using stores::jetstream::KeyOf;
using testing::Contains;
using testing::HasSubstr;
using testing::Not;

class JetstreamResealTest : public testing::Test {
 protected:
  void Load(const std::string& store) {
    tree_ = {};
    keys_ = stores::jetstream::KeysOf(store);
    stores::PosixTree disk(stores::jetstream::kGolden + store + "/store");
    const auto entries = disk.List().value();
    for (const stores::TreeEntry& entry : entries) {
      if (entry.kind == stores::TreeEntry::Kind::kStored)
        tree_.Put(entry.path, disk.Read(entry, 0).value());
    }
  }

  Result<Summary> RunReseal() {
    out_.reset();
    out_ = rescue::OutFolder::Make(files_, folder_.path() + "/new").value();
    Request request{{tree_, tree_.List().value(), "", keys_}};
    request.key = new_key_;
    request.is_jetstream = true;
    request.question = question_;
    return Reseal(request, {files_, clock_, entropy_}, *out_);
  }

  Summary Complete() {
    const auto summary = RunReseal();
    if (!summary.ok()) {
      ADD_FAILURE() << summary.status().message();
      return {};
    }
    EXPECT_TRUE(summary.value().is_complete()) << summary.value().judgement.Text();
    return summary.value();
  }

  bool IsWritten(const std::string& path) { return files_.Exists(out_->path() + "/" + path); }
  static auto SaysRewritten() { return Contains(HasSubstr("written to new blocks")); }

  const std::string orders_ = "jetstream/$G/streams/ORDERS/";
  env::TemporaryDirectory folder_;
  env::PosixFileSystem files_;
  env::SystemClock clock_;
  env::SystemEntropy entropy_;
  stores::MemoryTree tree_;
  stores::NamedKeys keys_;
  std::optional<stores::NamedKey> new_key_ = KeyOf("the new key");
  analysis::Question question_;
  std::unique_ptr<rescue::OutFolder> out_;
};

TEST_F(JetstreamResealTest, CopiesTheFilesOfAStoreThatWasShutDownCleanly) {
  Load("2.15.1/s2-aes");
  EXPECT_THAT(Complete().notes, Not(SaysRewritten()));
  EXPECT_TRUE(IsWritten("jetstream/$G/streams/CMP/msgs/5.blk"));
}

TEST_F(JetstreamResealTest, GivesAnIndexToEveryEncryptedStream) {
  for (const char* const store : {"2.9.10/aes", "2.10.27/aes"}) {
    Load(store);
    if (std::string(store).starts_with("2.10")) tree_.Remove(orders_ + "msgs/index.db");
    EXPECT_EQ(Complete().messages.at("$G/ORDERS"), 10) << store;
    EXPECT_TRUE(IsWritten(orders_ + "msgs/index.db")) << store;
  }
}

TEST_F(JetstreamResealTest, RewritesAnIndexThatTheNamedReleaseCannotRead) {
  Load("2.15.1/aes");
  question_.releases = analysis::ParseReleases("2.10.29").value();
  const Summary summary = Complete();
  EXPECT_THAT(summary.notes, SaysRewritten());
  EXPECT_EQ(summary.messages.at("$G/ORDERS"), 10);
}

TEST_F(JetstreamResealTest, LeavesNoEmptyBlockForAReleaseThatWouldAppendPlaintext) {
  Load("2.10.27/aes");
  tree_.Put(orders_ + "msgs/1.blk", {});
  for (const stores::TreeEntry& entry : tree_.List().value()) {
    if (entry.path.starts_with(orders_ + "obs/") || entry.path == orders_ + "msgs/index.db")
      tree_.Remove(entry.path);
  }
  EXPECT_EQ(Complete().messages.at("$G/ORDERS"), 0);
  EXPECT_GT(std::filesystem::file_size(out_->path() + "/" + orders_ + "msgs/1.blk"), 0U);
}

TEST_F(JetstreamResealTest, RepairsWhatOnlyAServerWouldDestroy) {
  Load("2.15.1/aes");
  tree_.Put(orders_ + "msgs/2.blk", {});
  const Summary summary = Complete();
  EXPECT_NE(summary.judgement.input->answer(), analysis::Answer::kSafe);
  EXPECT_FALSE(IsWritten(orders_ + "msgs/2.blk"));
}

TEST_F(JetstreamResealTest, IsNotStoppedByLeftovers) {
  Load("2.15.1/aes");
  tree_.Put(orders_ + "msgs/7.key", tree_.At(orders_ + "msgs/1.key"));
  tree_.Put(orders_ + "batches/1Fnvk8Zh/meta.key", tree_.At(orders_ + "meta.key"));
  tree_.Put("jetstream/$G/streams/.OLD/msgs/1.blk", tree_.At(orders_ + "msgs/1.blk"));
  tree_.Put("jwt/ACCOUNT.jwt", ToBytes("a token"));
  EXPECT_EQ(Complete().messages.size(), 2);
  EXPECT_FALSE(IsWritten(orders_ + "msgs/7.key"));
  EXPECT_TRUE(IsWritten("jwt/ACCOUNT.jwt"));
}

TEST_F(JetstreamResealTest, IsNotCompleteWithoutAFileThatItDoesNotKnow) {
  Load("2.15.1/plain");
  tree_.Put(orders_ + "msgs/1.blk.saved", tree_.At(orders_ + "msgs/1.blk"));
  const Summary summary = RunReseal().value();
  EXPECT_FALSE(summary.is_complete());
  EXPECT_THAT(summary.to_check, Contains(HasSubstr("1.blk.saved was not copied")));
  EXPECT_FALSE(IsWritten(orders_ + "msgs/1.blk.saved"));
}

TEST_F(JetstreamResealTest, RefusesAStoreThatHasLostData) {
  for (const char* const file : {"msgs/1.blk", "msgs/1.key", "meta.key", "meta.inf",
                                 "obs/PEND/o.dat", "obs/PEND/meta.inf"}) {
    Load("2.15.1/aes");
    Bytes bytes = tree_.At(orders_ + file);
    bytes.resize(bytes.size() / 2);
    tree_.Put(orders_ + file, bytes);
    const Status refusal = RunReseal().status();
    EXPECT_EQ(refusal.code(), Code::kCorrupt) << file;
    EXPECT_THAT(refusal.message(), HasSubstr("atrest rescue")) << file;
  }
}

TEST_F(JetstreamResealTest, NeedsEveryKeyOfAnUnfinishedRotation) {
  Load("2.15.1/rotated");
  EXPECT_EQ(RunReseal().status().code(), Code::kInvalid);
  keys_.push_back(KeyOf(stores::jetstream::kFirstKey));
  new_key_.reset();
  EXPECT_EQ(Complete().opened_by.size(), 2);
  EXPECT_FALSE(IsWritten(orders_ + "obs/PEND/meta.key"));
}

TEST_F(JetstreamResealTest, IsNotCompleteIfTheNamedReleaseWouldLoseTheCopy) {
  Load("2.15.1/features-aes");
  question_.releases = analysis::ParseReleases("2.11.17").value();
  const Summary summary = RunReseal().value();
  EXPECT_FALSE(summary.is_complete());
  EXPECT_THAT(summary.judgement.Text(), HasSubstr("offline"));
}

}  // namespace
}  // namespace atrest::reseal
