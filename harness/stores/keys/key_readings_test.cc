#include "harness/stores/keys/key_readings.h"

#include <gtest/gtest.h>

namespace atrest::keys {
namespace {

constexpr char kKey[] = "correct horse battery staple";

stores::Secret Secret(const std::string& text) { return stores::Secret(AsBytes(text)); }

// How TEXT has to be read to be KEY; "" if no reading gives it.
std::string HowToGet(const std::string& key, const std::string& text) {
  for (const KeyReading& reading : OtherReadings(Secret(text))) {
    if (reading.key == Secret(key)) return reading.how;
  }
  return "";
}

std::string Utf16(const std::string& text, bool big_endian, bool bom) {
  std::string units = !bom ? "" : big_endian ? "\xFE\xFF" : "\xFF\xFE";
  for (const char c : text) {
    units += big_endian ? std::string{'\0', c} : std::string{c, '\0'};
  }
  return units;
}

TEST(KeyReadingsTest, AKeyAsPeopleSaveIt) {
  const std::string key = kKey;
  EXPECT_EQ(HowToGet(key, key + "\n"), "without its trailing newline");
  EXPECT_EQ(HowToGet(key, key + "\r\n"), "without its trailing newline");
  EXPECT_EQ(HowToGet(key, "\xEF\xBB\xBF" + key), "without its byte order mark");
  EXPECT_EQ(HowToGet(key, "\xEF\xBB\xBF" + key + "\r\n"),
            "without its byte order mark and without its trailing newline");
  EXPECT_EQ(HowToGet(key, "  " + key + " \n\n"),
            "without its trailing newline and without its surrounding whitespace");
  EXPECT_EQ(HowToGet(key, "\"" + key + "\"\n"),
            "without its trailing newline and without its surrounding quotes");
  EXPECT_EQ(HowToGet(key, Utf16(key, false, true)), "read as UTF-16");
  EXPECT_EQ(HowToGet(key, Utf16(key, false, false)), "read as UTF-16");
  EXPECT_EQ(HowToGet(key, Utf16(key + "\r\n", true, true)),
            "read as UTF-16 and without its trailing newline");
  EXPECT_EQ(
      HowToGet("schl\u00fcssel \U0001F511", std::string("\xFF\xFEs\0c\0h\0l\0\xFC\0s\0s\0e\0l\0 "
                                                        "\0\x3D\xD8\x11\xDD",
                                                        26)),
      "read as UTF-16");
}

TEST(KeyReadingsTest, AKeyWithinASetting) {
  const std::string key = kKey;
  constexpr char kValue[] = "extracted from its NAME=value line";
  EXPECT_EQ(HowToGet(key, "NATS_STREAMING_ENCRYPTION_KEY=" + key + "\n"), kValue);
  EXPECT_EQ(HowToGet(key, "export NATS_STREAMING_ENCRYPTION_KEY='" + key + "'\n"), kValue);
  EXPECT_EQ(HowToGet(key, "[Service]\nEnvironment=\"NATS_STREAMING_ENCRYPTION_KEY=" + key + "\"\n"),
            kValue);
  EXPECT_EQ(HowToGet(key, "$env:NATS_STREAMING_ENCRYPTION_KEY = \"" + key + "\"\r\n"), kValue);
  EXPECT_EQ(HowToGet(key, "# of the store\nPORT=4222\nSTAN_KEY=" + key + "\nHOME=/\n"), kValue);
  EXPECT_EQ(HowToGet(key, "SECRET=" + key), kValue);
  EXPECT_EQ(HowToGet("k=2", "A=1\nNATS_STREAMING_ENCRYPTION_KEY=k=2\n"), kValue);
}

TEST(KeyReadingsTest, AServersConfiguration) {
  constexpr char kConfig[] = "extracted from its encryption_key setting";
  EXPECT_EQ(HowToGet(kKey,
                     "port: 4222\ntls { cert_file: x }\nstreaming {\n  encrypt: true\n"
                     "  encryption_key: \"correct horse battery staple\"\n}\n"),
            kConfig);
  EXPECT_EQ(HowToGet("a\tb", "encryption_key: \"a\\tb\"\n"), kConfig);
}

TEST(KeyReadingsTest, ASecretOfKubernetes) {
  const std::string encoded = "Y29ycmVjdCBob3JzZSBiYXR0ZXJ5IHN0YXBsZQ==";
  EXPECT_EQ(HowToGet(kKey, encoded + "\n"), "decoded from base64");
  EXPECT_EQ(HowToGet(kKey, "kind: Secret\ndata:\n  stan-key: " + encoded + "\n"),
            "extracted from its NAME=value line and decoded from base64");
}

TEST(KeyReadingsTest, AKeyThatTheServerGotWithALineEnd) {
  EXPECT_EQ(HowToGet("k\n", "k"), "with a newline appended");
}

TEST(KeyReadingsTest, AnyBytesHaveFewReadings) {
  EXPECT_TRUE(OtherReadings(Secret("")).empty());
  std::string all;
  for (int i = 0; i < 256; ++i) all += static_cast<char>(i);
  for (const std::string& text : {all, all + all, std::string(1 << 20, '='), std::string("=\n=")}) {
    EXPECT_LE(OtherReadings(Secret(text)).size(), 16u);
  }
  for (const KeyReading& reading : OtherReadings(Secret("abc\n"))) {
    EXPECT_FALSE(reading.key.empty());
    EXPECT_FALSE(reading.key == Secret("abc\n"));
  }
}

}  // namespace
}  // namespace atrest::keys
