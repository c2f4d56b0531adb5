#include "harness/conformance/oracles/random_bytes.h"

#include <gtest/gtest.h>

#include <string>

namespace atrest::judge {
namespace {

class RandomBytesTest : public testing::Test {
 protected:
  RandomBytesTest() { Publish("abc"); }

  void Publish(const std::string& payload) {
    scenario::Publish publish;
    publish.payloads = {payload};
    random_.Follow(publish);
  }
  // It has the size of an encrypted "abc".
  static std::string Envelope(char code, char filling) { return code + std::string(31, filling); }

  RandomBytes random_;
};

TEST_F(RandomBytesTest, EnvelopesAreComparedByCodeAndSize) {
  EXPECT_TRUE(random_.IsSamePayload(Envelope(1, 'a'), Envelope(1, 'b')));
  EXPECT_FALSE(random_.IsSamePayload(Envelope(1, 'a'), Envelope(2, 'a')));
  EXPECT_FALSE(random_.IsSamePayload(Envelope(1, 'a'), Envelope(1, 'a') + "a"));
  EXPECT_FALSE(random_.IsSamePayload("", Envelope(1, 'a')));
}

TEST_F(RandomBytesTest, OnlyTamperingExplainsAnotherCode) {
  EXPECT_FALSE(random_.IsSamePayload(Envelope(7, 'a'), Envelope(7, 'b')));
  random_.Follow(scenario::Tamper{});
  EXPECT_TRUE(random_.IsSamePayload(Envelope(7, 'a'), Envelope(7, 'b')));
  EXPECT_FALSE(random_.IsSamePayload(Envelope(7, 'a'), Envelope(8, 'a')));
  EXPECT_FALSE(random_.IsSamePayload("abd", "abe"));
}

TEST_F(RandomBytesTest, PublishedAndForgedBytesAreNeverRandom) {
  Publish(Envelope(1, 'a'));
  EXPECT_FALSE(random_.IsSamePayload(Envelope(1, 'a'), Envelope(1, 'b')));
  scenario::FillData fill;
  fill.bytes = "f";
  random_.Follow(scenario::Tamper{{fill}});
  EXPECT_FALSE(random_.IsSamePayload(Envelope('f', 'f'), Envelope('f', 'g')));
}

TEST_F(RandomBytesTest, OnlyChecksumsAreLeftOutOfErrors) {
  EXPECT_EQ(WithoutChecksums("at 0x10: expected crc to be 0x0a1b2c3d, got 0xffffffff (file 2)"),
            "at 0x10: expected crc to be 0x, got 0x (file 2)");
}

}  // namespace
}  // namespace atrest::judge
