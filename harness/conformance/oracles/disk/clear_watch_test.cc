#include "harness/conformance/oracles/disk/clear_watch.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/conformance/oracles/disk/testing/doctored_store.h"
#include "harness/conformance/oracles/disk/unescape.h"
#include "harness/stores/base64.h"

namespace atrest::disktruth {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr char kKeyText[] = "a key of the watch, 17";

class ClearWatchTest : public testing::Test {
 protected:
  ClearWatchTest() { Encrypt(true); }

  void Encrypt(bool on) {
    Mode mode;
    mode.encrypt = on;
    watch_.Start(mode);
  }

  std::vector<std::string> Look() {
    std::vector<std::string> lines;
    for (const Finding& finding : watch_.Look(tree_, "").value()) {
      lines.push_back(finding.requirement + " " + finding.file + " " +
                      std::to_string(finding.offset) + ": " + finding.seen);
    }
    return lines;
  }
  void Write(const std::string& text) { tree_.Put("all", ToBytes(text)); }

  ClearWatch watch_{{{"K", kKeyText}, {"word", "onelongwordofakey"}}};
  stores::MemoryTree tree_;
};

TEST_F(ClearWatchTest, PayloadsAndKeysInAFormatOfTheirOwn) {
  watch_.Publish("a text that is sealed");
  Write("{}");
  EXPECT_THAT(Look(), IsEmpty());
  Write("[\"a text that is sealed\"]");
  EXPECT_THAT(Look(), ElementsAre("D-01 all 2: a payload of 21 bytes, as it is"));
  Write("[1,\"a text that is sealed\",\"" + std::string(kKeyText) + "\"]");
  EXPECT_THAT(Look(), ElementsAre("H-key-on-disk all 28: key K, as it is"));
}

TEST_F(ClearWatchTest, AKeyMayBeAWord) {
  Write("key=onelongwordofakey");
  EXPECT_THAT(Look(), ElementsAre("H-key-on-disk all 4: key word, as it is"));
}

TEST_F(ClearWatchTest, EscapedByAnyWriter) {
  const std::string payload = "say \"caf\xC3\xA9\" & \xF0\x9F\x98\x80\n\ttwice/";
  watch_.Publish(payload);
  const std::vector<std::string> writers = {
      R"(say \"caf\u00e9\" & \ud83d\ude00\n\ttwice\/)",
      R"(say \u0022caf\u00E9\u0022 \u0026 \uD83D\uDE00\u000A\u0009twice/)",
      R"(say \"caf\xc3\xa9\" & \xf0\x9f\x98\x80\n\ttwice/)",
      R"(say \"caf\303\251\" & \360\237\230\200\012\011twice/)",
      R"(say \"caf\u00c3\u00a9\" & \u00f0\u009f\u0098\u0080\n\ttwice/)",
      "say%20%22caf%C3%A9%22%20%26%20%f0%9f%98%80%0a%09twice%2F",
      "say &quot;caf&#233;&quot; &amp; &#x1F600;&#10;&#9;twice/",
  };
  for (const std::string& text : writers) {
    tree_ = {};
    tree_.Put(text.substr(0, 12) + text.substr(text.size() - 12), ToBytes("<" + text + ">"));
    EXPECT_THAT(Look(), ElementsAre(HasSubstr(" 1: a payload of"))) << text;
  }
}

TEST_F(ClearWatchTest, AsNumbersInWrappedBase64AndInUtf16) {
  const std::string canary = MakeCanary(7, 60);
  watch_.Publish(canary);
  std::string numbers;
  for (const char letter : canary) numbers += std::to_string(letter) + ",\n  ";
  tree_.Put("numbers", ToBytes(numbers));
  const std::string base64 = stores::ToBase64(AsBytes(canary));
  tree_.Put("wrapped", ToBytes(base64.substr(0, 40) + "\r\n " + base64.substr(40, 40)));
  tree_.Put("wrapped in JSON", ToBytes(base64.substr(0, 40) + "\\n" + base64.substr(40, 40)));
  EXPECT_THAT(Look(), ElementsAre("D-01 numbers 0: a payload of 60 bytes, as numbers",
                                  "D-01 wrapped 0: a payload of 60 bytes, in base64",
                                  "D-01 wrapped in JSON 0: a payload of 60 bytes, in base64"));
  watch_.Publish("caf\xC3\xA9 au lait");
  std::string wide;
  for (const char letter : std::string("caf\xE9 au lait")) wide += {'\0', letter};
  tree_.Put("wide", ToBytes(wide));
  EXPECT_THAT(Look(), ElementsAre(HasSubstr("in UTF-16")));
}

// As over the pages of a database, or with the marks of a compressor in between.
TEST_F(ClearWatchTest, InPieces) {
  const std::string canary = MakeCanary(8, 36);
  watch_.Publish(canary);
  Write("1" + canary.substr(0, 12) + "2");
  EXPECT_THAT(Look(), IsEmpty());
  Write("1" + canary.substr(0, 12) + "2" + canary.substr(24) + "3" + canary.substr(12, 12) + "4");
  EXPECT_THAT(Look(), ElementsAre("D-01 all 27: a payload of 36 bytes, in pieces"));
}

TEST_F(ClearWatchTest, WhatIsLawfullyInClear) {
  Encrypt(false);
  watch_.Publish("published before encryption was on");
  Encrypt(true);
  watch_.Publish("published before");
  watch_.Publish("subscriptions");
  watch_.AddName("orders.eu.west");
  watch_.Publish("orders.eu.west");
  Write("{\"subscriptions\":[\"orders.eu.west\",\"published before encryption was on\"]}");
  EXPECT_THAT(Look(), IsEmpty());
}

TEST_F(ClearWatchTest, NamesOfFilesAreSearched) {
  watch_.Publish("a text that is sealed");
  tree_.Put("d/a%20text%20that%20is%20sealed.msg", {});
  EXPECT_THAT(Look(), ElementsAre(HasSubstr("as it is in its name")));
}

TEST_F(ClearWatchTest, WhatWasThereBeforeIsNoLeak) {
  Write("the manual says: a text that is sealed");
  EXPECT_THAT(Look(), IsEmpty());
  watch_.Publish("a text that is sealed");
  Write("the manual says: a text that is sealed, and more");
  EXPECT_THAT(Look(), IsEmpty());
  Write("the manual says: a text that is sealed, and more: a text that is sealed");
  EXPECT_THAT(Look(), ElementsAre("D-01 all 50: a payload of 21 bytes, as it is"));
}

// Counts what is read at once, as a file larger than memory would be.
class LargeTree : public stores::MemoryTree {
 public:
  Result<Bytes> Read(const stores::TreeEntry& entry, uint64_t from) override {
    auto bytes = stores::MemoryTree::Read(entry, from);
    most = std::max(most, bytes.value().size());
    return bytes;
  }
  size_t most = 0;
};

TEST_F(ClearWatchTest, LargeFilesInParts) {
  const std::string canary = MakeCanary(9);
  watch_.Publish(canary);
  LargeTree tree;
  Bytes bytes(3 * ClearWatch::kPartBytes + 5);
  const size_t across = 2 * ClearWatch::kPartBytes - 10;
  std::ranges::copy(AsBytes(canary), bytes.begin() + across);
  tree.Put("large", bytes);
  const Findings found = watch_.Look(tree, "").value();
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].offset, across);
  EXPECT_LT(tree.most, ClearWatch::kPartBytes * 2);
}

