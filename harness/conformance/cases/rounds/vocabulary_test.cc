// Holds what rounds say against the scenario language, as its schema has it, and against the
// headers of nats-server. Each step, member, word, header and kind of file is either said or has a
// reason below.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>
#include <string>

#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/cases/suite/glob.h"
#include "harness/scenario/history_facts.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/print.h"
#include "harness/scenario/settings.h"

namespace atrest::compare {
namespace {

using RoundNames = std::set<std::string>;

struct NeverInRounds {
  const char* reason;
  const char* patterns;
};

constexpr NeverInRounds kNeverInRounds[] = {
    {"Only NATS Streaming has them.",
     "connect* disconnect* vanish* subscribe* receive* ack ack.* close* unsubscribe* request* raw* "
     "database* inspect* publish.client publish.explicit_empty tamper.record* tamper.swap* "
     "tamper.copyData* tamper.fillData* tamper.removeRecord* tamper.emptyBucket* tamper.sql*"},
    {"Only a cluster or the simulator has them.",
     "elect await await.* pause resume check_replicas* step_down* remove_peer* move_stream* "
     "*.replicas interrupt.file* tamper.restore.node kill.power start.tuning=snapshots"},
    {"A round begins with an empty store, and its two servers are the releases that it compares.",
     "golden start.server"},
    {"They are free text. The options that they could give are held against the server in "
     "generate/jetstream/vocabulary_test.cc.",
     "start.arguments start.config"},
    {"The server does not start, which would end the round.",
     "start.key_source=missing_environment"},
    {"They describe blocks for a written scenario, and ask nothing new of the server.",
     "fills* reaches* tamper.*.file.* tamper.rename.to.*"},
    {"The server would log every payload.", "start.log=trace"},
    {"A reload changes nothing in the store, so rounds change only the log level. The scenarios "
     "jetstream/config/reload_* try the others.",
     "reload.key* reload.previous_key* reload.remove_key reload.cipher reload.config "
     "reload.accounts reload.system_account reload.mqtt reload.monitoring reload.log_file "
     "reload.log=trace reload.sync_interval reload.domain reload.tuning*"},
    {"Two correct servers would end in different states.",
     "overlap.kill_after overlap.removers.early"},
    {"A round does not know how many messages a stream holds.", "await_stream.messages"},
    {"What a damaged key does to its block depends on that random key.", "file=block_key"},
    {"The driver sends them for a batch.", "header=Nats-Batch-*"},
    {"They only make the checks of a request stricter, or concern the calendar.",
     "header=Nats-Required-Api-Level header=Nats-Schedule-Time-Zone"},
    {"The server sets them when a schedule fires. Rounds cancel a schedule by replacing it.",
     "header=Nats-Scheduler header=Nats-Schedule-Next"},
};

// The members of these are the user's own names, or ways to write bytes.
bool IsOpaqueMember(const std::string& member) {
  const RoundNames opaque = {"payloads", "data", "hex", "options", "metadata", "headers"};
  return opaque.contains(member);
}

// Steps and members that take the same words share them.
std::string PathOfMember(const std::string& path, const std::string& member) {
  if (path == "update_stream") return PathOfMember("make_stream", member);
  if (member == "sources") return path + ".mirror";
  if (member == "previous_key_source") return path + ".key_source";
  return path.empty() ? member : path + "." + member;
}

scenario::Scenario RoundOfNewestSeries(uint64_t seed, size_t histories) {
  generate::GenerateOptions options{
      30, {"file", "jetstream", "format:jetstream", "kill", "interrupt", "overlap"}};
  options.history.server.minor = 15;
  return MakeRound(seed, histories, options).scenario;
}

class RoundVocabularyTest : public testing::Test {
 protected:
  void AddSayable(const nlohmann::json& schema, std::string path) {
    if (!schema.is_object()) return;
    if (schema.contains("$ref")) {
      const nlohmann::json::json_pointer place(schema["$ref"].get<std::string>().substr(1));
      return AddSayable(schema_.at(place), path);
    }
    for (const char* choice : {"oneOf", "anyOf"}) {
      for (const auto& each : schema.value(choice, nlohmann::json::array())) AddSayable(each, path);
    }
    if (schema.contains("items")) AddSayable(schema["items"], path);
    // The first word is the default, which a printed scenario leaves out.
    const auto words = schema.value("enum", nlohmann::json::array());
    for (size_t i = 1; i < words.size() && words[i].is_string(); ++i)
      sayable_.insert(path + "=" + words[i].get<std::string>());
    const auto members = schema.value("properties", nlohmann::json::object());
    if (members.contains("op")) path += "." + members["op"]["const"].get<std::string>();
    for (const auto& [member, value] : members.items()) {
      if (member == "op" || (path.empty() && (member == "as" || member == "node"))) continue;
      sayable_.insert(PathOfMember(path, member));
      if (!IsOpaqueMember(member)) AddSayable(value, PathOfMember(path, member));
    }
  }

