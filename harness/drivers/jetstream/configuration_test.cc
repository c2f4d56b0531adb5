#include "harness/drivers/jetstream/configuration.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

namespace atrest::driver {
namespace {

using TextByName = std::map<std::string, std::string>;

Result<Configuration> Configure(const scenario::Settings& settings) {
  return ConfigurationOf(settings, {{"K", "a key"}, {"P", "old"}, {"zero", std::string(1, '\0')}},
                         {"store", "log", "MY_KEY", 1883, 8222});
}

Configuration WithKeyFrom(const std::string& source) {
  scenario::Settings settings;
  settings.key_option = "K";
  settings.key_source = source;
  return Configure(settings).value();
}

std::string SectionWith(const std::string& lines) {
  return "jetstream {\n store_dir: \"store\"\n" + lines + "}\n";
}

TEST(JetstreamConfiguration, HasNothingThatWasNotAskedFor) {
  const Configuration made = Configure({}).value();
  EXPECT_EQ(made.text, SectionWith(""));
  EXPECT_TRUE(made.included.empty());
  EXPECT_TRUE(made.environment.empty());
}

TEST(JetstreamConfiguration, WritesTheKeyInEachKindOfQuotes) {
  EXPECT_EQ(WithKeyFrom("escaped").text, SectionWith(" key: \"a\\x20key\"\n"));
  EXPECT_EQ(WithKeyFrom("double_quoted").text, SectionWith(" key: \"a key\"\n"));
  EXPECT_EQ(WithKeyFrom("single_quoted").text, SectionWith(" key: 'a key'\n"));
  EXPECT_EQ(WithKeyFrom("bare").text, SectionWith(" key: a key\n"));
}

TEST(JetstreamConfiguration, SuppliesTheKeyIndirectly) {
  EXPECT_EQ(WithKeyFrom("environment").text, SectionWith(" key: $MY_KEY\n"));
  EXPECT_EQ(WithKeyFrom("environment").environment, (TextByName{{"MY_KEY", "a key"}}));
  EXPECT_EQ(WithKeyFrom("quoted_environment").environment,
            (TextByName{{"MY_KEY", "\"a\\x20key\""}}));
  EXPECT_TRUE(WithKeyFrom("missing_environment").environment.empty());
  EXPECT_EQ(WithKeyFrom("config_variable").text,
            "LOCAL_MY_KEY: \"a\\x20key\"\n" + SectionWith(" key: $LOCAL_MY_KEY\n"));
  EXPECT_EQ(WithKeyFrom("include").text, SectionWith(" include \"MY_KEY.conf\"\n"));
  EXPECT_EQ(WithKeyFrom("include").included,
            (TextByName{{"MY_KEY.conf", " key: \"a\\x20key\"\n"}}));
}

TEST(JetstreamConfiguration, KeepsTheTwoKeysApart) {
  scenario::Settings settings;
  settings.key_variable = "K";
  settings.key_spelling = "ek";
  settings.previous_key = "P";
  settings.previous_key_spelling = "prev_ek";
  settings.previous_key_source = "environment";
  const Configuration made = Configure(settings).value();
  EXPECT_EQ(made.text, SectionWith(" ek: $MY_KEY\n prev_ek: $JS_PREVIOUS_KEY\n"));
  EXPECT_EQ(made.environment, (TextByName{{"MY_KEY", "a key"}, {"JS_PREVIOUS_KEY", "old"}}));
}

TEST(JetstreamConfiguration, ListensOnlyOnTheLoopbackInterface) {
  scenario::Settings settings;
  settings.mqtt = settings.monitoring = true;
  EXPECT_TRUE(Configure(settings).value().text.ends_with(
      "mqtt {listen: \"127.0.0.1:1883\"}\nhttp: \"127.0.0.1:8222\"\n"));
}

TEST(JetstreamConfiguration, RejectsWhatCannotBeConfigured) {
  scenario::Settings zero_byte;
  zero_byte.key_variable = "zero";
  scenario::Settings system_with_jetstream;
  system_with_jetstream.accounts = {"A"};
  system_with_jetstream.system_account = "A";
  scenario::Settings two_sections;
  two_sections.config = "jetstream {store_dir: {store}}";
  EXPECT_EQ(Configure(two_sections).value().text, "jetstream {store_dir: \"store\"}\n");
  two_sections.domain = "hub";
  for (const auto& settings : {zero_byte, system_with_jetstream, two_sections})
    EXPECT_EQ(Configure(settings).status().code(), Code::kInvalid);
}

TEST(JetstreamConfiguration, OnlyAnOldReleaseMayLackAnOption) {
  const std::string refusal = "server.conf:4:2: unknown field \"PREV_EK\"";
  EXPECT_EQ(OptionTooNewFor("nats-server: v2.9.10", refusal), "prev_ek");
  EXPECT_EQ(OptionTooNewFor("unknown", refusal), "prev_ek");
  EXPECT_EQ(OptionTooNewFor("nats-server: v2.10.0-beta.4", refusal), "prev_ek");
  EXPECT_EQ(OptionTooNewFor("nats-server: v2.10.0", refusal), "");
  EXPECT_EQ(OptionTooNewFor("nats-server: v2.9.10", "unknown field \"ek\""), "");
}

TEST(JetstreamConfiguration, AnyBuildMayLackAnOptionOfATuningButNoOther) {
  const auto lacked = [](const std::string& field) {
    return UnknownOptionOfTuning("queues", "server.conf:4:2: unknown field \"" + field + "\"");
  };
  EXPECT_EQ(lacked("max_concurrent_io"), "max_concurrent_io");
  EXPECT_EQ(lacked("batch"), "batch");
  for (const char* field : {"cipher", "key", "io", "meta_compact", ""})
    EXPECT_EQ(lacked(field), "");
  EXPECT_EQ(UnknownOptionOfTuning("queues", "max_concurrent_io is too small"), "");
}

}  // namespace
}  // namespace atrest::driver
