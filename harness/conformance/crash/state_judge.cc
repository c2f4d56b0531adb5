#include "harness/conformance/crash/state_judge.h"

#include <algorithm>
#include <optional>

#include "harness/conformance/crash/requirements.h"
#include "harness/conformance/crash/workloads.h"
#include "harness/scenario/needs.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::crash {
namespace {

// How much longer the server is waited for when a timeout is confirmed.
constexpr int kRecoveryPatience = 3;
// Every rescued store is read back, but the server is started on only so many for each symptom.
constexpr int kRescuedStartsMax = 4;

bool Encrypts(const scenario::Scenario& workload, const scenario::Settings& settings) {
  const auto& key = settings.key_variable ? settings.key_variable : settings.key_option;
  return key && !workload.keys.at(*key).empty() &&
         (scenario::IsOfJetstream(workload) || settings.encrypt.value_or(false));
}

// NATS Streaming encrypts only payloads. JetStream also encrypts subjects, but it does not convert
// every file that it wrote before it had a key.
void AddSecrets(const scenario::Scenario& workload, disktruth::CanaryCheck& secrets) {
  bool encrypts = false;
  bool hides_subjects = scenario::IsOfJetstream(workload);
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

// A server says why it leaves something out, but rarely why messages are missing.
Violation::Mark MarkOf(const Symptom& symptom) {
  using Kind = Symptom::Kind;
  if (symptom.kind == Kind::kNoService) return Violation::Mark::kNone;
  const bool is_absent =
      symptom.kind == Kind::kStreamAbsent || symptom.kind == Kind::kConsumerAbsent;
  return is_absent ? Violation::Mark::kWarning : Violation::Mark::kTrigger;
}

// Whether HELD has one of the messages that SYMPTOM misses.
bool HoldsAnyOf(const Held& held, const Symptom& symptom) {
  return std::ranges::any_of(held, [&](const auto& stream) {
    return (symptom.stream.empty() || symptom.stream == stream.first) &&
           std::ranges::any_of(symptom.lost,
                               [&](uint64_t one) { return stream.second.contains(one); });
  });
}

bool HoldsAllOf(const Held& held, const Owed& owed) {
  return std::ranges::all_of(owed, [&](const auto& stream) {
    const auto found = held.find(stream.first);
    return found != held.end() &&
           std::ranges::all_of(stream.second.messages, [&](const auto& message) {
             return found->second.contains(message.second);
           });
  });
}

}  // namespace

StateJudge::StateJudge(const StateJudgeOptions& options, const scenario::Scenario& workload,
                       RecoveryPlan plan, Excused excused)
    : options_(options), plan_(std::move(plan)), excused_(std::move(excused)) {
  AddSecrets(workload, secrets_);
}

Result<StateJudge::Recovered> StateJudge::RecoverPatiently(const Image& state) const {
  Recovered recovered;
  for (const int patience : {1, kRecoveryPatience}) {
    driver::DriverOptions made;
    made.seed = options_.seed;
    made.patience = patience;
    ATREST_ASSIGN(recovered.driver, options_.make_driver(made));
    ATREST_ASSIGN(recovered.recovery, Recover(state, plan_, *recovered.driver));
    if (!recovered.recovery.is_late && recovered.recovery.undecided.empty()) break;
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

// The name of a file that holds a secret, or "".
std::string StateJudge::PlaintextIn(const Image& state) const {
  for (const auto& [path, bytes] : state.files) {
    disktruth::Findings findings;
    disktruth::CompressedParts parts;
    stores::TreeEntry entry;
    entry.path = path;
    secrets_.Search(entry, AsBytes(bytes), 0, parts, findings);
    if (!findings.empty()) return path.substr(path.rfind('/') + 1);
  }
  return "";
}

Result<std::vector<std::string>> StateJudge::ExcuseFailuresOf(const Image& store,
                                                              const Owed& owed) {
  std::vector<std::string> failures;
  if (!PlaintextIn(store).empty()) {
    excused_.plaintext = true;
    failures.emplace_back("the store holds plaintext");
  }
  ATREST_ASSIGN(const Recovered recovered, RecoverPatiently(store));
  if (!recovered.recovery.undecided.empty()) return failures;
  for (const Symptom& symptom : SymptomsOf(recovered.recovery, owed, plan_.candidates)) {
    failures.push_back(symptom.text);
    if (symptom.stream.empty()) {
      excused_.everything = true;
    } else if (symptom.consumer.empty()) {
      excused_.streams.insert(symptom.stream);
    } else {
      excused_.consumers.emplace(symptom.stream, symptom.consumer);
    }
  }
  return failures;
}

Result<StateVerdict> StateJudge::Judge(const Image& state, const std::vector<Moment>& moments) {
  ATREST_ASSIGN(Recovered recovered, RecoverPatiently(state));
  StateVerdict verdict{{}, std::move(recovered.recovery)};
  if (!verdict.recovery.undecided.empty()) return verdict;
  std::vector<Symptom> symptoms;
  size_t moment = 0;
  for (;; ++moment) {
    symptoms = SymptomsOf(verdict.recovery, Unexcused(moments[moment].owed), plan_.candidates);
    std::erase_if(symptoms,
                  [&](const Symptom& one) { return excused_.streams.contains(one.stream); });
    if (!symptoms.empty() || moment + 1 == moments.size()) break;
  }
  if (!symptoms.empty()) {
    const Symptom& gravest = symptoms.front();
    verdict.violations.push_back({RequirementOf(gravest, moments[moment].rests_on_acks),
                                  gravest.text, "", moment, MarkOf(gravest)});
  }
  if (const std::string file = excused_.plaintext ? "" : PlaintextIn(state); !file.empty())
    verdict.violations.push_back(
        {kNoPlaintext, "a payload or a subject is in plaintext in " + file});
  if (options_.tools.empty()) return verdict;

  ATREST_ASSIGN(const ToolBench bench, ToolBench::Make(options_.tools, state, plan_));
  const Held held = HeldIn(bench.store(), plan_, stores::ReadMode::kSalvage);
  const auto is_held = [&](const Symptom& symptom) { return HoldsAnyOf(held, symptom); };
  if (!symptoms.empty() && !symptoms.front().lost.empty() && !symptoms.front().stream.empty()) {
    const Held left = HeldIn(recovered.driver->directory(), plan_, stores::ReadMode::kSalvage);
    verdict.violations.front().fate = !is_held(symptoms.front()) ? "the data is not in the files"
                                      : HoldsAnyOf(left, symptoms.front())
                                          ? "the data is still in the files"
                                          : "the server destroyed data that the files held";
  }
  ATREST_TRY(CheckTools(bench, OwedAndHeld(Unexcused(moments[moment].owed), held),
                        std::ranges::any_of(symptoms, is_held), moment, verdict));
  return verdict;
}

// HELD is what was owed and is in the files. IS_LOST says that the server does not serve all of it.
Status StateJudge::CheckTools(const ToolBench& bench, const Owed& held, bool is_lost, size_t moment,
                              StateVerdict& verdict) {
  const auto add = [&](const std::string& text) {
    verdict.violations.push_back({kToolsCope, text, "", moment});
  };
  ATREST_ASSIGN(const int inspected, bench.Inspect());
  if (inspected == ToolBench::kAbnormalEnd) add("`atrest inspect` crashes or hangs");
  if (inspected == 0 && is_lost)
    add("`atrest inspect --check` passes a state in which " + verdict.violations.front().text);
  ATREST_ASSIGN(const int rescued, bench.Rescue());
  if (rescued == ToolBench::kAbnormalEnd) {
    add("`atrest rescue` crashes or hangs");
  } else if (!HoldsAllOf(HeldIn(bench.output(), plan_, stores::ReadMode::kServed), held)) {
    add("`atrest rescue` does not recover all that the files hold (exit code " +
        std::to_string(rescued) + ")");
  } else if (is_lost && ++rescued_starts_[verdict.violations.front().text] <= kRescuedStartsMax) {
    env::PosixFileSystem files;
    ATREST_ASSIGN(const Image output, ReadImage(files, bench.output()));
    ATREST_ASSIGN(const Recovered again, RecoverPatiently(output));
    if (!again.recovery.undecided.empty()) return Status();
    const std::vector<Symptom> symptoms = SymptomsOf(again.recovery, held, plan_.candidates);
    const auto loss =
        std::ranges::find_if(symptoms, [](const Symptom& one) { return !one.lost.empty(); });
    if (loss != symptoms.end()) add("in the store that `atrest rescue` writes, " + loss->text);
  }
  return Status();
}

}  // namespace atrest::crash
