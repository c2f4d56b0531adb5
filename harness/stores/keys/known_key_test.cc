#include "harness/stores/keys/known_key.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "harness/stores/keys/new_key.h"

namespace atrest::keys {
namespace {

std::optional<KnownKey> KindOfText(std::string_view text) {
  return WhyKnown(stores::Secret(AsBytes(text)));
}

TEST(KnownKeyTest, RecognisesVariablesAndTemplates) {
  for (const char* text : {"$JS_KEY",
                           "$js_key",
                           "$K",
                           "$jsEncryptionKey",
                           "$S3_K8S_KEY_V2",
                           "${JS_KEY}",
                           "$${JS_KEY}",
                           "$$JS_KEY",
                           "${JS_KEY:-x9Tq2Lm7Zp}",
                           "${A:-${B}}",
                           "$(JS_KEY)",
                           "$(cat /run/secrets/key)",
                           "%JS_KEY%",
                           "$env:JS_KEY",
                           "{{ .Values.key }}",
                           "{{ .Values.key | b64dec | quote }}",
                           "{{key}}",
                           "${{ secrets.KEY }}",
                           "<%= @key %>",
                           "<< $JS_KEY >>",
                           "((nats_key))",
                           "#{NatsKey}#",
                           "@JS_KEY@",
                           "__JS_KEY__",
                           "{key}",
                           "%(key)s",
                           "prod-${JS_KEY}",
                           "prod-$JS_KEY",
                           "$PART_A$PART_B",
                           "{{- index .Values \"js-key\" -}}",
                           "${var.js_key}",
                           "{{ .Values.jetStream.encryptionAtRest.passPhrase }}",
                           "${natsJS2Pass}",
                           "$NATSPASSPHRASEVALUE",
                           "${env:JS_KEY}",
                           "vault:secret/data/nats#key",
                           "\"$JS_KEY\"\r\n",
                           "'${JS_KEY}'",
                           "$NATS_STREAMING_ENCRYPTION_KEY"})
    EXPECT_EQ(KindOfText(text), KnownKey::kUnexpanded) << text;
}

TEST(KnownKeyTest, RecognisesPlaceholders) {
  for (const char* text : {"<your-key>",
                           "<your 32 byte key>",
                           "<ENCRYPTION_KEY>",
                           "<no value>",
                           "<Insert AES256 key>",
                           "[REDACTED]",
                           "changeme",
                           "CHANGE_ME",
                           "ChangeMe123!",
                           "changeit",
                           "change-me-in-production",
                           "REPLACE_WITH_YOUR_KEY",
                           "your-encryption-key-here",
                           "todo",
                           "placeholder",
                           "null",
                           "undefined",
                           "JS_KEY",
                           "xxxxxxxx",
                           "********",
                           "changeme\n",
                           "6dYfBV0zzEkR3vxZCNjxmnVh/aIqgid1"})
    EXPECT_EQ(KindOfText(text), KnownKey::kPlaceholder) << text;
}

TEST(KnownKeyTest, DoesNotRateOtherKeys) {
  for (const char* text :
       {"", "12345", "mykey", "secret", "password", "first key", "pa$$word", "abc$def", "$3cr3t",
        "$k3Jq9xT2mZp7LwV3cT8bN5rY", "$2a$11$W2zko751KUvVy59mUTWmpO", "changeme-k3Jq9xT2mZp7",
        "example-8472910384756201", "k3Jq9xT2mZp7LwV3-${SUFFIX}",
        "{3F2504E0-4F89-11D3-9A0C-0305E82C3301}", "<k3Jq9xT2mZp7LwV3>", "exchange-media",
        "correct horse battery staple"})
    EXPECT_EQ(KindOfText(text), std::nullopt) << text;
}

TEST(KnownKeyTest, EveryKeyOfOneOrTwoBytesCanBeTried) {
  for (const char* text : {"a", "x", "$", "${", "{}"})
    EXPECT_EQ(KindOfText(text), KnownKey::kShort) << text;
}

TEST(KnownKeyTest, ReportsNoRandomPassword) {
  constexpr int kPasswords = 20'000;
  constexpr size_t kLength = 20;
  constexpr std::string_view kAlphabet =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789!#$%&()*+-<>@[]_{}";
  for (int i = 0; i < kPasswords; ++i) {
    const stores::Digest32 random = stores::Sha256({AsBytes(std::to_string(i))});
    std::string password = i % 2 == 0 ? "$" : "";
    for (size_t at = 0; at < kLength; ++at) password += kAlphabet[random[at] % kAlphabet.size()];
    EXPECT_FALSE(KindOfText(password)) << password;
  }
}

TEST(KnownKeyTest, ANewKeyMustBeSecretAndMayNeedQuotesInAVariable) {
  const auto warning = [](std::string_view text) {
    return WarningAboutNewKey(stores::Secret(AsBytes(text))).value_or("");
  };
  for (const char* text : {"16e4a0c9d2", "123456", "true", "1.5", "two words", "Zq8 #9T", "a;b"})
    EXPECT_NE(warning(text).find("quotes inside"), std::string::npos) << text;
  for (const char* text : {"changeme", "$JS_KEY", "x"})
    EXPECT_FALSE(CheckIsSecret(stores::Secret(AsBytes(text))).ok()) << text;
  EXPECT_TRUE(CheckIsSecret(stores::Secret(AsBytes("k3Jq9xT2mZp7"))).ok());
  for (const char* text : {"k3Jq9xT2mZp7", "Zq8Xw+Lm/9Tt0bN4=", "\x01\x02 binary"})
    EXPECT_EQ(warning(text), "") << text;
}

}  // namespace
}  // namespace atrest::keys
