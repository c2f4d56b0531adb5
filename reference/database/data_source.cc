#include "reference/database/data_source.h"

#include <algorithm>
#include <charconv>
#include <utility>
#include <vector>

#include "reference/base/bytes.h"
#include "reference/base/host_port.h"
#include "reference/base/percent_coding.h"

namespace atrest::database {
namespace {

using Settings = std::map<std::string, std::string>;

constexpr size_t kNowhere = std::string_view::npos;
constexpr std::string_view kSpaces = " \t\n\v\f\r";
constexpr std::string_view kDigits = "0123456789";

Status BadSource(const std::string& why) { return Status(Code::kInvalid, why); }

bool IsSettingName(std::string_view name) {
  return !name.empty() && std::ranges::all_of(name, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           c == '.';
  });
}

// Removes and returns the text before the first of `stops`, or all of it.
std::string_view TakeUntil(std::string_view& text, std::string_view stops) {
  const std::string_view taken = text.substr(0, text.find_first_of(stops));
  text.remove_prefix(taken.size());
  return taken;
}

std::string_view TakeWhile(std::string_view& text, std::string_view allowed) {
  const std::string_view taken = text.substr(0, text.find_first_not_of(allowed));
  text.remove_prefix(taken.size());
  return taken;
}

bool TakePrefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

std::optional<int64_t> SmallNumber(std::string_view digits) {
  uint32_t number = 0;
  const char* end = digits.data() + digits.size();
  const auto [stop, error] = std::from_chars(digits.data(), end, number);
  if (error != std::errc() || stop != end) return std::nullopt;
  return number;
}

// Parses a timeout in Go's notation ("1m30s", "0.5s"). A positive one is at least a millisecond.
std::optional<int64_t> TimeoutMs(std::string_view text) {
  constexpr int64_t kTotalMaxNs = int64_t{1} << 62;
  const std::map<std::string_view, int64_t> units = {{"ns", 1},
                                                     {"us", 1'000},
                                                     {"\xC2\xB5s", 1'000},
                                                     {"ms", 1'000'000},
                                                     {"s", 1'000'000'000},
                                                     {"m", 60'000'000'000},
                                                     {"h", 3'600'000'000'000}};
  if (text == "0") return 0;
  if (text.empty()) return std::nullopt;
  int64_t total_ns = 0;
  while (!text.empty()) {
    const std::string_view whole = TakeWhile(text, kDigits);
    const std::string_view fraction = TakePrefix(text, ".") ? TakeWhile(text, kDigits) : "";
    const auto unit = units.find(TakeUntil(text, ".0123456789"));
    const auto count = SmallNumber(whole.empty() && !fraction.empty() ? "0" : whole);
    if (!count || unit == units.end()) return std::nullopt;
    if (*count > (kTotalMaxNs - total_ns) / unit->second) return std::nullopt;
    total_ns += *count * unit->second;
    int64_t place = unit->second;
    for (const char digit : fraction) total_ns += (digit - '0') * (place /= 10);
  }
  return (total_ns + 999'999) / 1'000'000;
}

std::string TakeSetting(Settings& settings, const std::string& name) {
  auto node = settings.extract(name);
  return node ? std::move(node.mapped()) : std::string();
}

// Removes a timeout from the parameters, and raises `limit_ms` to it.
Status TakeTimeout(Settings& parameters, const std::string& name, int64_t& limit_ms) {
  if (!parameters.contains(name)) return Status();
  const auto timeout_ms = TimeoutMs(TakeSetting(parameters, name));
  if (!timeout_ms) return BadSource("unable to parse " + name + ": expected a duration such as 5s");
  limit_ms = std::max(limit_ms, *timeout_ms);
  return Status();
}

// The checks that all forms share.
Result<DataSource> Finish(DataSource source) {
  ATREST_TRY(TakeTimeout(source.parameters, "readTimeout", source.io_timeout_ms));
  ATREST_TRY(TakeTimeout(source.parameters, "writeTimeout", source.io_timeout_ms));
  if (source.driver == Driver::kMysql) {
    ATREST_TRY(TakeTimeout(source.parameters, "timeout", source.connect_timeout_ms));
  } else if (source.parameters.contains("connect_timeout")) {
    const auto seconds = SmallNumber(TakeSetting(source.parameters, "connect_timeout"));
    if (!seconds) return BadSource("invalid value for parameter connect_timeout");
    source.connect_timeout_ms = *seconds * 1000;
  }
  if (!source.port.empty() && SmallNumber(source.port).value_or(65536) > 65535) {
    return BadSource("invalid port in the data source");
  }
  for (const auto& [name, value] : source.parameters) {
    if (!IsSettingName(name)) return BadSource("invalid parameter name in the data source");
  }
  return source;
}

Result<std::string> Unescaped(std::string_view text, bool plus_is_space = false) {
  const auto decoded = PercentDecoded(text, plus_is_space);
  if (decoded && decoded->find('\0') == kNowhere) return *decoded;
  return BadSource("invalid URL escape in the data source");
}

Status ParseQuery(std::string_view query, Settings& settings) {
  while (!query.empty()) {
    std::string_view pair = TakeUntil(query, "&");
    TakePrefix(query, "&");
    const std::string name(TakeUntil(pair, "="));
    if (!TakePrefix(pair, "=")) continue;
    auto value = Unescaped(pair, true);
    if (!value.ok()) return value.status();
    settings[name] = std::move(value).value();
  }
  return Status();
}

// Splits "host", "host:port", "[::1]" or "[::1]:port".
HostPort SplitAddress(std::string_view address) {
  if (auto split = SplitHostPort(std::string(address)); split.ok()) return std::move(split).value();
  if (address.starts_with('[') && address.ends_with(']')) {
    address = address.substr(1, address.size() - 2);
  }
  return {std::string(address), ""};
}

// Parses the part of a URL that follows "://".
Result<Settings> ParseUrl(std::string_view text) {
  std::string_view authority = TakeUntil(text, "/?#");
  std::string_view path = TakeUntil(text, "?#");
  const size_t at = authority.rfind('@');
  // A password with an unescaped separator would be taken for the host and database, and printed.
  const bool is_split_password =
      path.find('@') != kNowhere ||
      (at == kNowhere && path.empty() && !authority.empty() && text.find('@') != kNowhere);
  if (is_split_password || text.find('#') != kNowhere) {
    return BadSource("invalid URL: special characters in a password must be percent-encoded");
  }
  std::string_view login = at == kNowhere ? "" : authority.substr(0, at);
  if (at != kNowhere) authority.remove_prefix(at + 1);
  const std::string_view user = TakeUntil(login, ":");
  TakePrefix(login, ":");
  TakePrefix(path, "/");
  const HostPort address = SplitAddress(authority);
  const std::vector<std::pair<std::string, std::string_view>> parts = {{"user", user},
                                                                       {"password", login},
                                                                       {"host", address.host},
                                                                       {"port", address.port},
                                                                       {"dbname", path}};
  Settings settings;
  for (const auto& [name, part] : parts) {
    auto value = Unescaped(part);
    if (!value.ok()) return value.status();
    settings[name] = std::move(value).value();
  }
  if (TakePrefix(text, "?")) ATREST_TRY(ParseQuery(text, settings));
  return settings;
}

Result<std::string> TakeKeywordValue(std::string_view& text) {
  const bool is_quoted = TakePrefix(text, "'");
  std::string value;
  while (!text.empty()) {
    if (is_quoted ? TakePrefix(text, "'") : kSpaces.find(text[0]) != kNowhere) return value;
    if (TakePrefix(text, "\\") && text.empty())
      return BadSource("missing character after backslash");
    value += text[0];
    text.remove_prefix(1);
  }
  if (is_quoted) return BadSource("unterminated quoted string literal in connection string");
  return value;
}

Result<Settings> ParseKeywords(std::string_view text) {
  Settings settings;
  for (TakeWhile(text, kSpaces); !text.empty(); TakeWhile(text, kSpaces)) {
    const std::string name(TakeUntil(text, "= \t\n\v\f\r"));
    TakeWhile(text, kSpaces);
    if (!TakePrefix(text, "=")) return BadSource("missing \"=\" in connection info string");
    TakeWhile(text, kSpaces);
    auto value = TakeKeywordValue(text);
    if (!value.ok()) return value.status();
    // In "user= password=x" the password would become the user's name, which is printed.
    if (name != "password" && value.value().find("password=") != kNowhere) {
      return BadSource("missing value before \"password\" in connection info string");
    }
    if (name == "user" && value.value().find(':') != kNowhere) {
      return BadSource("colon in the user name; give the password as password=VALUE");
    }
    settings[name] = std::move(value).value();
  }
  return settings;
}

Result<DataSource> FromSettings(Driver driver, Result<Settings> parsed) {
  if (!parsed.ok()) return parsed.status();
  Settings& settings = parsed.value();
  DataSource source{.driver = driver};
  source.host = TakeSetting(settings, "host");
  source.port = TakeSetting(settings, "port");
  source.user = TakeSetting(settings, "user");
  source.password = TakeSetting(settings, "password");
  source.database = TakeSetting(settings, "dbname");
  source.parameters = std::move(settings);
  return Finish(std::move(source));
}

// Parses "tcp(host:port)", "unix(path)", "(host:port)", "tcp" or nothing.
Status ParseMysqlAddress(std::string_view text, bool may_quote, DataSource& source) {
  const std::string network(TakeUntil(text, "("));
  if (TakePrefix(text, "(")) {
    if (!text.ends_with(')')) {
      return BadSource(text.find(')') != kNowhere
                           ? "invalid DSN: did you forget to escape a param value?"
                           : "invalid DSN: network address not terminated (missing closing brace)");
    }
    text.remove_suffix(1);
  }
  if (network == "unix") {
    source.host = text.empty() ? "/tmp/mysql.sock" : text;
    if (!source.host.starts_with('/')) source.host.insert(0, "/proc/self/cwd/");
  } else if (network.empty() || network == "tcp" || network == "tcp4" || network == "tcp6") {
    const HostPort address = SplitAddress(text);
    source.host = address.host.empty() ? "127.0.0.1" : address.host;
    source.port = address.port.empty() ? "3306" : address.port;
  } else {
    return BadSource("default addr for network '" + (may_quote ? network : "...") + "' unknown");
  }
  return Status();
}

Result<DataSource> ParseMysql(std::string_view text) {
  const size_t slash = text.rfind('/');
  if (slash == kNowhere && !text.empty()) {
    return BadSource("invalid DSN: missing the slash separating the database name");
  }
  std::string_view address = text.substr(0, slash);
  std::string_view rest = text.empty() ? text : text.substr(slash + 1);
  DataSource source{.driver = Driver::kMysql};
  const size_t at = address.rfind('@');
  if (at != kNowhere) {
    std::string_view login = address.substr(0, at);
    source.user = TakeUntil(login, ":");
    TakePrefix(login, ":");
    source.password = login;
    address.remove_prefix(at + 1);
  }
  // Only what follows the last "@" of the whole text is certainly no part of a password.
  ATREST_TRY(ParseMysqlAddress(address, at != kNowhere && at == text.rfind('@'), source));
  source.database = TakeUntil(rest, "?");
  if (source.database.find('@') != kNowhere) {
    return BadSource("invalid DSN: missing the slash separating the database name");
  }
  if (TakePrefix(rest, "?")) ATREST_TRY(ParseQuery(rest, source.parameters));
  return Finish(std::move(source));
}

bool TakePostgresScheme(std::string_view& text) {
  return TakePrefix(text, "postgres://") || TakePrefix(text, "postgresql://");
}

bool TakeMysqlScheme(std::string_view& text) {
  return TakePrefix(text, "mysql://") || TakePrefix(text, "mariadb://");
}

// The settings may come in any order, and lib/pq passes unknown ones on to the database. A known
// one must be among them, because a path such as "day=1/dump.sql" has the same form.
bool HasPostgresKeywords(std::string_view text) {
  constexpr std::string_view kKnown =
      " host hostaddr port user password passfile dbname service options connect_timeout "
      "application_name fallback_application_name search_path client_encoding datestyle timezone "
      "sslmode sslcert sslkey sslrootcert sslinline sslsni sslpassword krbsrvname krbspn "
      "binary_parameters disable_prepared_binary_result target_session_attrs readTimeout "
      "writeTimeout ";
  for (TakeWhile(text, kSpaces); !text.empty(); TakeWhile(text, kSpaces)) {
    const std::string name(TakeUntil(text, "= \t\n\v\f\r"));
    TakeWhile(text, kSpaces);
    if (!IsSettingName(name) || !TakePrefix(text, "=")) return false;
    if (kKnown.find(" " + name + " ") != kNowhere) return true;
    TakeWhile(text, kSpaces);
    if (!TakeKeywordValue(text).ok()) return false;
  }
  return false;
}

}  // namespace

std::optional<Driver> DriverNamed(std::string_view name) {
  if (name == "postgres") return Driver::kPostgres;
  if (name == "mysql") return Driver::kMysql;
  return std::nullopt;
}

std::string NameOf(Driver driver) { return driver == Driver::kPostgres ? "postgres" : "mysql"; }

Result<DataSource> ParseDataSource(Driver driver, std::string_view text) {
  if (driver == Driver::kMysql) return ParseMysql(text);
  const bool is_url = TakePostgresScheme(text);
  return FromSettings(driver, is_url ? ParseUrl(text) : ParseKeywords(text));
}

Result<DataSource> ParseMysqlUrl(std::string_view text) {
  if (!TakeMysqlScheme(text)) return BadSource("invalid URL: it must begin with mysql://");
  // Go's address in a URL, as in mysql://u:pw@tcp(h)/d, is a common mixture of the two forms.
  if (text.find(")/") != kNowhere) return ParseMysql(text);
  return FromSettings(Driver::kMysql, ParseUrl(text));
}

std::optional<Driver> GuessDriver(std::string_view text) {
  if (TakePostgresScheme(text)) return Driver::kPostgres;
  if (TakeMysqlScheme(text)) return Driver::kMysql;
  if (HasPostgresKeywords(text)) return Driver::kPostgres;
  for (const char* mark : {"@tcp(", "@unix(", "@(", "@tcp/", "@/"}) {
    if (text.find(mark) != kNowhere) return Driver::kMysql;
  }
  if (text.starts_with("tcp(") || text.starts_with("unix(")) return Driver::kMysql;
  return std::nullopt;
}

DataSource WithDriverDefaults(DataSource source, const Environment& environment) {
  if (source.driver != Driver::kPostgres) return source;
  const auto fill = [&](std::string& member, const char* variable, const char* fallback) {
    if (member.empty()) member = environment(variable);
    if (member.empty()) member = fallback;
  };
  fill(source.host, "PGHOST", "localhost");
  fill(source.port, "PGPORT", "5432");
  fill(source.user, "PGUSER", "");
  fill(source.password, "PGPASSWORD", "");
  fill(source.database, "PGDATABASE", "");
  fill(source.parameters["sslmode"], "PGSSLMODE", "require");
  if (source.host.starts_with('/')) source.parameters["sslmode"] = "disable";
  return source;
}

std::string Redacted(const DataSource& source) {
  std::string text = NameOf(source.driver) + "://";
  if (!source.user.empty()) text += source.user + "@";
  const bool needs_brackets = source.host.find_first_of(":/") != kNowhere;
  text += needs_brackets ? "[" + source.host + "]" : source.host;
  if (!source.port.empty()) text += ":" + source.port;
  return text + "/" + source.database;
}

}  // namespace atrest::database
