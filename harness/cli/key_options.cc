#include "harness/cli/key_options.h"

#include <cstdlib>
#include <filesystem>

#include "harness/base/input_file.h"
#include "harness/base/limits.h"
#include "harness/cli/command.h"
#include "harness/stores/keys/new_key.h"

namespace atrest::cli {
namespace {


stores::Secret KeyFromEnvironment(const std::string& name, const std::string& option) {
  const char* value = std::getenv(name.c_str());
  if (value == nullptr) {
    // Its name is not repeated: somebody may have given the key itself.
    throw CommandError{ExitCode::kUsage,
                       "the environment variable named by " + option + " is not set"};
  }
  return stores::Secret(AsBytes(value));
}

stores::Secret KeyFromFile(const std::string& path, const std::string& option = "--new-key-file") {
  // Somebody may have given the key itself, so the path is repeated only if its directory exists.
  const std::filesystem::path directory = std::filesystem::path(path).parent_path();
  std::error_code error;
  if (!std::filesystem::exists(path, error) &&
      !(directory.has_relative_path() && std::filesystem::is_directory(directory, error))) {
    throw CommandError{ExitCode::kUsage, "the key file named by " + option + " does not exist"};
  }
  return stores::Secret(ValueOr(input::ReadFile(path, limits::kSmallFileBytes)));
}

// Adds the options STEM-file, STEM-env and STEM. Keys are numbered in the order given across the
// three, so each is taken as it is parsed. WHAT names the key in the help, and MORE continues it.
void AddKeySources(options::Verb verb, const std::string& stem, const std::string& what,
                   const std::string& more, std::vector<keys::GivenKey>& keys) {
  const auto from_file = [option = stem + "-file", &keys](const std::string& path) {
    keys.push_back({KeyFromFile(path, option), option + " " + path});
  };
  const auto from_variable = [option = stem + "-env", &keys](const std::string& name) {
    keys.push_back({KeyFromEnvironment(name, option), option + " " + name});
  };
  const auto from_value = [stem, &keys](const std::string& value) {
    keys.push_back({stores::Secret(AsBytes(value)), stem});
  };
  verb.Each(stem + "-file", from_file, "Read " + what + " from FILE" + more).Called("FILE");
  verb.Each(stem + "-env", from_variable, "Read " + what + " from an environment variable")
      .Called("NAME");
  verb.Each(stem, from_value,
            "Use KEY as " + what + ". Other users of this machine can see it in the process list")
      .Called("KEY");
}

}  // namespace

keys::GivenKey KeyToSealWith(const std::string& file) {
  keys::GivenKey given{KeyFromFile(file), "--new-key-file " + file};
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
  AddKeySources(
      verb, "--key", "an encryption key",
      ". Repeat it to supply several keys. If its exact bytes do not fit, it is also tried without "
      "a trailing newline or quotes, and the report names the form that a server needs",
      keys);
}

void AddAuditKeyOptions(options::Verb verb, std::vector<keys::GivenKey>& current,
                        std::vector<keys::GivenKey>& retired) {
  AddKeySources(verb, "--key", "the current key",
                ". If the nodes of a cluster have different keys, repeat it for each", current);
  AddKeySources(verb, "--retired-key", "a retired key",
                ". The audit fails if it decrypts anything. Repeat it for each old key", retired);
}

}  // namespace atrest::cli
