#include "harness/cli/key_options.h"

#include <cstdlib>
#include <filesystem>

#include "harness/base/input_file.h"
#include "harness/cli/command.h"
#include "harness/stores/keys/new_key.h"

namespace atrest::cli {
namespace {

using verdict::ExitCode;

constexpr uint64_t kKeyFileMax = 1u << 20;

stores::Secret KeyFromEnvironment(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  if (value == nullptr) {
    // Its name is not repeated: somebody may have given the key itself.
    throw CommandError{ExitCode::kUsage, "the environment variable named by --key-env is not set"};
  }
  return stores::Secret(AsBytes(value));
}

stores::Secret KeyFromFile(const std::string& path) {
  // Somebody may have given the key itself, so the path is repeated only if its directory exists.
  const std::filesystem::path directory = std::filesystem::path(path).parent_path();
  std::error_code error;
  if (!std::filesystem::exists(path, error) &&
      !(directory.has_relative_path() && std::filesystem::is_directory(directory, error))) {
    throw CommandError{ExitCode::kUsage,
                       "the key file named by --key-file or --seal-with does not exist"};
  }
  return stores::Secret(ValueOr(input::ReadFile(path, kKeyFileMax)));
}

}  // namespace

keys::GivenKey KeyToSealWith(const std::string& file) {
  keys::GivenKey given{KeyFromFile(file), "--seal-with " + file};
  Must(keys::ReadNewKey(given.key).status().WithPrefix(given.source + ": "));
  return given;
}

std::optional<std::string> DoubtAboutNewKey(const std::string& file) {
  if (file.empty() || !ValueOr(keys::ReadNewKey(KeyFromFile(file))).is_doubtful) return {};
  return "The key in " + file +
         " is surrounded by quotes or whitespace. Make sure that the server gets the key in the "
         "form that this report names.";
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
  add_key("--key-env",
          "Read an encryption key from an environment variable. The key options may be repeated "
          "and combined to supply several keys",
          true, KeyFromEnvironment);
  add_key("--key-file",
          "Read an encryption key from FILE. Every byte is part of the key, including a trailing "
          "newline",
          true, KeyFromFile);
  add_key("--key",
          "Use KEY as an encryption key. Other users of this machine can see it in the process "
          "list, so prefer --key-file",
          false, [](const std::string& value) { return stores::Secret(AsBytes(value)); });
}

}  // namespace atrest::cli
