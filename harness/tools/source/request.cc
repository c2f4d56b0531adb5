#include "harness/tools/source/request.h"

#include <cstdlib>

#include "harness/base/input_file.h"
#include "harness/base/threads.h"

namespace atrest::source {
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

stores::Workers FileWorkers(const Request& request) {
  stores::Workers workers{Processors(), ParallelFor};
  if (!request.progress) return workers;
  workers.on_progress = [show = request.progress](size_t done, size_t all, uint64_t bytes) {
    show(done, all, "files", bytes);
  };
  return workers;
}

stores::Workers RowWorkers(const Request& request) {
  stores::Workers workers;
  if (!request.progress) return workers;
  workers.on_progress = [show = request.progress](size_t done, size_t all, uint64_t) {
    show(done, all, "rows", 0);
  };
  return workers;
}

std::vector<stores::Secret> ExactKeys(const std::vector<keys::GivenKey>& keys) {
  std::vector<stores::Secret> secrets;
  secrets.reserve(keys.size());
  for (const keys::GivenKey& given : keys) secrets.push_back(given.key);
  return secrets;
}

forecast::Settings StartedHere(const std::vector<std::string>& options) {
  forecast::Settings settings;
  settings.arguments = options;
  settings.read_file = ReadConfig;
  settings.environment = Environment;
  return settings;
}

}  // namespace atrest::source
