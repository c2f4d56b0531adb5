#include "harness/tools/restore/target_image.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <optional>
#include <string_view>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/text.h"
#include "harness/drivers/client/jetstream/api.h"
#include "harness/nats/settings.h"
#include "harness/stores/jetstream/consumer_state.h"
#include "harness/tools/analysis/jetstream/known_releases.h"
#include "harness/tools/common/message_selection.h"
#include "reference/base/utf8.h"

namespace atrest::restore {
namespace {

using backup::ConsumerImage;
using backup::StreamImage;

constexpr char kRequiredLevel[] = "_nats.req.level";

using analysis::jetstream::RecentMember;

// Returns "NAME (nats-server 2.12)".
std::string MemberText(const RecentMember& member) {
  return member.name + " (nats-server " + analysis::ToText(release::Series(member.since.minor)) +
         ")";
}

bool IsUnknownTo(const TargetServer& server, const RecentMember& member) {
  return std::cmp_greater(analysis::jetstream::ApiLevelOf(member.since), server.api_level);
}

// Whether a server reads VALUE as it reads an absent member.
bool IsUnset(const nlohmann::json& value) {
  if (value.is_string())
    return value.get_ref<const std::string&>().empty() || value == "0001-01-01T00:00:00Z";
  return value.empty() || value == false || value == 0;
}

bool IsInUse(const nlohmann::json& config, const RecentMember& feature) {
  const nlohmann::json& value = client::PartOf(config, feature.name.c_str());
  return !IsUnset(value) && value != "none" && value != "default";
}

// A server takes a stream or consumer offline at its next start if this level is above its own.
void LimitRequiredLevel(uint64_t api_level, nlohmann::json& config) {
  if (!client::PartOf(config, "metadata").is_object()) return;
  nlohmann::json& metadata = config["metadata"];
  metadata.erase("_nats.ver");
  metadata.erase("_nats.level");
  if (std::strtoull(client::TextOf(metadata, kRequiredLevel).c_str(), nullptr, 10) > api_level)
    metadata[kRequiredLevel] = std::to_string(api_level);
}

void RenameSubjects(const StreamImage& image, nlohmann::json& config, const char* member) {
  if (!config.contains(member)) return;
  // Iterating over a string visits the string itself.
  for (nlohmann::json& subject : config[member]) {
    if (subject.is_string()) subject = image.RenamedSubject(subject.get<std::string>());
  }
}

void Rename(const std::string& name, StreamImage& image, std::vector<std::string>& notes) {
  constexpr std::array<std::pair<std::string_view, const char*>, 2> kBuckets = {
      {{"KV_", "$KV."}, {"OBJ_", "$O."}}};
  const std::string old_name = std::exchange(image.name, name);
  image.config["name"] = name;
  for (const auto& [kind, prefix] : kBuckets) {
    // The mirror of a bucket keeps the subjects of its origin.
    if (!old_name.starts_with(kind) || !name.starts_with(kind) ||
        nats::StreamSettings(image.config).is_mirror())
      continue;
    image.old_prefix = prefix + old_name.substr(kind.size()) + ".";
    image.new_prefix = prefix + name.substr(kind.size()) + ".";
    RenameSubjects(image, image.config, "subjects");
    for (ConsumerImage& consumer : image.consumers) {
      RenameSubjects(image, consumer.config, "filter_subject");
      RenameSubjects(image, consumer.config, "filter_subjects");
    }
    notes.push_back("the subjects of the bucket begin with " + image.new_prefix +
                    "> under its new name");
    if (image.config.contains("sources") || image.config.contains("republish"))
      notes.emplace_back("its sources and republish rules still use the old subjects");
  }
}

Status CheckStreamFeatures(const StreamImage& image, const TargetServer& server) {
  std::vector<std::string> lacking;
  std::string options;
  for (const RecentMember& feature : analysis::jetstream::RecentStreamMembers()) {
    if (!IsUnknownTo(server, feature) || !IsInUse(image.config, feature)) continue;
    lacking.push_back(MemberText(feature));
    options += std::string(" --set ") + feature.name + "=null";
  }
  if (lacking.empty()) return {};
  return {Code::kInvalid, "the server is too old for the stream's " + Join(lacking) +
                              ". Upgrade it, or give that up with" + options};
}

Status CheckConsumerFeatures(const StreamImage& image, const TargetServer& server) {
  for (const ConsumerImage& consumer : image.consumers) {
    for (const RecentMember& feature : analysis::jetstream::RecentConsumerMembers()) {
      if (!IsUnknownTo(server, feature) || !IsInUse(consumer.config, feature)) continue;
      return {Code::kInvalid,
              "the server is too old for " + MemberText(feature) + " of consumer " + consumer.name +
                  ". Upgrade it, or give that up with --set consumers." + feature.name + "=null"};
    }
  }
  return {};
}

void ApplySettings(const Settings& settings, StreamImage& image) {
  constexpr std::string_view kOfConsumers = "consumers.";
  for (const auto& [member, value] : settings) {
    if (!member.starts_with(kOfConsumers)) {
      image.config[member] = value;
      continue;
    }
    for (ConsumerImage& consumer : image.consumers) {
      const std::string own = member.substr(kOfConsumers.size());
      consumer.config[own] = value;
      if (value.is_null()) consumer.config.erase(own);
    }
  }
  // Strict servers refuse a member that they do not know, even if it is unset.
  for (auto member = image.config.begin(); member != image.config.end();)
    member = IsUnset(*member) ? image.config.erase(member) : std::next(member);
}

// The other nodes of an older cluster take a position of zero for none at all. They then apply the
// delivery policy again, and a consumer that was created on the empty stream skips its messages.
void PinConsumersAtStart(StreamImage& image, std::vector<std::string>& notes) {
  for (ConsumerImage& consumer : image.consumers) {
    const auto state = stores::jetstream::ReadConsumerState(consumer.state);
    const std::string policy = client::TextOf(consumer.config, "deliver_policy");
    if (!state || state->delivered.stream != 0 || (policy != "new" && policy != "last")) continue;
    consumer.config["deliver_policy"] = "all";
    notes.push_back(
        "consumer " + consumer.name + " has `deliver_policy: all` instead of `" + policy +
        "`, with which this release would skip the messages that it has not received yet");
  }
}

// Only the leader of a new mirror skips to its start sequence. If the origin has deleted that
// message, the other nodes of release 2.15 then stop the stream with a "critical write error".
void SkipToStartOfMirror(StreamImage& image) {
  const uint64_t start = client::NumberOf(client::PartOf(image.config, "mirror"), "opt_start_seq");
  if (image.last_sequence == 0 && start > 0) image.last_sequence = start - 1;
}

// Adds what the user should know about the backups that STREAM comes from. The report on the source
// covers the damage that has cost something.
void DescribeBackups(const rescue::RecoveredStream& stream, std::vector<std::string>& notes) {
  for (const rescue::StreamCopy* copy : stream.copies) {
    if (copy->backup == nullptr || copy->backup->is_incomplete) continue;
    if (copy->backup->damage.empty()) continue;
    notes.push_back(
        "its backup has a flaw: " + Join(copy->backup->damage, "; ") +
        (copy->backup->state ? "" : ". Edits of backup.json may not have been applied"));
  }
}

// Reads a size such as 10MB. As in the configuration of a server, a kilobyte has 1024 bytes.
std::optional<int64_t> BytesInSize(const std::string& text) {
  int64_t count = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), count);
  const std::string unit = ToLower(std::string(parsed.ptr));
  int shift = 0;
  for (const std::string letter : {"k", "m", "g", "t"}) {
    shift += 10;
    const bool is_unit = unit == letter || unit == letter + "b" || unit == letter + "ib";
    if (is_unit && count > 0 && count <= INT64_MAX >> shift) return count << shift;
  }
  return std::nullopt;
}

