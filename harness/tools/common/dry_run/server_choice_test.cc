#include "harness/tools/common/dry_run/server_choice.h"

#include <gtest/gtest.h>

namespace atrest::forecast {
namespace {

Choice Choose(const std::vector<std::string>& arguments, const std::string& config = "") {
  Settings settings;
  settings.arguments = arguments;
  settings.read_file = [config](const std::string&) { return Result<std::string>(config); };
  return ChooseServer("copy", settings);
}

TEST(ServerChoiceTest, TheCommandLineOfAServerCanBePastedAsItIs) {
  const Choice choice =
      Choose({"-store", "file", "-dir", "/var/lib/stan", "-clustered", "-cluster_node_id", "a",
              "-cid", "gold", "-p", "4333", "-m", "8222", "-encrypt", "-encryption_cipher", "AES"});
  EXPECT_EQ(choice.refusal, "");
  EXPECT_EQ(choice.options.directory, "copy");
  EXPECT_EQ(choice.options.cluster_id, "gold");
  EXPECT_TRUE(choice.options.encrypt);
  EXPECT_EQ(choice.left_out, (std::vector<std::string>{"-clustered", "-cluster_node_id"}));
}

TEST(ServerChoiceTest, AFileMayNameWhatTheReferenceHasNoPartFor) {
  const Choice choice = Choose({"-c", "stan.conf"},
                               "tls { cert_file: x }\n"
                               "streaming { cluster { node_id: a }\n encrypt: true\n"
                               "  encryption_cipher: AES\n  cluster_id: gold }\n");
  EXPECT_EQ(choice.refusal, "");
  EXPECT_TRUE(choice.options.encrypt);
  EXPECT_EQ(choice.options.cipher, "AES");
  EXPECT_EQ(choice.options.cluster_id, "gold");
  EXPECT_EQ(choice.left_out, (std::vector<std::string>{"cluster"}));
}

TEST(ServerChoiceTest, WhatAServerRefusesIsRefused) {
  EXPECT_EQ(Choose({"-no_such_flag"}).refusal, "flag provided but not defined: -no_such_flag");
  EXPECT_EQ(Choose({"-c", "f"}, "streaming: { encrypt: 3 }").refusal,
            "parameter \"encrypt\" value is expected to be bool, got int64");
  EXPECT_EQ(Choose({"-dir", ""}).options.directory, "");
}

}  // namespace
}  // namespace atrest::forecast
