#include "harness/drivers/server/command_line.h"

#include <algorithm>
#include <utility>

#include "harness/drivers/server/config_words.h"
#include "harness/drivers/server/fill_in.h"
#include "harness/drivers/server/hooks.h"
#include "harness/drivers/server/target_security.h"
#include "harness/scenario/partition.h"
#include "harness/scenario/settings.h"
#include "reference/base/assign.h"
#include "reference/base/bytes.h"

namespace atrest::driver {
namespace {

using Keys = std::map<std::string, std::string>;

// Builds the arguments of one start, option after option.
class CommandLine {
 public:
  CommandLine(const TargetFile& target, std::map<std::string, std::string> values)
      : target_(target), values_(std::move(values)) {
    Add(target.arguments);
  }

  void Add(const std::vector<std::string>& templates) {
    for (std::string& text : FillIn(templates, values_)) arguments_.push_back(std::move(text));
  }
  void Option(const char* name, const std::string& value) {
    const auto spelling = target_.options.find(name);
    if (spelling == target_.options.end()) {
      missing_ = name;
      return;
    }
    values_["value"] = value;
    Add(spelling->second);
  }
  void Append(const std::string& argument) { arguments_.push_back(argument); }

  Result<std::vector<std::string>> Take() {
    if (missing_.empty()) return std::move(arguments_);
    return Status(Code::kUnsupported, "the target has no option \"" + missing_ + "\"");
  }

