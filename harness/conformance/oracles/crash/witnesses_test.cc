#include "harness/conformance/oracles/crash/witnesses.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/crash/ledger.h"

namespace atrest::crash {
namespace {

// The server has served the messages 1 and 2 from two blocks, and message 2 to the consumer C.
class CrashWitnessesTest : public testing::Test {
 protected:
  CrashWitnessesTest() {
    wanted_["A/S"] = {
        .account = "A", .name = "S", .messages = {{1, 101}, {2, 102}}, .consumers = {{"C", {1}}}};
    File("msgs/1.blk") = "first block";
    File("msgs/1.key") = "first key";
    File("msgs/2.blk") = "second block";
    File("obs/C/o.dat") = "position";
    Serve({1, 2});
  }

  std::string& File(const std::string& path) {
    return state_.files["jetstream/A/streams/S/" + path];
  }

  void Serve(const std::vector<uint64_t>& sequences) {
    Recovery recovery;
    for (const uint64_t one : sequences) recovery.first["A/S"].messages[one] = {100 + one};
    recovery.fetched["A/S"]["C"].messages[2] = {102};
    witnesses_.Add(state_, recovery, wanted_);
  }

  OwedStream Proven() const { return witnesses_.HeldIn(state_, wanted_)["A/S"]; }

  Owed wanted_;
  Image state_;
  Witnesses witnesses_;
};

TEST_F(CrashWitnessesTest, AppendsAndOtherFilesChangeNothing) {
  File("msgs/1.blk") += " and a torn record";
  File("msgs/2.key") = "a key beside plaintext";
  File("msgs/3.blk") = "";
  File("meta.inf") = "garbage";
  EXPECT_EQ(Proven().messages, wanted_["A/S"].messages);
}

TEST_F(CrashWitnessesTest, AnotherKeyOrAShorterBlockProvesNothing) {
  File("msgs/1.key") = "another key";
  EXPECT_TRUE(Proven().messages.empty());
  File("msgs/1.key") = "first key";
  File("msgs/2.blk") = "second";
  EXPECT_TRUE(Proven().messages.empty());
}

TEST_F(CrashWitnessesTest, TheBlocksMayComeFromDifferentWitnesses) {
  File("msgs/1.blk") = "first block, converted";
  File("msgs/1.key") = "new key";
  File("msgs/2.blk") = "converted second block";
  Serve({1, 2});
  File("msgs/2.blk") = "second block";
  EXPECT_EQ(Proven().messages.size(), 2u);
}

TEST_F(CrashWitnessesTest, AMessageIsNotInABlockWithoutWhichItWasServed) {
  File("msgs/1.blk") = "";
  Serve({2});
  File("msgs/1.blk") = "garbage";
  EXPECT_EQ(Proven().messages.size(), 1u);
  EXPECT_TRUE(Proven().messages.contains(2));
}

TEST_F(CrashWitnessesTest, WhatAMirrorMayHaveCopiedAgainProvesNothing) {
  wanted_["A/O"] = {.account = "A", .name = "O"};
  wanted_["A/S"].messages = {{3, 103}, {4, 104}};
  Recovery recovery;
  recovery.readings["A/S"] = {{.works_alone = true}};
  recovery.first["A/S"].messages = {{3, {103}}, {4, {104}}};
  recovery.first["A/O"].digests = {104};
  witnesses_.Add(state_, recovery, wanted_);
  EXPECT_TRUE(Proven().messages.contains(3));
  EXPECT_FALSE(Proven().messages.contains(4));
}

TEST_F(CrashWitnessesTest, AConsumerNeedsAllItsFilesAndOwesOnlyWhatItKnew) {
  EXPECT_EQ(Proven().consumers.at("C"), std::set<uint64_t>{1});
  wanted_["A/S"].consumers["C"] = {1, 2};
  EXPECT_TRUE(Proven().consumers.at("C").empty());
  File("obs/C/meta.key") = "a new key";
  EXPECT_TRUE(Proven().consumers.empty());
}

TEST(CrashPromiseTest, OnlyAnOptionThatMaySwitchSyncsOffEndsThePromise) {
  const auto promises = [](const std::string& option) {
    scenario::Settings settings;
    settings.arguments = {option};
    return SyncsBeforeAcks({}, settings);
  };
  EXPECT_TRUE(promises("--file_sync=true"));
  EXPECT_TRUE(promises("--file_auto_sync=1s"));
  EXPECT_FALSE(promises("--file_sync=false"));
  EXPECT_FALSE(promises("--nosync"));
}

}  // namespace
}  // namespace atrest::crash
