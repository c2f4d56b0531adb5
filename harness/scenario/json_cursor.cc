#include "harness/scenario/json_cursor.h"

#include <algorithm>
#include <set>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "reference/base/bytes.h"
#include "reference/base/nearest.h"

namespace atrest::scenario {
namespace {

constexpr uint64_t kPayloadMax = 64u << 20;

}  // namespace

JsonCursor::Json ParseJson(const std::string& file, std::string_view text) {
  auto json = ParseJsonFile(file, text);
  if (!json.ok()) throw LoadError{json.status().message()};
  return std::move(json).value();
}

void JsonCursor::Fail(const std::string& why) const {
  throw LoadError{file_ + ": " + (pointer_.empty() ? "/" : pointer_) + ": " + why};
}

std::string JsonCursor::Text() const {
  if (!value_->is_string()) Fail("a string is expected");
  return value_->get<std::string>();
}

bool JsonCursor::Bool() const {
  if (!value_->is_boolean()) Fail("true or false is expected");
  return value_->get<bool>();
}

uint64_t JsonCursor::Unsigned(uint64_t max) const {
  if (!value_->is_number_unsigned()) Fail("a number of 0 or more is expected");
  const auto number = value_->get<uint64_t>();
  if (number > max) Fail("the number may be " + std::to_string(max) + " at most");
  return number;
}

int64_t JsonCursor::Signed() const {
  if (!value_->is_number_integer()) Fail("a whole number is expected");
  if (value_->is_number_unsigned()) return static_cast<int64_t>(Unsigned());
  return value_->get<int64_t>();
}

std::string JsonCursor::Printed() const { return JsonText(*value_); }

std::string JsonCursor::Hex() const {
  const auto decoded = FromHex(Text());
  if (!decoded) Fail("pairs of hexadecimal digits are expected");
  return std::string(AsText(*decoded));
}

void JsonCursor::Expand(uint64_t bytes) const {
  constexpr uint64_t kExpandedMax = uint64_t{1} << 30;
  *expanded_ += bytes;
  if (*expanded_ > kExpandedMax) Fail("the payloads of the scenario exceed 1 GiB in all");
}

std::string JsonCursor::Payload() const {
  if (value_->is_string()) return Text();
  if (!value_->is_object()) Fail("a payload is a string, {\"hex\": ...} or {\"repeat\": [...]}");
  JsonCursor self = *this;
  std::string bytes;
  if (const auto hex = self.Find("hex")) {
    bytes = hex->Hex();
  } else {
    const JsonCursor repeat = self.Need("repeat");
    const auto items = repeat.Items();
    if (items.size() != 2) repeat.Fail("a text and a count are expected");
    const std::string unit = items[0].Text();
    const uint64_t count = items[1].Unsigned(kPayloadMax);
    if (unit.size() * count > kPayloadMax) repeat.Fail("the payload is too large");
    const size_t size = unit.size() * count;
    Expand(size);
    bytes.reserve(size);
    bytes.assign(unit, 0, size);
    while (bytes.size() < size) bytes.append(bytes, 0, size - bytes.size());
  }
  self.Finish();
  return bytes;
}

std::vector<JsonCursor> JsonCursor::Items() const {
  if (!value_->is_array()) Fail("an array is expected");
  std::vector<JsonCursor> items;
  for (size_t i = 0; i < value_->size(); ++i)
    items.push_back(Child(std::to_string(i), (*value_)[i]));
  return items;
}

JsonCursor JsonCursor::Need(const std::string& name) {
  auto found = Find(name);
  if (!found) Fail("member \"" + name + "\" is missing");
  return *std::move(found);
}

std::optional<JsonCursor> JsonCursor::Find(const std::string& name) {
  if (!value_->is_object()) Fail("an object is expected");
  taken_.push_back(name);
  const auto found = value_->find(name);
  if (found == value_->end()) return std::nullopt;
  return Child(name, *found);
}

void JsonCursor::Allow(const std::string& name) { taken_.push_back(name); }

std::vector<std::string> JsonCursor::Names() const {
  if (!value_->is_object()) Fail("an object is expected");
  std::vector<std::string> names;
  for (const auto& [name, unused] : value_->items()) names.push_back(name);
  return names;
}

void JsonCursor::Finish() const {
  if (!value_->is_object()) Fail("an object is expected");
  for (const auto& [name, unused] : value_->get_ref<const Json::object_t&>()) {
    if (std::ranges::find(taken_, name) != taken_.end()) continue;
    const std::set<std::string> once(taken_.begin(), taken_.end());
    const std::vector<std::string> known(once.begin(), once.end());
    Child(name, *value_).Fail("unknown member" + DidYouMean(name, known));
  }
}

JsonCursor JsonCursor::Child(const std::string& token, const JsonCursor::Json& value) const {
  std::string pointer = pointer_ + "/";  // RFC 6901
  for (const char& c : token)
    pointer += c == '~' ? "~0" : c == '/' ? "~1" : std::string_view(&c, 1);
  return JsonCursor(file_, std::move(pointer), value, expanded_);
}

}  // namespace atrest::scenario
