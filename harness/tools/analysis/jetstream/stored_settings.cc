#include "harness/tools/analysis/jetstream/stored_settings.h"

#include <charconv>
#include <nlohmann/json.hpp>
#include <span>
#include <sstream>
#include <string_view>
#include <utility>

#include "harness/base/parse_json.h"

namespace atrest::analysis::jetstream {
namespace {

// The members that a series introduced, each with a blank on both sides.
struct MembersOfSeries {
  int minor;
  std::string_view names;
};

constexpr MembersOfSeries kStreamMembers[] = {
    {9,
     " created name description subjects retention max_consumers max_msgs max_bytes max_age "
     "max_msgs_per_subject max_msg_size discard storage num_replicas no_ack template_owner "
     "duplicate_window placement mirror sources republish allow_direct mirror_direct "
     "discard_new_per_subject sealed deny_delete deny_purge allow_rollup_hdrs "},
    {10, " compression consumer_limits first_seq metadata subject_transform "},
    {11, " allow_msg_ttl subject_delete_marker_ttl "},
    {12, " allow_atomic allow_msg_counter allow_msg_schedules persist_mode "},
    {14, " allow_batched "},
};

constexpr MembersOfSeries kConsumerMembers[] = {
    {9,
     " created name durable_name description deliver_policy opt_start_seq opt_start_time "
     "ack_policy ack_wait max_deliver backoff filter_subject replay_policy rate_limit_bps "
     "sample_freq max_waiting max_ack_pending idle_heartbeat flow_control headers_only max_batch "
     "max_expires max_bytes deliver_subject deliver_group inactive_threshold num_replicas "
     "mem_storage direct "},
    {10, " filter_subjects metadata "},
    {11, " pause_until priority_groups priority_policy priority_timeout "},
    {14, " sourcing "},
};

const nlohmann::json& MemberOf(const nlohmann::json& object, const char* name) {
  static const nlohmann::json kAbsent;
  const auto found = object.find(name);
  return found == object.end() ? kAbsent : *found;
}

int64_t IntegerOf(const nlohmann::json& object, const char* name) {
  const nlohmann::json& value = MemberOf(object, name);
  return value.is_number_integer() ? value.get<int64_t>() : 0;
}

std::string StringOf(const nlohmann::json& object, const char* name) {
  const nlohmann::json& value = MemberOf(object, name);
  return value.is_string() ? value.get<std::string>() : "";
}

// A server matches the names of members whatever their case.
void NoteMember(const std::string& name, bool is_used, std::span<const MembersOfSeries> known,
                StoredSettings& settings) {
  std::string word = " " + name + " ";
  for (char& letter : word) {
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  }
  for (const auto& [minor, names] : known) {
    if (names.find(word) == std::string_view::npos) continue;
    const Release since = release::Series(minor).first;
    // Every later release writes some of the members of 2.10, whether or not they are set.
    if (is_used && minor > 10) settings.used_members[name] = since;
    if (settings.newest_member_since < since) {
      settings.newest_member_since = since;
      settings.newest_member = name;
    }
    return;
  }
  settings.unknown_member = name;
}

nlohmann::json ReadCommonMembers(const std::string& text, std::span<const MembersOfSeries> known,
                                 StoredSettings& settings) {
  if (text.empty()) return nlohmann::json::object();
  auto parsed = ParseJsonMessage(text);
  if (!parsed.ok() || !parsed.value().is_object()) return nlohmann::json::object();
  const nlohmann::json& json = parsed.value();
  for (auto member = json.begin(); member != json.end(); ++member) {
    NoteMember(member.key(), member.value() != false, known, settings);
  }
  const std::string level = StringOf(MemberOf(json, "metadata"), "_nats.req.level");
  settings.has_api_level = !level.empty();
  std::from_chars(level.data(), level.data() + level.size(), settings.api_level);
  return std::move(parsed).value();
}

std::vector<RecentMember> RecentOf(std::span<const MembersOfSeries> known) {
  std::vector<RecentMember> recent;
  for (const auto& [minor, names] : known) {
    std::istringstream words{std::string(names)};
    for (std::string name; minor > 10 && words >> name;)
      recent.push_back({name, release::Series(minor).first});
  }
  return recent;
}

}  // namespace

std::vector<RecentMember> RecentStreamMembers() { return RecentOf(kStreamMembers); }
std::vector<RecentMember> RecentConsumerMembers() { return RecentOf(kConsumerMembers); }

StoredSettings StreamSettingsOf(const std::string& text) {
  StoredSettings settings;
  const nlohmann::json json = ReadCommonMembers(text, kStreamMembers, settings);
  settings.name = StringOf(json, "name");
  for (const nlohmann::json& subject : MemberOf(json, "subjects")) {
    if (subject.is_string()) settings.subjects.push_back(subject.get<std::string>());
  }
  settings.is_in_memory = StringOf(json, "storage") == "memory";
  settings.has_template = json.contains("template_owner");
  settings.replicas = IntegerOf(json, "num_replicas");
  settings.max_bytes = IntegerOf(json, "max_bytes");
  settings.max_consumers = IntegerOf(json, "max_consumers");
  settings.duplicate_window_ns = IntegerOf(json, "duplicate_window");
  const nlohmann::json& limits = MemberOf(json, "consumer_limits");
  settings.max_ack_pending = IntegerOf(limits, "max_ack_pending");
  settings.inactive_threshold_ns = IntegerOf(limits, "inactive_threshold");
  return settings;
}

StoredSettings ConsumerSettingsOf(const std::string& text) {
  StoredSettings settings;
  const nlohmann::json json = ReadCommonMembers(text, kConsumerMembers, settings);
  settings.name = StringOf(json, "durable_name");
  settings.max_ack_pending = IntegerOf(json, "max_ack_pending");
  settings.inactive_threshold_ns = IntegerOf(json, "inactive_threshold");
  settings.is_internal = MemberOf(json, "direct") == true || MemberOf(json, "sourcing") == true;
  settings.is_filtered =
      !StringOf(json, "filter_subject").empty() || !MemberOf(json, "filter_subjects").empty();
  settings.acknowledges_each = StringOf(json, "ack_policy") == "explicit";
  settings.acknowledges_by_flow_control = StringOf(json, "ack_policy") == "flow_control";
  settings.is_prioritized = StringOf(json, "priority_policy") == "prioritized";
  const std::string policy = StringOf(json, "deliver_policy");
  settings.delivers_all = policy.empty() || policy == "all";
  settings.delivers_last = policy == "last";
  settings.start_sequence = IntegerOf(json, "opt_start_seq");
  settings.max_batch = IntegerOf(json, "max_batch");
  return settings;
}

}  // namespace atrest::analysis::jetstream
