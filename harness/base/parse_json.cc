#include "harness/base/parse_json.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>
#include <vector>

#include "reference/base/bytes.h"
#include "reference/base/saved_text.h"
#include "reference/base/utf8.h"

namespace atrest {
namespace {

// Ends the parse: the library's callback has no other way to say why.
struct Refused {
  std::string why;
};

std::string TooDeepText() {
  return "it is nested more than " + std::to_string(kNestingMax) + " levels deep";
}

// Told of each value as it is parsed. It refuses a member that is named twice, which the library
// would silently overwrite.
class Checker {
 public:
  bool operator()(int depth, nlohmann::json::parse_event_t event, nlohmann::json& value) {
    using Event = nlohmann::json::parse_event_t;
    if (depth > kNestingMax) throw Refused{TooDeepText()};
    if (event == Event::object_start) seen_.emplace_back();
    if (event == Event::object_end) seen_.pop_back();
    if (event != Event::key) return true;
    const auto& name = value.get_ref<const std::string&>();
    if (!seen_.back().insert(name).second) throw Refused{"member \"" + name + "\" is given twice"};
    return true;
  }

 private:
  std::vector<std::set<std::string>> seen_;
};

// What the library says behind its own name, the place, and what it was parsing.
std::string WordsOf(const nlohmann::json::parse_error& error) {
  std::string words = error.what();
  for (const std::string_view before : {"] ", ": ", " - "}) {
    const size_t at = words.find(before);
    if (at != std::string::npos) words.erase(0, at + before.size());
  }
  return words;
}

// The usual mistakes by name; TEXT was refused at byte AT.
std::string WhyAt(std::string_view text, size_t at, const nlohmann::json::parse_error& error) {
  constexpr char kBlanks[] = " \t\n";
  if (text.find_first_not_of(kBlanks) == std::string_view::npos) return "the file is empty";
  if (at >= text.size()) return "the text ends too early; is a bracket or a quote not closed?";
  const char here = text[at];
  const size_t before = at == 0 ? std::string_view::npos : text.find_last_not_of(kBlanks, at - 1);
  const char last = before == std::string_view::npos ? '\0' : text[before];
  if ((here == '}' || here == ']') && last == ',')
    return std::string("a comma before the closing ") + here + " is one too many";
  if (here == '/' || here == '#') return "JSON has no comments";
  if (here == '\'') return "a text stands in double quotes, \"like this\"";
  const bool begins_value = here == '"' || here == '{' || here == '[';
  if (begins_value && (last == '"' || last == '}' || last == ']')) return "a comma is missing";
  return WordsOf(error);
}

// The first byte that is part of no character; npos for none.
size_t BadUtf8In(std::string_view text) {
  for (size_t at = 0; at < text.size();) {
    const bool is_ascii = static_cast<uint8_t>(text[at]) < 0x80;
    const size_t length = is_ascii ? 1 : Utf8Length(text.substr(at));
    if (length == 0) return at;
    at += length;
  }
  return std::string_view::npos;
}

// In valid JSON, each colon outside a string follows the name of a member.
size_t MembersWrittenIn(std::string_view text) {
  size_t count = 0;
  bool is_in_string = false;
  for (size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"') is_in_string = !is_in_string;
    if (c == '\\') ++at;
    if (c == ':' && !is_in_string) ++count;
  }
  return count;
}

size_t MembersKeptIn(const nlohmann::json& value) {
  if (!value.is_structured()) return 0;
  size_t count = value.is_object() ? value.size() : 0;
  for (const nlohmann::json& part : value) count += MembersKeptIn(part);
  return count;
}

}  // namespace

bool IsTooDeep(std::string_view text) {
  int depth = 0;
  bool is_in_string = false;
  for (size_t at = 0; at < text.size() && depth <= kNestingMax; ++at) {
    const char c = text[at];
    if (c == '"') is_in_string = !is_in_string;
    if (is_in_string) {
      if (c == '\\') ++at;
    } else if (c == '[' || c == '{') {
      ++depth;
    } else if ((c == ']' || c == '}') && depth > 0) {
      --depth;
    }
  }
  return depth > kNestingMax;
}

std::string PlaceOf(std::string_view text, size_t at) {
  const std::string_view before = text.substr(0, at);
  const size_t start = before.rfind('\n') + 1;  // 0 on the first line
  const auto is_first_byte = [](char c) { return (static_cast<uint8_t>(c) & 0xC0) != 0x80; };
  const auto column = std::ranges::count_if(before.substr(start), is_first_byte) + 1;
  return "line " + std::to_string(std::ranges::count(before, '\n') + 1) + ", column " +
         std::to_string(column);
}

Result<nlohmann::json> ParseJsonFile(const std::string& file, std::string_view bytes) {
  const auto saved = SavedText(bytes);
  if (!saved.ok()) return saved.status().WithPrefix(file + ": ");
  const std::string& text = saved.value();
  const auto refuse = [&](size_t at, const std::string& why) {
    return Status(Code::kInvalid, file + ": " + PlaceOf(text, at) + ": " + why);
  };
  // The slower parse below is needed only to say what is wrong.
  if (auto parsed = ParseJsonMessage(text);
      parsed.ok() && MembersKeptIn(parsed.value()) == MembersWrittenIn(text))
    return parsed;
  if (const size_t bad = BadUtf8In(text); bad != std::string_view::npos)
    return refuse(bad, "a byte that is no UTF-8; save the file as UTF-8");
  try {
    return nlohmann::json::parse(text, Checker());
  } catch (const Refused& refused) {
    return Status(Code::kInvalid, file + ": " + refused.why);
  } catch (const nlohmann::json::parse_error& error) {
    const size_t at = error.byte == 0 ? 0 : error.byte - 1;
    return refuse(std::min(at, text.size()), WhyAt(text, at, error));
  } catch (const nlohmann::json::exception& error) {
    return Status(Code::kInvalid, file + ": " + error.what());
  }
}

Result<nlohmann::json> ParseJsonMessage(std::string_view text) {
  if (IsTooDeep(text)) return Status(Code::kInvalid, TooDeepText());
  // A callback would halve the speed. So would `const char*`: the linker might then take the
  // parser from a file that is compiled with less optimisation.
  const ByteView bytes = AsBytes(text);
  auto parsed = nlohmann::json::parse(bytes.data(), bytes.data() + bytes.size(), nullptr, false);
  if (parsed.is_discarded()) return Status(Code::kInvalid, "it is not JSON");
  return parsed;
}

nlohmann::ordered_json ParseOrderedJson(std::string_view text) {
  return nlohmann::ordered_json::parse(text, nullptr, false);
}

}  // namespace atrest
