#include "harness/tools/analysis/jetstream/config/file_settings.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "harness/tools/analysis/jetstream/config/config_lookup.h"
#include "harness/tools/analysis/jetstream/config/config_text.h"
#include "harness/tools/analysis/jetstream/config/value_forms.h"
#include "reference/base/utf8.h"
#include "reference/options/go_values.h"
#include "reference/options/option_table.h"

namespace atrest::analysis {
namespace {

using server::ConfigArray;
using server::ConfigMap;
using server::ConfigMember;
using server::ConfigValue;

class SettingsReader {
 public:
  explicit SettingsReader(ServerConfig& config) : config_(config) {}

  void ReadTopLevel(const ConfigMember& member) {
    reads_limits_ = !IsSetting(member, "max_payload max_pending cluster gateway leaf leafnodes");
    if (IsSetting(member, "jetstream")) {
      config_.has_jetstream = Switch(member);
      for (const ConfigMember& setting : SettingsOf(member.value)) ReadJetstream(setting);
    } else if (IsSetting(member, "store_dir storedir")) {
      ReadStoreDir(member);
    } else if (IsSetting(member, "accounts")) {
      ReadAccounts(member);
    } else if (IsSetting(member, "system_account system")) {
      config_.system_account = Text(member);
    } else if (IsSetting(member, "server_name")) {
      config_.server_name = TextOrPlaceholder(member);
    } else if (IsSetting(member, "max_payload")) {
      config_.max_payload = Number(member);
      if (*config_.max_payload > std::numeric_limits<int32_t>::max()) Refuse(member, "is too big");
    } else if (IsSetting(member, "max_pending")) {
      config_.max_pending = Number(member);
    } else if (IsSetting(member, "cluster")) {
      config_.has_cluster_port = HasPort(member);
      for (const ConfigMember& setting : Section(member)) {
        if (IsSetting(setting, "name")) config_.cluster_name = Text(setting);
      }
    } else if (IsSetting(member, "gateway")) {
      config_.has_gateway_port = HasPort(member);
      for (const ConfigMember& setting : Section(member)) {
        if (IsSetting(setting, "name")) gateway_name_ = Text(setting);
      }
    } else if (IsSetting(member, "leaf leafnodes")) {
      ReadLeafRemotes(member);
    } else {
      ReadOperatorSetting(member);
    }
  }

  // A cluster without a name takes that of its gateway.
  OperatorSettings Finish() {
    if (config_.cluster_name.empty()) config_.cluster_name = gateway_name_;
    return std::move(operator_);
  }

 private:
  // Returns whether VALUE stands for an unset variable, and notes that its value was needed.
  bool IsUnavailable(const ConfigValue& value) {
    const auto* text = std::get_if<std::string>(&value.data);
    if (text == nullptr) return false;
    auto& unset = config_.unset_variables;
    const auto variable = std::ranges::find(unset, *text, &UnsetVariable::placeholder);
    if (variable == unset.end()) return false;
    variable->reach = UnsetVariable::Reach::kSettings;
    variable->affects_limits = variable->affects_limits || reads_limits_;
    return true;
  }

  void Refuse(const ConfigMember& member, const std::string& why) {
    if (IsUnavailable(member.value) || !config_.refusal.empty()) return;
    config_.refusal =
        "the setting \"" + member.key + "\" on line " + std::to_string(member.at.line) + " " + why;
  }

  template <typename T>
  T ValueOf(const ConfigMember& member, const char* expected) {
    if (const T* value = std::get_if<T>(&member.value.data)) return *value;
    Refuse(member, std::string("must be ") + expected);
    return T();
  }
  std::string TextOrPlaceholder(const ConfigMember& member) {
    return ValueOf<std::string>(member, "a string");
  }
  std::string Text(const ConfigMember& member) {
    return IsUnavailable(member.value) ? "" : TextOrPlaceholder(member);
  }
  // Reads one string, or an array of them.
  std::vector<std::string> Texts(const ConfigMember& member) {
    const auto* values = std::get_if<ConfigArray>(&member.value.data);
    if (values == nullptr) return {Text(member)};
    std::vector<std::string> texts;
    texts.reserve(values->size());
    for (const ConfigValue& value : *values) texts.push_back(Text({member.key, value, member.at}));
    return texts;
  }
  int64_t Number(const ConfigMember& member) { return ValueOf<int64_t>(member, "an integer"); }
  bool Flag(const ConfigMember& member) { return ValueOf<bool>(member, "true or false"); }

  const ConfigMap& Section(const ConfigMember& member) {
    if (!std::holds_alternative<ConfigMap>(member.value.data)) Refuse(member, "must be a section");
    return SettingsOf(member.value);
  }

  // JetStream is switched by a Boolean, by a word, or by having a section.
  bool Switch(const ConfigMember& member) {
    if (std::holds_alternative<ConfigMap>(member.value.data)) return true;
    if (const auto* is_on = std::get_if<bool>(&member.value.data)) return *is_on;
    const std::string word = ToLower(Text(member));
    const bool is_on = word == "enable" || word == "enabled";
    if (!is_on && word != "disable" && word != "disabled")
      Refuse(member, "must be enabled or disabled");
    return is_on;
  }