// Every message sealed by itself, in a JSON file: nothing to find, whatever the bytes are.
TEST_F(ClearWatchTest, ASealingStoreIsNotBlamed) {
  std::string file = "{\"messages\":[";
  for (uint64_t number = 0; number < 300; ++number) {
    const std::string payload = MakeCanary(number, 16 + number % 50);
    watch_.Publish(payload);
    const Bytes sealed = stores::Sealed(stores::Cipher::kAes,
                                        stores::Derive(stores::Derivation::kPlain, kKeyText, ""),
                                        stores::Nonce(7, number), AsBytes(payload));
    file += "\"" + ToHex(sealed) + "\",\"" + std::string(AsText(sealed)) + "\",";
    if (number % 50 != 49) continue;
    Write(file);
    EXPECT_THAT(Look(), IsEmpty());
  }
}

TEST(UnescapeTest, TellsWhereThingsCameFrom) {
  const Unescaped text = Unescape(AsBytes(std::string("ab\\u00e9cd\\q%4%41\\")));
  EXPECT_EQ(AsText(text.bytes),
            "ab\xC3\xA9"
            "cd\\q%4A\\");
  EXPECT_EQ(text.OffsetOf(1), 1U);
  EXPECT_EQ(text.OffsetOf(4), 8U);
  EXPECT_EQ(text.OffsetOf(text.bytes.size() - 1), 17U);
}

}  // namespace
}  // namespace atrest::disktruth
