#include "harness/conformance/execute/targets/inproc/settings.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "harness/drivers/server/command_line.h"
#include "harness/drivers/server/fill_in.h"

namespace atrest::driver {
namespace {

constexpr int64_t kNsPerMs = 1'000'000;

// The settings are flags, so they replace what a configuration file has set.
void ApplyAsFlags(const scenario::Settings& settings,
                  const std::map<std::string, std::string>& keys, server::Options& options) {
  const auto set = []<typename T>(T& option, const auto& setting) {
    if (setting) option = static_cast<T>(*setting);
  };
  options.store_type = settings.store == "memory" ? "MEMORY" : "FILE";
  set(options.encrypt, settings.encrypt);
  set(options.cipher, settings.cipher);
  if (settings.key_option) options.command_line_key = keys.at(*settings.key_option);
  set(options.cluster_id, settings.cluster_id);
  set(options.max_messages, settings.max_messages);
  set(options.max_bytes, settings.max_bytes);
  set(options.max_channels, settings.max_channels);
  set(options.max_subscriptions, settings.max_subscriptions);
  if (settings.max_age_ms) options.max_age_ns = *settings.max_age_ms * kNsPerMs;
  if (settings.max_inactivity_ms)
    options.max_inactivity_ns = *settings.max_inactivity_ms * kNsPerMs;
  set(options.file_slice_max_messages, settings.slice_max_messages);
  set(options.file_slice_max_bytes, settings.slice_max_bytes);
  set(options.file_buffer_bytes, settings.buffer_size);
  set(options.file_read_buffer_bytes, settings.read_buffer_size);
  set(options.file_crc, settings.check_crc);
  set(options.file_crc_polynomial, settings.crc_polynomial);
  set(options.file_truncate_bad_eof, settings.truncate_bad_eof);
}

Status RefusalOfOptions(const server::CommandLine& line) {
  return line.action == server::CommandLine::Action::kRun ? Status()
                                                          : Status(Code::kUnsupported, line.error);
}

}  // namespace

Result<server::Options> ServerOptionsOf(const scenario::Settings& settings,
                                        const std::map<std::string, std::string>& keys,
                                        const std::string& directory) {
  server::Options options;
  if (settings.config || !settings.channels.empty()) {
    const auto read_file = [&](const std::string& path) -> Result<std::string> {
      if (path != kConfigFile) return Status(Code::kNotFound, "there is no file " + path);
      return ConfigTextOf(settings, keys);
    };
    const std::vector<std::string> arguments = {"-sc", kConfigFile};
    ATREST_TRY(RefusalOfOptions(server::Configure(arguments, {"", {}, read_file}, 0, options)));
  }
  options.directory = directory;
  ApplyAsFlags(settings, keys, options);
  if (settings.arguments.empty()) return options;
  std::vector<std::string> arguments;
  for (const std::string& argument : settings.arguments)
    arguments.push_back(WithKeys(Replaced(argument, "{store}", directory), keys));
  ATREST_TRY(RefusalOfOptions(server::ParseCommandLine(arguments, options)));
  return options;
}

bool NeedsWholeServer(const server::Options& options) {
  const bool expires = std::ranges::any_of(options.per_channel, [](const auto& channel) {
    return channel.second.max_inactivity_ns.value_or(0) > 0;
  });
  return expires || options.max_inactivity_ns > 0 || options.clustered || options.partitioning ||
         !options.ft_group.empty() || options.store_type == "SQL";
}

std::string LevelTag(LogLevel level) {
  switch (level) {
    case LogLevel::kTrace:
      return "TRC";
    case LogLevel::kDebug:
      return "DBG";
    case LogLevel::kInfo:
      return "INF";
    case LogLevel::kWarning:
      return "WRN";
    case LogLevel::kError:
      return "ERR";
    case LogLevel::kFatal:
      return "FTL";
  }
  return "";
}

}  // namespace atrest::driver
