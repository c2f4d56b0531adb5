// The messages out of a golden JetStream store.
#include "harness/tools/export/export.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

#include "harness/stores/formats/store_formats.h"
#include "harness/stores/jetstream/store_tree.h"
#include "harness/tools/analysis/jetstream/analyze.h"
#include "harness/tools/export/jetstream/merged_replicas.h"
#include "reference/env/posix_env.h"

namespace atrest::exporting {
namespace {

using testing::ElementsAre;

class Kept : public Sink {
 public:
  Status Write(const ExportedMessage& message) override {
    sequences.push_back(message.sequence);
    payloads.emplace_back(AsText(message.payload));
    if (!message.header.empty()) ++with_header;
    return Status();
  }
  Status Write(const Unreadable& unreadable) override {
    errors.push_back(unreadable.why);
    return Status();
  }
  Status Finish() override {
    is_finished = true;
    return Status();
  }

  std::vector<uint64_t> sequences;
  std::vector<std::string> payloads;
  std::vector<std::string> errors;
  size_t with_header = 0;
  bool is_finished = false;
};

class FoundExportTest : public testing::Test {
 protected:
  // Of a golden store that was written with "golden-key-1".
  ExportSummary Export(const std::string& store, const std::string& key,
                       ExportOptions options = {}) {
    env::PosixFileSystem files;
    stores::OpenOptions open{files};
    if (!key.empty()) open.keys = {{"the key", stores::Secret(AsBytes(key)), true}};
    const std::string address = "fixtures/jetstream/" + store + "/store";
    ProofLedger ledger;
    analysis::jetstream::Request request;
    request.observe = [&](const auto&... stream) { ledger.Observe(stream...); };
    stores::jetstream::StoreTree tree(address);
    EXPECT_TRUE(Analyze({tree, tree.List().value(), address, open.keys}, request).ok());
    options.proof_of = [&](const auto& message) { return ledger.Of(message); };
    const auto opened = WithMergedReplicas(stores::OpenStore({address}, open).value(), address,
                                           open, {}, {}, ledger)
                            .value();
    streams_ = ChannelNames(*opened).value();
    ExportSummary summary = exporting::Export(*opened, options, kept_).value();
    const auto streams = opened->ListStreams().value();
    EXPECT_TRUE(ledger.CheckCount(streams, options.channels, summary.records.read).ok());
    is_all_of_store_ = ledger.CheckCount(streams, {}, summary.records.read).ok();
    return summary;
  }

  Kept kept_;
  bool is_all_of_store_ = false;
  std::vector<std::string> streams_;
};

TEST_F(FoundExportTest, LiveMessagesOfTheStreamsThatAreWanted) {
  ExportOptions options;
  options.channels = {"$G/ORDERS"};
  const ExportSummary summary = Export("2.10.27/plain", "", options);
  EXPECT_THAT(streams_, ElementsAre("$G/ORDERS", "$G/WORK"));
  EXPECT_THAT(kept_.sequences, ElementsAre(1, 2, 3, 5, 6, 8, 9, 10, 11, 12));
  EXPECT_EQ(kept_.payloads[0], "canary-plain-1");
  EXPECT_EQ(kept_.with_header, 3U);
  EXPECT_TRUE(kept_.is_finished);
  EXPECT_EQ(summary.channels, 1U);
  EXPECT_EQ(summary.written, 10U);
}

TEST_F(FoundExportTest, TheCountOfTheAnalysisShowsRecordsThatWereNotRead) {
  ExportOptions options;
  Export("2.10.27/plain", "", options);
  EXPECT_TRUE(is_all_of_store_);
  options.channels = {"$G/ORDERS"};
  Export("2.10.27/plain", "", options);
  EXPECT_FALSE(is_all_of_store_);
}

TEST_F(FoundExportTest, EncryptedAndCompressed) {
  const ExportSummary summary = Export("2.15.1/s2-aes", "golden-key-1");
  EXPECT_THAT(kept_.sequences, ElementsAre(3, 7, 8, 9, 11, 12));
  EXPECT_THAT(kept_.errors, testing::IsEmpty());
  EXPECT_EQ(summary.opened_by.at("the key"), 6U);
}

TEST_F(FoundExportTest, ReplicasOfAStreamAreOneStream) {
  ExportSummary summary = Export("2.15.1/cluster-aes", "golden-key-1");
  EXPECT_THAT(kept_.sequences, ElementsAre(1, 2, 4, 5, 6, 7, 8, 9, 10, 11));
  EXPECT_EQ(summary.channels, 1U);
  EXPECT_EQ(streams_[0], "$G/CANARYSTREAM");
  // The one of a node can be asked for by its folder.
  kept_ = Kept();
  ExportOptions options;
  options.channels = {streams_[2]};
  summary = Export("2.15.1/cluster-aes", "golden-key-1", options);
  EXPECT_EQ(options.channels[0], "n2/jetstream/$G/streams/CANARYSTREAM");
  EXPECT_EQ(summary.written, 10U);
}

TEST_F(FoundExportTest, AnEmptyStreamCanBeRequested) {
  std::string scratch = testing::TempDir() + "atrest-export-XXXXXX";
  ASSERT_NE(::mkdtemp(scratch.data()), nullptr);
  env::PosixFileSystem files;
  ASSERT_TRUE(files.MakeDirectories(scratch + "/A/streams/EMPTY/msgs").ok());
  ASSERT_TRUE(env::WriteWhole(files, scratch + "/A/streams/EMPTY/msgs/1.blk", {}).ok());
  const auto store = stores::OpenStore({scratch}, {files}).value();
  EXPECT_THAT(ChannelNames(*store).value(), ElementsAre("A/EMPTY"));
  const ExportSummary summary = exporting::Export(*store, {{"A/EMPTY"}}, kept_).value();
  EXPECT_EQ(summary.channels, 1U);
  EXPECT_EQ(summary.written + summary.damaged, 0U);
  EXPECT_TRUE(files.RemoveAll(scratch).ok());
}

TEST_F(FoundExportTest, WhatNoKeyOpensIsALine) {
  const ExportSummary summary = Export("2.10.27/aes", "another");
  EXPECT_EQ(summary.written, 0U);
  EXPECT_EQ(summary.locked_files, 2U);
  EXPECT_EQ(summary.damaged, 0U);
  ASSERT_EQ(kept_.errors.size(), 2U);
  EXPECT_THAT(kept_.errors[0], testing::HasSubstr("no given key decrypts 1.key"));
}

}  // namespace
}  // namespace atrest::exporting
