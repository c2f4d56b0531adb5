#include "harness/conformance/oracles/crash/state_judge.h"

#include <algorithm>
#include <optional>

#include "harness/base/conclusion.h"
#include "harness/conformance/cases/crash/requirements.h"
#include "harness/conformance/cases/crash/workloads.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/verdict/verdict.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::crash {
namespace {

// How much longer the server is waited for when a timeout is confirmed.
constexpr int kRecoveryPatience = 3;

bool Encrypts(const scenario::Scenario& workload, const scenario::Settings& settings) {
  const auto& key = settings.key_variable ? settings.key_variable : settings.key_option;
  return key && !workload.keys.at(*key).empty() &&
         (scenario::IsOfJetstream(workload) || settings.encrypt.value_or(false));
}

// NATS Streaming encrypts only payloads. JetStream also encrypts subjects, but it does not convert
// every file that it wrote before it had a key.
void AddSecrets(const scenario::Scenario& workload, bool has_subjects,
                disktruth::CanaryCheck& secrets) {
  bool encrypts = false;
  bool hides_subjects = has_subjects && scenario::IsOfJetstream(workload);
  std::vector<std::pair<const scenario::Publish*, bool>> publishes;
  for (const scenario::Step& step : workload.steps) {
    if (const auto* start = std::get_if<scenario::Start>(&step.action)) {
      encrypts = Encrypts(workload, start->settings);
      hides_subjects = hides_subjects && encrypts;
    }
    if (const auto* publish = std::get_if<scenario::Publish>(&step.action))
      publishes.emplace_back(publish, encrypts);
  }
  for (const auto& [publish, is_encrypted] : publishes) {
    hides_subjects ? secrets.AddPayload(publish->channel) : secrets.AddClearName(publish->channel);
    for (const std::string& payload : publish->payloads)
      is_encrypted ? secrets.AddPayload(payload) : secrets.Allow(payload);
  }
}

// The name of a file that holds a secret, or "".
std::string PlaintextIn(const Image& state, const disktruth::CanaryCheck& secrets) {
  for (const auto& [path, bytes] : state.files) {
    disktruth::Findings findings;
    disktruth::CompressedParts parts;
    stores::TreeEntry entry;
    entry.path = path;
    secrets.Search(entry, AsBytes(bytes), 0, parts, findings);
    if (!findings.empty()) return path.substr(path.rfind('/') + 1);
  }
  return "";
}

// A server says why it leaves something out, but rarely why messages are missing.
Violation::Mark MarkOf(const Symptom& symptom) {
  using Kind = Symptom::Kind;
  if (symptom.kind == Kind::kNoService) return Violation::Mark::kNone;
  const bool is_absent =
      symptom.kind == Kind::kStreamAbsent || symptom.kind == Kind::kConsumerAbsent;
  return is_absent ? Violation::Mark::kWarning : Violation::Mark::kTrigger;
}

// Whether HELD has one of the messages that SYMPTOM misses.
bool HoldsAnyOf(const Owed& held, const Symptom& symptom) {
  const auto stream = held.find(symptom.stream);
  return stream != held.end() &&
         std::ranges::any_of(stream->second.messages, [&](const auto& message) {
           return std::ranges::contains(symptom.lost, message.second);
         });
}

bool HoldsAllOf(const Held& held, const Owed& owed) {
  return std::ranges::all_of(owed, [&](const auto& stream) {
    const auto found = held.find(stream.first);
    return std::ranges::all_of(stream.second.messages, [&](const auto& message) {
      return found != held.end() && found->second.contains(message.second);
    });
  });
}

size_t MessageCountOf(const Owed& owed) {
  size_t count = 0;
  for (const auto& [key, stream] : owed) count += stream.messages.size();
  return count;
}

// Adds the messages of MORE to ALL, with the streams that ALL lacks.
Owed WithMessagesOf(const Owed& more, Owed all) {
  for (const auto& [key, stream] : more) {
    all.try_emplace(key, stream)
        .first->second.messages.insert(stream.messages.begin(), stream.messages.end());
  }
  return all;
}

// The gravest way in which the server fails to start or loses a part of HELD; "" if there is none.
std::string LossOf(const Recovery& recovery, const Owed& held, const Owed& candidates) {
  Owed owed;
  for (const auto& [key, stream] : held)
    owed.emplace(key, stream).first->second.open_subject = candidates.at(key).open_subject;
  for (const Symptom& symptom : SymptomsOf(recovery, owed, candidates)) {
    if (symptom.kind != Symptom::Kind::kNewMessageRefused && !symptom.is_of_state())
      return symptom.text;
  }
  return "";
}

bool IsAbnormal(int exit_code) {
  return exit_code == ToolWorker::kAbnormalEnd ||
         exit_code == static_cast<int>(ExitCode::kHarnessFailed);
}

verdict::Check CheckOf(const Symptom& symptom) {
  if (symptom.kind == Symptom::Kind::kSettingChanged) return verdict::Check::kDefinitions;
  return symptom.is_of_state() ? verdict::Check::kStateAfterCrash : verdict::Check::kCrashStates;
}

bool IsHarm(const std::vector<Symptom>& symptoms) {
  return !symptoms.empty() && !symptoms.front().is_of_state();
}

// REQUIRES: there is a symptom.
Violation ViolationOf(const std::vector<Symptom>& symptoms, const std::vector<Moment>& moments,
                      size_t moment) {
  const Symptom& gravest = symptoms.front();
  Violation violation{.requirement = RequirementOf(gravest, moments[moment].rests_on_acks),
                      .text = gravest.text,
                      .moment = moment,
                      .mark = MarkOf(gravest),
                      .stream = gravest.stream,
                      .check = CheckOf(gravest)};
  for (const Symptom& symptom : symptoms) violation.impacts.push_back(symptom.impact);
  return violation;
}

}  // namespace

