#include "harness/conformance/oracles/crash/saved_state.h"

#include <nlohmann/json.hpp>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/print.h"
#include "reference/base/assign.h"

namespace atrest::crash {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(OwedStream, account, name, messages, subjects, last_sequence,
                                   consumers, open_subject, max_messages, max_bytes,
                                   max_per_subject, may_drop_new, published, is_closed)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StateJudge::Excused, everything, plaintext, streams, consumers)

namespace {

constexpr char kStateFormat[] = "atrest-crash-state-1";
constexpr char kStateFile[] = "/state.json";
constexpr char kWorkloadFile[] = "/workload.json";
constexpr char kStoreFolder[] = "/store";
constexpr uint64_t kSavedJsonMax = uint64_t{256} << 20;

// Throws if a member is missing or has another type.
bool ReadMembers(const nlohmann::json& document, SavedState& state) {
  if (document.at("format") != kStateFormat) return false;
  document.at("id").get_to(state.workload.id);
  document.at("start_step").get_to(state.start_step);
  document.at("owed").get_to(state.moment.owed);
  document.at("rests_on_acks").get_to(state.moment.rests_on_acks);
  document.at("candidates").get_to(state.candidates);
  for (auto& [key, stream] : state.candidates)
    stream.settings = document.at("candidates").at(key).value("settings", stream.settings);
  state.crash = document.value("crash", "A crash leaves the saved state");
  state.held = document.value("held", Owed());
  document.at("excused").get_to(state.excused);
  document.at("steps").get_to(state.example.workload);
  document.at("calls").get_to(state.example.calls);
  document.at("dropped").get_to(state.example.dropped);
  AddCandidates(state.moment.owed, state.candidates);
  AddCandidates(state.held, state.candidates);
  const auto& steps = state.workload.steps;
  return verdict::FindIn(verdict::kCrashModels, document.at("model").get<std::string>(),
                         state.example.model) &&
         state.start_step < steps.size() &&
         std::holds_alternative<scenario::Start>(steps[state.start_step].action);
}

}  // namespace

Status SaveState(const SavedState& state, env::FileSystem& files, const std::string& folder) {
  if (files.Exists(folder) && !files.Exists(folder + kStateFile))
    return Status(Code::kInvalid, folder + " exists and is not a saved crash state");
  nlohmann::json document = {{"format", kStateFormat},
                             {"id", state.workload.id},
                             {"model", NameOf(state.example.model)},
                             {"crash", state.crash},
                             {"start_step", state.start_step},
                             {"steps", state.example.workload},
                             {"calls", state.example.calls},
                             {"dropped", state.example.dropped},
                             {"owed", state.moment.owed},
                             {"rests_on_acks", state.moment.rests_on_acks},
                             {"candidates", state.candidates},
                             {"held", state.held},
                             {"excused", state.excused}};
  for (const auto& [key, stream] : state.candidates)
    document["candidates"][key]["settings"] = stream.settings;
  ATREST_TRY(files.RemoveAll(folder + kStoreFolder));
  ATREST_TRY(files.MakeDirectories(folder));
  ATREST_TRY(env::WriteWhole(files, folder + kStateFile, AsBytes(JsonText(document) + "\n")));
  ATREST_TRY(env::WriteWhole(files, folder + kWorkloadFile,
                             AsBytes(scenario::PrintScenario(state.workload))));
  return WriteImage(state.image, files, folder + kStoreFolder);
}

Result<SavedState> LoadState(env::FileSystem& files, const std::string& folder,
                             const scenario::Requirements& requirements) {
  const std::string foreign = folder + " is not a crash state that `atrest crash` has saved";
  if (!files.Exists(folder + kStateFile)) return Status(Code::kInvalid, foreign);
  SavedState state;
  ATREST_ASSIGN(const Bytes workload, env::ReadWhole(files, folder + kWorkloadFile, kSavedJsonMax));
  ATREST_ASSIGN(state.workload,
                scenario::LoadScenario(folder + kWorkloadFile, "", AsText(workload), requirements));
  ATREST_ASSIGN(const Bytes text, env::ReadWhole(files, folder + kStateFile, kSavedJsonMax));
  const auto document = ParseJsonMessage(AsText(text));
  if (!document.ok()) return document.status().WithPrefix(foreign + ": ");
  try {
    if (!ReadMembers(document.value(), state)) return Status(Code::kInvalid, foreign);
  } catch (const nlohmann::json::exception& error) {
    return Status(Code::kInvalid, foreign + ": " + error.what());
  }
  ATREST_ASSIGN(state.image, ReadImage(files, folder + kStoreFolder));
  return state;
}

}  // namespace atrest::crash