 private:
  const TargetFile& target_;
  std::map<std::string, std::string> values_;
  std::vector<std::string> arguments_;
  std::string missing_;
};

// The configuration file's section with the limits of channels, and with the partition.
std::string ConfigOf(const scenario::Settings& settings) {
  std::map<std::string, scenario::ChannelLimits> channels = settings.channels;
  for (const std::string& pattern : scenario::PatternsOfPartition(settings.partition.value_or("")))
    channels.try_emplace(pattern);
  std::string text = settings.partition ? "streaming: {\n partitioning: true\n" : "streaming: {\n";
  text += " store_limits: {\n  channels: {\n";
  for (const auto& [name, limits] : channels) {
    text += "   \"" + name + "\": {";
    for (const scenario::Limit& limit : scenario::AllLimits()) {
      if (!limits.contains(limit.name)) continue;
      const std::string value = std::to_string(limits.at(limit.name));
      text += std::string(" ") + limit.config_name + ": " +
              (limit.is_time ? "\"" + value + "ms\"" : value) + ",";
    }
    text += " }\n";
  }
  return text + "  }\n }\n}\n";
}

std::string QuotedInConfig(const std::string& bytes) {
  std::string text = "\"";
  for (const char c : bytes) {
    const bool is_plain = c >= ' ' && c <= '~' && c != '"' && c != '\\';
    text += is_plain ? std::string(1, c) : "\\x" + ToHex(AsBytes(std::string_view(&c, 1)));
  }
  return text + '"';
}

// The lines of the configuration file that `encryption_in` asks for.
std::string EncryptionLinesOf(const scenario::Settings& settings, const Keys& keys) {
  const bool is_overridden = settings.encryption_in == "both";
  std::string lines = "\n";
  if (settings.encrypt)
    lines += *settings.encrypt != is_overridden ? " encrypt: true\n" : " encrypt: false\n";
  if (settings.cipher) {
    const std::string other = settings.cipher == "AES" ? "CHACHA" : "AES";
    lines += " encryption_cipher: " + QuotedInConfig(is_overridden ? other : *settings.cipher);
    lines += "\n";
  }
  if (settings.key_option)
    lines += " encryption_key: " + QuotedInConfig(keys.at(*settings.key_option)) + "\n";
  return lines;
}

// Without a section "streaming", a server takes its settings from the top level.
std::string WithStreamingLines(std::string config, const std::string& lines) {
  if (config.empty()) return "streaming {" + lines + "}\n";
  size_t brace = std::string::npos;
  for (const ConfigWord& word : ConfigWordsOf(config)) {
    if (word.depth == 0 && AsciiLowered(word.text) == "streaming")
      brace = config.find('{', word.end);
  }
  return brace == std::string::npos ? config + lines : config.insert(brace + 1, lines);
}

Status AddConfig(const scenario::Settings& settings, const Keys& keys, StartCommand& command,
                 CommandLine& line, const TargetFile& target) {
  const bool lists_channels = !settings.channels.empty() || settings.partition;
  if (!settings.config && !lists_channels && !settings.encryption_in &&
      SecurityOf(target).config.empty())
    return Status();
  if (settings.partition && (settings.config || !settings.channels.empty()))
    return Status(Code::kInvalid, "partition cannot be combined with config or channels");
  if (settings.config && !settings.channels.empty())
    return Status(Code::kInvalid, "limits of channels beside a configuration: write them there");
  if (target.config.empty())
    return Status(Code::kUnsupported, "the target takes no configuration file");
  command.configuration = SecuredConfig(target, ConfigTextOf(settings, keys));
  line.Add(target.config);
  return Status();
}

// Clustering is documented only for persistent stores, and 0.25.6 accepts "-store memory" by an
// oversight. A new file store elsewhere serves the same purpose: it begins empty, and leaves only
// the Raft log in the directory that is inspected.
std::vector<std::string> StoreArguments(const TargetFile& target, const Place& place,
                                        const scenario::Settings& settings) {
  if (settings.store != "memory")
    return target.database.empty() ? target.file_store : target.sql_store;
  if (!IsClusteredByArguments(settings) || target.file_store.empty()) return target.memory_store;
  const std::string directory = place.scratch + "/messages-" + std::to_string(place.seed);
  std::vector<std::string> arguments = target.file_store;
  for (std::string& argument : arguments) argument = Replaced(argument, "{store}", directory);
  return arguments;
}

}  // namespace

bool IsClusteredByArguments(const scenario::Settings& settings) {
  return std::ranges::any_of(settings.arguments, [](const std::string& argument) {
    const std::string flag = argument.substr(argument.starts_with("--") ? 1 : 0);
    return flag == "-clustered" || flag == "-clustered=true";
  });
}

std::string ConfigTextOf(const scenario::Settings& settings, const Keys& keys) {
  std::string text = !settings.channels.empty() || settings.partition
                         ? ConfigOf(settings)
                         : WithKeys(settings.config.value_or(""), keys);
  if (!settings.encryption_in) return text;
  return WithStreamingLines(std::move(text), EncryptionLinesOf(settings, keys));
}

Result<StartCommand> StartCommandOf(const TargetFile& target, const Place& place,
                                    const std::string& port, const std::string& control,
                                    const scenario::Settings& settings, const Keys& keys) {
  if (settings.key_variable && target.key_variable.empty())
    return Status(Code::kUnsupported, "the target has no variable for a key");
  const std::string config = place.scratch + "/" + kConfigFile;
  const std::string source = FillIn({WithKeys(settings.sql_source.value_or("{source}"), keys)},
                                    {{"source", place.data_source}, {"store", place.store}})
                                 .front();
  CommandLine line(target, {{"port", port},
                            {"store", place.store},
                            {"scratch", place.scratch},
                            {"name", InstanceNameOf(place, port)},
                            {"node", place.node},
                            {"control", control},
                            {"config", config},
                            {"driver", target.database},
                            {"source", source},
                            {"seed", std::to_string(place.seed)},
                            {"now_ns", std::to_string(place.now_ns)}});
  line.Add(StoreArguments(target, place, settings));
  line.Add(target.control);
  for (const scenario::Setting& setting : scenario::AllSettings()) {
    const auto value = scenario::ValueOf(settings, setting);
    if (!value || (!setting.has_option && !target.options.contains(setting.name))) continue;
    if (setting.of_encryption && settings.encryption_in == "file") continue;
    const std::string text = scenario::TextOf(*value);
    line.Option(setting.name, setting.form == scenario::Setting::Form::kKey ? keys.at(text) : text);
  }
  StartCommand command;
  ATREST_TRY(AddConfig(settings, keys, command, line, target));
  const std::string& store = target.store_inside.empty() ? place.store : target.store_inside;
  for (const std::string& argument : settings.arguments) {
    line.Append(WithKeys(Replaced(argument, "{store}", store), keys));
  }
  ATREST_ASSIGN(command.arguments, line.Take());
  return command;
}

}  // namespace atrest::driver