  void AddSayableBesideSchema() {
    for (const scenario::Setting& setting : scenario::AllSettings()) {
      const std::string name = std::string("start.") + setting.name;
      const RoundNames of_process = {"key", "arguments", "server"};
      if (scenario::IsReloadable(setting) || of_process.contains(setting.name) ||
          std::string(setting.need) == scenario::kNeedsJetstream)
        continue;
      std::erase_if(sayable_, [&](const std::string& it) {
        return it == name || it.starts_with(name + "=") || it.starts_with(name + ".");
      });
    }
    for (const char* role : {"block", "block_key", "index", "consumer", "configuration"})
      sayable_.insert(std::string("file=") + role);
    std::ifstream api("harness/conformance/cases/random/jetstream/testing/api_members.txt");
    for (std::string word; api >> word;) {
      if (word.starts_with("Nats-")) sayable_.insert("header=" + word.substr(0, word.find('@')));
    }
  }

  void AddSaid(const nlohmann::json& value, std::string path) {
    if (value.is_string()) said_.insert(path + "=" + value.get<std::string>());
    if (value.is_array()) {
      for (const auto& item : value) AddSaid(item, path);
    }
    if (!value.is_object()) return;
    if (value.contains("op")) path += "." + value["op"].get<std::string>();
    if (value.contains("op")) said_.insert("file=" + scenario::RoleOfFile(value["file"]));
    const auto headers = value.value("headers", nlohmann::json::object());
    for (const auto& header : headers.items()) said_.insert("header=" + header.key());
    for (const auto& [member, inner] : value.items()) {
      said_.insert(PathOfMember(path, member));
      if (!IsOpaqueMember(member)) AddSaid(inner, PathOfMember(path, member));
    }
  }

  void AddRound(uint64_t seed, size_t histories) {
    scenario::Scenario round = RoundOfNewestSeries(seed, histories);
    for (scenario::Step& step : round.steps) {
      if (auto* publish = std::get_if<scenario::Publish>(&step.action)) publish->payloads = {"x"};
    }
    AddSaid(nlohmann::json::parse(scenario::PrintScenario(round))["steps"], "");
  }

  const nlohmann::json schema_ = nlohmann::json::parse(std::ifstream("scenarios/schema.json"));
  RoundNames sayable_;
  RoundNames said_;
};

TEST_F(RoundVocabularyTest, EachNameIsSaidOrHasAReason) {
  AddSayable(schema_["properties"]["steps"], "");
  AddSayableBesideSchema();
  RoundNames excused;
  for (const NeverInRounds& never : kNeverInRounds) {
    std::istringstream patterns(never.patterns);
    for (std::string pattern; patterns >> pattern;) {
      const size_t before = excused.size();
      for (const std::string& name : sayable_) {
        if (suite::MatchesGlob(pattern, name)) excused.insert(name);
      }
      EXPECT_GT(excused.size(), before) << pattern << " has a reason, but the language lacks it";
    }
  }
  const auto is_settled = [&](const std::string& name) {
    return said_.contains(name) || excused.contains(name);
  };
  // Rounds without histories are cheap, and have all kinds of starts.
  for (uint64_t seed = 1; seed <= 2'000; seed += 2) AddRound(seed, 0);
  for (uint64_t seed = 1; seed <= 200 && !std::ranges::all_of(sayable_, is_settled); seed += 2)
    AddRound(seed, 16);
  for (const std::string& name : sayable_)
    EXPECT_TRUE(is_settled(name)) << name << " is never said";
  for (const std::string& name : excused)
    EXPECT_FALSE(said_.contains(name)) << name << " is said, although it has a reason";
  RecordProperty("said", std::to_string(sayable_.size() - excused.size()));
  RecordProperty("never_said", std::to_string(excused.size()));
}

// Upstream's e46dc71d5 and 67816eb2a need these often, and not only at some time.
TEST(RoundStepsTest, ARoundSearchesByTimeAfterRemovalsAndCutsSchedules) {
  const std::vector<scenario::Step> steps = RoundOfNewestSeries(1, 40).steps;
  const auto by_time = std::ranges::count_if(steps, [](const scenario::Step& step) {
    const auto* lookup = scenario::As<scenario::LookUp>(step.action);
    return lookup != nullptr && lookup->by_time;
  });
  EXPECT_GE(by_time, 40);
  EXPECT_TRUE(std::ranges::any_of(steps, [](const scenario::Step& step) {
    const auto* tamper = scenario::As<scenario::Tamper>(step.action);
    const auto* cut =
        tamper == nullptr ? nullptr : std::get_if<scenario::Truncate>(&tamper->operations.front());
    return cut != nullptr && cut->file.ends_with("/sched.db");
  }));
}

}  // namespace
}  // namespace atrest::compare
