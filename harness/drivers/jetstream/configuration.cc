#include "harness/drivers/jetstream/configuration.h"

#include <algorithm>
#include <cctype>
#include <iterator>
#include <optional>
#include <utility>

#include "harness/drivers/jetstream/logins.h"
#include "harness/drivers/server/fill_in.h"
#include "harness/nats/release.h"

namespace atrest::driver {
namespace {

using Keys = std::map<std::string, std::string>;
using scenario::Settings;

constexpr char kDefaultKeyVariable[] = "JS_KEY";
constexpr char kPreviousKeyVariable[] = "JS_PREVIOUS_KEY";
constexpr char kUnsetVariable[] = "ATREST_UNSET_VARIABLE";
constexpr char kAnonymousUser[] = "atrest.anonymous";  // No account's name has a dot.
// These options, and no others that are written here, were added in 2.10.
constexpr std::string_view kOptionsSince210[] = {"prev_key", "prev_ek", "prev_encryption_key",
                                                 "sync_interval"};

// The lines for each of scenario::kTunings. No scenario comes near these limits.
constexpr const char* kTuningLines[] = {
    " max_file_store: 64GB\n max_memory_store: 8GB\n max_outstanding_catchup: 1MB\n"
    " limits {\n  max_ack_pending: 1000000\n  max_ha_assets: 10000\n"
    "  max_request_batch: 1000000000\n  duplicate_window: \"24h\"\n }\n",
    " meta_compact: 2\n meta_compact_size: 1KB\n meta_compact_sync: true\n",
    " strict: true\n max_concurrent_io: 4\n request_queue_limit: 20000\n info_queue_limit: 20000\n"
    " max_buffered_msgs: 200000\n max_buffered_size: 256MB\n"
    " limits {\n  batch {\n   max_inflight_per_stream: 100\n   max_inflight_total: 2000\n"
    "   max_msgs: 1000\n   timeout: \"20s\"\n  }\n }\n"};
static_assert(std::size(kTuningLines) == std::size(scenario::kTunings));

// The key or the previous key, and how the configuration supplies it.
struct KeyMember {
  std::string spelling;
  std::string source;
  std::string variable;
  std::string bytes;
};

// Returns the line for the section "jetstream", and adds to `made` whatever that line refers to.
Result<std::string> LineOf(const KeyMember& key, Configuration& made) {
  const auto line = [&](const std::string& value) {
    return " " + key.spelling + ": " + value + "\n";
  };
  const std::string escaped = QuotedForNats(key.bytes);
  if (key.source == "escaped") return line(escaped);
  if (key.source == "double_quoted") return line('"' + key.bytes + '"');
  if (key.source == "single_quoted") return line('\'' + key.bytes + '\'');
  if (key.source == "bare") return line(key.bytes);
  if (key.source == "missing_environment") return line(std::string("$") + kUnsetVariable);
  if (key.source == "include") {
    made.included[key.variable + ".conf"] = line(escaped);
    return " include \"" + key.variable + ".conf\"\n";
  }
  if (key.source == "shadowed_environment") made.environment["LOCAL_" + key.variable] = "shadowed";
  if (key.source == "config_variable" || key.source == "shadowed_environment") {
    made.text += "LOCAL_" + key.variable + ": " + escaped + "\n";
    return line("$LOCAL_" + key.variable);
  }
  if (key.source == "quoted_environment") {
    made.environment[key.variable] = escaped;
    return line("$" + key.variable);
  }
  if (key.source != "environment")
    return Status(Code::kInvalid, "a key cannot be supplied as \"" + key.source + "\"");
  if (key.bytes.contains('\0'))
    return Status(Code::kInvalid, "an environment variable cannot hold a key with a zero byte");
  made.environment[key.variable] = key.bytes;
  return line("$" + key.variable);
}

std::vector<KeyMember> KeyMembersOf(const Settings& settings, const Keys& keys,
                                    const ServerResources& resources) {
  const std::string spelling = settings.key_spelling.value_or("key");
  const std::string variable =
      resources.key_variable.empty() ? kDefaultKeyVariable : resources.key_variable;
  std::vector<KeyMember> members;
  if (settings.key_option) {
    members.push_back({spelling, settings.key_source.value_or("escaped"), variable,
                       keys.at(*settings.key_option)});
  }
  if (settings.key_variable)
    members.push_back({spelling, "environment", variable, keys.at(*settings.key_variable)});
  if (settings.previous_key) {
    members.push_back({settings.previous_key_spelling.value_or("prev_key"),
                       settings.previous_key_source.value_or("escaped"), kPreviousKeyVariable,
                       keys.at(*settings.previous_key)});
  }
  return members;
}

Status AddJetstreamSection(const Settings& settings, const Keys& keys,
                           const ServerResources& resources, Configuration& made) {
  std::string text = "jetstream {\n";
  // This is what a server assumes if it cannot ask the disk. A tuning below may replace it.
  if (resources.sets_quota) text += " max_file_store: 1TB\n";
  if (!resources.store.empty()) text += " store_dir: " + QuotedForNats(resources.store) + "\n";
  if (settings.cipher) text += " cipher: " + QuotedForNats(*settings.cipher) + "\n";
  for (const KeyMember& key : KeyMembersOf(settings, keys, resources)) {
    const auto line = LineOf(key, made);
    if (!line.ok()) return line.status();
    text += line.value();
  }
  if (settings.sync_interval)
    text += " sync_interval: " + QuotedForNats(*settings.sync_interval) + "\n";
  if (settings.domain) text += " domain: " + QuotedForNats(*settings.domain) + "\n";
  for (size_t i = 0; i < std::size(kTuningLines); ++i) {
    if (settings.tuning == scenario::kTunings[i]) text += kTuningLines[i];
  }
  made.text += text + "}\n";
  return {};
}

// Account names need no escapes, and the names in a map cannot have any.
std::string AccountEntry(const std::string& account, const char* more) {
  const client::Login login = LoginOf(account);
  return " \"" + account + "\": {" + more + "users: [{user: " + QuotedForNats(login.user) +
         ", password: " + QuotedForNats(login.password) + "}]}\n";
}

std::string AccountSections(const Settings& settings) {
  const bool has_system_login = settings.system_account || settings.monitoring.value_or(false);
  if (settings.accounts.empty() && !has_system_login) return "";
  std::string text = "accounts {\n";
  for (const std::string& account : settings.accounts)
    text += AccountEntry(account, "jetstream: enabled, ");
  if (has_system_login) text += AccountEntry(SystemAccountOf(settings), "");
  text += "}\n";
  if (settings.system_account)
    text += "system_account: " + QuotedForNats(*settings.system_account) + "\n";
  // Clients without a login stay in the global account.
  const std::string user = QuotedForNats(kAnonymousUser);
  return text + "authorization {users: [{user: " + user + ", password: " + user +
         "}]}\nno_auth_user: " + user + "\n";
}

std::string ListenersAndLogging(const Settings& settings, const ServerResources& resources) {
  const auto address = [](uint16_t port) { return "\"127.0.0.1:" + std::to_string(port) + "\""; };
  std::string text;
  if (settings.mqtt.value_or(false))
    text += "mqtt {listen: " + address(resources.mqtt_port) + "}\n";
  if (settings.monitoring.value_or(false))
    text += "http: " + address(resources.monitoring_port) + "\n";
  if (settings.log == "debug" || settings.log == "trace") text += "debug: true\n";
  if (settings.log == "trace") text += "trace: true\ntrace_verbose: true\n";
  if (settings.log_file.value_or(false))
    text += "log_file: " + QuotedForNats(resources.log_file) + "\n";
  return text;
}

}  // namespace

std::string QuotedForNats(std::string_view bytes) {
  constexpr char kHexDigits[] = "0123456789abcdef";
  std::string text = "\"";
  for (const char each : bytes) {
    const auto c = static_cast<unsigned char>(each);
    if (c < 0x80 && std::isalnum(c) != 0) {
      text += each;
    } else {
      text += {'\\', 'x', kHexDigits[c >> 4], kHexDigits[c & 15]};
    }
  }
  return text + '"';
}

Result<Configuration> ConfigurationOf(const Settings& settings, const Keys& keys,
                                      const ServerResources& resources) {
  if (std::ranges::contains(settings.accounts, SystemAccountOf(settings)))
    return Status(Code::kInvalid, "the system account cannot be one of \"accounts\"");
  const std::string own = Replaced(WithKeys(settings.config.value_or(""), keys), "{store}",
                                   QuotedForNats(resources.store));
  Configuration made;
  if (!own.contains("jetstream")) {
    ATREST_TRY(AddJetstreamSection(settings, keys, resources, made));
  } else if (!KeyMembersOf(settings, keys, resources).empty() || settings.cipher ||
             settings.encrypt || settings.sync_interval || settings.domain || settings.tuning ||
             !settings.config->contains("{store}")) {
    return Status(Code::kInvalid,
                  "a configuration with a section \"jetstream\" of its own has all of it, also "
                  "the keys and store_dir: {store}");
  }
  if (settings.fips.value_or(false)) made.environment["GODEBUG"] = "fips140=on";
  // Release 2.9 needs a name for MQTT. A name further down, such as a node's, replaces this one.
  if (settings.mqtt.value_or(false)) made.text += "server_name: atrest\n";
  made.text += own;
  if (!own.empty() && !own.ends_with('\n')) made.text += '\n';
  made.has_quota = made.text.contains("max_file");
  made.text += AccountSections(settings) + ListenersAndLogging(settings, resources);
  return made;
}

std::string SystemAccountOf(const Settings& settings) {
  return settings.system_account.value_or("$SYS");
}

std::vector<std::string> JetstreamAccountsOf(const Settings& settings) {
  return settings.accounts.empty() ? std::vector<std::string>{"$G"} : settings.accounts;
}

std::string OptionTooNewFor(const std::string& version, const std::string& refusal) {
  const auto release = nats::ServerReleaseIn(version);
  const bool is_old = !release || *release < nats::Release(2, 10, 0) || version.contains("2.10.0-");
  std::string lower = refusal;
  for (char& c : lower) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  for (const std::string_view option : kOptionsSince210) {
    if (lower.ends_with("unknown field \"" + std::string(option) + "\"") && is_old)
      return std::string(option);
  }
  return "";
}

std::string UnknownOptionOfTuning(const std::string& tuning, const std::string& refusal) {
  constexpr std::string_view kUnknown = "unknown field \"";
  const size_t found = refusal.find(kUnknown);
  if (found == std::string::npos) return "";
  const size_t begin = found + kUnknown.size();
  const std::string option = refusal.substr(begin, refusal.find('"', begin) - begin);
  for (size_t i = 0; i < std::size(kTuningLines); ++i) {
    const std::string_view lines = kTuningLines[i];
    const bool has_it = lines.find(" " + option + ":") != lines.npos ||
                        lines.find(" " + option + " {") != lines.npos;
    if (tuning == scenario::kTunings[i] && has_it) return option;
  }
  return "";
}

}  // namespace atrest::driver