// Whether ACTUAL has everything that is set in WANTED. The depth is bounded by the JSON parser.
bool Covers(const nlohmann::json& actual, const nlohmann::json& wanted) {
  if (IsUnset(wanted) || actual == wanted) return true;
  if (wanted.is_array()) {
    return actual.is_array() && std::ranges::equal(actual, wanted, Covers);
  }
  if (!wanted.is_object()) return actual.is_null() && (wanted == "none" || wanted == "default");
  for (const auto& [name, value] : wanted.items()) {
    if (!name.starts_with("_nats.") && !Covers(client::PartOf(actual, name.c_str()), value))
      return false;
  }
  return true;
}

}  // namespace

Result<Settings> ParseSettings(const std::vector<std::string>& words) {
  constexpr std::array<std::string_view, 3> kDurations = {"max_age", "duplicate_window",
                                                          "subject_delete_marker_ttl"};
  Settings settings;
  for (const std::string& word : words) {
    const size_t equals = word.find('=');
    if (equals == 0 || equals == std::string::npos)
      return Status(Code::kInvalid, "--set needs NAME=VALUE, such as max_age=0");
    const std::string name = word.substr(0, equals);
    const std::string text = word.substr(equals + 1);
    if (name == "name" || name == "num_replicas" || name == "storage") {
      return Status(Code::kInvalid, "--set cannot change " + name +
                                        (name == "storage" ? "" : "; see --as and --replicas"));
    }
    const auto parsed = ParseJsonMessage(text);
    nlohmann::json value = parsed.ok() ? parsed.value() : nlohmann::json(text);
    if (value.is_string() && name == "subjects") value = nlohmann::json::array({value});
    if (value.is_string() && std::ranges::contains(kDurations, name)) {
      const auto before_zero = selection::ParseTime(text, 0);
      if (!before_zero.ok() || before_zero.value() > 0)
        return Status(Code::kInvalid, "--set " + name + " needs a duration, such as 36h or 30d");
      value = -before_zero.value();
    }
    if (value.is_string() && (name == "max_bytes" || name == "max_msg_size")) {
      const std::optional<int64_t> bytes = BytesInSize(text);
      if (!bytes) return Status(Code::kInvalid, "--set " + name + " needs a size, such as 10GB");
      value = *bytes;
    }
    settings.emplace_back(name, std::move(value));
  }
  return settings;
}

