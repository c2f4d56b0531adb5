#include "harness/cli/tools/server_words.h"

#include <algorithm>
#include <cstdlib>

#include "harness/base/input_file.h"

namespace atrest::cli {
namespace {

constexpr uint64_t kConfigSizeMax = 64u << 20;

std::optional<std::string> Environment(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}

Result<std::string> ReadConfig(const std::string& path) {
  const auto bytes = input::ReadFile(path, kConfigSizeMax);
  if (!bytes.ok()) return bytes.status();
  return std::string(AsText(bytes.value()));
}

}  // namespace

ServerWords SplitWords(const std::vector<std::string>& words) {
  const auto options = std::find_if(words.begin() + 1, words.end(),
                                    [](const std::string& word) { return word.starts_with('-'); });
  return {{words.begin(), options}, {options, words.end()}};
}

forecast::Settings StartedHere(const std::vector<std::string>& options) {
  forecast::Settings settings;
  settings.arguments = options;
  settings.read_file = ReadConfig;
  settings.environment = Environment;
  return settings;
}

}  // namespace atrest::cli
