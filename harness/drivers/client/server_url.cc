#include "harness/drivers/client/server_url.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <string_view>
#include <utility>

#include "reference/base/percent_coding.h"

namespace atrest::client {
namespace {

constexpr std::string_view kSchemeEnd = "://";

// A login with a percent sign that begins no escape has not been encoded.
std::string Decoded(const std::string& text) { return PercentDecoded(text).value_or(text); }

// Returns the length of the scheme with its "://", or 0.
size_t SchemeLength(std::string_view text) {
  const auto is_letter = [](char letter) {
    return std::isalpha(static_cast<unsigned char>(letter)) != 0;
  };
  const size_t end = text.find(kSchemeEnd);
  const bool has_scheme =
      end != std::string_view::npos && std::ranges::all_of(text.substr(0, end), is_letter);
  return has_scheme ? end + kSchemeEnd.size() : 0;
}

// Returns the position of the comma that ends the first URL of LIST, or the size of LIST.
size_t EndOfFirstUrl(std::string_view list) {
  const size_t comma = std::min(list.find(','), list.size());
  const size_t login_end = list.find('@');
  if (login_end == std::string_view::npos || login_end < comma) return comma;
  // The comma is within a password if a colon precedes it, the text up to the end of the login is
  // not HOST:PORT,USER:PASSWORD, and no URL with a scheme begins before that end.
  const size_t colon = list.find(':', SchemeLength(list));
  const bool has_port = list.find_first_not_of("0123456789", colon + 1) == comma;
  if (colon > comma || (has_port && list.find(':', comma) < login_end)) return comma;
  for (size_t at = comma; at < login_end; at = list.find(',', at + 1)) {
    const size_t next = std::min(list.find_first_not_of(' ', at + 1), list.size());
    if (SchemeLength(list.substr(next)) > 0) return comma;
  }
  return std::min(list.find(',', login_end), list.size());
}

void SetLogin(ServerUrl& url, bool decodes) {
  const auto read = [&](const std::string& text) { return decodes ? Decoded(text) : text; };
  const size_t colon = url.written_login.find(':');
  url.user = read(url.written_login.substr(0, colon));
  if (colon != std::string::npos) url.password = read(url.written_login.substr(colon + 1));
}

ServerUrl ParseServerUrl(std::string_view text) {
  ServerUrl url;
  const size_t scheme = SchemeLength(text);
  for (const char letter : text.substr(0, scheme))
    url.scheme += static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
  text.remove_prefix(scheme);
  if (const size_t login_end = text.rfind('@'); login_end != std::string_view::npos) {
    url.written_login = text.substr(0, login_end);
    text.remove_prefix(login_end + 1);
    SetLogin(url, true);
  }
  url.endpoint = text.substr(0, text.find_first_of("/ \t\r\n"));
  return url;
}

// Returns the position of the colon before the port, or npos.
size_t PortColon(const std::string& endpoint) {
  return endpoint.ends_with(']') ? std::string::npos : endpoint.rfind(':');
}

}  // namespace

std::string ServerUrl::host() const {
  const std::string name = endpoint.substr(0, PortColon(endpoint));
  return name.starts_with('[') && name.ends_with(']') ? name.substr(1, name.size() - 2) : name;
}

std::string ServerUrl::port() const {
  const size_t colon = PortColon(endpoint);
  return colon == std::string::npos ? "4222" : endpoint.substr(colon + 1);
}

std::optional<uint16_t> ServerUrl::port_number() const {
  const std::string digits = port();
  const char* const end = digits.data() + digits.size();
  uint16_t number = 0;
  const auto parsed = std::from_chars(digits.data(), end, number);
  if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
  return number;
}

bool ServerUrl::UndoDecoding() {
  const auto decoded = std::pair(user, password);
  SetLogin(*this, false);
  return decoded != std::pair(user, password);
}

std::vector<ServerUrl> ParseServerUrls(const std::string& urls) {
  std::vector<ServerUrl> parsed;
  for (std::string_view rest = urls; !rest.empty();) {
    rest.remove_prefix(std::min(rest.find_first_not_of(", \t\r\n"), rest.size()));
    const size_t end = EndOfFirstUrl(rest);
    if (end > 0) parsed.push_back(ParseServerUrl(rest.substr(0, end)));
    rest.remove_prefix(end);
  }
  return parsed;
}

}  // namespace atrest::client
