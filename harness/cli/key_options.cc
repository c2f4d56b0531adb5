#include "harness/cli/key_options.h"

#include <cstdlib>

#include "harness/cli/command.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using verdict::ExitCode;

constexpr uint64_t kKeyFileMax = 1u << 20;

stores::Secret KeyFromEnvironment(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  if (value == nullptr) {
    // Its name is not repeated: somebody may have given the key itself.
    throw CommandError{ExitCode::kUsage, "the environment variable of --key-env is not set"};
  }
  return stores::Secret(AsBytes(value));
}

stores::Secret KeyFromFile(const std::string& path) {
  env::PosixFileSystem files;
  return stores::Secret(ValueOr(env::ReadWhole(files, path, kKeyFileMax)));
}

}  // namespace

keys::GivenKey KeyToSealWith(const std::string& file) {
  return {KeyFromFile(file), "--seal-with " + file};
}

void AddKeyOptions(options::Verb verb, std::vector<keys::GivenKey>& keys) {
  // Keys are numbered in the order given across the three options, so each is taken as it is
  // parsed.
  const auto add_key = [&](const std::string& name, const char* help, bool names_source,
                           stores::Secret (*read)(const std::string&)) {
    const auto take_it = [=, &keys](const std::string& value) {
      keys.push_back({read(value), names_source ? name + " " + value : name});
    };
    verb.Each(name, take_it, help);
  };
  add_key("--key-env", "Take a key from this environment variable", true, KeyFromEnvironment);
  add_key("--key-file", "Take a key from this file: its bytes exactly, a line end included", true,
          KeyFromFile);
  add_key("--key", "A key; other users of this machine can see it while this runs", false,
          [](const std::string& value) { return stores::Secret(AsBytes(value)); });
}

}  // namespace atrest::cli
