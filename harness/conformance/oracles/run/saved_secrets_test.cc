#include "harness/conformance/oracles/run/saved_secrets.h"

#include <gtest/gtest.h>

#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/named_hash.h"
#include "harness/stores/jetstream/raft_group.h"

namespace atrest::runner {
namespace {

constexpr char kSavedToken[] = "Tk9mQz4471LwPe83Rd";
constexpr char kMetaGroupFolder[] = "a/jetstream/$SYS/_js_/_meta_/";

SavedSecrets SecretsWithToken() {
  Redactor secrets;
  secrets.Add(kSavedToken);
  return {secrets, {}};
}

verdict::FileCall LogWriteAt(uint64_t offset, const std::string& data) {
  return {.file = 1, .path = "<scratch>/server.log", .offset = offset, .data = data};
}

std::string HighwayHashOf(const std::string& name, const std::string& bytes) {
  uint8_t checksum[8];
  StoreLe64(checksum, stores::jetstream::NamedHash(name)(AsBytes(bytes)));
  return std::string(AsText(checksum));
}

TEST(SavedSecretsTest, ASecretMayBeSplitOverWritesAndSteps) {
  SavedSecrets secrets = SecretsWithToken();
  const verdict::FileCall other = {.file = 2, .path = "other", .data = "text"};
  EXPECT_EQ(secrets
                .HiddenInCalls({{LogWriteAt(0, "a Tk9"), other, LogWriteAt(5, "mQz4471LwPe8"),
                                 LogWriteAt(17, "3Rd token=Tk9")}})
                .calls,
            (std::vector{LogWriteAt(0, "a ***"), other, LogWriteAt(5, "************"),
                         LogWriteAt(17, "*** token=***")}));
  EXPECT_EQ(secrets.HiddenInCalls({{LogWriteAt(30, "mQz4471LwPe83Rd b")}}).calls,
            std::vector{LogWriteAt(30, "*************** b")});
}

TEST(SavedSecretsTest, ARecordOfARaftLogStaysIntact) {
  const std::string numbers = '\1' + std::string(15, '\0');
  const std::string record = std::string("\x30\0\0\0", 4) + numbers + std::string(2, '\0') +
                             kSavedToken + HighwayHashOf("_meta_-1", numbers + kSavedToken);
  const std::string hidden =
      SecretsWithToken().HiddenInFile(kMetaGroupFolder + std::string("msgs/1.blk"), record);
  stores::MemorySource source(AsBytes(hidden));
  stores::jetstream::BlockWalk walk(source, "_meta_", 1);
  std::optional<stores::FoundMessage> message;
  std::optional<stores::Unread> unread;
  EXPECT_TRUE(walk.Next(message, unread) && message && message->is_right);
  EXPECT_NE(hidden.find(std::string(18, '*')), std::string::npos);
}

TEST(SavedSecretsTest, ACompressedSnapshotStaysIntact) {
  // The term and the index are followed by an empty list of peers, and by an S2 block with the
  // literal `["Tk9","`, a copy of three bytes, and a literal with the rest of the token.
  std::string file = std::string(16, '\1') + std::string("\x08\0\0\0", 4) + std::string(8, '\0');
  file += std::string("\x1c\x1c[\"Tk9\",\"\x0a\x06\0\x40", 14) + "mQz4471LwPe83Rd\"]";
  file += HighwayHashOf("_meta_", file);
  const std::string hidden =
      SecretsWithToken().HiddenInFile(kMetaGroupFolder + std::string("snapshots/snap.1.2"), file);
  const auto snapshot = stores::jetstream::ReadSnapshot("_meta_", AsBytes(hidden))
                            .value_or(stores::jetstream::Snapshot());
  EXPECT_TRUE(snapshot.is_right);
  EXPECT_EQ(snapshot.json, R"(["Tk9","******************"])");
}

}  // namespace
}  // namespace atrest::runner
