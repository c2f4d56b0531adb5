#include "harness/conformance/oracles/peer/result_facts.h"

#include <gtest/gtest.h>

#include <string>

#include "reference/env/mem_file_system.h"

namespace atrest::compare {
namespace {

constexpr char kSentPayload[] = "a payload worth hiding";

class ResultFactsTest : public testing::Test {
 protected:
  void StartAndPublish(bool has_key) {
    scenario::Start start;
    if (has_key) start.settings.key_option = "K";
    facts_.Follow(start);
    facts_.Follow(scenario::Publish{"a", {kSentPayload, "another"}});
  }
  Facts Delivered(const std::string& payload) const {
    return facts_.Of({verdict::Read{{{1, payload, "a"}}, ""}, {}});
  }
  Facts Refused(const std::string& error) const {
    return facts_.Of({verdict::Answered{error}, {{"ERR", error}}});
  }
  Facts Stored(const std::string& bytes) const {
    env::MemFileSystem files;
    EXPECT_TRUE(files.MakeDirectories("/store").ok());
    EXPECT_TRUE(env::WriteWhole(files, "/store/file", AsBytes(bytes)).ok());
    return facts_.OnDisk(files, "/store").value();
  }

  ResultFacts facts_{/*is_jetstream=*/true};
};

TEST_F(ResultFactsTest, PayloadsAreComparedButCiphertextIsNot) {
  StartAndPublish(true);
  EXPECT_TRUE(FirstMismatch(Delivered(kSentPayload), Delivered("another")));
  EXPECT_TRUE(FirstMismatch(Delivered(kSentPayload), Delivered("\x81\x17")));
  EXPECT_FALSE(FirstMismatch(Delivered("\x93\x02\x55"), Delivered("\x81\x17")));
}

TEST_F(ResultFactsTest, TheCodeOfAnErrorIsComparedButItsWordingIsNot) {
  EXPECT_FALSE(FirstMismatch(Refused("no stream (10059)"), Refused("stream not found (10059)")));
  EXPECT_TRUE(FirstMismatch(Refused("not found (10059)"), Refused("not found (10014)")));
  EXPECT_TRUE(FirstMismatch(Refused("not found"), Refused("")));
}

TEST_F(ResultFactsTest, FilesDifferOnlyByPlaintextThatWasStoredUnderAKey) {
  StartAndPublish(true);
  EXPECT_FALSE(FirstMismatch(Stored("some ciphertext"), Stored("other")));
  EXPECT_TRUE(FirstMismatch(Stored("some ciphertext"), Stored(kSentPayload)));
  StartAndPublish(false);
  StartAndPublish(true);
  EXPECT_FALSE(FirstMismatch(Stored("some ciphertext"), Stored(kSentPayload)));
}

}  // namespace
}  // namespace atrest::compare
