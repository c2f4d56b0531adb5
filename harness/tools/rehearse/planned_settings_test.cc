// Tests how a rehearsal interprets the options and the configuration of the planned server.
#include <gtest/gtest.h>

#include <filesystem>

#include "harness/tools/analysis/jetstream/config/config_text.h"
#include "harness/tools/rehearse/jetstream/config.h"
#include "harness/tools/rehearse/jetstream/findings.h"
#include "harness/tools/rehearse/stan/config.h"
#include "harness/tools/rehearse/stan/findings.h"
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
    return JetstreamConfigOf(text, options).planned.ClusteredBy();
  }

  JetstreamConfig JetstreamConfigOf(const std::string& text, const Arguments& options = {}) {
    return ReadJetstreamConfig(WriteFile("nats.conf", text), options).value();
  }

  // The IDs of the findings about a store in this test's directory.
  template <typename Config, typename Stored>
  Arguments Untested(const Config& config, const Stored& stored) {
    Arguments ids;
    for (const auto& finding : UntestedSettings(config, stored, directory_.path()))
      ids.push_back(finding.id);
    return ids;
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
    const std::string written = config.Text({"user", "password"}, config.members);
    EXPECT_EQ(written.find("archiver"), std::string::npos) << text;
    EXPECT_NE(written.find("\"slice_max_msgs\": 7"), std::string::npos) << text;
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

TEST_F(PlannedSettings, TheRehearsalServerGetsTheLimitsButNoUnusedVariable) {
  const JetstreamConfig config = JetstreamConfigOf(
      "max_payload: 2MB\njetstream { ROOM: 1024, max_mem: $ROOM, limits { N: 5, max_ack_pending: "
      "$N "
      "} }\naccounts { A { jetstream { M: 7, max_streams: $M } }, S {} }\nsystem_account: S");
  const Logins logins = LoginsOf(config, {}, "password");
  EXPECT_FALSE(logins.contains("S"));
  const std::string text = TextOf(config, {{}, "/copy", 12345}, logins);
  const analysis::ServerConfig given = JetstreamConfigOf(text).planned;
  EXPECT_EQ(given.refusal, "");
  EXPECT_EQ(given.not_understood, Arguments());
  EXPECT_EQ(given.store_dir, "/copy");
  EXPECT_EQ(given.max_file_store, 12345);
  EXPECT_EQ(given.max_payload, 2 << 20);
  EXPECT_EQ(given.max_ack_pending, 5);
  EXPECT_EQ(given.accounts.at("A").max_streams, 7);
  EXPECT_EQ(given.system_account, "S");
}

TEST_F(PlannedSettings, AReplacedJetstreamSettingIsUnknownWhereItCouldMatter) {
  std::filesystem::create_directory(directory_.path() + "/jetstream");
  JetstreamStored stored;
  stored.largest_message = 2 << 20;
  const auto untested = [&](const std::string& text, bool has_option = true) {
    const Arguments options = has_option ? Arguments{"-sd", directory_.path()} : Arguments();
    return Untested(JetstreamConfigOf(text, options), stored);
  };
  EXPECT_EQ(untested("jetstream {}", false), Arguments{"store-dir-replaced"});
  EXPECT_EQ(untested("http: 8222\nmax_pending: 4MB\nno_header_support: true"), Arguments());
  EXPECT_EQ(untested("max_pending: 1MB"), Arguments{"max-pending-replaced"});
  EXPECT_EQ(untested("store_dir: /elsewhere", false), Arguments{"store-dir-replaced"});
  EXPECT_EQ(untested("store_dir: /elsewhere"), Arguments());
  EXPECT_EQ(untested("of_a_later_release: 1"), Arguments{"settings-left-out"});
  stored.peers = {"a", "b"};
  EXPECT_EQ(untested("jetstream {}"), Arguments{"cluster-added"});
}

TEST_F(PlannedSettings, AReplacedStreamingSettingIsUnknownWhereItCouldMatter) {
  StanStored stored;
  const std::string here = "dir: \"" + directory_.path() + "\"\n";
  EXPECT_EQ(Untested(StanConfigOf(here + "store: FILE\nns: \"nats://n\""), stored), Arguments());
  EXPECT_EQ(Untested(StanConfigOf(here), stored), Arguments{"store-type-replaced"});
  EXPECT_EQ(Untested(StanConfigOf("store: file", {"-dir", "/elsewhere"}), stored),
            Arguments{"store-dir-replaced"});
  stored.largest_message = 2 << 20;
  EXPECT_EQ(Untested(StanConfigOf("ns: \"nats://n\""), stored), Arguments{"nats-server-replaced"});
  EXPECT_EQ(StanConfigOf("max_payload: 100KB\nstreaming { id: a }").max_payload, 100 << 10);
}

TEST(FindingsOfClusterTest, ANodeMayBeBehindOnlyIfAnotherHasTheStream) {
  analysis::Analysis intact;
  intact.streams = {{"$G/S"}};
  analysis::Analysis behind = intact;
  behind.findings = {{"node-behind", analysis::Effect::kMissing, "$G/S"}};
  EXPECT_EQ(AnswerOf(FindingsOfCluster({behind, intact})), analysis::Answer::kSafe);
  EXPECT_EQ(AnswerOf(FindingsOfCluster({behind, behind, {}})), analysis::Answer::kNotSafe);
}

}  // namespace
}  // namespace atrest::rehearse
