#include "harness/drivers/server/log_formats.h"

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <iomanip>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string_view>
#include <utility>

#include "harness/drivers/server/config_words.h"

namespace atrest::driver {
namespace {

struct LevelNames {
  const char* level;
  std::string_view names;  // Each one stands between blanks.
};
constexpr LevelNames kLevelNames[] = {
    {"INF", " inf info notice "},
    {"DBG", " dbg debug "},
    {"WRN", " wrn warn warning "},
    {"ERR", " err error "},
    {"FTL", " ftl fatal panic crit critical "},
    {"TRC", " trc trace "},
};

std::optional<verdict::LogLine> LineAtLevel(const std::string& name, std::string text) {
  const std::string word = " " + AsciiLowered(name) + " ";
  for (const LevelNames& row : kLevelNames) {
    if (row.names.contains(word)) return verdict::LogLine{row.level, std::move(text)};
  }
  return std::nullopt;
}

std::string WithoutColourCodes(std::string line) {
  for (size_t at = 0; (at = line.find("\x1b[", at)) != std::string::npos;) {
    const size_t end = line.find_first_not_of("0123456789;", at + 2);
    line.erase(at, end == std::string::npos ? end : end + 1 - at);
  }
  if (line.ends_with('\r')) line.pop_back();
  return line;
}

std::optional<verdict::LogLine> ParseJsonLogLine(const std::string& line) {
  const auto object = nlohmann::json::parse(line, nullptr, /*allow_exceptions=*/false);
  const auto first_of = [&](std::initializer_list<const char*> names) {
    for (const char* name : names) {
      if (object.contains(name) && object[name].is_string()) return object[name].get<std::string>();
    }
    return std::string();
  };
  const std::string error = first_of({"error", "err"});
  return LineAtLevel(first_of({"level", "severity", "lvl"}),
                     first_of({"msg", "message"}) + (error.empty() ? "" : ": " + error));
}

// `rest` follows the level of a line that consists of NAME=VALUE pairs.
std::string MessageInPairs(const std::string& rest) {
  constexpr std::string_view kName = "msg=";
  const size_t at = rest.find(kName);
  if (at == std::string::npos) return rest;
  std::string text = rest.substr(at + kName.size());
  if (text.starts_with('"')) std::istringstream(text) >> std::quoted(text);
  return text;
}

// A level must stand out by capitals or brackets, because "error" is also an ordinary word.
std::optional<verdict::LogLine> ParseLevelWord(const std::string& word, const std::string& rest) {
  constexpr std::string_view kPair = "level=";
  if (word.starts_with(kPair)) return LineAtLevel(word.substr(kPair.size()), MessageInPairs(rest));
  const size_t begin = word.find_first_not_of("[<(");
  if (begin == std::string::npos) return std::nullopt;
  const std::string name = word.substr(begin, word.find_first_of("]>):", begin) - begin);
  const auto is_lower = [](unsigned char c) { return std::islower(c) != 0; };
  if (begin == 0 && std::ranges::any_of(name, is_lower)) return std::nullopt;
  return LineAtLevel(name, rest);
}

}  // namespace

std::optional<verdict::LogLine> ParseNatsLogLine(const std::string& line) {
  if (!line.starts_with('[')) return std::nullopt;
  for (const LevelNames& row : kLevelNames) {
    const std::string tag = std::string(" [") + row.level + "] ";
    const size_t at = line.find(tag);
    // The level follows the process and the time. The same letters may occur again in the text.
    if (at != std::string::npos && at <= sizeof "[4194304] 2026/01/02 03:04:05.678901")
      return verdict::LogLine{row.level, line.substr(at + tag.size())};
  }
  return std::nullopt;
}

std::optional<verdict::LogLine> ParseOtherLogLine(const std::string& line) {
  constexpr int kWordsBeforeLevelMax = 7;
  if (line.starts_with('{')) {
    if (auto parsed = ParseJsonLogLine(line)) return parsed;
  }
  const std::string plain = WithoutColourCodes(line);
  size_t begin = plain.find_first_not_of(" \t");
  for (int words = 0; words <= kWordsBeforeLevelMax && begin != std::string::npos; ++words) {
    const size_t end = plain.find_first_of(" \t", begin);
    const size_t next = plain.find_first_not_of(" \t", end);
    const std::string rest = next == std::string::npos ? "" : plain.substr(next);
    if (auto parsed = ParseLevelWord(plain.substr(begin, end - begin), rest)) return parsed;
    begin = next;
  }
  return std::nullopt;
}

}  // namespace atrest::driver
