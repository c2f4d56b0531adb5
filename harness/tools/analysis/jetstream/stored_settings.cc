#include "harness/tools/analysis/jetstream/stored_settings.h"

#include <charconv>
#include <nlohmann/json.hpp>
#include <span>
#include <sstream>
#include <string_view>

#include "harness/nats/json_members.h"
#include "harness/nats/settings.h"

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

// A server matches the names of members whatever their case.
void NoteMember(const std::string& name, bool is_used, std::span<const MembersOfSeries> known,
                StoredSettings& settings) {
  std::string word = " " + name + " ";
  for (char& letter : word) {
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  }
  for (const auto& [minor, names] : known) {
    if (!names.contains(word)) continue;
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

void ReadCommonMembers(const nlohmann::json& json, std::span<const MembersOfSeries> known,
                       StoredSettings& settings) {
  if (!json.is_object()) return;
  for (auto member = json.begin(); member != json.end(); ++member) {
    NoteMember(member.key(), member.value() != false, known, settings);
  }
  const std::string level = nats::TextOf(nats::PartOf(json, "metadata"), "_nats.req.level");
  settings.has_api_level = !level.empty();
  std::from_chars(level.data(), level.data() + level.size(), settings.api_level);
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
  const nats::StreamSettings stream(text);
  const nlohmann::json& json = stream.json();
  ReadCommonMembers(json, kStreamMembers, settings);
  settings.name = stream.name();
  settings.subjects = stream.subjects();
  settings.is_in_memory = stream.is_in_memory();
  settings.has_template = json.contains("template_owner");
  settings.replicas = nats::IntegerOf(json, "num_replicas");
  settings.max_bytes = nats::IntegerOf(json, "max_bytes");
  settings.max_consumers = nats::IntegerOf(json, "max_consumers");
  settings.duplicate_window_ns = nats::IntegerOf(json, "duplicate_window");
  const nlohmann::json& limits = nats::PartOf(json, "consumer_limits");
  settings.max_ack_pending = nats::IntegerOf(limits, "max_ack_pending");
  settings.inactive_threshold_ns = nats::IntegerOf(limits, "inactive_threshold");
  return settings;
}

StoredSettings ConsumerSettingsOf(const std::string& text) {
  StoredSettings settings;
  const nats::ConsumerSettings consumer(text);
  const nlohmann::json& json = consumer.json();
  ReadCommonMembers(json, kConsumerMembers, settings);
  settings.name = consumer.durable_name();
  settings.max_ack_pending = consumer.max_ack_pending();
  settings.inactive_threshold_ns = consumer.inactive_threshold_ns();
  settings.is_internal = nats::FlagOf(json, "direct") || nats::FlagOf(json, "sourcing");
  settings.is_in_memory = nats::FlagOf(json, "mem_storage");
  settings.is_filtered = !consumer.filters().empty();
  settings.acknowledges_each = consumer.ack_policy() == nats::AckPolicy::kExplicit;
  settings.acknowledges_by_flow_control = consumer.ack_policy() == nats::AckPolicy::kFlowControl;
  settings.is_prioritized = nats::TextOf(json, "priority_policy") == "prioritized";
  settings.delivers_all = consumer.deliver_policy() == nats::DeliverPolicy::kAll;
  settings.delivers_last = consumer.deliver_policy() == nats::DeliverPolicy::kLast;
  settings.start_sequence = nats::IntegerOf(json, "opt_start_seq");
  settings.max_batch = nats::IntegerOf(json, "max_batch");
  return settings;
}

}  // namespace atrest::analysis::jetstream
