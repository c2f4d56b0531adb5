#include "harness/stores/jetstream/config_check.h"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <set>
#include <span>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/nats/subjects.h"

namespace atrest::stores::jetstream {
namespace {

using ConfigJson = nlohmann::json;

constexpr int64_t kShortestWindowNs = 100'000'000;
constexpr int64_t kShortestMarkerNs = 1'000'000'000;
constexpr int64_t kReplicasMax = 5;
constexpr size_t kStreamNameMax = 255;
constexpr size_t kDescriptionMax = 4096;

// How the server decodes a member. It ignores members that it does not know.
struct ConfigMember {
  enum class Type {
    kText,
    kFlag,
    kInteger,
    kInteger32,
    kSequence,
    kDuration,
    kTime,
    kChoice,
    kTexts,
    kTextMap,
    kObject,
    kObjects,
  };
  std::string_view name;
  Type type;
  int since = 9;
  std::string_view choices = {};  // Each is enclosed in blanks.
  std::span<const ConfigMember> members = {};
};
using MemberType = ConfigMember::Type;

constexpr ConfigMember kTransformMembers[] = {
    {"src", MemberType::kText}, {"dest", MemberType::kText}, {"headers_only", MemberType::kFlag}};
constexpr ConfigMember kExternalMembers[] = {{"api", MemberType::kText},
                                             {"deliver", MemberType::kText}};
constexpr ConfigMember kPlacementMembers[] = {{"cluster", MemberType::kText},
                                              {"tags", MemberType::kTexts}};
constexpr ConfigMember kConsumerLimitMembers[] = {{"inactive_threshold", MemberType::kDuration},
                                                  {"max_ack_pending", MemberType::kInteger}};
constexpr ConfigMember kSourceMembers[] = {
    {"name", MemberType::kText},
    {"opt_start_seq", MemberType::kSequence},
    {"opt_start_time", MemberType::kTime},
    {"filter_subject", MemberType::kText},
    {"subject_transforms", MemberType::kObjects, 10, {}, kTransformMembers},
    {"external", MemberType::kObject, 9, {}, kExternalMembers},
};
constexpr ConfigMember kStreamMembers[] = {
    {"created", MemberType::kTime},
    {"name", MemberType::kText},
    {"description", MemberType::kText},
    {"subjects", MemberType::kTexts},
    {"retention", MemberType::kChoice, 9, " limits interest workqueue "},
    {"max_consumers", MemberType::kInteger},
    {"max_msgs", MemberType::kInteger},
    {"max_bytes", MemberType::kInteger},
    {"max_age", MemberType::kDuration},
    {"max_msgs_per_subject", MemberType::kInteger},
    {"max_msg_size", MemberType::kInteger32},
    {"discard", MemberType::kChoice, 9, " old new "},
    {"storage", MemberType::kChoice, 9, " file memory "},
    {"num_replicas", MemberType::kInteger},
    {"no_ack", MemberType::kFlag},
    {"duplicate_window", MemberType::kDuration},
    {"placement", MemberType::kObject, 9, {}, kPlacementMembers},
    {"mirror", MemberType::kObject, 9, {}, kSourceMembers},
    {"sources", MemberType::kObjects, 9, {}, kSourceMembers},
    {"republish", MemberType::kObject, 9, {}, kTransformMembers},
    {"allow_direct", MemberType::kFlag},
    {"mirror_direct", MemberType::kFlag},
    {"discard_new_per_subject", MemberType::kFlag},
    {"sealed", MemberType::kFlag},
    {"deny_delete", MemberType::kFlag},
    {"deny_purge", MemberType::kFlag},
    {"allow_rollup_hdrs", MemberType::kFlag},
    {"compression", MemberType::kChoice, 10, " none s2 "},
    {"first_seq", MemberType::kSequence, 10},
    {"subject_transform", MemberType::kObject, 10, {}, kTransformMembers},
    {"consumer_limits", MemberType::kObject, 10, {}, kConsumerLimitMembers},
    {"metadata", MemberType::kTextMap, 10},
    {"allow_msg_ttl", MemberType::kFlag, 11},
    {"subject_delete_marker_ttl", MemberType::kDuration, 11},
    {"allow_msg_counter", MemberType::kFlag, 12},
    {"allow_atomic", MemberType::kFlag, 12},
    {"allow_msg_schedules", MemberType::kFlag, 12},
    {"persist_mode", MemberType::kChoice, 12, " default async  "},
    {"allow_batched", MemberType::kFlag, 14},
};

std::string InLowerCase(std::string text) {
  for (char& letter : text) {
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  }
  return text;
}

// In FORM, '0' stands for any digit.
bool HasForm(std::string_view text, std::string_view form) {
  return std::ranges::equal(text, form, [](char letter, char wanted) {
    return wanted == '0' ? letter >= '0' && letter <= '9' : letter == wanted;
  });
}

bool IsRfc3339(std::string_view text) {
  constexpr std::string_view kForm = "0000-00-00T00:00:00";
  if (!HasForm(text.substr(0, kForm.size()), kForm)) return false;
  const auto field = [&](size_t at) { return (text[at] - '0') * 10 + text[at + 1] - '0'; };
  const bool is_date = field(5) >= 1 && field(5) <= 12 && field(8) >= 1 && field(8) <= 31;
  if (!is_date || field(11) > 23 || field(14) > 59 || field(17) > 59) return false;
  text.remove_prefix(kForm.size());
  if (text.starts_with('.')) {
    const size_t end = text.find_first_not_of("0123456789", 1);
    if (end == 1 || end == std::string_view::npos) return false;
    text.remove_prefix(end);
  }
  return text == "Z" || HasForm(text, "+00:00") || HasForm(text, "-00:00");
}

bool IsIntegerWithin(const ConfigJson& value, int64_t low, int64_t high) {
  if (value.is_number_unsigned()) return value.get<uint64_t>() <= static_cast<uint64_t>(high);
  return value.is_number_integer() && value.get<int64_t>() >= low;
}

// Returns what VALUE should have been, or "" if it has the member's type.
std::string WantedType(const ConfigMember& member, const ConfigJson& value) {
  const auto unless = [](bool is_right, const std::string& wanted) {
    return is_right ? std::string() : wanted;
  };
  const auto are_texts = [&] {
    return std::all_of(value.begin(), value.end(),
                       [](const ConfigJson& one) { return one.is_string() || one.is_null(); });
  };
  const std::string text = value.is_string() ? value.get<std::string>() : "?";
  switch (member.type) {
    case MemberType::kText:
      return unless(value.is_string(), "a string");
    case MemberType::kFlag:
      return unless(value.is_boolean(), "true or false");
    case MemberType::kInteger:
      return unless(IsIntegerWithin(value, INT64_MIN, INT64_MAX), "an integer");
    case MemberType::kInteger32:
      return unless(IsIntegerWithin(value, INT32_MIN, INT32_MAX), "an integer below 2^31");
    case MemberType::kSequence:
      return unless(value.is_number_unsigned(), "an integer that is not negative");
    case MemberType::kDuration:
      return unless(IsIntegerWithin(value, INT64_MIN, INT64_MAX), "an integer of nanoseconds");
    case MemberType::kTime:
      return unless(IsRfc3339(text), "a time such as 2024-01-31T12:00:00Z");
    case MemberType::kChoice: {
      // Only the discard policy is read without regard to case.
      const std::string word = member.name == "discard" ? InLowerCase(text) : text;
      const bool is_listed = !word.contains(' ') && member.choices.contains(" " + word + " ");
      const size_t end = member.choices.find_last_not_of(' ') + 1;
      return unless(is_listed, "one of these words:" + std::string(member.choices.substr(0, end)));
    }
    case MemberType::kTexts:
      return unless(value.is_array() && are_texts(), "an array of strings");
    case MemberType::kTextMap:
      return unless(value.is_object() && are_texts(), "an object of strings");
    case MemberType::kObject:
      return unless(value.is_object(), "an object");
    case MemberType::kObjects:
      return unless(
          value.is_array() && std::all_of(value.begin(), value.end(),
                                          [](const auto& one) { return one.is_object(); }),
          "an array of objects");
  }
  return "";
}

// Copies the known members of OBJECT to DECODED, with their names in lower case, because the server
// matches names without regard to case. Returns the first type error.
std::string DecodeMembers(const ConfigJson& object, std::span<const ConfigMember> members,
                          int minor, ConfigJson& decoded) {
  decoded = ConfigJson::object();
  for (const auto& item : object.items()) {
    const std::string name = InLowerCase(item.key());
    const ConfigJson& value = item.value();
    const auto member = std::ranges::find(members, name, &ConfigMember::name);
    if (member == members.end() || member->since > minor || value.is_null()) continue;
    if (const std::string wanted = WantedType(*member, value); !wanted.empty())
      return "`" + name + "` must be " + wanted;
    std::string why;
    if (member->type == MemberType::kObject) {
      why = DecodeMembers(value, member->members, minor, decoded[name]);
    } else {
      decoded[name] = value;
    }
    for (size_t i = 0; member->type == MemberType::kObjects && i < value.size() && why.empty(); ++i)
      why = DecodeMembers(value[i], member->members, minor, decoded[name][i]);
    if (!why.empty()) return "in `" + name + "`, " + why;
  }
  return "";
}

bool IsValidStreamName(const std::string& name) {
  return !name.empty() && name.size() <= kStreamNameMax &&
         name.find_first_of(" \t\r\n\f.*>") == std::string::npos;
}

struct ConfigRule {
  int since;
  bool is_broken;
  const char* reason;
};

std::string FirstBroken(std::span<const ConfigRule> rules, int minor) {
  for (const ConfigRule& rule : rules) {
    if (rule.is_broken && rule.since <= minor) return rule.reason;
  }
  return "";
}

std::string WhySettingsConflict(const ConfigJson& config, int minor) {
  const auto number = [&](const char* name) { return config.value(name, int64_t{0}); };
  const auto flag = [&](const char* name) { return config.value(name, false); };
  const auto text = [&](const char* name) { return config.value(name, std::string()); };
  const auto has = [&](const char* name) { return config.contains(name) && !config[name].empty(); };
  const int64_t age = number("max_age");
  const int64_t window = number("duplicate_window");
  const int64_t marker = number("subject_delete_marker_ttl");
  const bool discards_new = InLowerCase(text("discard")) == "new";
  const bool is_mirror = config.contains("mirror");
  const bool has_limits_retention = text("retention").empty() || text("retention") == "limits";
  const ConfigRule rules[] = {
      {9, !IsValidStreamName(text("name")), "`name` is not a valid stream name"},
      {9, text("description").size() > kDescriptionMax, "`description` is too long"},
      {9, number("num_replicas") < 0 || number("num_replicas") > kReplicasMax,
       "`num_replicas` must be between 1 and 5"},
      {10, age > 0 && age < kShortestWindowNs, "`max_age` must be at least 100 ms, in nanoseconds"},
      {12, age < 0, "`max_age` must not be negative"},
      {9, window < 0, "`duplicate_window` must not be negative"},
      {9, age > 0 && window > age, "`duplicate_window` must not exceed `max_age`"},
      {10, window > 0 && window < kShortestWindowNs,
       "`duplicate_window` must be at least 100 ms, in nanoseconds"},
      {9, flag("deny_purge") && flag("allow_rollup_hdrs"),
       "`allow_rollup_hdrs` cannot be combined with `deny_purge`"},
      {9, flag("discard_new_per_subject") && (!discards_new || number("max_msgs_per_subject") <= 0),
       "`discard_new_per_subject` requires `discard: new` and `max_msgs_per_subject`"},
      {9, is_mirror && (has("subjects") || has("sources")),
       "a mirror cannot have `subjects` or `sources`"},
      {10, is_mirror && config.value("first_seq", uint64_t{0}) > 0,
       "a mirror cannot have `first_seq`"},
      {11, marker < 0 || (marker > 0 && (is_mirror || marker < kShortestMarkerNs)),
       "`subject_delete_marker_ttl` must be at least one second, and a mirror cannot have it"},
      {12,
       is_mirror && (flag("allow_msg_counter") || flag("allow_atomic") || flag("allow_batched")),
       "a mirror cannot allow counters or batches"},
      {12, flag("allow_msg_schedules") && (is_mirror || has("sources")),
       "a stream with a mirror or sources cannot allow schedules"},
      // Sealing sets this policy (js-164). Early releases of 2.12 and 2.14 still accept it.
      {12, flag("allow_msg_schedules") && discards_new, "schedules require `discard: old`"},
      {12,
       flag("allow_msg_counter") && (discards_new || !has_limits_retention ||
                                     flag("allow_msg_ttl") || flag("allow_msg_schedules")),
       "counters require `retention: limits` and `discard: old`, without TTLs or schedules"},
      {12, text("persist_mode") == "async" && (number("num_replicas") > 1 || flag("allow_atomic")),
       "`persist_mode: async` cannot be combined with replicas or atomic batches"},
  };
  return FirstBroken(rules, minor);
}

std::string WhySourcesAreInvalid(const ConfigJson& config, int minor) {
  ConfigJson sources = config.value("sources", ConfigJson::array());
  if (config.contains("mirror")) sources.push_back(config["mirror"]);
  for (const ConfigJson& source : sources) {
    const bool is_local = !source.contains("external");
    const std::string name = source.value("name", std::string());
    const bool has_filter = !source.value("filter_subject", std::string()).empty();
    const ConfigRule rules[] = {
        {10, is_local && !IsValidStreamName(name), "a mirror or source has no valid `name`"},
        {9, is_local && !has_filter && name == config.value("name", std::string()),
         "the stream is its own mirror or source"},
        {10, has_filter && !source.value("subject_transforms", ConfigJson::array()).empty(),
         "a mirror or source cannot have both `filter_subject` and `subject_transforms`"},
    };
    if (std::string why = FirstBroken(rules, minor); !why.empty()) return why;
  }
  return "";
}

bool OverlapsServerSubjects(const std::string& subject) {
  return (nats::SubjectsOverlap(subject, "$JS.>") && !subject.starts_with("$JS.EVENT.")) ||
         (nats::SubjectsOverlap(subject, "$SYS.>") && !subject.starts_with("$SYS.ACCOUNT.")) ||
         nats::SubjectsOverlap(subject, "$JSC.>") || nats::SubjectsOverlap(subject, "$NRG.>");
}

std::string WhySubjectsAreInvalid(const ConfigJson& config, int minor) {
  const std::string republished =
      config.contains("republish") ? config["republish"].value("dest", std::string()) : "";
  std::set<std::string> seen;
  SubjectClaims claims;
  for (const ConfigJson& item : config.value("subjects", ConfigJson::array())) {
    const std::string subject = item.is_string() ? item.get<std::string>() : "";
    const ConfigRule rules[] = {
        {10, !nats::IsWellFormedSubject(subject), "is not valid"},
        {9, !seen.insert(subject).second, "is listed twice"},
        {11, claims.Rival(subject, subject).has_value(), "overlaps another one of the stream"},
        {11, !config.value("no_ack", false) && OverlapsServerSubjects(subject),
         "overlaps the server's own subjects, which requires `no_ack`"},
        {9,
         !republished.empty() && republished != ">" && nats::SubjectsOverlap(subject, republished),
         "overlaps the destination of `republish`"},
    };
    if (const std::string why = FirstBroken(rules, minor); !why.empty())
      return "the subject `" + subject + "` " + why;
    claims.Claim(subject, subject);
  }
  return "";
}

}  // namespace

std::string WhyServerRefuses(std::string_view json, int minor) {
  const auto parsed = ParseJsonMessage(json);
  if (!parsed.ok() || !parsed.value().is_object()) return "it is not a JSON object";
  ConfigJson config;
  std::string why = DecodeMembers(parsed.value(), kStreamMembers, minor, config);
  if (why.empty()) why = WhySettingsConflict(config, minor);
  if (why.empty()) why = WhySourcesAreInvalid(config, minor);
  if (why.empty()) why = WhySubjectsAreInvalid(config, minor);
  return why;
}

void SubjectClaims::Owners::Add(const std::string& stream) {
  if (!first) first = stream;
  if (!second && first != stream) second = stream;
}

std::optional<std::string> SubjectClaims::Owners::OtherThan(const std::string& stream) const {
  return first == stream ? second : first;
}

void SubjectClaims::Claim(std::string_view subject, const std::string& stream) {
  size_t at = 0;
  for (const std::string& token : nats::TokensOfSubject(subject)) {
    nodes_[at].below.Add(stream);
    at = nodes_[at].children.try_emplace(token, nodes_.size()).first->second;
    if (at == nodes_.size()) nodes_.emplace_back();
  }
  nodes_[at].here.Add(stream);
}

std::optional<std::string> SubjectClaims::Rival(std::string_view subject,
                                                const std::string& stream) const {
  const auto tokens = nats::TokensOfSubject(subject);
  // Each entry is a node and the number of tokens that lead to it. No node is visited twice.
  std::vector<std::pair<size_t, size_t>> open = {{0, 0}};
  while (!open.empty()) {
    const auto [at, depth] = open.back();
    open.pop_back();
    const Node& node = nodes_[at];
    if (depth == tokens.size() || tokens[depth] == ">") {
      if (auto rival = (depth == tokens.size() ? node.here : node.below).OtherThan(stream))
        return rival;
      continue;
    }
    if (const auto rest = node.children.find(">"); rest != node.children.end()) {
      if (auto rival = nodes_[rest->second].here.OtherThan(stream)) return rival;
    }
    if (tokens[depth] == "*") {
      for (const auto& [token, child] : node.children) open.emplace_back(child, depth + 1);
      continue;
    }
    for (const std::string& token : {tokens[depth], std::string("*")}) {
      if (const auto child = node.children.find(token); child != node.children.end())
        open.emplace_back(child->second, depth + 1);
    }
  }
  return std::nullopt;
}

}  // namespace atrest::stores::jetstream
