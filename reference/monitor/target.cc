#include "reference/monitor/target.h"

#include <algorithm>
#include <system_error>
#include <utility>

#include "reference/base/percent_coding.h"

namespace atrest::monitor {
namespace {

// Up to END, which is taken away with it.
std::string_view Cut(std::string_view& rest, char end) {
  const std::string_view part = rest.substr(0, rest.find(end));
  rest.remove_prefix(part.size() < rest.size() ? part.size() + 1 : part.size());
  return part;
}

std::map<std::string, std::string> ParseQuery(std::string_view query) {
  std::map<std::string, std::string> parameters;
  while (!query.empty()) {
    std::string_view value = Cut(query, '&');
    if (value.empty() || value.find(';') != std::string_view::npos) continue;
    auto name = PercentDecoded(Cut(value, '='), true);
    auto plain = PercentDecoded(value, true);
    if (name && plain) parameters.emplace(*std::move(name), *std::move(plain));
  }
  return parameters;
}

}  // namespace

const std::string& Target::Text(const std::string& name) const {
  static const std::string* const none = new std::string;
  const auto found = parameters.find(name);
  return found == parameters.end() ? *none : found->second;
}

int64_t Target::Number(const std::string& name) const {
  std::string_view text = Text(name);
  if (text.starts_with('+')) {
    text.remove_prefix(1);
    if (text.starts_with('-')) return 0;
  }
  int64_t number = 0;
  const char* const last = text.data() + text.size();
  const auto [end, error] = std::from_chars(text.data(), last, number);
  if (end != last) return 0;
  if (error != std::errc::result_out_of_range) return number;
  return text.starts_with('-') ? INT64_MIN : INT64_MAX;
}

std::optional<Target> ParseTarget(std::string_view text) {
  if (const size_t scheme = text.find("://"); !text.starts_with('/')) {
    if (scheme == std::string_view::npos) return std::nullopt;
    text.remove_prefix(scheme + 3);
    text.remove_prefix(std::min(text.find('/'), text.size()));
  }
  auto path = PercentDecoded(Cut(text, '?'), false);
  if (!path) return std::nullopt;
  return Target{*std::move(path), ParseQuery(text)};
}

}  // namespace atrest::monitor
