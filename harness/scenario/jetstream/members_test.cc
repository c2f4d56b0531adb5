// Reading and printing of what JetStream adds to the language, and of series of payloads.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "harness/scenario/kinds.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/print.h"
#include "harness/scenario/requirements.h"
#include "harness/scenario/settings.h"

namespace atrest::scenario {
namespace {

Result<Scenario> WithSteps(const std::string& steps, const std::string& needs = "jetstream") {
  const auto known = Requirements::Parse("requirements", R"([
      {"id": "J", "suite": "conformance", "level": "MUST", "source": "page", "text": "x"}])");
  return LoadScenario("file", "id",
                      R"({"title": "t", "requirement": ["J"], "suite": "conformance",
                          "level": "MUST", "keys": {"K": "k", "L": "l"}, "expect": "model",
                          "needs": ["file", ")" +
                          needs + R"("], "steps": [)" + steps + "]}",
                      known.value());
}

constexpr char kEveryMember[] = R"(
  {"start": {"key_option": "K", "previous_key": "L", "key_spelling": "ek", "key_source": "bare",
             "previous_key_spelling": "prev_ek", "previous_key_source": "include", "mqtt": true,
             "accounts": ["A"], "system_account": "SYS", "monitoring": true, "log": "trace",
             "log_file": true, "sync_interval": "100ms", "domain": "hub", "tuning": "queues",
             "fips": true}},
  {"reload": {"key_option": "L", "accounts": ["B"]}}, {"reload": {"remove_key": true}},
  {"use_account": {"account": "A"}}, {"monitor": {}}, {"step_down": {}},
  {"step_down": {"stream": "S", "consumer": "C"}},
  {"make_stream": {"stream": "OBJ_o", "object_store": true}},
  {"update_stream": {"stream": "S", "max_age_ms": 1, "max_messages_per_subject": 2,
     "max_message_size": 3, "discard": "new_per_subject", "duplicate_window_ms": 4,
     "first_sequence": 5, "allow_rollup": true, "allow_direct": true, "deny_delete": true,
     "deny_purge": true, "allow_ttl": true, "delete_marker_ms": 6, "allow_atomic": true,
     "allow_fast_batches": true, "allow_counters": true, "allow_schedules": true,
     "async_persist": true, "sealed": true, "description": "d", "metadata": {"a": "b"},
     "mirror": {"name": "M", "filter": "f", "start_sequence": 7, "transform_to": "t"},
     "sources": [{"name": "N", "start_time": "2000-01-01T00:00:00Z"}],
     "republish": {"from": "a", "to": "b"},
     "transform": {"from": "c", "to": "d"}}},
  {"publish": {"channel": "S", "headers": {"A": "b"}, "batch": "open", "payloads": [
     "a#1", {"series": "b", "count": 3}, {"series": "b", "count": 1, "size": 99, "first": 4}]}},
  {"purge": {"stream": "S", "before": 2}},
  {"await_stream": {"stream": "S", "messages": 0, "last_sequence": 1}},
  {"backup": {"stream": "S", "copy": "c", "consumers": false, "options": {"jsck": true}}},
  {"look_up": {"stream": "S", "start_sequence": 2, "max": 3, "by_time": true, "direct": true}},
  {"look_up": {"stream": "S", "find": "last_per_subject", "filters": ["a", "b"], "before": 2,
               "direct": true}},
  {"list_stream": {"stream": "S", "subject": "a"}},
  {"reset_consumer": {"stream": "S", "consumer": "C", "start_sequence": 2}},
  {"restore": {"stream": "S", "copy": "c"}},
  {"make_consumer": {"stream": "S", "consumer": "C", "filters": ["a"], "deliver": "last",
     "ack_policy": "all", "max_deliver": 1, "max_ack_pending": 2, "description": "d",
     "metadata": {"a": "b"}, "memory": true, "replicas": 1, "ephemeral": true,
     "options": {"backoff": [1, 2], "headers_only": true}}},
  {"make_stream": {"stream": "T", "options": {"placement": {"tags": ["node:a"]}, "x": null}}},
  {"ack_fetched": {"stream": "S", "consumer": "C", "sequences": [1], "reply": "term"}},
  {"pause_consumer": {"stream": "S", "consumer": "C", "resume": true}},
  {"remove_consumer": {"stream": "S", "consumer": "C"}},
  {"put_object": {"stream": "OBJ_o", "object": "o", "data": "x", "chunk_size": 1,
                  "description": "d"}},
  {"get_object": {"stream": "OBJ_o", "object": "o"}},
  {"remove_object": {"stream": "OBJ_o", "object": "o"}},
  {"mqtt_publish": {"topic": "t", "payloads": ["a"], "qos": 2, "retain": true, "release": false}},
  {"mqtt_receive": {"session": "s", "filter": "#", "qos": 0, "count": 1, "ack": false}})";