Status CheckStreamName(const std::string& name) {
  constexpr size_t kNameBytesMax = 255;
  // Servers accept other control characters.
  const auto is_forbidden = [](char c) {
    return c == 0 || std::string_view(" \t\r\n\f.*>/\\").contains(c);
  };
  if (!name.empty() && name.size() <= kNameBytesMax && std::ranges::none_of(name, is_forbidden))
    return {};
  return {Code::kInvalid,
          "the name of a stream has 1 to 255 bytes, and no whitespace, null bytes, dots, wildcards "
          "or slashes"};
}

TargetServer TargetServerOf(const nlohmann::json& account_info) {
  return {client::NumberOf(client::PartOf(account_info, "api"), "level"),
          !account_info.contains("reserved_storage")};
}

std::string RiskAtNextStart(const StreamImage& image, const TargetServer& server) {
  const auto& messages = image.source->contents.messages;
  if (!server.may_be_2_9 || messages.empty() ||
      nats::StreamSettings(image.config).retention() != nats::Retention::kInterest)
    return "";
  bool has_idle_consumer = false;
  uint64_t highest_floor = 0;
  for (const ConsumerImage& consumer : image.consumers) {
    const auto state = stores::jetstream::ReadConsumerState(consumer.state);
    const uint64_t floor = state ? state->acknowledged.stream : 0;
    has_idle_consumer = has_idle_consumer || floor == 0;
    highest_floor = std::max(highest_floor, floor);
  }
  if (!has_idle_consumer || highest_floor <= messages.first()) return "";
  return "one consumer has acknowledged nothing, so any start of nats-server 2.9.7 to 2.9.15 can "
         "delete its messages up to sequence " +
         std::to_string(highest_floor) +
         " (js-45). Keep the source until the server has a later release";
}

void SetReplicas(int replicas, StreamImage& image) {
  if (std::max<uint64_t>(nats::StreamSettings(image.config).replicas(), 1) ==
      static_cast<uint64_t>(replicas)) {
    return;
  }
  image.config["num_replicas"] = replicas;
  // With 0, a consumer has as many replicas as its stream.
  for (ConsumerImage& consumer : image.consumers) consumer.config["num_replicas"] = 0;
}

Result<StreamImage> ImageFor(const rescue::RecoveredStream& stream, const Changes& changes,
                             const TargetServer& server, std::vector<std::string>& notes) {
  StreamImage image = backup::ImageOf(stream);
  image.releases =
      server.may_be_2_9 ? release::Series(9) : release::Releases{release::kHasStreamIndex};
  image.first_block =
      server.api_level >= 2 ? StreamImage::FirstBlock::kNone : StreamImage::FirstBlock::kEmpty;
  image.forces_update = server.notices_replaced_origins();
  DescribeBackups(stream, notes);
  if (!changes.name.empty() && changes.name != stream.name) Rename(changes.name, image, notes);
  ATREST_TRY(CheckStreamName(image.name));
  if (changes.replicas > 0) SetReplicas(changes.replicas, image);
  ApplySettings(changes.settings, image);
  const nats::StreamSettings settings(image.config);
  if (settings.is_in_memory()) {
    image.config["storage"] = "file";
    notes.emplace_back("the stream was kept in memory, and is restored to file storage");
  }
  if (changes.replicas > 1 && settings.persists_asynchronously()) {
    image.config.erase("persist_mode");
    notes.emplace_back(
        "a replicated stream cannot have `persist_mode: async`, so that was removed");
  }
  const bool is_replicated = settings.is_replicated();
  if (is_replicated && server.api_level < 2 && !stream.contents.messages.empty())
    PinConsumersAtStart(image, notes);
  if (is_replicated && server.api_level >= 4) SkipToStartOfMirror(image);
  ATREST_TRY(CheckStreamFeatures(image, server));
  ATREST_TRY(CheckConsumerFeatures(image, server));
  LimitRequiredLevel(server.api_level, image.config);
  for (ConsumerImage& consumer : image.consumers)
    LimitRequiredLevel(server.api_level, consumer.config);
  return image;
}

std::vector<std::string> SettingsNotKept(const nlohmann::json& wanted,
                                         const nlohmann::json& actual) {
  constexpr std::array<std::string_view, 6> kAdjusted = {
      "Created", "Name", "num_replicas", "mirror_direct", "duplicate_window", "placement"};
  std::vector<std::string> members;
  for (const auto& [name, value] : wanted.items()) {
    // -1 is "no limit", which the limits of the server or the account may replace.
    const bool is_compared = !std::ranges::contains(kAdjusted, name) && value != -1;
    if (is_compared && !Covers(client::PartOf(actual, name.c_str()), value))
      members.push_back(name);
  }
  return members;
}

}  // namespace atrest::restore
