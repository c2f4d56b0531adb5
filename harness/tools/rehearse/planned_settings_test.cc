// Tests how a rehearsal interprets the options and the configuration of the planned server.
#include <gtest/gtest.h>

#include "harness/tools/analysis/jetstream/config/config_text.h"
#include "harness/tools/rehearse/jetstream/config.h"
#include "harness/tools/rehearse/stan/config.h"
#include "reference/env/posix_env.h"
#include "reference/env/temporary_directory.h"

namespace atrest::rehearse {
namespace {

class PlannedSettings : public testing::Test {
 protected:
  using Arguments = std::vector<std::string>;

  std::string WriteFile(const std::string& name, const std::string& text) {
    std::string path = directory_.path() + "/" + name;
    EXPECT_TRUE(env::WriteWhole(files_, path, AsBytes(text)).ok());
    return path;
  }

  std::string ClusteredBy(const std::string& text, const Arguments& options = {}) {
    JetstreamConfig config = ReadJetstreamConfig(WriteFile("nats.conf", text)).value();
    ApplyOptions(options, config);
    return config.ClusteredBy();
  }

  StanConfig StanConfigOf(const std::string& text, Arguments options = {}) {
    options.insert(options.end(), {"-sc", WriteFile("stan.conf", text)});
    return ReadStanConfig(options).value();
  }

  env::TemporaryDirectory directory_;
  env::PosixFileSystem files_;
};

TEST_F(PlannedSettings, AClusterPortInTheFileMeansClusteredMode) {
  WriteFile("routes.conf", "cluster { port: 6222 }");
  for (const char* text :
       {"cluster { listen: \"0.0.0.0:6222\" }", "CLUSTER = { Listen: 6222 }",
        "cluster { port: -1 }", "include routes.conf", "P: 6222\nC: { port: $P }\ncluster: $C"}) {
    EXPECT_EQ(ClusteredBy(text), "the cluster") << text;
  }
}

TEST_F(PlannedSettings, AClusterSectionWithoutAPortDoesNot) {
  for (const char* text : {"port: 4222", "cluster { name: C }", "cluster { port: 0 }",
                           "cluster { listen: \"127.0.0.1:0\" }", "gateway { name: G }"}) {
    EXPECT_EQ(ClusteredBy(text), "") << text;
  }
}

TEST_F(PlannedSettings, TheClusterOptionOverridesTheFile) {
  EXPECT_EQ(ClusteredBy("", {"-js", "--cluster", "nats://0.0.0.0:6222"}), "the cluster");
  EXPECT_EQ(ClusteredBy("", {"-cluster_listen=nats://127.0.0.1:-1"}), "the cluster");
  EXPECT_EQ(ClusteredBy("cluster { port: 6222 }", {"-cluster", ""}), "");
  EXPECT_EQ(ClusteredBy("", {"-cluster_name", "C", "-n", "-cluster"}), "");
}

TEST_F(PlannedSettings, GatewaysAndExtendedDomainsMeanClusteredMode) {
  EXPECT_EQ(ClusteredBy("gateway { name: G, port: 7222 }"), "the gateway");
  const std::string leaf = "system_account: S\nleafnodes { remotes: [ { account: S } ] }\n";
  EXPECT_EQ(ClusteredBy(leaf), "");
  EXPECT_NE(ClusteredBy(leaf + "jetstream { extension_hint: will_extend }"), "");
}

TEST_F(PlannedSettings, StreamingIsClusteredByOptionOrSection) {
  EXPECT_FALSE(StanConfigOf("cluster { port: 6222 }\nstreaming { id: a }").is_clustered);
  EXPECT_TRUE(StanConfigOf("streaming { Cluster { node_id: a } }").is_clustered);
  EXPECT_TRUE(StanConfigOf("id: a", {"--clustered"}).is_clustered);
  EXPECT_FALSE(StanConfigOf("cluster { node_id: a }", {"-clustered=false"}).is_clustered);
}

TEST_F(PlannedSettings, TheArchiveScriptIsRemovedFromTheFile) {
  WriteFile("script.conf", "slice_script: \"archiver\"");
  for (const char* text :
       {"streaming { file { slice_archive_script: \"archiver\", slice_max_msgs: 7 } }",
        "FILE_OPTIONS { Slice_Archive: \"archiver\", slice_max_msgs: 7 }",
        "streaming { file { include script.conf\nslice_max_msgs: 7 } }",
        "F: { slice_script: \"archiver\", slice_max_msgs: 7 }\nstreaming { file: $F }"}) {
    const StanConfig config = StanConfigOf(text);
    EXPECT_EQ(config.Text().find("archiver"), std::string::npos) << text;
    EXPECT_NE(config.Text().find("\"slice_max_msgs\": 7"), std::string::npos) << text;
    EXPECT_EQ(config.left_out, Arguments{"file_slice_archive_script"}) << text;
  }
}

TEST_F(PlannedSettings, OptionsThatRunProgramsOrWriteFilesAreRemoved) {
  const StanConfig config = StanConfigOf(
      "", {"-file_slice_archive_script", "a", "--file_slice_archive_script=b", "-mm", "5", "-l=c",
           "--pid", "d", "-ports_file_dir=e", "--record-events", "f", "--control=g"});
  EXPECT_EQ(config.arguments, (Arguments{"-mm", "5"}));
}

TEST_F(PlannedSettings, TheResolverOfTheCheckedFileUsesTheScratchDirectory) {
  const env::TemporaryDirectory scratch;
  const std::string plain = WriteFile("plain.conf", "resolver: MEMORY");
  EXPECT_EQ(FileToCheck(plain, scratch.path()).value(), plain);
  const std::string file = WriteFile("n.conf", "port: 1\nResolver { type: full, dir: \"/live\" }");
  const auto checked = analysis::ReadConfigFile(FileToCheck(file, scratch.path()).value());
  const auto expected = analysis::ReadConfigFile(
      WriteFile("expected.conf",
                "port: 1\nResolver { type: full, dir: \"" + scratch.path() + "/resolver\" }"));
  EXPECT_EQ(analysis::MembersText(checked.value()), analysis::MembersText(expected.value()));
}

}  // namespace
}  // namespace atrest::rehearse
