#include "harness/conformance/runner/record_evidence.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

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
  const auto names = [&](const std::string& message) {
    std::vector<std::string> found;
    for (const auto& record : RecordsNamedIn(message, files, store, {}))
      found.push_back(record.name);
    return found;
  };
  const auto all = RecordsNamedIn("foo:1", files, store, {});
  ASSERT_EQ(all.size(), 1);
  EXPECT_EQ(all[0].file, "foo/msgs.1.dat");
  EXPECT_EQ(all[0].offset, 4);
  EXPECT_EQ(all[0].parts[3].kind, "code");
  EXPECT_THAT(names("foo:1 was published, but foo:2 not"), ElementsAre("foo:1", "foo:2"));
  EXPECT_THAT(names("records (D-01) foo/msgs.1.dat at 20: expected a, seen b"),
              ElementsAre("foo:1"));
  EXPECT_THAT(names("channel foo, nonce " + ToHex(AsBytes(all[0].parts[4].bytes))),
              ElementsAre("foo:1"));
  EXPECT_THAT(names("foo:100, xfoo:1, foo/msgs.1.dat at 99999999"), ElementsAre());
  EXPECT_TRUE(RecordsNamedIn("foo:1", files, "fixtures", {}).empty());
}

}  // namespace
}  // namespace atrest::runner
