#include "harness/drivers/jetstream/launch.h"

#include <gtest/gtest.h>

#include <string>

namespace atrest::driver {
namespace {

class LaunchTest : public testing::Test {
 protected:
  LaunchTest() {
    settings_.key_option = "K";
    settings_.cipher = "AES";
  }

  Result<JetstreamLaunch> Launch() const {
    return LaunchOf(target_, settings_, {{"K", "thekey"}, {"zero", std::string(1, '\0')}},
                    {"host"});
  }
  bool IsInFile(const char* text) const {
    return Launch().value().configuration.text.contains(text);
  }

  TargetFile target_;
  scenario::Settings settings_;
};

TEST_F(LaunchTest, AnOptionTakesItsSettingOutOfTheFile) {
  target_.config = {"-c", "{config}"};
  target_.options["key_option"] = {"--key", "{value}"};
  EXPECT_EQ(Launch().value().options.key_option, "K");
  EXPECT_EQ(Launch().value().options.cipher, std::nullopt);
  EXPECT_FALSE(IsInFile("thekey"));
  EXPECT_TRUE(IsInFile("AES"));
}

TEST_F(LaunchTest, WithoutAFileTheKeyGoesIntoTheVariable) {
  target_.key_variable = "KEY";
  EXPECT_EQ(Launch().status().message(),
            "the target has no option \"cipher\" and takes no configuration file");
  settings_.cipher.reset();
  EXPECT_EQ(Launch().value().options.key_variable, "K");
}

TEST_F(LaunchTest, WhatAnOptionCannotExpressIsUnsupported) {
  target_.config = {"-c", "{config}"};
  target_.options["key_option"] = {"--key", "{value}"};
  settings_.key_option = "zero";
  EXPECT_EQ(Launch().status().code(), Code::kUnsupported);
  settings_.key_option = "K";
  settings_.key_source = "include";
  EXPECT_EQ(Launch().status().code(), Code::kUnsupported);
}

TEST_F(LaunchTest, TheFileNamesTheStoreAsTheServerSeesIt) {
  target_.config = {"-c", "{config}"};
  EXPECT_TRUE(IsInFile("store_dir: \"host\""));
  target_.store_inside = "inside";
  EXPECT_TRUE(IsInFile("store_dir: \"inside\""));
  target_.arguments = {"-sd", "inside"};
  EXPECT_FALSE(IsInFile("store_dir"));
}

}  // namespace
}  // namespace atrest::driver
