// Each test plants a recording and checks what the search makes of it.
#include "harness/conformance/oracles/disk/write_search.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/oracles/disk/random_names.h"

namespace atrest::disktruth {
namespace {

class WriteSearchTest : public testing::Test {
 protected:
  using Call = verdict::FileCall;
  using Texts = std::vector<std::string>;

  WriteSearchTest() {
    secrets_.AddPayload(payload_);
    secrets_.AddKey("key K", key_);
  }

  static Call Write(const std::string& path, uint64_t offset, std::string data, uint64_t file = 1) {
    return {.file = file, .path = path, .offset = offset, .data = std::move(data)};
  }
  static Call Remove(const std::string& path) {
    return {.kind = Call::Kind::kRemove, .file = 1, .path = path};
  }
  static Call Rename(uint64_t file, const std::string& from, const std::string& to,
                     uint64_t other = 0) {
    return {.kind = Call::Kind::kRename, .file = file, .path = from, .to = to, .other = other};
  }

  // Returns the part of each message that says where the secret was written.
  Texts Follow(std::vector<Call> calls, bool is_encrypting = true) {
    Texts places;
    found_ = search_->Follow({std::move(calls)}, secrets_, is_encrypting);
    for (const Finding& finding : found_)
      places.push_back(finding.seen.substr(finding.seen.find(" to ") + 4));
    return places;
  }

  const std::string payload_ = MakeCanary(1);
  const std::string key_ = MakeCanary(2);
  CanaryCheck secrets_;
  std::unique_ptr<WriteSearch> search_ = std::make_unique<WriteSearch>("server.log");
  Findings found_;
};

TEST_F(WriteSearchTest, AFileThatIsRemovedWithinAStepIsReported) {
  Follow({Write("foo/spool", 0, "header " + payload_), Remove("foo/spool")});
  ASSERT_EQ(found_.size(), 1U);
  EXPECT_EQ(Describe(found_[0]),
            "canary (D-01): expected no payload published under encryption in any file, seen a "
            "payload of 24 bytes, as it is: it was written in plaintext to foo/spool, which was "
            "later removed");
  EXPECT_EQ(found_[0].level, verdict::Level::kMust);
  EXPECT_EQ(found_[0].reported_as, verdict::Check::kRecordedWrites);
}

TEST_F(WriteSearchTest, EveryWayToDestroyBytesIsNoticed) {
  EXPECT_EQ(Follow({Write("a", 100, payload_, 1),
                    Write("a", 110, "x", 1),
                    Write("b", 0, payload_, 2),
                    {.kind = Call::Kind::kTruncate, .file = 2, .offset = 5},
                    Write("c", 0, payload_, 3),
                    Rename(4, "c.new", "c", 3)}),
            (Texts{"a, which was later overwritten", "b, which was later truncated",
                   "c, which was later replaced"}));
}

TEST_F(WriteSearchTest, FilesThatTheDiskOracleCannotSeeAreSearchedAtOnce) {
  Call unnamed = Write("#123456", 0, payload_, 2);
  unnamed.is_unlinked = true;
  EXPECT_EQ(Follow({Write("/srv/debug.log", 0, key_), unnamed, Write("d/f", 0, payload_, 3),
                    Rename(4, "d", "<tmp>/d")}),
            (Texts{"/srv/debug.log, which ended up outside the store",
                   "#*, which had no name at the time", "d/f, which ended up outside the store"}));
  EXPECT_EQ(found_.at(0).requirement, "H-key-on-disk");
}

TEST_F(WriteSearchTest, ASecretIsFoundAcrossWritesInAnyOrderAndAcrossSteps) {
  std::vector<Call> backwards;
  for (size_t at = payload_.size(); at-- > 0;)
    backwards.push_back(Write("a", (uint64_t{1} << 40) + at, payload_.substr(at, 1)));
  backwards.push_back(Remove("a"));
  EXPECT_EQ(Follow(backwards).size(), 1U);

  EXPECT_EQ(
      Follow({Write("/b", 0, payload_.substr(0, 8), 2), Write("/b", 16, payload_.substr(16), 2)}),
      Texts());
  EXPECT_EQ(Follow({Write("/b", 8, payload_.substr(8, 8), 2)}).size(), 1U);
}

TEST_F(WriteSearchTest, WhatIsAllowedOrDidNotHappenIsNotReported) {
  Call failed = Write("/failed", 0, payload_, 2);
  failed.error = 28;
  EXPECT_EQ(Follow({Write("/off", 0, payload_ + key_)}, false), Texts());
  EXPECT_EQ(Follow({Remove("/off"), failed, Write("<scratch>/a/server.log", 0, payload_, 3),
                    Write("/one", 0, payload_.substr(0, 12), 4),
                    Write("/two", 12, payload_.substr(12), 5)}),
            Texts());
}

TEST_F(WriteSearchTest, WhatTheDiskOracleHasReportedIsNotRepeated) {
  EXPECT_EQ(Follow({Write("foo/msgs.1.dat", 0, payload_ + key_)}), Texts());
  Findings on_disk;
  CompressedParts streams;
  secrets_.Search({"foo/msgs.1.dat"}, AsBytes(payload_), 0, streams, on_disk);
  search_->Exclude(on_disk);
  ASSERT_EQ(Follow({Remove("foo/msgs.1.dat")}).size(), 1U);
  EXPECT_EQ(found_[0].requirement, "H-key-on-disk");
}

TEST_F(WriteSearchTest, ASecretInANameIsReportedWithoutTheName) {
  EXPECT_EQ(Follow({{.kind = Call::Kind::kCreate, .file = 1, .path = "<tmp>/" + key_}}),
            Texts{"a directory entry"});
}

TEST_F(WriteSearchTest, TheBoundOnMemoryLosesNoSecret) {
  search_ = std::make_unique<WriteSearch>("", 4096);
  const std::string filler(5000, '.');
  EXPECT_EQ(Follow({Write("a", 0, payload_ + filler + key_.substr(0, 12)),
                    Write("a", 24 + 5000 + 12, key_.substr(12)), Remove("a")}),
            (Texts{"a", "a, which was later removed"}));
}

TEST_F(WriteSearchTest, RandomNamesAreMasked) {
  const std::string path = "<tmp>/tmpabcdefgh/spool-qwerty.tmp";
  EXPECT_EQ(
      Follow(
          {{.kind = Call::Kind::kMakeDirectory, .path = "<tmp>/tmpabcdefgh", .is_temporary = true},
           {.kind = Call::Kind::kCreate, .file = 1, .path = path, .is_temporary = true},
           Write(path, 0, payload_),
           Remove(path)}),
      Texts{"<tmp>/*/spool-*.tmp, which was later removed"});
  EXPECT_EQ(MaskTemporaryName("tmp.Xk3jW0aPq1"), "tmp.*");
  EXPECT_EQ(MaskTemporaryName(".stage-1234"), ".stage-*");
  EXPECT_EQ(MaskRandomParts("snapshot3141592", false), "*");
  EXPECT_EQ(MaskRandomParts("S-R3F-gsJEuFEP", false), "S-R3F-*");
  EXPECT_EQ(MaskRandomParts("msgs.12.dat", false), "msgs.12.dat");
  EXPECT_EQ(MaskRandomParts("dump.12.dat", true), "dump.*.dat");
}

}  // namespace
}  // namespace atrest::disktruth
