#include "harness/conformance/tasks/crash/crash_text.h"

#include <algorithm>

#include "harness/conformance/cases/crash/requirements.h"
#include "harness/conformance/oracles/crash/recorded_run.h"
#include "harness/conformance/oracles/model/jetstream/state_rules.h"
#include "harness/conformance/report/reproduction/inquiry.h"
#include "harness/scenario/kinds.h"

namespace atrest::crash {
namespace {

std::string FileNameOf(const std::string& path) { return path.substr(path.rfind('/') + 1); }

std::string WithFolder(const std::string& path) {
  return path.substr(path.substr(0, path.rfind('/')).rfind('/') + 1);
}

// "creates 2.blk", or "" for a call that changes nothing of interest.
std::string ChangeBy(const verdict::FileCall& call) {
  using Kind = verdict::FileCall::Kind;
  const std::string text = DescribeRelevantCall(call);
  if (text.empty() || call.kind == Kind::kSync) return "";
  const std::string verb =
      call.kind == Kind::kMakeDirectory ? "create" : text.substr(0, text.find(' '));
  if (call.to.empty()) return verb + "s " + FileNameOf(call.path);
  const auto name = FileNameOf(call.path) == FileNameOf(call.to) ? WithFolder : FileNameOf;
  return verb + "s " + name(call.path) + " to " + name(call.to);
}

const char* EventOf(CrashModel model) {
  if (model <= CrashModel::kTorn) return "kill";
  return model == CrashModel::kExt4 ? "power loss on ext4" : "power loss on XFS";
}

// What is visibly wrong with the file that the crash has hit, or with the block of that key file.
std::string DamageTo(const std::string& path, const Image& state) {
  const std::string stem = path.substr(0, path.rfind('.'));
  const bool is_encrypted =
      state.files.contains(path.substr(0, path.rfind("/msgs/")) + "/meta.key");
  if (is_encrypted && state.files.contains(stem + ".blk") && !state.files.contains(stem + ".key"))
    return "the block " + FileNameOf(stem) + ".blk without its key file";
  const auto file = state.files.find(path);
  return file != state.files.end() && file->second.empty() ? FileNameOf(path) + " empty" : "";
}

// Returns whether the transcript now ends with the requests that show a violation of the state.
bool AskForState(const Violation& violation, reproduction::Transcript& transcript) {
  if (violation.check == verdict::Check::kCrashStates || violation.impacts.empty()) return false;
  const verdict::Impact& impact = violation.impacts.front();
  const auto is_it = [&](const oracle::Objection& one) {
    return violation.text.ends_with(one.symptom);
  };
  size_t found = transcript.size();
  for (size_t at = 0; at < transcript.size(); ++at) {
    const verdict::StreamReading* reading = reproduction::ReadingIn(transcript[at], impact);
    if (reading == nullptr) continue;
    // A setting stays as it is, so the last read shows it.
    if (violation.check == verdict::Check::kDefinitions &&
        scenario::Is<scenario::Read>(transcript[at].action))
      found = at;
    if (std::ranges::any_of(oracle::ContradictionsIn(*reading, ""), is_it) ||
        std::ranges::any_of(oracle::FailedProbesIn(*reading, ""), is_it)) {
      found = at;
      break;
    }
  }
  return found < transcript.size() &&
         reproduction::EndWithInquiry(found, impact, violation.text, transcript);
}

}  // namespace

std::string DescribeRelevantCall(const verdict::FileCall& call) {
  return FileNameOf(call.path).starts_with("_test_") ? "" : DescribeCall(call);
}

std::string DescribeCrash(const Trace& trace, const Crash& crash, const Image& state) {
  std::string text = std::string("A ") + EventOf(crash.model);
  if (crash.loss == Crash::Loss::kOne || crash.loss == Crash::Loss::kOneToZeros)
    return text + " drops the unsynced data of " + FileNameOf(crash.file);
  if (crash.loss != Crash::Loss::kNone) return text + " drops the unsynced data of several files";
  if (crash.model > CrashModel::kTorn) return text + " undoes changes that were not synced";
  size_t last = crash.prefix;
  while (last > 0 && ChangeBy(trace.calls[last - 1]).empty()) --last;
  if (last == 0) return text + " comes before the server has changed a file";
  const verdict::FileCall& call = trace.calls[last - 1];
  if (crash.torn_bytes != 0) return text + " cuts short a write to " + FileNameOf(call.path);
  size_t next = crash.prefix;
  while (next < trace.calls.size() && ChangeBy(trace.calls[next]).empty()) ++next;
  std::string moment = " after the server " + ChangeBy(call);
  if (next < trace.calls.size()) moment += " and before it " + ChangeBy(trace.calls[next]);
  const std::string damage = DamageTo(call.to.empty() ? call.path : call.to, state);
  return damage.empty() ? text + " comes" + moment : text + moment + " leaves " + damage;
}

std::string SummaryOf(const std::string& crash, const Violation& violation) {
  return crash + "; afterwards " + violation.text +
         (violation.fate.empty() ? "" : ", and " + violation.fate) + ".";
}

reproduction::Failure FailureOf(const SymptomGroup& group,
                                const scenario::Requirements& requirements) {
  const verdict::CrashExample& example = group.simplest.example;
  const Violation& violation = group.violation;
  reproduction::Failure failure{.title = std::string("After a ") + EventOf(example.model) + ", " +
                                         violation.text.substr(0, violation.text.find(": ")),
                                .found_by = "crash test " + group.simplest.workload.id,
                                .cause = example.summary,
                                .command = "atrest replay .",
                                .keys = group.simplest.workload.keys,
                                .transcript = group.transcript,
                                .first_store = "store"};
  const bool is_of_numbers = !violation.impacts.empty() &&
                             violation.impacts.front().effect == verdict::Effect::kWrongNumber;
  const bool shows_in_answers = violation.requirement != kNoPlaintext && !is_of_numbers &&
                                violation.check != verdict::Check::kDefinitions;
  if (!AskForState(violation, failure.transcript)) {
    for (reproduction::Exchange& step : failure.transcript)
      step.shows_failure = shows_in_answers && step.answer.front() != "ok";
  }
  const auto add = [](std::vector<reproduction::Passage>& to, const char* text,
                      const std::vector<std::string>& lines) {
    if (!lines.empty()) to.push_back({text, lines});
  };
  if (const scenario::Requirement* required = requirements.Find(violation.requirement))
    failure.expected.push_back({required->text});
  add(failure.expected, "The server had to keep:", example.acknowledged);
  failure.seen.push_back({"With the store that the crash leaves, " + violation.text + "."});
  add(failure.seen, "The server logged:", example.log);
  if (!example.unencrypted.empty())
    add(failure.seen, "Without encryption, the server:", {example.unencrypted});
  add(failure.history,
      "The store was rebuilt from the recorded file system calls of these steps, up to the crash:",
      example.workload);
  add(failure.history, "The last calls that reached the disk were:", example.calls);
  add(failure.history, "This was not synced, and is lost:", example.dropped);
  return failure;
}

}  // namespace atrest::crash
