#include "harness/cli/number_values.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <limits>
#include <string_view>

namespace atrest::cli {
namespace {

struct Unit {
  std::string_view name;
  double us;
};
constexpr Unit kUnits[] = {{"us", 1},   {"ms", 1e3},   {"s", 1e6},     {"sec", 1e6},
                           {"m", 60e6}, {"min", 60e6}, {"h", 3'600e6}, {"d", 86'400e6}};

struct TimeType {
  std::string_view type;
  std::string_view unit;
};
constexpr TimeType kTimeTypes[] = {{kSeconds, "s"}, {kMilliseconds, "ms"}};

double MicrosecondsIn(std::string_view unit) {
  const auto* const found = std::ranges::find(kUnits, unit, &Unit::name);
  return found == std::end(kUnits) ? 0 : found->us;
}

bool IsDigits(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

[[noreturn]] void Refuse(const std::string& why) { throw CLI::ValidationError(why); }

std::string Number(const std::string& text, uint64_t max) {
  if (text.starts_with('-')) Refuse("the number must not be negative: " + text);
  const bool is_hex = text.starts_with("0x") || text.starts_with("0X");
  const std::string digits = is_hex ? text.substr(2) : text;
  uint64_t value = 0;
  const char* const end = digits.data() + digits.size();
  const auto parsed = std::from_chars(digits.data(), end, value, is_hex ? 16 : 10);
  if (digits.empty() || parsed.ptr != end)
    Refuse("a whole number is expected, not \"" + text + "\"");
  if (parsed.ec != std::errc() || value > max)
    Refuse("the number may be " + std::to_string(max) + " at most: " + text);
  return std::to_string(value);
}

std::string Time(const std::string& text, const std::string& own_unit) {
  if (IsDigits(text)) return Number(text, std::numeric_limits<int64_t>::max());
  const size_t unit_at = std::min(text.find_first_not_of("0123456789."), text.size());
  double number = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + unit_at, number);
  const double us = MicrosecondsIn(std::string_view(text).substr(unit_at));
  if (unit_at == 0 || parsed.ptr != text.data() + unit_at || us == 0) {
    Refuse("a time is expected: a number of " + own_unit +
           ", or one with its unit (us, ms, s, m, " + "h or d) like 90s or 1.5h, not \"" + text +
           "\"");
  }
  const double value = std::round(number * us / MicrosecondsIn(own_unit));
  if (value > 1e15) Refuse("so long a time is not expected: " + text);
  if (value == 0 && number > 0)
    Refuse("the time is in " + own_unit + ", and less than one: " + text);
  return std::to_string(static_cast<int64_t>(value));
}

bool IsNumber(const CLI::Option& option) {
  const std::string type = option.get_type_name();
  return type.starts_with("UINT") || type.starts_with("INT");
}

void TakeAsWritten(CLI::Option& option) {
  if (IsTime(option)) {
    option.transform([unit = UnitOf(option)](const std::string& text) { return Time(text, unit); });
  } else if (IsNumber(option)) {
    const bool is_signed = option.get_type_name().starts_with("INT");
    const uint64_t max =
        is_signed ? std::numeric_limits<int64_t>::max() : std::numeric_limits<uint64_t>::max();
    option.transform([max](const std::string& text) { return Number(text, max); });
  }
}

}  // namespace

bool IsTime(const CLI::Option& option) { return !UnitOf(option).empty(); }

std::string UnitOf(const CLI::Option& option) {
  const std::string type = option.get_type_name();
  for (const TimeType& one : kTimeTypes) {
    if (type.starts_with(one.type)) return std::string(one.unit);
  }
  return "";
}

void TakeNumbersAsWritten(CLI::App& app) {
  for (CLI::Option* option : app.get_options()) TakeAsWritten(*option);
  for (CLI::App* verb : app.get_subcommands({})) TakeNumbersAsWritten(*verb);
}

}  // namespace atrest::cli
