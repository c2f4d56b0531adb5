#include <algorithm>
#include <utility>

#include "reference/base/fault.h"
#include "reference/base/go_quote.h"
#include "reference/base/random.h"
#include "reference/base/utf8.h"
#include "reference/crypto/cipher.h"
#include "reference/options/config_value.h"
#include "reference/options/go_values.h"
#include "reference/options/option_table.h"
#include "reference/options/options.h"

namespace atrest::server {
namespace {

Status Invalid(std::string text) { return Status(Code::kInvalid, std::move(text)); }

Result<const ConfigMap*> AsMap(const ConfigValue& value, std::string_view what) {
  if (const auto* map = std::get_if<ConfigMap>(&value.data)) return map;
  return Invalid("expected " + std::string(what) + " to be a map/struct, got " + GoText(value));
}

// The members in the order in which they are applied.
std::vector<const ConfigMember*> Ordered(const ConfigMap& map, Random* random) {
  std::vector<const ConfigMember*> members;
  for (const auto& member : map) members.push_back(&member);
  for (size_t i = members.size(); random != nullptr && i > 1; --i) {
    std::swap(members[i - 1], members[random->Below(i)]);
  }
  return members;
}

Status WrongType(const ConfigMember& member, const char* expected) {
  return Invalid("parameter \"" + member.key + "\" value is expected to be " + expected + ", got " +
                 std::string(ConfigTypeName(member.value)));
}

Result<int64_t> DurationOf(const ConfigMember& member) {
  const auto* text = std::get_if<std::string>(&member.value.data);
  if (text == nullptr) return WrongType(member, "string");
  return ParseGoDuration(*text);
}

Result<int64_t> NumberOf(OptionKind kind, const ConfigMember& member) {
  if (kind == OptionKind::kDuration) return DurationOf(member);
  if (const auto* number = std::get_if<int64_t>(&member.value.data)) return *number;
  return WrongType(member, "int64");
}

Status SetStore(const std::string& name, Options& options) {
  std::string upper = name;
  for (char& c : upper) c = c >= 'a' && c <= 'z' ? static_cast<char>(c & ~0x20) : c;
  if (upper != "MEMORY" && upper != "FILE" && upper != "SQL") {
    return Invalid("unknown store type: " + name);
  }
  options.store_type = std::move(upper);
  return Status();
}

// Faults of a key in a file.
std::string Changed(std::string key) {
  const size_t nul = key.find('\0');
  if (nul != std::string::npos && fault::On(Fault::kFileKeyEndsAtNul)) key.resize(nul);
  const size_t hash = key.find('#');
  if (hash != std::string::npos && fault::On(Fault::kFileKeyEndsAtHash)) key.resize(hash);
  const size_t last = key.find_last_not_of(" \t\r\n");
  if (last != std::string::npos && last + 1 < key.size() && fault::On(Fault::kFileKeyTrimmed))
    key.resize(last + 1);
  return key;
}

// Faults of a cipher in a file.
bool Ignores(const std::string& cipher) {
  const auto parsed = crypto::ParseCipher(cipher);
  if (!parsed.ok()) return fault::On(Fault::kFileUnknownCipherIgnored);
  return parsed.value() != crypto::DefaultCipher() && fault::On(Fault::kFileCipherIgnored);
}

Status SetText(const OptionRow& row, const std::string& text, Options& options) {
  if (row.kind == OptionKind::kStore) return SetStore(text, options);
  if (row.keys == "encryption_cipher" && Ignores(text)) return Status();
  if (row.kind == OptionKind::kKey) {
    options.config_key = Changed(text);
    options.encrypt = true;  // even if the key is empty (standalone.md 3.6)
    return Status();
  }
  options.*std::get<std::string Options::*>(row.target) = text;
  return Status();
}

Status Refused(const ConfigMember& member) {
  return Status(Code::kUnsupported, "parameter \"" + member.key + "\" is not supported here");
}

// An array of strings, as the command line has it.
Status SetList(const OptionRow& row, const ConfigMember& member, Options& options) {
  const auto* items = std::get_if<ConfigArray>(&member.value.data);
  if (items == nullptr) return WrongType(member, "slice");
  std::string joined;
  for (const ConfigValue& item : *items) {
    const auto* text = std::get_if<std::string>(&item.data);
    if (text == nullptr) return WrongType({member.key, item, member.at}, "string");
    joined += (joined.empty() ? "" : ",") + *text;
  }
  options.*std::get<std::string Options::*>(row.target) = joined;
  return Status();
}

// REQUIRES: not a kMap.
Status SetScalar(const OptionRow& row, const ConfigMember& member, Options& options) {
  const auto* truth = std::get_if<bool>(&member.value.data);
  const auto* text = std::get_if<std::string>(&member.value.data);
  const bool is_number = std::holds_alternative<int64_t Options::*>(row.target);
  if (row.kind == OptionKind::kList) return SetList(row, member, options);
  if (row.kind == OptionKind::kBool && truth == nullptr) return WrongType(member, "bool");
  if (row.support == OptionSupport::kRefused) {
    const bool is_off = (truth != nullptr && !*truth) || (text != nullptr && text->empty());
    return is_off ? Status() : Refused(member);
  }
  if (row.kind == OptionKind::kBool) {
    if (row.keys == "encrypt" && *truth && !options.encrypt &&
        fault::On(Fault::kFileSwitchIgnored)) {
      return Status();
    }
    SetBool(row.target, *truth, options);
    return Status();
  }
  if (row.kind == OptionKind::kKey && std::holds_alternative<int64_t>(member.value.data) &&
      fault::On(Fault::kNumberAsKey)) {
    return SetText(row, std::to_string(std::get<int64_t>(member.value.data)), options);
  }
  if (is_number) {
    const auto number = NumberOf(row.kind, member);
    if (!number.ok()) return number.status();
    options.*std::get<int64_t Options::*>(row.target) = number.value();
    return Status();
  }
  return text == nullptr ? WrongType(member, "string") : SetText(row, *text, options);
}

std::optional<int64_t>* OverrideOf(int64_t Options::*target, ChannelOverrides& overrides) {
  if (target == &Options::max_messages) return &overrides.max_messages;
  if (target == &Options::max_bytes) return &overrides.max_bytes;
  if (target == &Options::max_age_ns) return &overrides.max_age_ns;
  if (target == &Options::max_subscriptions) return &overrides.max_subscriptions;
  if (target == &Options::max_inactivity_ns) return &overrides.max_inactivity_ns;
  return nullptr;
}

// Tokens between dots are not empty; '*' and '>' stand alone, '>' at the end.
bool IsChannelName(std::string_view name) {
  while (true) {
    const size_t dot = name.find('.');
    const std::string_view token = name.substr(0, dot);
    const bool wild = token.find_first_of("*>") != std::string_view::npos;
    if (token.empty() || token.find_first_of(" \t\r\n/") != std::string_view::npos) return false;
    if (wild && token.size() > 1) return false;
    if (dot == std::string_view::npos) return true;
    if (token == ">") return false;
    name.remove_prefix(dot + 1);
  }
}

class Applier {
 public:
  Applier(uint64_t seed, Options& options)
      : random_(seed), order_(seed == 0 ? nullptr : &random_), options_(options) {}

