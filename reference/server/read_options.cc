#include "reference/server/read_options.h"

#include <cstdlib>

#include "reference/env/posix_env.h"
#include "reference/server/route_setup.h"

namespace atrest::server {
namespace {

constexpr uint64_t kConfigSizeMax = 64 << 20;

Result<std::string> ReadFileFromDisk(const std::string& path) {
  env::PosixFileSystem files;
  auto bytes = env::ReadWhole(files, path, kConfigSizeMax);
  if (!bytes.ok()) return bytes.status();
  return std::string(AsText(bytes.value()));
}

}  // namespace

std::optional<std::string> GetVariable(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}

ConfigSource ProcessConfigSource(bool read_environment) {
  const auto environment = [read_environment](const std::string& name) {
    return read_environment ? GetVariable(name) : std::nullopt;
  };
  return {"", environment, ReadFileFromDisk};
}

CommandLine ReadOptions(std::span<const std::string> arguments, bool read_environment,
                        Options& options) {
  // The seed decides where the real server's choice is random, so it is read before the files are.
  Options first;
  (void)ParseCommandLine(arguments, first);
  const uint64_t seed = first.seed < 0 ? 0 : static_cast<uint64_t>(first.seed);
  return Configure(arguments, ProcessConfigSource(read_environment), seed, options);
}

Status CheckRunnable(const Options& options) {
  ATREST_TRY(CheckSupported(options));
  return CheckRoutes(options);
}

Status CheckClusterMode(const Options& options) {
  if (options.clustered && options.partitioning) return Validate(options);
  if (!options.clustered || options.store_type != "MEMORY") return Status();
  return Status(Code::kInvalid, "stan: clustering mode not supported with MEMORY store type");
}

}  // namespace atrest::server