TEST(JetstreamMembersTest, EveryMemberIsPrintedAsItWasGiven) {
  const auto loaded = WithSteps(kEveryMember);
  ASSERT_TRUE(loaded.ok()) << loaded.status().message();
  EXPECT_EQ(nlohmann::json::parse(PrintScenario(loaded.value())).at("steps"),
            nlohmann::json::parse("[" + std::string(kEveryMember) + "]"));
}

TEST(JetstreamMembersTest, ASeriesIsNumberedAndPaddedOnAnyTarget) {
  const auto loaded = WithSteps(R"({"start": {}}, {"publish": {"channel": "c", "payloads": [
      {"series": "a", "count": 2}, {"series": "b", "count": 1, "size": 20, "first": 42}]}})",
                                "kill");
  EXPECT_EQ(As<Publish>(loaded.value().steps[1].action)->payloads,
            (std::vector<std::string>{"a#000001", "a#000002", "b#000042 b#000042 b#"}));
}

TEST(JetstreamMembersTest, ANoisySeriesDoesNotRepeatItselfAndIsPrintedAsASeries) {
  const std::string steps = R"({"start": {}}, {"publish": {"channel": "c", "payloads": [
      {"series": "a", "count": 2, "size": 1000, "noise": true}]}})";
  const Scenario loaded = WithSteps(steps).value();
  const std::vector<std::string>& payloads = As<Publish>(loaded.steps[1].action)->payloads;
  EXPECT_TRUE(payloads[1].starts_with("a#000002 "));
  EXPECT_EQ(payloads[1].size(), 1000U);
  const std::string both = payloads[0] + payloads[1];
  for (size_t at = 0; at + 12 <= both.size(); ++at) EXPECT_EQ(both.find(both.substr(at, 12)), at);
  EXPECT_EQ(nlohmann::json::parse(PrintScenario(loaded)).at("steps"),
            nlohmann::json::parse("[" + steps + "]"));
}

TEST(JetstreamMembersTest, AReloadReplacesSettingsAndAppendsAccounts) {
  const Scenario loaded = WithSteps(kEveryMember).value();
  const Settings& running = As<Start>(loaded.steps[0].action)->settings;
  Settings expected = running;
  expected.key_option = "L";
  expected.accounts = {"A", "B"};
  EXPECT_EQ(Reloaded(running, *As<Reload>(loaded.steps[1].action)), expected);
  EXPECT_EQ(Reloaded(running, *As<Reload>(loaded.steps[2].action)).key_option, std::nullopt);
}

TEST(JetstreamMembersTest, InvalidMembersAreRefusedWithAReason) {
  const std::string publish = R"({"publish": {"channel": "c", "payloads": )";
  const std::pair<std::string, const char*> cases[] = {
      {publish + R"(["a"], "headers": {"A:": "b"}}})", "without spaces and colons"},
      {publish + R"(["a"], "headers": {"A": "b\r\nC: d"}}})", "without control characters"},
      {publish + R"([{"series": "a", "count": 0}]}})", "at least one payload"},
      {publish + R"([{"series": "a", "count": 9999, "size": 999999}]}})", "exceeds 256 MiB"},
      {R"({"purge": {"stream": "S", "keep": 1, "before": 1}})", "either \"keep\""},
      {R"({"get_object": {"stream": "S", "object": "o"}})", "OBJ_NAME"},
      {R"({"make_stream": {"stream": "S", "mirror": {"name": "M", "x": 1}}})", "unknown member"},
      {R"({"reload": {"server": "older"}})", "configuration file"},
      {R"({"reload": {"accounts": ["A {"]}})", "letters, digits"},
      {R"({"reload": {"log": "loud"}})", R"("info", "debug" or "trace")"},
      {R"({"make_stream": {"stream": "S", "options": {"name": "T"}}})", "gives the name"},
      {R"({"make_stream": {"stream": "S", "options": []}})", "an object is expected"},
      {R"({"look_up": {"stream": "S", "max": 2}})", "several messages"},
      {R"({"look_up": {"stream": "S", "by_time": true}})", "is missing"},
      {R"({"look_up": {"stream": "S", "find": "last", "before": 2}})", "only \"last_per_subject\""},
      {R"({"reload": {"fips": true}})", "configuration file"},
      {R"({"remove_peer": {}})", "or a node as"},
      {R"({"move_stream": {"stream": "S", "peer": "all"}})", "the name of a node"},
      {R"({"move_stream": {"stream": "S"}})", "has nodes"},
      {R"({"mqtt_receive": {}})", "\"session\" or \"filter\""},
  };
  for (const auto& [step, reason] : cases) {
    const std::string message = WithSteps(R"({"start": {}}, )" + step).status().message();
    EXPECT_NE(message.find(reason), std::string::npos) << step << ": " << message;
  }
  const auto elsewhere =
      WithSteps(R"({"start": {}}, )" + publish + R"(["a"], "headers": {"A": "b"}}})", "kill");
  EXPECT_NE(elsewhere.status().message().find("needs \"jetstream\""), std::string::npos);
}

}  // namespace
}  // namespace atrest::scenario
