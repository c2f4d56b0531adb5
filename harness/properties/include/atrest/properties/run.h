// Runs a Scenario, and makes a Result of what atrest has seen. It reports errors as verdicts.
#pragma once

#include <atrest/properties/damage.h>
#include <atrest/properties/replay.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace atrest::properties {
namespace internal {

// The reason for a skip begins with one of these if the target lacks a step.
inline constexpr char kCannotPerform[] = "unimplemented: ";
inline constexpr char kLacksCapability[] = "the target lacks the capability";

// atrest says this only of a scenario that has passed, so never after a crash or a timeout.
inline bool IsAboutUnjudgedRead(const Json& finding) {
  return finding.value("message", "").starts_with("the model promises nothing about one of");
}

// With `accepts_unjudged_read`, a read about which the model says nothing does not prevent a pass.
inline void ReadVerdict(const Json& report, bool accepts_unjudged_read, Result& result) {
  const Json& entry = report.at("scenarios").at(0);
  const auto is_unanswered = [](const Json& one) { return one.at("rule") == "unanswered"; };
  const bool lacks_only_expectation = report.at("exit") == 2 && IsAboutUnjudgedRead(entry) &&
                                      std::ranges::none_of(entry.at("findings"), is_unanswered);
  entry.at("trace").get_to(result.trace);
  if (report.at("exit") == 0 || (lacks_only_expectation && accepts_unjudged_read))
    result.verdict = Verdict::kPassed;
  if (entry.at("verdict") == "skipped") result.verdict = Verdict::kSkipped;
  // The steps before a skipped one can have shown a leak.
  if (report.at("exit") == 1) result.verdict = Verdict::kFailed;
  Json findings = entry.at("findings");
  findings.insert(findings.begin(), entry);
  for (const Json& finding : findings) {
    const std::string defect = finding.value("defect", "");
    if (!defect.empty()) result.known_defects.insert(defect);
    if (result.passed() || !result.reason.empty()) continue;
    const bool counts = finding.at("rule") == "new" || finding.at("rule") == "unanswered";
    if (result.verdict == Verdict::kFailed && !counts) continue;
    if (IsAboutUnjudgedRead(finding)) {
      if (lacks_only_expectation)
        result.reason =
            "the model promises nothing about one of the last reads. If they follow a wrong key, "
            "pass Check an assertion that says what is right, or read again with the right key";
      continue;
    }
    finding.at("message").get_to(result.reason);
    if (!defect.empty()) result.reason += " (known defect " + defect + ")";
  }
}

inline void ReadOutcome(const Json& outcome, Answer& answer) {
  std::string error;
  for (const char* member : {"error", "refusal", "refused_switch", "why"})
    error += BytesOf(outcome.value(member, Json("")));
  if (error.empty() && !outcome.value("ok", true)) error = "the start was refused";
  if (answer.error.empty()) answer.error = error;
  for (const Json& delivery : outcome.value("deliveries", Json::array()))
    answer.delivered.push_back(BytesOf(delivery.at("payload")));
}

// The trace has a line for each outcome, and for each step that was left out for lack of a server.
// The saved run may have further steps, with which atrest has examined a failure.
inline void ReadAnswers(const Scenario& scenario, const Translation& translation, const Json& kept,
                        Result& result) {
  std::map<size_t, Json> outcomes;
  for (const Json& step : kept.value("steps", Json::array()))
    outcomes[step.at("step")].push_back(step.at("observation").at("outcome"));
  const Json steps = translation.File().at("steps");
  // Unlike the report's trace, this one has no notes about earlier attempts.
  const std::vector<std::string> trace =
      kept.value("verdict", Json::object()).value("trace", result.trace);
  std::set<size_t> begun;
  for (size_t i = 0, line = 0; i < steps.size() && line < trace.size(); ++i) {
    const size_t origin = translation.origins()[i];
    const Step& step = scenario.steps()[origin];
    Answer& answer = result.answers[origin];
    const size_t end = std::min(line + std::max<size_t>(outcomes[i].size(), 1), trace.size());
    while (line < end) answer.trace.push_back(trace[line++]);
    const bool only_prepares =
        steps[i].contains("make_stream") || steps[i].contains("wait") || steps[i].contains("await");
    if (outcomes[i].empty() || (only_prepares && step.kind != Step::kJson)) continue;
    if (begun.insert(origin).second) answer.error.clear();
    for (const Json& outcome : outcomes[i]) ReadOutcome(outcome, answer);
    // NATS Streaming sends further messages, which stay unacknowledged.
    if (answer.delivered.size() > step.count) answer.delivered.resize(step.count);
  }
}

// Where no model judges the deliveries, a message may be missing but must not be altered.
inline void RejectAlteredMessages(const Scenario& scenario, Translation& translation,
                                  Result& result) {
  const std::vector<Step>& steps = scenario.steps();
  const bool has_other_messages = std::ranges::any_of(steps, [](const Step& step) {
    return step.IsJson({"golden", "publish", "overlap", "request", "raw", "mqtt_publish",
                        "put_object", "make_stream", "update_stream"});
  });
  if (has_other_messages) return;
  for (size_t i = translation.first_disturbance().value_or(steps.size()); i < steps.size(); ++i) {
    const Payloads published = scenario.published(steps[i].channel);
    const auto is_intact = [&](const auto& one) { return std::ranges::count(published, one) > 0; };
    if (steps[i].kind == Step::kJson || std::ranges::all_of(result.answers[i].delivered, is_intact))
      continue;
    result.verdict = Verdict::kFailed;
    result.reason = "step " + std::to_string(i + 1) + " delivered a message that was not published";
    const std::vector<size_t>& origins = translation.origins();
    if (steps[i].kind == Step::kRead && scenario.nodes() == 1) {
      const auto after =
          static_cast<size_t>(std::ranges::upper_bound(origins, i) - origins.begin());
      translation.Expect(after - 1, {{"tampering", "detected"}});
    } else {
      result.reason += ". The saved file does not ask about this, so a replay may pass";
    }
    return;
  }
}

// A file with expectations ends at a start that is refused, although a later one might succeed.
inline void DoubtEarlyEnd(const Scenario& scenario, const Translation& translation,
                          Result& result) {
  for (const size_t i : translation.origins()) {
    const Step& step = scenario.steps()[i];
    const bool matters = step.kind == Step::kStart || step.IsJson({"start"});
    if (!matters || !result.answers[i].trace.empty()) continue;
    result.verdict = Verdict::kUndecided;
    result.reason = "a refused start has ended the scenario before step " + std::to_string(i + 1);
    return;
  }
}

inline Result RunTranslation(const Scenario& scenario, Translation& translation,
                             const Target& target, bool has_assertions) {
  Result result;
  result.answers.resize(scenario.steps().size());
  try {
    Replayed replayed = Replay(translation, target);
    // Only the user knows whether a start that is given as JSON has a wrong key.
    const bool may_have_wrong_key = translation.has_last_read_with_wrong_key() ||
                                    std::ranges::any_of(scenario.steps(), [](const Step& step) {
                                      return step.IsJson({"start"});
                                    });
    ReadVerdict(replayed.report, has_assertions && may_have_wrong_key, result);
    ReadAnswers(scenario, translation, replayed.kept, result);
    result.store = std::move(replayed.store);
    result.stores_after_stops = std::move(replayed.stores_after_stops);
    if (result.passed()) RejectAlteredMessages(scenario, translation, result);
    if (result.passed() && translation.File().at("expect").is_array())
      DoubtEarlyEnd(scenario, translation, result);
  } catch (const UnsupportedStep& error) {
    result.verdict = Verdict::kSkipped;
    result.reason = std::string(kCannotPerform) + error.what();
  } catch (const std::exception& error) {
    result.verdict = Verdict::kUndecided;
    result.reason = error.what();
  }
  result.file = translation.File().dump(2) + "\n";
  return result;
}

// A target may quote a key, or write control characters.
inline void CleanTexts(const std::map<std::string, std::string>& key_names, Result& result) {
  const auto hide_keys = [&](std::string text) {
    // A key that extends another one comes first.
    for (auto key = key_names.rbegin(); key != key_names.rend(); ++key)
      text = Replaced(text, key->first, "<key>");
    return text;
  };
  result.reason = Printable(hide_keys(result.reason));
  for (std::string& line : result.trace) line = Printable(hide_keys(line));
  for (Answer& answer : result.answers) {
    answer.error = hide_keys(answer.error);
    for (std::string& line : answer.trace) line = Printable(hide_keys(line));
  }
}

// If `cited` is not empty, the scenario asks about these requirements. With `has_assertions`, the
// caller judges the last reads under a wrong key.
inline Result Run(const Scenario& scenario, const Target& target,
                  const std::vector<std::string>& cited = {}, bool has_assertions = false) {
  const std::vector<Step>& steps = scenario.steps();
  std::map<std::string, std::string> key_names;
  Result result;
  result.answers.resize(steps.size());
  try {
    const std::set<std::string> capabilities = CapabilitiesOf(target);
    Translation translation(scenario, capabilities, Ask(target, "ciphers"));
    translation.Cite(cited);
    auto step = steps.begin();
    for (; step != steps.end(); ++step) {
      Json damage;
      if (step->kind == Step::kTamper) {
        // This run only supplies the files. The last reads are those of the whole scenario.
        result = RunTranslation(scenario, translation, target, /*has_assertions=*/true);
        if (!result.passed()) break;
        damage = ChooseDamage(*step, {steps.begin(), step}, result, capabilities);
      }
      translation.Add(*step, damage);
      key_names = translation.key_names();
    }
    if (step == steps.end()) result = RunTranslation(scenario, translation, target, has_assertions);
  } catch (const std::exception& error) {
    result.verdict = Verdict::kUndecided;
    result.reason = error.what();
  }
  CleanTexts(key_names, result);
  for (size_t i = 0; i < steps.size(); ++i) {
    const Payloads& delivered = result.answers[i].delivered;
    if (steps[i].kind == Step::kRead) result.reads.push_back(delivered);
    if (steps[i].kind != Step::kConsume) continue;
    Payloads& consumed = result.consumers[steps[i].consumer];
    consumed.insert(consumed.end(), delivered.begin(), delivered.end());
  }
  return result;
}

}  // namespace internal

// Runs the scenario on an empty store. Whatever keeps atrest from judging it gives kUndecided.
[[nodiscard]] inline Result RunScenario(const Scenario& scenario, const Target& target = {}) {
  return internal::Run(scenario, target);
}

}  // namespace atrest::properties
