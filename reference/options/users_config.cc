// Reads users and their permissions. Unlike the real server's errors, these quote no value that
// could hold a password.
#include <algorithm>
#include <set>
#include <utility>

#include "reference/base/go_quote.h"
#include "reference/base/utf8.h"
#include "reference/crypto/nkey.h"
#include "reference/options/go_values.h"
#include "reference/options/nats_config_reader.h"
#include "reference/options/option_table.h"
#include "reference/wire/nats_subject.h"

namespace atrest::server {
namespace {

std::vector<std::string> StringOrStrings(const ConfigMember& member, NatsConfigReader& reader) {
  if (const auto* one = std::get_if<std::string>(&member.value.data)) return {*one};
  return reader.Strings(member);
}

// TEXT is "SUBJECT" or "SUBJECT QUEUE".
std::optional<wire::SubjectRule> ParseSubjectRule(const std::string& text) {
  constexpr char kSpaces[] = " \t\r\n\f";
  std::vector<std::string> words;
  for (size_t at = text.find_first_not_of(kSpaces); at != std::string::npos;) {
    words.push_back(text.substr(at, text.find_first_of(kSpaces, at) - at));
    at = text.find_first_not_of(kSpaces, at + words.back().size());
  }
  if (words.empty() || !wire::IsValidSubscription(words[0])) return std::nullopt;
  if (words.size() == 2) return wire::SubjectRule{words[0], words[1]};
  return words[0] == text ? std::optional(wire::SubjectRule{text, ""}) : std::nullopt;
}

std::vector<wire::SubjectRule> ReadSubjects(const ConfigMember& member, NatsConfigReader& reader) {
  std::vector<wire::SubjectRule> rules;
  for (const std::string& text : StringOrStrings(member, reader)) {
    if (const auto rule = ParseSubjectRule(text)) {
      rules.push_back(*rule);
    } else {
      reader.Fail(member, "subject " + GoQuote(text) + " is not a valid subject");
    }
  }
  return rules;
}

wire::SubjectRules ReadSubjectRules(const ConfigMember& block, NatsConfigReader& reader) {
  const auto* map = std::get_if<ConfigMap>(&block.value.data);
  const ConfigMap shorthand = {{"allow", block.value, block.at}};
  wire::SubjectRules rules;
  for (const ConfigMember& member : map != nullptr ? *map : shorthand) {
    const std::string key = ToLower(member.key);
    if (key == "allow") {
      rules.allow = ReadSubjects(member, reader);
      if (rules.allow->empty()) rules.allow.reset();
    } else if (key == "deny") {
      rules.deny = ReadSubjects(member, reader);
    } else if (!member.is_variable) {
      reader.Fail(member, "Unknown field name " + GoQuote(member.key) +
                              " parsing subject permissions, only 'allow' or 'deny' are permitted");
    }
  }
  return rules;
}

void RejectPermissionKey(const ConfigMember& member, NatsConfigReader& reader) {
  if (member.is_variable) return;
  reader.Fail(member, "Unknown field " + GoQuote(member.key) + " parsing permissions");
}

void ReadResponseLimit(const ConfigMember& member, NatsConfigReader& reader,
                       wire::ResponseLimits& limits) {
  const std::string key = ToLower(member.key);
  if (HasWord("max max_msgs max_messages max_responses", key)) {
    const auto* count = reader.As<int64_t>(member);
    if (count != nullptr && *count != 0) limits.count = *count;
    return;
  }
  if (!HasWord("expires expiration ttl", key)) return RejectPermissionKey(member, reader);
  const auto* text = std::get_if<std::string>(&member.value.data);
  if (text == nullptr) return reader.Fail(member, "error parsing expires, not a duration string");
  const auto expiry = ParseGoDuration(*text);
  if (!expiry.ok()) {
    return reader.Fail(member, "error parsing expires: " + expiry.status().message());
  }
  if (expiry.value() != 0) limits.expiry_ns = expiry.value();
}

std::optional<wire::ResponseLimits> ReadResponses(const ConfigMember& block,
                                                  NatsConfigReader& reader) {
  wire::ResponseLimits limits;
  if (const auto* truth = std::get_if<bool>(&block.value.data)) {
    if (!*truth) return std::nullopt;
  } else if (const auto* map = std::get_if<ConfigMap>(&block.value.data)) {
    for (const ConfigMember& member : *map) ReadResponseLimit(member, reader, limits);
  } else {
    reader.Fail(block, "error parsing response permissions, expected a boolean or a map");
  }
  return limits;
}

bool AllowsStandardConnections(const ConfigMember& member, NatsConfigReader& reader) {
  const std::vector<std::string> types = StringOrStrings(member, reader);
  for (const std::string& type : types) {
    if (HasWord("standard websocket leafnode leafnode_ws mqtt mqtt_ws", ToLower(type))) continue;
    reader.Fail(member, "invalid connection types [" + GoQuote(type) + "]");
  }
  const auto is_standard = [](const std::string& type) { return ToLower(type) == "standard"; };
  return types.empty() || std::ranges::any_of(types, is_standard);
}

wire::User ReadUser(const ConfigMap& entry, NatsConfigReader& reader) {
  wire::User user;
  for (const ConfigMember& member : entry) {
    const std::string key = ToLower(member.key);
    const auto read = [&](std::string& target) {
      if (const auto* text = reader.As<std::string>(member)) target = *text;
    };
    if (key == "nkey") {
      read(user.nkey);
    } else if (HasWord("user username", key)) {
      read(user.name);
    } else if (HasWord("pass password", key)) {
      read(user.password);
    } else if (HasWord("permission permissions authorization", key)) {
      user.permissions = ReadPermissions(member, reader);
    } else if (HasWord("allowed_connection_types connection_types clients", key)) {
      user.may_connect = AllowsStandardConnections(member, reader);
    } else if (!member.is_variable) {
      reader.Fail(member, "unknown field " + GoQuote(member.key));
    }
  }
  return user;
}

// Returns what is wrong with USER, or "". SEEN collects the names and keys.
std::string UserError(const wire::User& user, std::set<std::string>& seen) {
  if (user.nkey.empty()) {
    if (user.name.empty()) return "User entry requires a user";
    if (seen.insert(user.name).second) return "";
    return "Duplicate user " + GoQuote(user.name) + " detected";
  }
  if (!crypto::IsUserNkey(user.nkey)) return "Not a valid public nkey for a user";
  if (!(user.name + user.password).empty()) return "Nkey users do not take usernames or passwords";
  return seen.insert(user.nkey).second ? "" : "Duplicate nkey " + GoQuote(user.nkey) + " detected";
}

}  // namespace

wire::Permissions ReadPermissions(const ConfigMember& block, NatsConfigReader& reader) {
  wire::Permissions permissions;
  const auto* map = std::get_if<ConfigMap>(&block.value.data);
  if (map == nullptr) {
    reader.Fail(block, "Expected permissions to be a map/struct, got " + GoTypeOf(block.value));
    return permissions;
  }
  for (const ConfigMember& member : *map) {
    const std::string key = ToLower(member.key);
    if (HasWord("pub publish import", key)) {
      permissions.publish = ReadSubjectRules(member, reader);
    } else if (HasWord("sub subscribe export", key)) {
      permissions.subscribe = ReadSubjectRules(member, reader);
    } else if (HasWord("publish_allow_responses allow_responses", key)) {
      permissions.responses = ReadResponses(member, reader);
    } else {
      RejectPermissionKey(member, reader);
    }
  }
  if (permissions.responses && !permissions.publish.allow) permissions.publish.allow.emplace();
  return permissions;
}

std::vector<wire::User> ReadUsers(const ConfigMember& list, NatsConfigReader& reader) {
  const auto* entries = std::get_if<ConfigArray>(&list.value.data);
  if (entries == nullptr) {
    reader.Fail(list, "Expected users field to be an array, got " + GoTypeOf(list.value));
    return {};
  }
  std::vector<wire::User> users;
  std::set<std::string> seen;
  for (const ConfigValue& value : *entries) {
    const auto* entry = std::get_if<ConfigMap>(&value.data);
    if (entry == nullptr) {
      reader.Fail(list, "Expected user entry to be a map/struct, got " + GoTypeOf(value));
      continue;
    }
    const std::string error = UserError(users.emplace_back(ReadUser(*entry, reader)), seen);
    if (!error.empty()) reader.Fail(entry->empty() ? list : entry->front(), error);
  }
  return users;
}

}  // namespace atrest::server
