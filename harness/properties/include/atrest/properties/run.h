// Runs a Scenario with `atrest replay`, and reads the result from its report and its saved run.
#pragma once

#include <atrest/properties/process.h>
#include <atrest/properties/scenario_json.h>

#include <boost/algorithm/string/replace.hpp>
#include <fstream>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace atrest::properties {

struct Target {
  std::string name = std::getenv("ATREST_TARGET") ? std::getenv("ATREST_TARGET") : "reference";
  std::vector<std::string> options = {};  // Further arguments of `atrest replay`.
  std::chrono::milliseconds time_limit = std::chrono::minutes(5);  // It applies to each scenario.
};

enum class Verdict { kPassed, kFailed, kUndecided, kSkipped };

struct Answer {
  std::string error = "the step was not run";  // It is empty if the step succeeded.
  Payloads delivered = {};
};

struct Result {
  Verdict verdict = Verdict::kUndecided;
  std::string reason;                   // It is empty for a pass.
  std::vector<Answer> answers;          // There is one for each of Scenario::steps().
  std::vector<Payloads> reads;          // What each read step delivered.
  std::set<std::string> known_defects;  // The ids of all that showed, counted or not.
  std::vector<std::string> trace;       // The steps and their answers in words.
  std::string file;                     // The text of the scenario file, which includes the keys.

  bool passed() const { return verdict == Verdict::kPassed; }
};

namespace internal {

// The CMake target defines the two macros.
inline std::vector<std::string> ReplayCommand(const std::string& file, const Target& target) {
  std::vector<std::string> command = {ATREST_PROPERTIES_PROGRAM, "replay", file, "--exit-code"};
  command.insert(command.end(), {"--target", target.name, "--root", ATREST_PROPERTIES_ROOT});
  command.insert(command.end(), target.options.begin(), target.options.end());
  return command;
}

// Returns the documents "report", "run" and "kept". Throws if there is no report.
inline Json Replay(const Json& file, const Target& target) {
  Workspace work;
  std::ofstream(work / "case.json") << file;
  auto command = ReplayCommand(work / "case.json", target);
  command.insert(command.end(),
                 {"--quiet", "--json-file", work / "report", "--keep", work / "run"});
  if (!work.Execute(command, target.time_limit))
    throw std::runtime_error("the time limit has passed");
  const auto read = [&](const char* name) {
    const Json document = Json::parse(std::ifstream(work / name), nullptr, false);
    return document.is_object() ? document : Json::object();
  };
  const Json report = read("report");
  if (report.value("scenarios", Json()).empty()) {
    std::string errors;
    std::getline(std::ifstream(work / "errors"), errors, '\0');
    throw std::runtime_error("atrest gave no verdict. " + errors);
  }
  return {{"report", report}, {"run", read("run/run.json")}, {"kept", read("run/case/kept.json")}};
}

// Returns the member "capabilities" or "ciphers" of a saved run. Each target is asked once.
inline std::vector<std::string> Ask(const Target& target, const char* member) {
  thread_local std::map<std::vector<std::string>, Json> runs;
  Json& run = runs[ReplayCommand("", target)];
  try {
    if (run.empty()) run = Replay(ToJson(Scenario().Start({}), false), target).at("run");
  } catch (const std::exception& error) {
    run["error"] = error.what();
  }
  if (!run.contains(member)) throw std::runtime_error(run.value("error", "atrest saved no run"));
  return run.at(member).get<std::vector<std::string>>();
}

inline void ReadVerdict(const Json& report, Result& result) {
  const Json& entry = report.at("scenarios").at(0);
  entry.at("trace").get_to(result.trace);
  if (report.at("exit") == 0) result.verdict = Verdict::kPassed;
  if (report.at("exit") == 1) result.verdict = Verdict::kFailed;
  if (entry.at("verdict") == "skipped") result.verdict = Verdict::kSkipped;
  Json findings = entry.at("findings");
  findings.insert(findings.begin(), entry);
  for (const Json& finding : findings) {
    const std::string defect = finding.value("defect", "");
    if (!defect.empty()) result.known_defects.insert(defect);
    if (result.passed() || !result.reason.empty()) continue;
    const bool counts = finding.at("rule") == "new" || finding.at("rule") == "unanswered";
    if (result.verdict == Verdict::kFailed && !counts) continue;
    finding.at("message").get_to(result.reason);
    if (!defect.empty()) result.reason += " (known defect " + defect + ")";
  }
}

inline std::vector<Answer> AnswersOf(const Json& kept, const Json& steps) {
  std::map<size_t, Answer> by_step;
  for (const Json& step : kept.value("steps", Json::array())) {
    const Json& outcome = step.at("observation").at("outcome");
    Answer answer{.error = ""};
    for (const char* member : {"error", "refusal", "refused_switch", "why"})
      answer.error += BytesOf(outcome.value(member, Json("")));
    if (answer.error.empty() && !outcome.value("ok", true)) answer.error = "the start was refused";
    for (const Json& delivery : outcome.value("deliveries", Json::array()))
      answer.delivered.push_back(BytesOf(delivery.at("payload")));
    by_step.emplace(step.at("step").get<size_t>(), answer);
  }
  std::vector<Answer> answers;
  for (size_t i = 0; i < steps.size(); ++i) {
    if (!steps[i].contains("make_stream")) answers.push_back(by_step[i]);
  }
  return answers;
}

}  // namespace internal

// Runs the scenario on an empty store. Whatever keeps atrest from judging it gives kUndecided.
[[nodiscard]] inline Result RunScenario(const Scenario& scenario, const Target& target = {}) {
  Result result;
  result.answers.resize(scenario.steps().size());
  try {
    const auto can = internal::Ask(target, "capabilities");
    const auto file = internal::ToJson(scenario, std::ranges::count(can, "jetstream") > 0);
    result.file = file.dump(2) + "\n";
    const auto documents = internal::Replay(file, target);
    result.answers = internal::AnswersOf(documents.at("kept"), file.at("steps"));
    internal::ReadVerdict(documents.at("report"), result);
  } catch (const std::exception& error) {
    result.verdict = Verdict::kUndecided;
    result.reason = error.what();
  }
  for (size_t i = 0; i < result.answers.size(); ++i) {
    const Step& step = scenario.steps()[i];
    if (step.kind == Step::kRead) result.reads.push_back(result.answers[i].delivered);
    // A target may quote a key in its errors.
    const std::string key = step.settings.key.value_or(Key()).bytes;
    boost::replace_all(result.reason, key, "<key>");
    for (std::string& line : result.trace) boost::replace_all(line, key, "<key>");
    for (Answer& answer : result.answers) boost::replace_all(answer.error, key, "<key>");
  }
  return result;
}

}  // namespace atrest::properties
