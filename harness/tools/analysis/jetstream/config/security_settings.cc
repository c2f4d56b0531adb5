#include "harness/tools/analysis/jetstream/config/security_settings.h"

#include <algorithm>
#include <variant>

#include "harness/drivers/client/nkey.h"
#include "harness/tools/analysis/jetstream/config/config_text.h"
#include "harness/tools/analysis/jetstream/config/file_settings.h"
#include "reference/base/assign.h"
#include "reference/tls/session.h"

namespace atrest::analysis {
namespace {

Result<std::string> ReadPemFile(const std::string& path) {
  // A message must not repeat a key that was pasted in place of its path.
  if (path.contains("-----"))
    return Status(Code::kInvalid, "a TLS setting holds PEM text instead of the path of a file");
  Result<std::string> text = OutsideOf("").read_file(path);
  if (text.ok() || text.status().code() == Code::kNotFound) return text;
  return Status(Code::kIo, text.status().message());
}

constexpr char kNoAuthority[] = "it holds no PEM certificate that a server accepts";

// Other programs read a file with a byte order mark, and editors do not show it.
Status Unloadable(const std::string& files, const std::string& why,
                  std::initializer_list<std::string_view> texts) {
  const bool has_mark = std::ranges::any_of(
      texts, [](std::string_view it) { return it.starts_with("\xEF\xBB\xBF"); });
  return {Code::kInvalid, files + " cannot be loaded (" + why + ")" +
                              (has_mark ? "; remove the byte order mark" : "")};
}

Status CheckTlsBlock(const server::ConfigMap& block) {
  std::string certificate;
  std::string key;
  std::string ca;
  for (const server::ConfigMember& member : block) {
    const auto* path = std::get_if<std::string>(&member.value.data);
    if (path == nullptr) continue;
    if (path->starts_with(kUnsetPrefix)) return Status();
    if (IsSetting(member, "cert_file")) certificate = *path;
    if (IsSetting(member, "key_file")) key = *path;
    if (IsSetting(member, "ca_file")) ca = *path;
  }
  return CheckTlsFiles(certificate, key, ca);
}

Status CheckNkeyIn(const server::ConfigValue& owner, client::NkeyKind kind) {
  const auto* members = std::get_if<server::ConfigMap>(&owner.data);
  if (members == nullptr) return Status();
  for (const server::ConfigMember& member : *members) {
    const auto* text = std::get_if<std::string>(&member.value.data);
    if (text == nullptr || !IsSetting(member, "nkey") || text->empty() ||
        text->starts_with(kUnsetPrefix) || client::IsPublicNkey(*text, kind))
      continue;
    return Status(Code::kInvalid, "the nkey on line " + std::to_string(member.at.line) +
                                      " is not the public NKey of " +
                                      (kind == client::NkeyKind::kUser ? "a user" : "an account"));
  }
  return Status();
}

// VALUE is that of SETTING, or an item of its list. The parser limits the depth of the recursion.
Status CheckSecurityOf(const server::ConfigMember& setting, const server::ConfigValue& value) {
  if (const auto* items = std::get_if<server::ConfigArray>(&value.data)) {
    for (const server::ConfigValue& item : *items) ATREST_TRY(CheckSecurityOf(setting, item));
  }
  const auto* members = std::get_if<server::ConfigMap>(&value.data);
  if (members == nullptr) return Status();
  if (IsSetting(setting, "tls resolver_tls certs certificates"))
    ATREST_TRY(CheckTlsBlock(*members));
  if (IsSetting(setting, "users")) return CheckNkeyIn(value, client::NkeyKind::kUser);
  if (!IsSetting(setting, "accounts")) return CheckSecuritySettings(*members);
  for (const server::ConfigMember& account : *members) {
    const auto* settings = std::get_if<server::ConfigMap>(&account.value.data);
    if (settings == nullptr || account.is_variable) continue;
    ATREST_TRY(CheckNkeyIn(account.value, client::NkeyKind::kAccount));
    ATREST_TRY(CheckSecuritySettings(*settings));
  }
  return Status();
}

}  // namespace

Status CheckSecuritySettings(const server::ConfigMap& members) {
  for (const server::ConfigMember& member : members) {
    if (IsSetting(member,
                  "tls resolver_tls certs certificates authorization accounts users cluster "
                  "gateway gateways leaf leafnodes remotes websocket ws mqtt"))
      ATREST_TRY(CheckSecurityOf(member, member.value));
  }
  return Status();
}

Status CheckTlsFiles(const std::string& certificate, const std::string& key,
                     const std::string& ca) {
  if (certificate.empty() != key.empty())
    return {Code::kInvalid, "TLS needs both a certificate file and a key file"};
  for (const std::string* path : {&certificate, &ca}) {
    if (path->empty()) continue;
    ATREST_ASSIGN(const std::string text, ReadPemFile(*path));
    if (path == &ca)
      return tls::HasAuthority(text) ? Status() : Unloadable(ca, kNoAuthority, {text});
    ATREST_ASSIGN(const std::string key_text, ReadPemFile(key));
    const Status loaded = tls::CheckKeyPair(text, key_text);
    if (!loaded.ok())
      return Unloadable(certificate + " with the key " + key, loaded.message(), {text, key_text});
  }
  return Status();
}

Finding SecurityFinding(const Status& error) {
  if (error.code() == Code::kInvalid) {
    return {.id = "configuration-refused",
            .effect = Effect::kNoStart,
            .cause = "A server does not start with this configuration: " + error.message() + ".",
            .advice = "Correct the configuration."};
  }
  return {.id = "security-file-unreadable",
          .effect = error.code() == Code::kNotFound ? Effect::kNoStart : Effect::kUnpredictable,
          .cause =
              "A server does not start without its certificate, key and credentials files, "
              "and one of them cannot be read here (" +
              error.message() + ").",
          .advice =
              "Correct the path, or run atrest where the file is, as the server's user. A "
              "relative path is taken from the working directory."};
}

}  // namespace atrest::analysis
