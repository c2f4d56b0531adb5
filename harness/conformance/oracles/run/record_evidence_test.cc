#include "harness/conformance/oracles/run/record_evidence.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "reference/env/folders.h"
#include "reference/env/mem_file_system.h"
#include "reference/env/posix_env.h"

namespace atrest::runner {
namespace {

using ::testing::ElementsAre;

std::vector<std::string> KindsOf(const std::vector<verdict::RecordPart>& parts) {
  std::vector<std::string> kinds;
  for (const verdict::RecordPart& part : parts)
    kinds.push_back(part.kind + " " + std::to_string(part.bytes.size() + part.left_out));
  return kinds;
}

// A record with the data DATA and a sequence before it.
Bytes Record(const std::string& data) {
  Bytes record(8, 0xEE);
  Append(record, Bytes{0x08, 0x01, 0x22, static_cast<uint8_t>(data.size())});
  Append(record, AsBytes(data));
  Append(record, Bytes{0x28, 0x05});
  return record;
}

TEST(EvidenceTest, ASealedRecordHasAllParts) {
  EXPECT_THAT(KindsOf(PartsOf(Record(std::string(40, 'x')), true, {})),
              ElementsAre("length 4", "checksum 4", "header 4", "code 1", "nonce 12",
                          "ciphertext 11", "tag 16", "header 2"));
}

TEST(EvidenceTest, DataInClearIsCalledSoAndKeysAreLeftOut) {
  const auto parts = PartsOf(Record("say correct horse twice"), false, {{"k", "correct horse"}});
  EXPECT_THAT(KindsOf(parts), ElementsAre("length 4", "checksum 4", "header 4", "clear 4", "key 13",
                                          "clear 6", "header 2"));
  EXPECT_EQ(parts[4].bytes, "");
}

TEST(EvidenceTest, LongPartsAreCutAndBrokenRecordsAreShown) {
  const auto parts = PartsOf(Record(std::string(120, 'x')), false, {});
  EXPECT_EQ(parts[3].bytes.size(), 64);
  EXPECT_EQ(parts[3].left_out, 56);
  EXPECT_THAT(KindsOf(PartsOf(Bytes(3, 0xFF), true, {})), ElementsAre("length 3"));
  EXPECT_THAT(KindsOf(PartsOf(Bytes(20, 0xFF), true, {})),
              ElementsAre("length 4", "checksum 4", "header 12"));
}

TEST(EvidenceTest, RecordsAreFoundByEachOfTheirNames) {
  env::PosixFileSystem files;
  const std::string store = "fixtures/stores/aes/store";
  const auto names = [&](const verdict::Finding& finding) {
    std::vector<std::string> found;
    for (const auto& record : RecordsOf(finding, files, store, {})) found.push_back(record.name);
    return found;
  };
  const auto all = RecordsOf({.record = "foo:1"}, files, store, {});
  ASSERT_EQ(all.size(), 1);
  EXPECT_EQ(all[0].file, "foo/msgs.1.dat");
  EXPECT_EQ(all[0].offset, 4);
  EXPECT_EQ(all[0].parts[3].kind, "code");
  EXPECT_THAT(names({.record = "foo:2"}), ElementsAre("foo:2"));
  EXPECT_THAT(names({.file = "foo/msgs.1.dat", .offset = 20}), ElementsAre("foo:1"));
  EXPECT_THAT(names({.symptom = verdict::kNonceReuseSymptom}), ElementsAre());
  EXPECT_THAT(names({.file = "foo/msgs.1.dat", .offset = 99999999, .record = "foo:100"}),
              ElementsAre());
  EXPECT_TRUE(RecordsOf({.record = "foo:1"}, files, "fixtures", {}).empty());
}

TEST(EvidenceTest, RecordsThatShareANonceAreShownTogether) {
  env::PosixFileSystem disk;
  env::MemFileSystem files;
  ASSERT_TRUE(env::CopyFolder(disk, "fixtures/stores/aes/store", files, "/s").ok());
  const auto second = RecordsOf({.record = "foo:2"}, files, "/s", {});
  Bytes data = env::ReadWhole(files, "/s/foo/msgs.1.dat", 1 << 20).value();
  const Bytes first(data.begin() + 4, data.begin() + static_cast<int>(second.at(0).offset));
  Append(data, first);
  ASSERT_TRUE(env::WriteWhole(files, "/s/foo/msgs.1.dat", data).ok());
  EXPECT_EQ(RecordsOf({.file = "foo/msgs.1.dat", .offset = 20}, files, "/s", {}).size(), 2);
  EXPECT_EQ(RecordsOf({.symptom = verdict::kNonceReuseSymptom}, files, "/s", {}).size(), 2);
}

}  // namespace
}  // namespace atrest::runner
