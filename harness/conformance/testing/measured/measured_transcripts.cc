#include <algorithm>
#include <map>

#include "harness/base/parse_json.h"
#include "harness/conformance/testing/measured/measured_cases.h"
#include "reference/base/assign.h"

namespace atrest::runner {
namespace {

constexpr char kKeyVariable[] = "NATS_STREAMING_ENCRYPTION_KEY";

std::string PayloadOf(const Json& payload) {
  if (payload.is_string()) return payload.get<std::string>();
  if (payload.contains("hex")) return FromHexText(payload["hex"].get<std::string>());
  std::string text;
  for (size_t i = 0; i < payload["repeat"][1].get<size_t>(); ++i)
    text += payload["repeat"][0].get<std::string>();
  return text;
}

// A plan of phases, and the transcript of what the real server answered.
class Transcriber {
 public:
  explicit Transcriber(CaseWriter& writer) : writer_(writer) {}

  void Transcribe(const Json& phase, const Json& seen) {
    scenario::Settings settings;
    std::map<std::string, std::string> keys;
    settings.arguments = phase.value("args", std::vector<std::string>());
    if (phase.contains("config")) settings.config = phase["config"].get<std::string>();
    if (phase.contains("env")) {
      const std::string name = "key of run " + std::to_string(++runs_);
      settings.key_variable = name;
      keys[name] = phase["env"][kKeyVariable].get<std::string>();
    }
    writer_.Start(std::move(settings), keys, seen["started"].get<bool>());
    if (seen["started"].get<bool>()) {
      auto answer = seen["steps"].begin();
      for (const Json& step : phase["steps"]) {
        if (step.contains("publish")) {
          for (const Json& payload : step["payload"])
            Publish(step["publish"].get<std::string>(), PayloadOf(payload), *answer++);
        } else {
          Read(step, *answer++);
        }
      }
      const bool is_killed = phase.value("kill", false);
      writer_.Do(is_killed ? scenario::Action(scenario::Kill{}) : scenario::Stop{});
    }
    writer_.EndRun(
        {MeasuredRun::Lines::kComplaints, seen["complains"].get<std::vector<std::string>>()});
  }

 private:
  void Publish(const std::string& channel, const std::string& payload, const Json& answer) {
    const bool is_acked = answer["result"] == "ok";
    writer_.Expect(scenario::Publish{channel, {payload}}).published = is_acked;
    if (is_acked) published_[channel].push_back(payload);
  }

  // What came is the payload that was published under its sequence: that the transcripts show no
  // other is a fact of the fixtures, which fixtures/transcripts_test.py checks.
  void Read(const Json& step, const Json& answer) {
    using From = scenario::Read::From;
    scenario::Read read;
    read.channel = step["read"].get<std::string>();
    const Json from = step.value("from", Json("first"));
    if (from.is_number()) {
      read.from = From::kSequence;
      read.sequence = from.get<uint64_t>();
    } else if (from != "first") {
      read.from = from == "last" ? From::kLast : From::kNew;
    }
    if (step.value("opaque", false)) return ReadOpaque(read, answer);
    scenario::Expectation& expected = writer_.Expect(read);
    expected.receives.emplace();
    for (const Json& one : answer["got"]) {
      const auto sequence = one["seq"].get<uint64_t>();
      expected.receives->push_back({sequence, published_.at(read.channel).at(sequence - 1), {}});
    }
  }

  void ReadOpaque(const scenario::Read& read, const Json& answer) {
    writer_.Do(read);
    std::vector<std::pair<uint64_t, bool>> came;
    for (const Json& one : answer["got"])
      came.emplace_back(one["seq"].get<uint64_t>(), one["size"].get<bool>());
    writer_.Opaque(std::move(came));
  }

  CaseWriter& writer_;
  size_t runs_ = 0;
  std::map<std::string, std::vector<std::string>> published_;  // by channel, in sequence
};

}  // namespace

Status AddTranscripts(env::FileSystem& files, const std::string& root,
                      std::vector<MeasuredCase>& cases) {
  const std::string folder = root + "/fixtures/transcripts/";
  ATREST_ASSIGN(const auto plans, LoadFixture(files, folder + "plans.json"));
  ATREST_ASSIGN(const auto lines, env::ReadWhole(files, folder + "transcripts.jsonl", 1u << 24));
  std::map<std::string, Json> transcripts;
  std::string_view rest = AsText(lines);
  while (!rest.empty()) {
    const size_t end = std::min(rest.find('\n'), rest.size() - 1);
    Json transcript = ParseOrderedJson(rest.substr(0, end + 1));
    const std::string name = transcript["plan"].get<std::string>();
    transcripts[name] = std::move(transcript);
    rest.remove_prefix(end + 1);
  }
  for (const Json& plan : plans) {
    const std::string name = plan["name"].get<std::string>();
    const auto found = transcripts.find(name);
    if (found == transcripts.end())
      return Status(Code::kInvalid, folder + ": no transcript of " + name);
    CaseWriter writer("transcripts/" + Slug(name), "The plan " + name, "K-cipher-names");
    Transcriber transcriber(writer);
    const Json& phases = found->second["phases"];
    for (size_t i = 0; i < plan["phases"].size(); ++i)
      transcriber.Transcribe(plan["phases"][i], phases.at(i));
    cases.push_back(writer.Take({"file", "program"}));
  }
  return Status();
}

}  // namespace atrest::runner
