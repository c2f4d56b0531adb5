#include "harness/drivers/jetstream/requests.h"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/nats/json_members.h"
#include "harness/nats/release.h"
#include "harness/scenario/jetstream/buckets.h"

namespace atrest::driver {
namespace {

using Json = nlohmann::json;

constexpr int64_t kNanosecondsPerMs = 1'000'000;
constexpr int64_t kEphemeralLifeMs = 3'600'000;

constexpr JetstreamFeature kConfigFeatures[] = {
    {"compressed streams", 10, "compression"},
    {"a first sequence", 10, "first_seq"},
    {"subject transforms", 10, "subject_transform"},
    {"metadata", 10, "metadata"},
    {"limits for consumers", 10, "consumer_limits"},
    {"consumers with several filters", 10, "filter_subjects"},
    {"message TTLs", 11, "allow_msg_ttl"},
    {"delete markers", 11, "subject_delete_marker_ttl"},
    {"atomic batches", 12, "allow_atomic"},
    {"counters", 12, "allow_msg_counter"},
    {"message schedules", 12, "allow_msg_schedules"},
    {"asynchronous persistence", 12, "persist_mode"},
    {"fast batches", 14, "allow_batched"},
};

// Servers reject options that they do not know, so an option with its default value is left out.
template <typename T>
void SetIfGiven(Json& config, const char* name, const T& value) {
  if (value != T()) config[name] = value;
}

Json MappingConfig(const scenario::SubjectMapping& mapping) {
  return {{"src", mapping.from}, {"dest", mapping.to}};
}

Json SourceConfig(const scenario::StreamSource& source) {
  Json config = {{"name", source.name}};
  SetIfGiven(config, "opt_start_seq", source.start_sequence);
  SetIfGiven(config, "opt_start_time", source.start_time);
  if (source.transform_to.empty()) {
    SetIfGiven(config, "filter_subject", source.filter);
  } else {
    config["subject_transforms"].push_back(
        MappingConfig({source.filter.empty() ? ">" : source.filter, source.transform_to}));
  }
  return config;
}

void AddStreamLimits(const scenario::MakeStream& s, Json& config) {
  using Discard = scenario::MakeStream::Discard;
  SetIfGiven(config, "max_msgs", s.max_messages);
  SetIfGiven(config, "max_bytes", s.max_bytes);
  SetIfGiven(config, "max_age", s.max_age_ms * kNanosecondsPerMs);
  SetIfGiven(config, "max_msgs_per_subject", s.max_messages_per_subject);
  SetIfGiven(config, "max_msg_size", s.max_message_size);
  if (s.discard != Discard::kOld) config["discard"] = "new";
  SetIfGiven(config, "discard_new_per_subject", s.discard == Discard::kNewPerSubject);
  SetIfGiven(config, "duplicate_window", s.duplicate_window_ms * kNanosecondsPerMs);
  SetIfGiven(config, "first_seq", s.first_sequence);
}

void AddStreamSwitches(const scenario::MakeStream& s, Json& config) {
  if (s.compressed) config["compression"] = "s2";
  if (s.async_persist) config["persist_mode"] = "async";
  SetIfGiven(config, "allow_rollup_hdrs", s.allow_rollup);
  SetIfGiven(config, "allow_direct", s.allow_direct);
  SetIfGiven(config, "deny_delete", s.deny_delete);
  SetIfGiven(config, "deny_purge", s.deny_purge);
  SetIfGiven(config, "allow_msg_ttl", s.allow_ttl);
  SetIfGiven(config, "subject_delete_marker_ttl", s.delete_marker_ms * kNanosecondsPerMs);
  SetIfGiven(config, "allow_atomic", s.allow_atomic);
  SetIfGiven(config, "allow_batched", s.allow_fast_batches);
  SetIfGiven(config, "allow_msg_counter", s.allow_counters);
  SetIfGiven(config, "allow_msg_schedules", s.allow_schedules);
  SetIfGiven(config, "sealed", s.sealed);
}

bool HasTransforms(const Json& source) { return source.contains("subject_transforms"); }

}  // namespace

Json WithOptions(Json request, const scenario::ServerOptions& options) {
  for (const auto& [name, value] : options) request[name] = Json::parse(value);
  return request;
}

Json StreamConfig(const scenario::MakeStream& step) {
  constexpr const char* kRetentions[] = {"limits", "workqueue", "interest"};
  const scenario::MakeStream s = scenario::Resolved(step);
  Json config = {{"name", s.stream},
                 {"storage", s.memory ? "memory" : "file"},
                 {"num_replicas", s.replicas},
                 {"retention", kRetentions[static_cast<size_t>(s.retention)]}};
  SetIfGiven(config, "subjects", s.subjects);
  AddStreamLimits(s, config);
  AddStreamSwitches(s, config);
  SetIfGiven(config, "description", s.description);
  SetIfGiven(config, "metadata", s.metadata);
  if (s.mirror) config["mirror"] = SourceConfig(*s.mirror);
  for (const scenario::StreamSource& source : s.sources)
    config["sources"].push_back(SourceConfig(source));
  if (s.republish) config["republish"] = MappingConfig(*s.republish);
  if (s.transform) config["subject_transform"] = MappingConfig(*s.transform);
  return WithOptions(std::move(config), s.options);
}

Json ConsumerConfig(const scenario::MakeConsumer& step) {
  constexpr const char* kAckPolicies[] = {"explicit", "all", "none"};
  constexpr const char* kDeliverPolicies[] = {"all", "last", "new", "last_per_subject"};
  Json config = {{step.ephemeral ? "name" : "durable_name", step.consumer},
                 {"ack_policy", kAckPolicies[static_cast<size_t>(step.ack_policy)]},
                 {"deliver_policy", kDeliverPolicies[static_cast<size_t>(step.deliver)]},
                 {"replay_policy", "instant"},
                 {"ack_wait", step.ack_wait_s * 1000 * kNanosecondsPerMs}};
  if (step.start_sequence != 0) config["deliver_policy"] = "by_start_sequence";
  SetIfGiven(config, "opt_start_seq", step.start_sequence);
  // The server demands a filter for this policy.
  if (step.filters.empty() && step.deliver == scenario::MakeConsumer::Deliver::kLastPerSubject)
    config["filter_subject"] = ">";
  if (step.filters.size() == 1) config["filter_subject"] = step.filters[0];
  if (step.filters.size() > 1) config["filter_subjects"] = step.filters;
  SetIfGiven(config, "max_deliver", step.max_deliver);
  SetIfGiven(config, "max_ack_pending", step.max_ack_pending);
  SetIfGiven(config, "description", step.description);
  SetIfGiven(config, "metadata", step.metadata);
  SetIfGiven(config, "mem_storage", step.memory);
  SetIfGiven(config, "num_replicas", step.replicas);
  if (step.ephemeral) config["inactive_threshold"] = kEphemeralLifeMs * kNanosecondsPerMs;
  return WithOptions(std::move(config), step.options);
}

Json LookUpRequest(const scenario::LookUp& step, const std::string& time) {
  using Find = scenario::LookUp::Find;
  std::vector<std::string> filters = step.filters;
  if (filters.empty()) filters.emplace_back(">");
  Json request = Json::object();
  if (step.find == Find::kLast) {
    request["last_by_subj"] = filters.front();
  } else if (step.find == Find::kNext) {
    request["next_by_subj"] = filters.front();
    if (step.by_time) request["start_time"] = time;
    if (!step.by_time) request["seq"] = std::max<uint64_t>(step.start_sequence, 1);
    if (step.max > 1) request["batch"] = std::min(step.max, kLookUpMessagesMax);
    if (step.max > 1) request["max_bytes"] = 2 * kLookUpBytesMax;
  } else {
    request["multi_last"] = filters;
    if (step.by_time) request["up_to_time"] = time;
    if (!step.by_time && step.before != 0) request["up_to_seq"] = step.before - 1;
  }
  return request;
}

std::pair<std::string, Json> PeerRequest(const std::string& account, const std::string& stream,
                                         const std::string& peer, bool is_move) {
  if (is_move) return {"ACCOUNT.STREAM.MOVE." + account + "." + stream, Json{{"server", peer}}};
  return {stream.empty() ? "SERVER.REMOVE" : "STREAM.PEER.REMOVE." + stream, Json{{"peer", peer}}};
}

bool JetstreamFeature::IsMissingFrom(const std::string& version) const {
  const auto release = nats::ParseRelease(version, 2);
  return release && release->major == 2 && release->minor < since;
}

bool JetstreamFeature::MayBeMissingFrom(const std::string& version) const {
  return IsMissingFrom(version) || version.starts_with("2." + std::to_string(since) + ".0-");
}

std::vector<JetstreamFeature> FeaturesIn(const Json& config) {
  std::vector<JetstreamFeature> features;
  for (const JetstreamFeature& feature : kConfigFeatures) {
    if (config.contains(feature.member)) features.push_back(feature);
  }
  if (HasTransforms(client::PartOf(config, "mirror")))
    features.push_back({"mirrors with subject transforms", 10, "mirror"});
  const Json& sources = client::PartOf(config, "sources");
  if (std::any_of(sources.begin(), sources.end(), HasTransforms))
    features.push_back({"sources with subject transforms", 10, "sources"});
  if (client::TextOf(config, "ack_policy") == "none")
    features.push_back({"pull consumers without acknowledgements", 10, "ack_policy"});
  return features;
}

std::string FilterOfOrigin(const Json& origin) {
  const Json& transforms = nats::PartOf(origin, "subject_transforms");
  const std::string filter = transforms.is_array() && !transforms.empty()
                                 ? nats::TextOf(transforms[0], "src")
                                 : nats::TextOf(origin, "filter_subject");
  return filter.empty() ? ">" : filter;
}

bool HasAllOf(const Json& actual, const Json& wanted) {
  if (wanted.is_array()) {
    return actual.is_array() &&
           std::equal(actual.begin(), actual.end(), wanted.begin(), wanted.end(), HasAllOf);
  }
  if (!wanted.is_object()) return actual == wanted;
  for (const auto& [name, value] : wanted.items()) {
    if (!HasAllOf(client::PartOf(actual, name.c_str()), value)) return false;
  }
  return true;
}

}  // namespace atrest::driver
