// The passwords and tokens of a target, and their removal from text that is shown or saved.
// Threads: values.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace atrest::client {
struct Access;
}  // namespace atrest::client

namespace atrest::driver {

inline constexpr char kRedacted[] = "[REDACTED]";

// Escapes `text` for use between double quotes in a configuration file.
std::string EscapedForConfig(const std::string& text);

class Secrets {
 public:
  // Also adds the forms that the secret has in JSON and in a configuration file.
  void Add(const std::string& secret);
  void AddLogin(const client::Access& access);
  // Adds the values of password and token settings, and the logins of URLs, from configuration
  // text or a shell command.
  void AddFoundIn(const std::string& text);
  void AddFoundIn(const std::vector<std::string>& arguments);
  // Leaves out what is part of an encryption key, so that a key in a log is still detected.
  Secrets Except(const std::map<std::string, std::string>& keys) const;

  bool empty() const { return longest_first_.empty(); }
  // A secret that could be an ordinary word or number is hidden only where its line speaks of a
  // login. Otherwise the password "server" would change the log lines that are judged.
  std::string Hidden(std::string text, const std::string& mask = kRedacted) const;

 private:
  void AddFromUrls(const std::string& text);

  std::vector<std::string> longest_first_;
};

// Hides secrets in output that arrives in pieces, by holding back an unfinished line.
class SecretFilter {
 public:
  explicit SecretFilter(Secrets secrets = {}) : secrets_(std::move(secrets)) {}
  std::string Pass(std::string piece, bool is_last);

 private:
  Secrets secrets_;
  std::string unfinished_;
};

}  // namespace atrest::driver
