#include "harness/conformance/oracles/peer/whole_answers.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <string_view>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/conformance/oracles/model/jetstream/definitions.h"
#include "harness/scenario/kinds.h"

namespace atrest::compare {
namespace {

using Members = std::map<std::string, std::string>;

constexpr char kNoMember[] = "(absent)";

bool IsMaskedMember(const std::string& name) {
  constexpr std::string_view kMasked[] = {
      "ts",     "created",         "first_ts",    "last_ts",      "active",
      "leader", "pause_remaining", "last_active", "leader_since", "deliver_subject"};
  return name.starts_with("_nats.") || std::ranges::contains(kMasked, name);
}

void AddMembers(const nlohmann::json& value, const std::string& path, Members& members) {
  const bool has_members = value.is_object()
                               ? path != "state.subjects"
                               : value.is_array() && !value.empty() && value[0].is_object();
  if (!has_members) return void(members[path] = JsonText(value));
  for (const auto& [name, member] : value.items()) {
    if (!IsMaskedMember(name))
      AddMembers(member, (path.empty() ? "" : path + '.').append(name), members);
  }
}

std::vector<Mismatch> MismatchesOf(const Members& left, const Members& right) {
  std::vector<Mismatch> mismatches;
  for (const auto& [name, value] : left) {
    const auto other = right.find(name);
    if (other == right.end() || other->second != value)
      mismatches.push_back({name, value, other == right.end() ? kNoMember : other->second});
  }
  for (const auto& [name, value] : right) {
    if (!left.contains(name)) mismatches.push_back({name, kNoMember, value});
  }
  return mismatches;
}

// Every release leaves these out if they are empty.
bool IsOptionalMember(const std::string& path) {
  constexpr std::string_view kOptional[] = {"state.deleted",   "state.num_deleted",
                                            "state.subjects",  "state.num_subjects",
                                            "state.lost.msgs", "state.lost.bytes"};
  return std::ranges::contains(kOptional, path);
}

// These answers describe a moment of the server's background work.
bool IsOfWorkInProgress(const scenario::Action& action, const Members& answer) {
  const scenario::MakeStream* config = scenario::As<scenario::UpdateStream>(action);
  if (config == nullptr) config = scenario::As<scenario::MakeStream>(action);
  return answer.contains("config.mirror.name") || answer.contains("config.sources.0.name") ||
         (config != nullptr && config->max_age_ms != 0) ||
         scenario::Is<scenario::AwaitStream>(action);
}

}  // namespace

WholeAnswers::Mismatches WholeAnswers::Compare(const scenario::Action& action,
                                               const std::string& left, const std::string& right) {
  // To receive MQTT messages, the driver lists consumers that the server names at random.
  if (left.empty() || right.empty() || scenario::Is<scenario::MqttReceive>(action)) return {};
  std::array<Members, 2> members;
  for (size_t side = 0; side < members.size(); ++side) {
    const auto answer = ParseJsonMessage(side == 0 ? left : right);
    if (answer.ok()) AddMembers(answer.value(), "", members[side]);
    for (const auto& [path, value] : members[side]) shown_[side].insert(path);
  }
  const bool defines = scenario::Is<scenario::MakeStream, scenario::UpdateStream,
                                    scenario::MakeConsumer, scenario::RestoreStream>(action);
  Mismatches all;
  for (Mismatch& mismatch : MismatchesOf(members[0], members[1])) {
    const std::string& path = mismatch.field;
    const bool is_setting = path.starts_with("config.");
    if (!is_setting && IsOfWorkInProgress(action, members[0])) continue;
    // A setting that appears later than its stream is a change.
    if (!(shown_[0].contains(path) && shown_[1].contains(path)) && !IsOptionalMember(path) &&
        (defines || !is_setting))
      own_members_.insert(path);
    const bool is_own =
        own_members_.contains(path) && (mismatch.left == kNoMember || mismatch.right == kNoMember);
    (is_own ? all.members : all.values).push_back(std::move(mismatch));
  }
  // The other counters follow from these two.
  std::ranges::stable_sort(all.values, {}, [](const Mismatch& it) {
    return std::pair(it.field != "state.messages", it.field != "state.first_seq");
  });
  return all;
}

std::optional<Mismatch> WholeAnswers::CompareDefinitions(const verdict::ServerState& left,
                                                         const verdict::ServerState& right) {
  for (const auto readings : {&verdict::ServerState::outlines, &verdict::ServerState::streams}) {
    for (const verdict::StreamReading& one : left.*readings) {
      const auto other =
          std::ranges::find(right.*readings, one.stream, &verdict::StreamReading::stream);
      if (other == (right.*readings).end()) continue;
      const auto shown = [](const std::string& error) {
        return error.empty() ? "it exists" : error;
      };
      if (one.error.empty() != other->error.empty())
        return Mismatch{one.stream + "/stream", shown(one.error), shown(other->error)};
      if (auto mismatch = CompareSettings(one, *other)) return mismatch;
    }
  }
  for (const Mismatch& mismatch : MismatchesOf(left.confirmed, right.confirmed))
    own_defaults_.insert(mismatch.field);
  return std::nullopt;
}

bool WholeAnswers::LeaveOutSetting(const std::string& field) {
  constexpr std::string_view kMark = "/config.";
  const size_t at = field.find(kMark);
  return at != std::string::npos && own_defaults_.insert(field.substr(at + kMark.size())).second;
}

std::optional<Mismatch> WholeAnswers::CompareSettings(const verdict::StreamReading& left,
                                                      const verdict::StreamReading& right) const {
  std::array<Members, 2> owners;
  std::array settings = {left.settings, right.settings};
  for (size_t side = 0; side < settings.size(); ++side) {
    for (auto& [owner, values] : settings[side]) {
      owners[side][left.stream + "/" + owner + "/consumer"] = "it exists";
      std::erase_if(values, [&](const auto& it) { return own_defaults_.contains(it.first); });
    }
  }
  if (const auto missing = MismatchesOf(owners[0], owners[1]); !missing.empty())
    return missing.front();
  for (const auto& [owner, values] : settings[0]) {
    const auto change = oracle::ChangeBetween(owner, values, settings[1].at(owner));
    if (!change) continue;
    return Mismatch{left.stream + (owner.empty() ? "" : "/" + owner) + "/config." + change->name,
                    change->from.empty() ? kNoMember : change->from,
                    change->to.empty() ? kNoMember : change->to};
  }
  return std::nullopt;
}

Facts AnswerFacts(const verdict::Observation& seen) {
  Members members;
  if (const auto answer = ParseJsonMessage(seen.answer); answer.ok())
    AddMembers(answer.value(), "", members);
  for (const auto readings : {&verdict::ServerState::outlines, &verdict::ServerState::streams}) {
    if (!seen.state) break;
    for (const verdict::StreamReading& one : (*seen.state).*readings) {
      members[one.stream + "/stream"] = one.error.empty() ? "it exists" : "it does not exist";
      for (const auto& [owner, values] : one.settings) {
        members[one.stream + "/" + owner + "/consumer"] = "it exists";
        const std::string prefix = one.stream + (owner.empty() ? "" : "/" + owner) + "/config.";
        for (const auto& [name, value] : values) members[prefix + name] = value;
      }
    }
  }
  Facts facts;
  for (const auto& [field, text] : members) facts.push_back({field, text});
  return facts;
}

}  // namespace atrest::compare