StateJudge::StateJudge(const StateJudgeOptions& options, const scenario::Scenario& workload,
                       RecoveryPlan plan, Excused excused)
    : options_(options),
      workload_(workload),
      plan_(std::move(plan)),
      excused_(std::move(excused)),
      tools_(options.tools) {
  AddSecrets(workload, /*has_subjects=*/true, secrets_);
}

Result<StateJudge::Recovered> StateJudge::RecoverPatiently(const Image& state) const {
  Recovered recovered;
  for (const int patience : {1, kRecoveryPatience}) {
    driver::DriverOptions made;
    made.seed = options_.seed;
    made.patience = patience;
    // A Go server starts with less CPU if it has no idle threads.
    made.environment = {{"GOMAXPROCS", "1"}};
    ATREST_ASSIGN(recovered.driver, options_.make_driver(made));
    recovered.driver->WatchState();
    ATREST_ASSIGN(recovered.recovery, Recover(state, plan_, *recovered.driver));
    Recovery& recovery = recovered.recovery;
    if (!recovery.is_late && recovery.inconclusive.empty() && recovery.unread.empty()) break;
  }
  return recovered;
}

Owed StateJudge::Unexcused(Owed owed) const {
  for (const auto& [stream, consumer] : excused_.consumers) {
    if (owed.contains(stream)) owed[stream].consumers.erase(consumer);
  }
  for (const std::string& stream : excused_.streams) owed.erase(stream);
  return owed;
}

std::vector<Symptom> StateJudge::SymptomsAt(const Moment& moment, const Recovery& recovery) const {
  std::vector<Symptom> symptoms =
      SymptomsOf(recovery, Unexcused(moment.owed), plan_.candidates, workload_);
  std::erase_if(symptoms,
                [&](const Symptom& one) { return excused_.streams.contains(one.stream); });
  return symptoms;
}

Result<StateJudge::ControlResult> StateJudge::TryControl(const Image& store, const Owed& owed) {
  ControlResult result{.has_plaintext = !PlaintextIn(store, secrets_).empty()};
  if (result.has_plaintext) {
    disktruth::CanaryCheck payloads;
    AddSecrets(workload_, /*has_subjects=*/false, payloads);
    result.has_readable_payload = !PlaintextIn(store, payloads).empty();
  }
  excused_.plaintext = excused_.plaintext || result.has_plaintext;
  ATREST_ASSIGN(const Recovered recovered, RecoverPatiently(store));
  if (recovered.recovery.is_late || !recovered.recovery.inconclusive.empty()) {
    return Status(Code::kUnsupported, "a store that no crash has touched could not be read: " +
                                          recovered.recovery.failure +
                                          recovered.recovery.inconclusive);
  }
  if (!options_.tools.empty()) witnesses_.Add(store, recovered.recovery, plan_.candidates);
  std::vector<Symptom> symptoms = SymptomsOf(recovered.recovery, owed, plan_.candidates, workload_);
  std::erase_if(symptoms,
                [](const Symptom& one) { return one.is_of_state(); });  // They excuse no loss.
  std::vector<Symptom> repeated = symptoms;
  if (!symptoms.empty()) {
    ATREST_ASSIGN(const Recovered again, RecoverPatiently(store));
    if (!again.recovery.is_late && again.recovery.inconclusive.empty())
      repeated = SymptomsOf(again.recovery, owed, plan_.candidates);
  }
  for (const Symptom& symptom : symptoms) {
    const bool is_steady = std::ranges::contains(repeated, symptom.kind, &Symptom::kind);
    (is_steady ? result.steady : result.sporadic).push_back(symptom);
    if (symptom.stream.empty()) {
      excused_.everything = true;
    } else if (symptom.consumer.empty()) {
      excused_.streams.insert(symptom.stream);
    } else {
      excused_.consumers.emplace(symptom.stream, symptom.consumer);
    }
  }
  return result;
}

