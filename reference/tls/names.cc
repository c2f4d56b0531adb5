#include "reference/tls/names.h"

#include <arpa/inet.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "reference/base/bytes.h"
#include "reference/base/utf8.h"
#include "reference/tls/settings.h"

namespace atrest::tls {
namespace {

using Names = std::vector<std::string>;
// A part of a distinguished name has one or more attributes, whose types are in lower case here.
using NamePart = std::multiset<std::pair<std::string, std::string>>;
using DistinguishedName = std::vector<NamePart>;

// These are in the order in which Go prints a subject.
constexpr std::pair<int, const char*> kAttributeTypes[] = {
    {NID_serialNumber, "SERIALNUMBER"},
    {NID_commonName, "CN"},
    {NID_organizationalUnitName, "OU"},
    {NID_organizationName, "O"},
    {NID_postalCode, "POSTALCODE"},
    {NID_streetAddress, "STREET"},
    {NID_localityName, "L"},
    {NID_stateOrProvinceName, "ST"},
    {NID_countryName, "C"},
    {NID_domainComponent, "DC"},
};

std::string AddressText(const std::string& bytes) {
  char text[INET6_ADDRSTRLEN] = "?";
  if (bytes.size() == 4) ::inet_ntop(AF_INET, bytes.data(), text, sizeof text);
  if (bytes.size() == 16) ::inet_ntop(AF_INET6, bytes.data(), text, sizeof text);
  return text;
}

std::string AsIpv6(const std::string& address) {
  return address.size() == 4 ? std::string(10, '\0') + "\xff\xff" + address : address;
}

// Both are in lower case. A wildcard stands for the whole first label of a valid host name.
bool NameCovers(const std::string& pattern, std::string host) {
  if (!host.empty() && pattern == host) return true;
  if (host.ends_with('.')) host.pop_back();
  if (host.empty() || host[0] == '.' || host[0] == '-' ||
      host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") != std::string::npos)
    return false;
  const size_t dot = host.find('.');
  return pattern == host || (dot != std::string::npos && pattern == "*" + host.substr(dot));
}

// Reads a name such as "CN=app+OU=a, O=Example\, Inc.". Returns no parts for other text.
DistinguishedName ParseName(std::string_view text) {
  DistinguishedName name(1);
  std::string type;
  std::string word;
  size_t kept = 0;  // The size of the word without its unescaped trailing spaces.
  const auto take = [&] { return std::exchange(word, "").substr(0, std::exchange(kept, 0)); };
  for (size_t at = 0; at <= text.size(); ++at) {
    const char c = at < text.size() ? text[at] : '+';
    if (c == ',' || c == '+') {
      if (type.empty()) return {};
      name.back().emplace(std::exchange(type, ""), take());
      if (c == ',' && text.find_first_not_of(' ', at + 1) == std::string_view::npos) break;
      if (c == ',') name.emplace_back();
    } else if (c == '=') {
      if (text.substr(at + 1).starts_with('#')) return {};
      type = ToLower(take());
    } else if (c != '\\') {
      if (c != ' ' || !word.empty()) word += c;
      if (c != ' ') kept = word.size();
    } else if (text.find_first_of(" \"#+,;<=>\\", at + 1) == at + 1) {
      kept = (word += text[++at]).size();
    } else {
      const auto byte = FromHex(text.substr(at + 1, 2));
      if (!byte || byte->empty()) return {};
      kept = (word += AsText(*byte)).size();
      at += 2;
    }
  }
  return name;
}

std::string ValueOf(const X509_NAME_ENTRY* attribute) {
  uint8_t* utf8 = nullptr;
  const int size = ASN1_STRING_to_UTF8(&utf8, X509_NAME_ENTRY_get_data(attribute));
  std::string value(AsText({utf8, static_cast<size_t>(std::max(size, 0))}));
  OPENSSL_free(utf8);
  return value;
}

Names ValuesOf(const X509_NAME* subject, int nid) {
  Names values;
  for (int at = -1; (at = X509_NAME_get_index_by_NID(subject, nid, at)) >= 0;)
    values.push_back(ValueOf(X509_NAME_get_entry(subject, at)));
  return values;
}

// Returns the parts in the order in which they are written, or none if a type is unknown.
DistinguishedName PartsOf(const X509_NAME* subject) {
  DistinguishedName name;
  int part = -1;
  for (int at = X509_NAME_entry_count(subject) - 1; at >= 0; --at) {
    const X509_NAME_ENTRY* const attribute = X509_NAME_get_entry(subject, at);
    const int nid = OBJ_obj2nid(X509_NAME_ENTRY_get_object(attribute));
    const auto* const type =
        std::ranges::find_if(kAttributeTypes, [&](const auto& it) { return it.first == nid; });
    if (type == std::end(kAttributeTypes)) return {};
    if (name.empty() || X509_NAME_ENTRY_set(attribute) != part) name.emplace_back();
    part = X509_NAME_ENTRY_set(attribute);
    name.back().emplace(ToLower(type->second), ValueOf(attribute));
  }
  return name;
}

std::string EscapedValue(const std::string& value) {
  std::string escaped;
  for (size_t at = 0; at < value.size(); ++at) {
    const char c = value[at];
    if (std::string_view(",+\"\\<>;").contains(c) || (c == '#' && at == 0) ||
        (c == ' ' && (at == 0 || at + 1 == value.size())))
      escaped += '\\';
    escaped += c;
  }
  return escaped;
}

// Returns the subject as Go prints it, with and then without the domain components. Go joins the
// values of one type with "+", but keeps only the last common name and serial number.
Names TextsOf(const X509_NAME* subject) {
  std::string text;
  std::string domain;
  for (const auto& [nid, type] : kAttributeTypes) {
    Names values = ValuesOf(subject, nid);
    if ((nid == NID_commonName || nid == NID_serialNumber) && !values.empty())
      values.erase(values.begin(), values.end() - 1);
    const char* separator = text.empty() ? "" : ",";
    for (const std::string& value : values) {
      if (nid == NID_domainComponent) {
        domain += ",DC=" + value;
      } else {
        text += std::exchange(separator, "+") + (type + ("=" + EscapedValue(value)));
      }
    }
  }
  return {text + domain, text};
}

std::string FirstListed(const Names& names, const Names& users) {
  const auto found = std::ranges::find_first_of(names, users);
  return found == names.end() ? "" : *found;
}

}  // namespace

Status CheckHost(const X509* certificate, const std::string& host) {
  const bool has_brackets = host.starts_with('[') && host.ends_with(']');
  const auto address = AddressBytes(has_brackets ? host.substr(1, host.size() - 2) : host);
  std::string others;
  for (const auto& name : AlternativeNames(certificate, address ? GEN_IPADD : GEN_DNS)) {
    if (address ? AsIpv6(name) == AsIpv6(*address) : NameCovers(ToLower(name), ToLower(host)))
      return Status();
    others += (others.empty() ? "" : ", ") + (address ? AddressText(name) : name);
  }
  if (!others.empty()) return X509Error("certificate is valid for " + others + ", not " + host);
  if (address) {
    return X509Error("cannot validate certificate for " + host +
                     " because it doesn't contain any IP SANs");
  }
  if (std::ranges::contains(ValuesOf(X509_get_subject_name(certificate), NID_commonName), host))
    return X509Error("certificate relies on legacy Common Name field, use SANs instead");
  return X509Error("certificate is not valid for any names, but wanted to match " + host);
}

std::string MappedUser(const X509* certificate, const std::vector<std::string>& users) {
  const X509_NAME* const subject = X509_get_subject_name(certificate);
  // nats-server takes a certificate that has only DNS names for one without any name.
  if (users.empty() ||
      (X509_NAME_entry_count(subject) == 0 && AlternativeNames(certificate, GEN_EMAIL).empty() &&
       AlternativeNames(certificate, GEN_URI).empty()))
    return "";
  for (const int type : {GEN_EMAIL, GEN_DNS, GEN_URI}) {
    const std::string user = FirstListed(AlternativeNames(certificate, type), users);
    if (!user.empty()) return user;
  }
  // A user with the same order wins. Otherwise, a user needs as many parts as the subject, and the
  // subject must have each of them.
  const DistinguishedName parts = PartsOf(subject);
  const auto is_in_subject = [&](const NamePart& it) { return std::ranges::contains(parts, it); };
  std::string reordered;
  for (const std::string& user : users) {
    const DistinguishedName wanted = ParseName(user);
    if (wanted.empty() || wanted.size() != parts.size()) continue;
    if (wanted == parts) return user;
    if (reordered.empty() && std::ranges::all_of(wanted, is_in_subject)) reordered = user;
  }
  return reordered.empty() ? FirstListed(TextsOf(subject), users) : reordered;
}

}  // namespace atrest::tls