  int64_t Size(const ConfigMember& member) {
    const auto* text = std::get_if<std::string>(&member.value.data);
    if (text == nullptr) return Number(member);
    const auto size = ParseStorageSize(*text);
    if (!size) Refuse(member, "must be a number, or a string that ends in K, M, G or T");
    return size.value_or(0);
  }

  int64_t DurationNs(const ConfigMember& member) {
    const auto duration = server::ParseGoDuration(Text(member));
    if (duration.ok()) return duration.value();
    Refuse(member, "must be a duration, such as \"2m\"");
    return 0;
  }

  // A server ignores a cluster or gateway section that has no port.
  bool HasPort(const ConfigMember& section) {
    bool has_port = false;
    if (IsUnavailable(section.value)) config_.may_have_port = true;
    for (const ConfigMember& member : Section(section)) {
      if (!IsSetting(member, "listen port")) continue;
      if (IsUnavailable(member.value)) {
        config_.may_have_port = true;
        continue;
      }
      const auto* address = std::get_if<std::string>(&member.value.data);
      has_port = has_port || (address != nullptr ? NamesPort(*address) : Number(member) != 0);
    }
    return has_port;
  }

  void ReadStoreDir(const ConfigMember& member) {
    if (!config_.store_dir.empty()) Refuse(member, "sets the store directory a second time");
    config_.store_dir = TextOrPlaceholder(member);
  }

  void ReadJetstream(const ConfigMember& member) {
    reads_limits_ = IsSetting(member, "enable enabled max_file_store max_file limits");
    if (IsSetting(member, "store store_dir storedir")) {
      ReadStoreDir(member);
    } else if (IsSetting(member, "enable enabled")) {
      config_.has_jetstream = Flag(member);
    } else if (IsSetting(member, "key ek encryption_key")) {
      ReadKey(member, config_.encryption.key);
    } else if (IsSetting(member, "prev_key prev_ek prev_encryption_key")) {
      ReadKey(member, config_.encryption.previous_key);
    } else if (IsSetting(member, "cipher")) {
      const std::string cipher = ToLower(Text(member));
      if (!server::HasWord("aes chacha chachapoly", cipher))
        Refuse(member, "must be aes or chacha");
      config_.encryption.cipher = cipher == "aes" ? "aes" : "chacha";
    } else if (IsSetting(member, "max_file_store max_file")) {
      const int64_t size = Size(member);
      if (size >= 0) config_.max_file_store = size;
    } else if (IsSetting(member, "max_memory_store max_mem_store max_mem")) {
      const int64_t size = Size(member);
      if (size >= 0) config_.max_memory_store = size;
    } else if (IsSetting(member, "sync sync_interval")) {
      const auto* text = std::get_if<std::string>(&member.value.data);
      config_.syncs_always = text != nullptr && ToLower(*text) == "always";
      if (text != nullptr && text->starts_with(kUnsetPrefix)) config_.syncs_always.reset();
    } else if (IsSetting(member, "tpm")) {
      ReadTpm(member);
    } else if (IsSetting(member, "domain")) {
      if (TextOrPlaceholder(member).find_first_of(" \t\r\n\f.*>") != std::string::npos)
        Refuse(member, "is not a valid domain name");
    } else if (IsSetting(member, "extension_hint")) {
      config_.extends_domain = ToLower(Text(member)) == "will_extend";
    } else if (IsSetting(member, "limits")) {
      for (const ConfigMember& limit : Section(member)) ReadServerLimit(limit);
    }
  }

  // The server visits the settings in a random order, so either of two synonyms may win.
  void ReadKey(const ConfigMember& member, std::optional<std::string>& key) {
    const std::string text = Text(member);
    if (key && *key != text)
      config_.not_understood.push_back("jetstream." + member.key + " (set twice, differently)");
    key = text;
  }

  void ReadTpm(const ConfigMember& section) {
    for (const ConfigMember& member : Section(section)) {
      if (IsSetting(member, "keys_file")) config_.has_tpm_key = !TextOrPlaceholder(member).empty();
    }
    // Without a file for the keys, the section can still choose the cipher.
    if (!config_.has_tpm_key) config_.not_understood.push_back("jetstream." + section.key);
  }

  void ReadOperatorSetting(const ConfigMember& member) {
    if (IsSetting(member, "operator operators root roots root_operator root_operators")) {
      config_.is_operator_mode = true;
      operator_.operators = Texts(member);
    } else if (IsSetting(member, "trusted trusted_keys")) {
      config_.is_operator_mode = true;
      operator_.trusted_keys = Texts(member);
    } else if (IsSetting(member, "resolver account_resolver accounts_resolver")) {
      ReadResolver(member);
    } else if (IsSetting(member, "resolver_preload")) {
      for (const ConfigMember& jwt : Section(member)) operator_.preloads[jwt.key] = Text(jwt);
    } else if (IsSetting(member, "resolver_pinned_accounts")) {
      for (std::string& account : Texts(member))
        operator_.pinned_accounts.insert(std::move(account));
    } else if (IsSetting(member, "no_auth_user")) {
      operator_.has_users = true;
    } else if (IsSetting(member, "authorization")) {
      for (const ConfigMember& setting : SettingsOf(member.value)) {
        const auto* users = std::get_if<ConfigArray>(&setting.value.data);
        if (IsSetting(setting, "users") && users != nullptr && !users->empty())
          operator_.has_users = true;
      }
    }
  }