Result<StateVerdict> StateJudge::Judge(const Image& state, Result<Recovered> tried,
                                       const std::vector<Moment>& moments, const Owed& live,
                                       const Owed& known) {
  ATREST_ASSIGN(Recovered recovered, std::move(tried));
  StateVerdict verdict{{}, std::move(recovered.recovery)};
  if (!verdict.recovery.inconclusive.empty()) return verdict;
  std::vector<Symptom> symptoms;
  size_t moment = 0;
  for (;; ++moment) {
    symptoms = SymptomsAt(moments[moment], verdict.recovery);
    if (IsHarm(symptoms) || moment + 1 == moments.size()) break;
  }
  if (!symptoms.empty()) verdict.violations.push_back(ViolationOf(symptoms, moments, moment));
  for (size_t later = moment + 1; later < moments.size(); ++later) {
    const std::vector<Symptom> then = SymptomsAt(moments[later], verdict.recovery);
    if (IsHarm(then)) verdict.later.push_back(ViolationOf(then, moments, later));
  }
  if (const std::string file = excused_.plaintext ? "" : PlaintextIn(state, secrets_);
      !file.empty())
    verdict.violations.push_back(
        {kNoPlaintext, "a payload or a subject is in plaintext in " + file});
  if (verdict.violations.empty()) verdict.recovery.inconclusive = verdict.recovery.unread;
  if (options_.tools.empty() || !verdict.recovery.inconclusive.empty()) return verdict;

  witnesses_.Add(state, verdict.recovery, plan_.candidates);
  ATREST_ASSIGN(const ToolBench bench, ToolBench::Make(options_.tools, state, plan_));
  verdict.held = HeldOf(state, bench, Unexcused(WithMessagesOf(moments[moment].owed, live)), known);
  if (!symptoms.empty() && !symptoms.front().lost.empty() && !symptoms.front().stream.empty()) {
    std::string& fate = verdict.violations.front().fate;
    fate = "the data is not in the files";
    if (HoldsAnyOf(verdict.held, symptoms.front())) {
      Owed left;
      AddOwedAndHeld(verdict.held,
                     HeldIn(recovered.driver->directory(), plan_, stores::ReadMode::kSalvage),
                     left);
      fate = HoldsAnyOf(left, symptoms.front()) ? "the data is still in the files"
                                                : "the server destroyed data that the files held";
    }
  }
  ATREST_TRY(CheckInspect(bench, moment, verdict));
  ATREST_TRY(CheckRescue(bench, moment, verdict));
  return verdict;
}

// Adds to HELD what STATE holds of WANTED, according to the witnesses or to the store readers.
Owed StateJudge::HeldOf(const Image& state, const ToolBench& bench, const Owed& wanted,
                        Owed held) const {
  held = WithMessagesOf(witnesses_.HeldIn(state, wanted), std::move(held));
  if (MessageCountOf(held) < MessageCountOf(wanted))
    AddOwedAndHeld(wanted, HeldIn(bench.store(), plan_, stores::ReadMode::kSalvage), held);
  return held;
}

Status StateJudge::CheckInspect(const ToolBench& bench, size_t moment, StateVerdict& verdict) {
  ATREST_ASSIGN(const int code, tools_.Run(bench.Inspect()));
  const std::string loss = LossOf(verdict.recovery, verdict.held, plan_.candidates);
  if (IsAbnormal(code)) {
    verdict.violations.push_back({kToolsCope, "`atrest inspect` crashes or hangs", "", moment});
  } else if (code == 0 && !loss.empty()) {
    verdict.violations.push_back(
        {kToolsCope, "`atrest inspect` passes a state in which " + loss, "", moment});
  }
  return Status();
}

Status StateJudge::CheckRescue(const ToolBench& bench, size_t moment, StateVerdict& verdict) {
  const auto add = [&](const std::string& text) {
    verdict.violations.push_back({kToolsCope, text, "", moment});
    return Status();
  };
  ATREST_ASSIGN(const int code, tools_.Run(bench.Rescue()));
  if (IsAbnormal(code)) return add("`atrest rescue` crashes or hangs");
  if (MessageCountOf(verdict.held) > 0 &&
      !HoldsAllOf(HeldIn(bench.output(), plan_, stores::ReadMode::kServed), verdict.held)) {
    return add("`atrest rescue` does not recover all that the files hold (exit code " +
               std::to_string(code) + ")");
  }
  const std::string symptom = LossOf(verdict.recovery, verdict.held, plan_.candidates);
  if (verdict.held.empty() || ++rescued_starts_[symptom] > options_.rescued_starts_max)
    return Status();
  env::PosixFileSystem files;
  ATREST_ASSIGN(const Image output, ReadImage(files, bench.output()));
  ATREST_ASSIGN(const Recovered again, RecoverPatiently(output));
  verdict.recovery.inconclusive = again.recovery.inconclusive;
  if (!again.recovery.inconclusive.empty()) return Status();
  const std::string loss = LossOf(again.recovery, verdict.held, plan_.candidates);
  return loss.empty() ? Status() : add("in the store that `atrest rescue` writes, " + loss);
}

}  // namespace atrest::crash
