#include "reference/tls/names.h"

#include <arpa/inet.h>

#include <algorithm>
#include <exception>
#include <set>
#include <string_view>
#include <utility>

#include "reference/base/bytes.h"
#include "reference/base/utf8.h"
#include "reference/tls/settings.h"

namespace atrest::tls {
namespace {

using Names = std::vector<std::string>;
using Attributes = std::multiset<std::pair<std::string, std::string>>;

// The tags of a GeneralName (RFC 5280).
enum class NameTag : uint32_t { kEmail = 0x81, kDns = 0x82, kUri = 0x86, kAddress = 0x87 };

struct AttributeType {
  const char* oid;
  const char* name;
};

// These are in the order in which Go prints a subject.
constexpr AttributeType kAttributeTypes[] = {
    {"2.5.4.5", "SERIALNUMBER"},
    {"2.5.4.3", "CN"},
    {"2.5.4.11", "OU"},
    {"2.5.4.10", "O"},
    {"2.5.4.17", "POSTALCODE"},
    {"2.5.4.9", "STREET"},
    {"2.5.4.7", "L"},
    {"2.5.4.8", "ST"},
    {"2.5.4.6", "C"},
    {"0.9.2342.19200300.100.1.25", "DC"},
};

Names AlternativeNames(const Certificate& certificate, NameTag tag) try {
  const Botan::OID oid("2.5.29.17");
  if (!certificate.v3_extensions().extension_set(oid)) return {};
  const Bytes extension = certificate.v3_extensions().get_extension_bits(oid);
  const Botan::BER_Object sequence = Botan::BER_Decoder(extension).get_next_object();
  Botan::BER_Decoder items(sequence.bits(), sequence.length());
  Names names;
  while (items.more_items()) {
    const Botan::BER_Object item = items.get_next_object();
    if (static_cast<uint32_t>(item.tagging()) != static_cast<uint32_t>(tag)) continue;
    names.emplace_back(AsText(ByteView(item.bits(), item.length())));
  }
  return names;
} catch (const std::exception&) {
  return {};
}

std::string AddressText(const std::string& bytes) {
  char text[INET6_ADDRSTRLEN] = "?";
  if (bytes.size() == 4) ::inet_ntop(AF_INET, bytes.data(), text, sizeof text);
  if (bytes.size() == 16) ::inet_ntop(AF_INET6, bytes.data(), text, sizeof text);
  return text;
}

// A wildcard stands for the whole first label.
bool NameCovers(const std::string& pattern, std::string host) {
  if (host.ends_with('.')) host.pop_back();
  const size_t dot = host.find('.');
  if (pattern.starts_with("*.") && dot != std::string::npos && dot > 0) {
    return pattern.substr(1) == host.substr(dot);
  }
  return !host.empty() && pattern == host;
}

std::string WithoutSpaces(const std::string& text) {
  const size_t begin = std::min(text.find_first_not_of(' '), text.size());
  return text.substr(begin, text.find_last_not_of(' ') + 1 - begin);
}

// Reads a distinguished name such as "CN=app, O=Example\, Inc.". Other text has no attributes,
// and neither has a name with a multi-valued part, which must match as text.
Attributes ParseSubject(std::string_view text) {
  Attributes attributes;
  std::string type;
  std::string word;
  for (size_t at = 0; at <= text.size(); ++at) {
    if (at == text.size() || text[at] == ',') {
      if (type.empty()) return {};
      attributes.emplace(std::exchange(type, ""), WithoutSpaces(std::exchange(word, "")));
    } else if (text[at] == '+') {
      return {};
    } else if (text[at] == '=' && type.empty()) {
      type = ToLower(WithoutSpaces(std::exchange(word, "")));
    } else if (text[at] != '\\' || at + 1 == text.size()) {
      word += text[at];
    } else if (const auto byte = FromHex(text.substr(at + 1, 2))) {
      word += AsText(*byte);
      at += 2;
    } else {
      word += text[++at];
    }
  }
  return attributes;
}

std::string EscapedValue(const std::string& value) {
  std::string escaped;
  for (const char c : value) {
    if (std::string_view(",+\"\\<>;").find(c) != std::string_view::npos) escaped += '\\';
    escaped += c;
  }
  return escaped;
}

struct Subject {
  Attributes attributes;  // This is empty if one of them has an unknown type.
  Names texts;            // The known attributes, with and then without the domain components.
};

Subject SubjectOf(const Certificate& certificate) {
  const auto& all = certificate.subject_dn().dn_info();
  Subject subject;
  std::string text;
  std::string domain;
  for (const AttributeType& type : kAttributeTypes) {
    const std::string name = type.name;
    const char* separator = text.empty() ? "" : ",";
    for (const auto& [oid, value] : all) {
      if (oid != Botan::OID(type.oid)) continue;
      subject.attributes.emplace(ToLower(name), value.value());
      if (name == "DC") {
        domain += ",DC=" + value.value();
      } else {
        text += std::exchange(separator, "+") + name + "=" + EscapedValue(value.value());
      }
    }
  }
  if (subject.attributes.size() != all.size()) subject.attributes.clear();
  subject.texts = {text + domain, text};
  return subject;
}

std::string FirstListed(const Names& names, const Names& users) {
  const auto found = std::ranges::find_first_of(names, users);
  return found == names.end() ? "" : *found;
}

}  // namespace

Status CheckHost(const Certificate& certificate, const std::string& host) {
  const auto address = AddressBytes(host);
  std::string others;
  for (const auto& name :
       AlternativeNames(certificate, address ? NameTag::kAddress : NameTag::kDns)) {
    if (address ? name == *address : NameCovers(ToLower(name), ToLower(host))) return Status();
    others += (others.empty() ? "" : ", ") + (address ? AddressText(name) : name);
  }
  if (!others.empty()) {
    return Status(Code::kInvalid, "x509: certificate is valid for " + others + ", not " + host);
  }
  if (address) {
    return Status(Code::kInvalid, "x509: cannot validate certificate for " + host +
                                      " because it doesn't contain any IP SANs");
  }
  if (certificate.subject_dn().get_first_attribute("X520.CommonName") == host) {
    return Status(Code::kInvalid,
                  "x509: certificate relies on legacy Common Name field, use SANs instead");
  }
  return Status(Code::kInvalid,
                "x509: certificate is not valid for any names, but wanted to match " + host);
}

std::string MappedUser(const Certificate& certificate, const std::vector<std::string>& users) {
  if (users.empty()) return "";
  for (const NameTag tag : {NameTag::kEmail, NameTag::kDns, NameTag::kUri}) {
    const std::string user = FirstListed(AlternativeNames(certificate, tag), users);
    if (!user.empty()) return user;
  }
  const Subject subject = SubjectOf(certificate);
  for (const std::string& user : users) {
    if (!subject.attributes.empty() && ParseSubject(user) == subject.attributes) return user;
  }
  return FirstListed(subject.texts, users);
}

}  // namespace atrest::tls