  void ReadResolver(const ConfigMember& member) {
    Resolver& resolver = operator_.resolver;
    if (std::holds_alternative<std::string>(member.value.data)) {
      // A server finds these words anywhere in the value, even in the host name of a URL.
      const std::string text = ToLower(Text(member));
      if (text.contains("url")) resolver = Resolver::kUrl;
      if (text.contains("mem")) resolver = Resolver::kMemory;
    }
    // Unlike those of other sections, these keys must be in lower case.
    for (const ConfigMember& setting : SettingsOf(member.value)) {
      if (setting.key == "dir") operator_.directory = Text(setting);
      if (setting.key != "type") continue;
      const std::string type = ToLower(Text(setting));
      if (IsUnavailable(setting.value)) return;
      if (type == "full") resolver = Resolver::kFull;
      if (type == "cache") resolver = Resolver::kCache;
      if (type == "mem" || type == "memory") resolver = Resolver::kMemory;
    }
    if (resolver == Resolver::kNone)
      Refuse(member, "must be MEMORY, a URL, or a section with the type full or cache");
  }

  void ReadServerLimit(const ConfigMember& member) {
    if (IsSetting(member, "max_ack_pending")) {
      config_.max_ack_pending = Number(member);
    } else if (IsSetting(member, "max_request_batch")) {
      config_.max_request_batch = Number(member);
    } else if (IsSetting(member, "max_ha_assets")) {
      config_.max_ha_assets = Number(member);
    } else if (IsSetting(member, "duplicate_window")) {
      config_.max_duplicate_window_ns = DurationNs(member);
    }
  }

  void ReadAccounts(const ConfigMember& section) {
    if (std::holds_alternative<ConfigArray>(section.value.data)) {
      for (const std::string& name : Texts(section)) config_.accounts[name];
    } else {
      for (const ConfigMember& account : Section(section)) {
        if (!account.is_variable) ReadAccount(account);
      }
    }
    if (config_.accounts.contains(kGlobalAccount)) Refuse(section, "has the reserved account $G");
  }

  void ReadAccount(const ConfigMember& section) {
    AccountConfig& account = config_.accounts[section.key];
    for (const ConfigMember& member : Section(section)) {
      if (!IsSetting(member, "jetstream")) continue;
      account.has_jetstream = Switch(member);
      for (const ConfigMember& limit : SettingsOf(member.value)) ReadAccountLimit(limit, account);
    }
  }

  void ReadAccountLimit(const ConfigMember& member, AccountConfig& account) {
    if (IsSetting(member, "max_store max_file max_disk store disk")) {
      account.max_store = Number(member);
    } else if (IsSetting(member, "max_streams streams")) {
      account.max_streams = Number(member);
    } else if (IsSetting(member, "max_consumers consumers")) {
      account.max_consumers = Number(member);
    } else if (IsSetting(member, "max_bytes_required max_stream_bytes max_bytes")) {
      account.requires_max_bytes = Flag(member);
    } else if (IsSetting(member, "disk_max_stream_bytes store_max_stream_bytes")) {
      account.max_stream_bytes = Number(member);
    } else if (IsSetting(member, "max_ack_pending")) {
      account.max_ack_pending = Number(member);
    } else if (IsSetting(member,
                         "max_memory max_mem mem memory mem_max_stream_bytes "
                         "memory_max_stream_bytes")) {
      reads_limits_ = false;  // A store has no streams in memory.
      Number(member);
      reads_limits_ = true;
    }
  }

  void ReadLeafRemotes(const ConfigMember& section) {
    for (const ConfigMember& member : Section(section)) {
      const auto* remotes = std::get_if<ConfigArray>(&member.value.data);
      if (!IsSetting(member, "remotes") || IsUnavailable(member.value) || remotes == nullptr)
        continue;
      for (const ConfigValue& remote : *remotes) {
        if (IsUnavailable(remote)) continue;
        for (const ConfigMember& setting : SettingsOf(remote)) {
          if (IsSetting(setting, "account local")) config_.leaf_accounts.push_back(Text(setting));
        }
      }
    }
  }

  ServerConfig& config_;
  OperatorSettings operator_;
  std::string gateway_name_;
  bool reads_limits_ = false;  // See UnsetVariable::affects_limits.
};

}  // namespace

bool IsSetting(const ConfigMember& member, std::string_view names) {
  return server::HasWord(names, ToLower(member.key));
}

bool NamesPort(const std::string& address) {
  return address.find_first_not_of("0/", address.rfind(':') + 1) != std::string::npos;
}

OperatorSettings ApplyFileSettings(const ConfigMap& members, ServerConfig& config) {
  SettingsReader reader(config);
  for (const ConfigMember& member : members) reader.ReadTopLevel(member);
  return reader.Finish();
}

}  // namespace atrest::analysis
