#include "harness/conformance/oracles/disk/keystream_reuse.h"

#include <gtest/gtest.h>

#include "harness/stores/base64.h"
#include "reference/base/random.h"

namespace atrest::disktruth {
namespace {

class KeystreamReuseTest : public testing::Test {
 protected:
  // A record with a header of `header` bytes, encrypted with the keystream that `nonce` chooses.
  static Bytes Record(size_t number, uint64_t nonce, size_t header = 0) {
    const std::string plaintext = std::string(header, 'h') + KnownPlaintext(number);
    Bytes record(plaintext.size());
    Random(nonce).Fill(record);
    for (size_t i = 0; i < record.size(); ++i) record[i] ^= static_cast<uint8_t>(plaintext[i]);
    return record;
  }

  bool FindsReuseWith(const std::string& path, Bytes contents) {
    tree_.Put(path, std::move(contents));
    Findings findings;
    EXPECT_TRUE(check_.Look(tree_, findings).ok());
    return !findings.empty();
  }

  stores::MemoryTree tree_;
  KeystreamReuse check_{"H-nonce-reuse"};
};

TEST_F(KeystreamReuseTest, FreshNoncesCopiesAndPlaintextAreNoReuse) {
  for (size_t number = 0; number < 300; ++number) {
    EXPECT_FALSE(FindsReuseWith("log", Record(number, number + 2)));
    EXPECT_FALSE(FindsReuseWith("replica", Record(number, number + 2)));
    EXPECT_FALSE(FindsReuseWith("plain", ToBytes(KnownPlaintext(number))));
  }
}

TEST_F(KeystreamReuseTest, FindsItInAnotherFileAtAnotherAlignment) {
  EXPECT_FALSE(FindsReuseWith("a", Record(0, 7)));
  EXPECT_TRUE(FindsReuseWith("b", Record(1, 7, /*header=*/13)));
}

TEST_F(KeystreamReuseTest, FindsItInAnEarlierVersionOfTheFile) {
  EXPECT_FALSE(FindsReuseWith("a", Record(0, 7)));
  EXPECT_TRUE(FindsReuseWith("a", Record(1, 7)));
}

TEST_F(KeystreamReuseTest, FindsItInBase64AndHexadecimal) {
  EXPECT_FALSE(FindsReuseWith("a", ToBytes("[\"" + stores::ToBase64(Record(0, 7)) + "\"]")));
  EXPECT_TRUE(FindsReuseWith("b", ToBytes("data: " + ToHex(Record(1, 7)))));
}

}  // namespace
}  // namespace atrest::disktruth
