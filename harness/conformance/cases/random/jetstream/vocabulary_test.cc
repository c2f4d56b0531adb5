// Holds what generated histories send against the names in the API and the configuration of
// nats-server. Each name is either sent or has a reason below.
#include <gtest/gtest.h>

#include <cstdint>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "harness/conformance/cases/random/jetstream/history.h"
#include "harness/conformance/cases/random/jetstream/testing/request_recorder.h"

namespace atrest::generate {
namespace {

struct NeverSent {
  const char* reason;
  const char* names;  // In the notation of api_members.txt.
};

constexpr NeverSent kNeverSent[] = {
    {"They list names and totals, which a server keeps in memory.",
     "endpoint INFO STREAM.NAMES STREAM.LIST CONSUMER.LIST\n"
     "list offset subject"},
    {"A second page begins only after 100,000 subjects.", "info offset"},
    {"Push consumers store the same state as pull consumers.",
     "consumer deliver_subject deliver_group rate_limit_bps idle_heartbeat flow_control"},
    {"They decide which waiting client gets a message, which is not stored.",
     "consumer priority_groups priority_policy priority_timeout\n"
     "pull group min_pending min_ack_pending id priority\n"
     "endpoint CONSUMER.UNPIN\nunpin group"},
    {"They end a pull by time or size, so its result would not follow from the history.",
     "pull expires max_bytes idle_heartbeat"},
    {"They strip an answer of the headers or the payload that the model compares.",
     "consumer headers_only\nstream republish.headers_only\nget no_hdr"},
    {"Without acknowledgements, nobody knows which messages must be kept.", "stream no_ack"},
    {"They only make the checks of a request stricter.",
     "stream pedantic\ncreate_consumer action pedantic\nheader Nats-Required-Api-Level"},
    {"The server sets them itself, for a mirror or a source.",
     "consumer direct sourcing\nstream mirror_direct"},
    {"The request that pauses a consumer sets the same member.", "consumer pause_until"},
    {"They copy from another account or domain, or through a push consumer.",
     "source external.api external.deliver consumer.name consumer.deliver_subject"},
    {"They choose nodes, and a history must be free to stop and to replace any node.",
     "stream placement.cluster placement.tags\nstep_down placement.cluster placement.tags\n"
     "move cluster domain tags\noption unique_tag"},
    {"The driver of a cluster sends it to elect a node, which this test does not observe.",
     "step_down placement.preferred"},
    {"A history keeps its nodes. The scenario jetstream/cluster/replace_nodes removes some.",
     "endpoint SERVER.REMOVE\nremove_server peer peer_id"},
    {"It deletes each stream of an account, as STREAM.DELETE does.", "endpoint ACCOUNT.PURGE"},
    {"The result depends on how far the move has come.",
     "endpoint ACCOUNT.STREAM.CANCEL_MOVE STREAM.CANCEL_MOVE"},
    {"Not implemented: these ways to move replicas and to rescue a cluster are new in 2.15.",
     "endpoint STREAM.PEER.EVACUATE CONSUMER.PEER.EVACUATE CONSUMER.PEER.REMOVE\n"
     "endpoint SERVER.EVACUATE META.RESCUE\nrescue quorum_needed"},
    {"Not implemented: a history never cancels a schedule, except by removing its message.",
     "header Nats-Scheduler Nats-Schedule-Next"},
    {"It concerns schedules by the calendar, and the model reads no clock.",
     "header Nats-Schedule-Time-Zone"},
    {"It only sets the default of a stream's max_consumers.",
     "option limits.default_max_consumers"},
    {"They turn JetStream off, or concern leaf nodes.", "option enabled extension_hint"},
    {"They need Windows. The scenario jetstream/config/tpm_options sees them refused.",
     "option tpm.keys_file tpm.encryption_password tpm.srk_password tpm.pcr tpm.cipher"},
};

// Returns the names, such as "purge keep", each with the series that introduced it.
std::map<std::string, int> NamesIn(std::istream&& lines) {
  std::map<std::string, int> names;
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string group;
    if (!(words >> group) || group == "#") continue;
    for (std::string word; words >> word;) {
      const size_t at = word.find('@');
      names[group + " " + word.substr(0, at)] =
          at == std::string::npos ? kOldestRelease.minor : std::stoi(word.substr(at + 1));
    }
  }
  return names;
}

class VocabularyTest : public testing::Test {
 protected:
  std::set<std::string> SentTo(Release server, uint64_t histories) const {
    const std::string group = "endpoint ";
    std::vector<std::string> endpoints;
    for (const auto& [name, series] : api_) {
      if (name.starts_with(group)) endpoints.push_back(name.substr(group.size()));
    }
    RequestRecorder recorder(endpoints);
    for (uint64_t seed = 0; seed < histories; ++seed) {
      HistoryOptions options{.steps = 200, .messages = 100, .server = server};
      options.features.erase(Feature::kFullBlocks);
      options.swarm = seed % 2 == 0;
      options.cluster = seed % 5 == 1;
      options.known_defects = options.known_leaks = seed % 3 == 0;
      recorder.Perform(GenerateHistory(seed, options));
    }
    return recorder.TakeNames();
  }

  const std::map<std::string, int> api_ =
      NamesIn(std::ifstream("harness/conformance/cases/random/jetstream/testing/api_members.txt"));
};

TEST_F(VocabularyTest, EachNameIsSentOrHasAReason) {
  const std::set<std::string> sent = SentTo(kNewestRelease, 80);
  std::map<std::string, std::string> reasons;
  for (const NeverSent& never : kNeverSent) {
    for (const auto& [name, series] : NamesIn(std::istringstream(never.names))) {
      EXPECT_TRUE(api_.contains(name)) << name << " has a reason, but the server lacks it";
      EXPECT_FALSE(sent.contains(name)) << name << " is sent, despite: " << never.reason;
      reasons[name] = never.reason;
    }
  }
  for (const auto& [name, series] : api_)
    EXPECT_TRUE(sent.contains(name) || reasons.contains(name)) << name << " is never sent";
  for (const std::string& name : sent)
    EXPECT_TRUE(api_.contains(name)) << name << " is sent, but the server lacks it";
  RecordProperty("sent", std::to_string(sent.size()));
  RecordProperty("never_sent", std::to_string(reasons.size()));
}

TEST_F(VocabularyTest, AnOlderReleaseGetsOnlyNamesThatItHas) {
  for (const int series : {9, 10, 11, 12}) {
    for (const std::string& name : SentTo({2, series, 99}, 8)) {
      const auto known = api_.find(name);
      EXPECT_TRUE(known != api_.end() && known->second <= series) << name << " in 2." << series;
    }
  }
}

}  // namespace
}  // namespace atrest::generate
