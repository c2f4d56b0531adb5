#include "harness/base/parse_json.h"

#include <cstdint>
#include <set>
#include <vector>

#include "harness/base/limits.h"
#include "reference/base/assign.h"
#include "reference/base/bytes.h"
#include "reference/base/saved_text.h"

namespace atrest {
namespace {

using Json = nlohmann::json;

// What the punctuation of a text shows, without parsing it.
struct JsonOutline {
  bool is_too_deep = false;
  uint64_t members = 0;
  uint64_t items = 0;  // The names and values. An empty array or object counts twice.
};

JsonOutline OutlineOf(std::string_view text) {
  JsonOutline outline{.items = 1};
  uint64_t depth = 0;
  bool is_in_string = false;
  for (size_t at = 0; at < text.size() && depth <= limits::kJsonLevels; ++at) {
    const char c = text[at];
    if (c == '"') is_in_string = !is_in_string;
    if (is_in_string) {
      if (c == '\\') ++at;
    } else if (c == '[' || c == '{') {
      ++depth;
      ++outline.items;
    } else if ((c == ']' || c == '}') && depth > 0) {
      --depth;
    } else if (c == ',' || c == ':') {
      outline.members += c == ':' ? 1 : 0;
      ++outline.items;
    }
  }
  outline.is_too_deep = depth > limits::kJsonLevels;
  return outline;
}

Status CheckDepth(const JsonOutline& outline) {
  if (!outline.is_too_deep) return {};
  return {Code::kInvalid,
          "it is nested more than " + std::to_string(limits::kJsonLevels) + " levels deep"};
}

Status CheckLimits(const JsonOutline& outline) {
  ATREST_TRY(CheckDepth(outline));
  if (outline.items <= limits::kJsonItems) return {};
  return {Code::kInvalid,
          "it has more than " + std::to_string(limits::kJsonItems) + " names and values"};
}

// With `const char*`, the linker might take the parser from a file that is less optimised.
Json Parse(std::string_view text, bool throws, const Json::parser_callback_t& callback = nullptr) {
  const ByteView bytes = AsBytes(text);
  return Json::parse(bytes.data(), bytes.data() + bytes.size(), callback, throws);
}

// Leaves out the library's name for the error, and its quotation, which could be of a password.
std::string ReasonOf(const Json::exception& error) {
  const std::string text = error.what();
  const size_t place = text.find("line ");
  return text.substr(0, text.find("; last read"))
      .substr(place == std::string::npos ? text.find("] ") + 2 : place);
}

uint64_t MembersKeptIn(const Json& value) {
  if (!value.is_structured()) return 0;
  uint64_t count = value.is_object() ? value.size() : 0;
  for (const Json& part : value) count += MembersKeptIn(part);
  return count;
}

// The library silently keeps only the last member of a name.
std::string RepeatedNameIn(std::string_view text) {
  using Event = Json::parse_event_t;
  std::vector<std::set<std::string>> open;
  std::string repeated;
  Parse(text, false, [&](int /*depth*/, Event event, Json& value) {
    if (event == Event::object_start) open.emplace_back();
    if (event == Event::object_end) open.pop_back();
    if (event == Event::key && !open.back().insert(value).second) repeated = value;
    return event == Event::object_start || event == Event::array_start || event == Event::key;
  });
  return repeated;
}

Result<Json> ParseSaved(std::string_view bytes) {
  ATREST_ASSIGN(const std::string text, SavedText(bytes));
  // The library would take it for the end of the text.
  if (text.find('\0') != std::string::npos)
    return Status(Code::kInvalid, "it has a zero byte; save it as UTF-8");
  const JsonOutline outline = OutlineOf(text);
  ATREST_TRY(CheckLimits(outline));
  try {
    if (Json parsed = Parse(text, true); MembersKeptIn(parsed) == outline.members) return parsed;
  } catch (const Json::exception& error) {
    return Status(Code::kInvalid, ReasonOf(error));
  }
  return Status(Code::kInvalid, "member \"" + RepeatedNameIn(text) + "\" is given twice");
}

}  // namespace

Result<Json> ParseJsonFile(const std::string& file, std::string_view bytes) {
  auto parsed = ParseSaved(bytes);
  if (!parsed.ok()) return parsed.status().WithPrefix(file + ": ");
  return parsed;
}

Status CheckJsonLimits(std::string_view text) { return CheckLimits(OutlineOf(text)); }

Result<Json> ParseJsonMessage(std::string_view text) {
  ATREST_TRY(CheckDepth(OutlineOf(text)));
  Json parsed = Parse(text, false);
  if (parsed.is_discarded()) return Status(Code::kInvalid, "it is not JSON");
  return parsed;
}

nlohmann::ordered_json ParseOrderedJson(std::string_view text) {
  return nlohmann::ordered_json::parse(text, nullptr, false);
}

}  // namespace atrest
