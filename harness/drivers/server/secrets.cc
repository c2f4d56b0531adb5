#include "harness/drivers/server/secrets.h"

#include <algorithm>
#include <cctype>
#include <functional>
#include <string_view>

#include "harness/drivers/client/access.h"
#include "harness/drivers/client/server_url.h"
#include "harness/drivers/server/config_words.h"
#include "harness/drivers/server/fill_in.h"

namespace atrest::driver {
namespace {

bool IsAlphanumeric(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; }

bool CouldBeOrdinaryText(const std::string& secret) {
  constexpr size_t kMixedMin = 6;
  constexpr size_t kPlainMin = 16;
  const auto is_digit = [](unsigned char c) { return std::isdigit(c) != 0; };
  const auto is_letter = [](unsigned char c) { return std::isalpha(c) != 0; };
  const bool is_mixed =
      std::ranges::any_of(secret, is_digit) && std::ranges::any_of(secret, is_letter);
  return secret.size() < (is_mixed ? kMixedMin : kPlainMin);
}

// Whether the bytes from `begin` to `end` are a whole word that follows the mention of a login.
bool StandsInLogin(const std::string& text, size_t begin, size_t end) {
  constexpr size_t kContextMax = 80;
  if (begin == 0 || IsAlphanumeric(text[begin - 1]) || IsAlphanumeric(text[end])) return false;
  if (text[end] == '@') return true;
  const size_t size = std::min(begin, kContextMax);
  std::string before = AsciiLowered(text.substr(begin - size, size));
  before.erase(0, before.rfind('\n') + 1);
  constexpr std::string_view kMentions[] = {"pass", "token", "auth", "user", "login", "cred"};
  return std::ranges::any_of(
      kMentions, [&](std::string_view word) { return before.find(word) != std::string::npos; });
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

void Secrets::Add(const std::string& secret) {
  if (secret.empty()) return;
  // A server's trace quotes the JSON of a CONNECT once more.
  const std::string escaped = EscapedForConfig(secret);
  for (const std::string& form : {secret, escaped, EscapedForConfig(escaped)}) {
    if (std::ranges::count(longest_first_, form) == 0) longest_first_.push_back(form);
  }
  std::ranges::stable_sort(longest_first_, std::greater(),
                           [](const std::string& form) { return form.size(); });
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

void Secrets::AddFoundIn(const std::string& text) {
  AddFromUrls(text);
  const std::vector<ConfigWord> words = ConfigWordsOf(text);
  for (size_t i = 1; i < words.size(); ++i) {
    const bool is_variable = words[i].text.starts_with('$');
    if (NamesSecret(words[i - 1].text) && !is_variable) Add(words[i].text);
  }
}

void Secrets::AddFoundIn(const std::vector<std::string>& arguments) {
  for (size_t i = 0; i < arguments.size(); ++i) {
    AddFoundIn(arguments[i]);
    const size_t equals = arguments[i].find('=');
    if (!NamesSecret(arguments[i].substr(0, equals))) continue;
    if (equals != std::string::npos) {
      Add(arguments[i].substr(equals + 1));
    } else if (arguments[i].starts_with('-') && i + 1 < arguments.size()) {
      Add(arguments[i + 1]);
    }
  }
}

Secrets Secrets::Except(const std::map<std::string, std::string>& keys) const {
  Secrets rest = *this;
  std::erase_if(rest.longest_first_, [&](const std::string& secret) {
    return std::ranges::any_of(
        keys, [&](const auto& key) { return key.second.find(secret) != std::string::npos; });
  });
  return rest;
}

std::string Secrets::Hidden(std::string text, const std::string& mask) const {
  for (const std::string& secret : longest_first_) {
    const bool needs_context = CouldBeOrdinaryText(secret);
    std::string hidden;
    size_t copied = 0;
    for (size_t at = 0; (at = text.find(secret, at)) != std::string::npos; at += secret.size()) {
      if (needs_context && !StandsInLogin(text, at, at + secret.size())) continue;
      hidden.append(text, copied, at - copied).append(mask);
      copied = at + secret.size();
    }
    text.replace(0, copied, hidden);
  }
  return text;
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
