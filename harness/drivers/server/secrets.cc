#include "harness/drivers/server/secrets.h"

#include <algorithm>
#include <cctype>
#include <string_view>

#include "harness/drivers/client/access.h"
#include "harness/drivers/client/server_url.h"
#include "harness/drivers/server/config_words.h"
#include "harness/drivers/server/fill_in.h"

namespace atrest::driver {
namespace {

// Whether `word` is $NAME or ${NAME}.
bool IsVariableReference(const std::string& word) {
  return word.starts_with('$') && std::ranges::all_of(word.substr(1), [](unsigned char c) {
           return std::isalnum(c) != 0 || c == '_' || c == '{' || c == '}';
         });
}

bool IsSeedOrJwt(const std::string& word) {
  const bool is_jwt = word.starts_with("eyJ") && std::ranges::count(word, '.') == 2;
  return is_jwt || (word.starts_with("SU") && client::ParseCredentials(word).ok());
}

// Splits a command at its blanks and operators, and removes one level of quoting.
std::vector<std::string> ShellWordsOf(const std::string& command) {
  constexpr std::string_view kSeparators = " \t\n;&|<>()";
  std::vector<std::string> words(1);
  char quote = 0;
  for (size_t at = 0; at < command.size(); ++at) {
    const char c = command[at];
    const bool is_escape =
        c == '\\' && at + 1 < command.size() &&
        (quote == 0 || (quote == '"' && command.find_first_of("\"\\$`", at + 1) == at + 1));
    if (is_escape) {
      words.back() += command[++at];
    } else if (quote == 0 ? c == '"' || c == '\'' : c == quote) {
      quote = quote == 0 ? c : '\0';
    } else if (quote != 0 || !kSeparators.contains(c)) {
      words.back() += c;
    } else if (!words.back().empty()) {
      words.emplace_back();
    }
  }
  return words;
}

bool NamesSecret(const std::string& word) {
  const std::string name = AsciiLowered(word);
  return name == "pass" || name == "-auth" || name == "--auth" || name.ends_with("-pass") ||
         name.ends_with("_pass") || name.ends_with("password") || name.ends_with("token");
}

}  // namespace

std::string EscapedForConfig(const std::string& text) {
  std::string escaped = Replaced(Replaced(text, "\\", "\\\\"), "\"", "\\\"");
  return Replaced(Replaced(Replaced(std::move(escaped), "\n", "\\n"), "\r", "\\r"), "\t", "\\t");
}

void Secrets::AddLogin(const client::Access& access) {
  const client::Credentials& key = access.address.credentials;
  for (const std::string& secret : {access.user.password, access.token, key.seed, key.jwt})
    Add(secret);
}

void Secrets::AddFromUrls(const std::string& text) {
  for (size_t at = 0; (at = text.find("://", at)) != std::string::npos; ++at) {
    const std::string rest = text.substr(at, text.find_first_of(" \t\r\n\"'", at) - at);
    for (const client::ServerUrl& url : client::ParseServerUrls("nats" + rest)) {
      const std::string written = url.written_login.substr(url.written_login.find(':') + 1);
      if (written.starts_with('$')) continue;
      Add(written);
      Add(url.password.value_or(url.user));
    }
  }
}

void Secrets::AddFoundIn(const std::string& config) {
  AddFromUrls(config);
  bool is_secret = false;
  for (const ConfigWord& word : ConfigWordsOf(config)) {
    if (IsSeedOrJwt(word.text)) Add(word.text);
    if (!std::exchange(is_secret, NamesSecret(word.text))) continue;
    // A value without quotes goes on after a colon or an equals sign.
    std::string value = word.text;
    if (word.end <= config.size() && std::string_view(config).substr(0, word.end).ends_with(value))
      value += config.substr(word.end, config.find_first_of(" \t\r\n,;]}", word.end) - word.end);
    if (!IsVariableReference(value)) Add(value);
  }
}

void Secrets::AddFoundIn(const std::vector<std::string>& arguments) {
  for (size_t i = 0; i < arguments.size(); ++i) {
    const size_t equals = arguments[i].find('=');
    std::string value;
    if (!NamesSecret(arguments[i].substr(0, equals))) {
      AddFoundIn(arguments[i]);
    } else if (equals != std::string::npos) {
      value = arguments[i].substr(equals + 1);
    } else if (arguments[i].starts_with('-') && i + 1 < arguments.size()) {
      value = arguments[i + 1];
    }
    if (!IsVariableReference(value)) Add(value);
  }
}

void Secrets::AddFoundInShellCommand(const std::string& command) {
  const std::vector<std::string> words = ShellWordsOf(command);
  AddFoundIn(words);
  // A quoted word may be a command for another shell.
  for (const std::string& word : words) AddFoundIn(ShellWordsOf(word));
}

Secrets Secrets::Except(const std::map<std::string, std::string>& keys) const {
  Secrets rest = *this;
  for (const auto& [name, key] : keys) rest.Preserve(key);
  return rest;
}

std::string SecretFilter::Pass(std::string piece, bool is_last) {
  constexpr size_t kUnfinishedMax = size_t{1} << 20;
  if (secrets_.empty()) return piece;
  piece.insert(0, std::exchange(unfinished_, {}));
  const size_t end = piece.rfind('\n') + 1;
  if (!is_last && piece.size() - end < kUnfinishedMax) {
    unfinished_ = piece.substr(end);
    piece.resize(end);
  }
  return secrets_.Hidden(std::move(piece));
}

}  // namespace atrest::driver