  Status Section(OptionSection section, const ConfigMap& map);

 private:
  Status Map(const OptionRow& row, const ConfigMember& member);
  Status PerChannel(const ConfigMap& map);
  Status Channel(const std::string& name, const ConfigMap& map);

  Random random_;
  Random* order_;  // nullptr: that of the file
  Options& options_;
};

Status Applier::Section(OptionSection section, const ConfigMap& map) {
  for (const ConfigMember* member : Ordered(map, order_)) {
    const OptionRow* row = FindKey(section, ToLower(member->key));
    if (row == nullptr) continue;
    if (row->kind == OptionKind::kKey && member->key != ToLower(member->key) &&
        fault::On(Fault::kFileKeyNameInCase)) {
      continue;
    }
    ATREST_TRY(row->kind == OptionKind::kMap ? Map(*row, *member)
                                             : SetScalar(*row, *member, options_));
  }
  return Status();
}

Status Applier::Map(const OptionRow& row, const ConfigMember& member) {
  // A data source in place of the map would be quoted with its password.
  const auto* text = std::get_if<std::string>(&member.value.data);
  if (row.subject == "SQL options" && text && text->find_first_of("=@") != std::string::npos) {
    return Invalid("expected SQL options to be a map/struct, got <hidden>");
  }
  const auto map = AsMap(member.value, row.subject);
  if (!map.ok()) return map.status();
  if (row.subject == "TLS") return Section(OptionSection::kClientTls, *map.value());
  if (row.subject == "cluster") {
    options_.clustered = true;  // even if it is empty
    return Section(OptionSection::kCluster, *map.value());
  }
  if (row.subject == "SQL options") return Section(OptionSection::kSql, *map.value());
  if (row.section == OptionSection::kLimits) return PerChannel(*map.value());
  const bool limits = row.subject == "store limits";
  return Section(limits ? OptionSection::kLimits : OptionSection::kFile, *map.value());
}

Status Applier::PerChannel(const ConfigMap& map) {
  for (const ConfigMember* member : Ordered(map, order_)) {
    const auto channel = AsMap(member->value, "channel limits");
    if (!channel.ok()) return channel.status();
    if (!IsChannelName(member->key)) {
      return Invalid("invalid channel name " + GoQuote(member->key));
    }
    ATREST_TRY(Channel(member->key, *channel.value()));
  }
  return Status();
}

Status Applier::Channel(const std::string& name, const ConfigMap& map) {
  ChannelOverrides& overrides = options_.per_channel[name];
  for (const ConfigMember* member : Ordered(map, order_)) {
    const OptionRow* row = FindKey(OptionSection::kLimits, ToLower(member->key));
    if (row == nullptr || row->kind == OptionKind::kMap) continue;
    auto* into = OverrideOf(std::get<int64_t Options::*>(row->target), overrides);
    if (into == nullptr) continue;
    const auto number = NumberOf(row->kind, *member);
    if (!number.ok()) return number.status();
    *into = number.value();
  }
  return Status();
}

}  // namespace

Status ApplyConfig(const ConfigMap& config, uint64_t seed, Options& options) {
  Applier applier(seed, options);
  for (const ConfigMember& member : config) {
    if (ToLower(member.key) != "streaming") continue;
    const auto section = AsMap(member.value, "streaming section");
    if (!section.ok()) return section.status();
    return applier.Section(OptionSection::kStreaming, *section.value());
  }
  const bool encrypts = std::ranges::any_of(
      config, [](const ConfigMember& member) { return ToLower(member.key) == "encrypt"; });
  if (encrypts && fault::On(Fault::kTopLevelIgnored)) return Status();
  return applier.Section(OptionSection::kStreaming, config);
}

}  // namespace atrest::server
