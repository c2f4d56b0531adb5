#include "harness/scenario/codecs.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include "harness/scenario/series.h"
#include "reference/base/bytes.h"
#include "reference/base/utf8.h"

namespace atrest::scenario {
namespace {

using Json = nlohmann::ordered_json;

constexpr uint64_t kSeriesCountMax = 999'999;
constexpr uint64_t kSeriesBytesMax = uint64_t{256} << 20;

Series ReadSeries(JsonCursor& cursor) {
  Series series{cursor.Need("series").Text(), cursor.Need("count").Unsigned(kSeriesCountMax)};
  if (const auto size = cursor.Find("size")) series.size = size->Unsigned(kSeriesBytesMax);
  if (const auto first = cursor.Find("first")) series.first = first->Unsigned(kSeriesCountMax);
  if (const auto noise = cursor.Find("noise")) series.noise = noise->Bool();
  const uint64_t bytes = series.count * std::max<uint64_t>(series.size, series.text.size());
  if (bytes > kSeriesBytesMax) cursor.Fail("the series exceeds 256 MiB");
  cursor.Expand(bytes + series.count * sizeof(std::string));
  cursor.Finish();
  return series;
}

// Whether the series is valid in a file, and shorter there than its payloads.
bool IsWorthWriting(const Series& series) {
  return (series.count > 2 || (series.count > 0 && series.size > 64)) &&
         series.count <= kSeriesCountMax && series.first <= kSeriesCountMax &&
         ReplaceBadUtf8(series.text) == series.text;
}

// The shortest text that a long payload repeats, or else the whole payload.
std::string_view UnitOf(std::string_view bytes) {
  constexpr size_t kLongPayload = 256;
  constexpr size_t kUnitMax = 4096;
  for (size_t size = 1; bytes.size() >= kLongPayload && size <= kUnitMax; ++size) {
    if (bytes.size() % size == 0 && bytes.starts_with(bytes.substr(size)))
      return bytes.substr(0, size);
  }
  return bytes;
}

}  // namespace

Json PayloadJson(const std::string& bytes) {
  constexpr size_t kRepeatMin = 16;
  const bool is_one_character =
      bytes.size() >= kRepeatMin && bytes.find_first_not_of(bytes[0]) == std::string::npos;
  if (is_one_character && static_cast<unsigned char>(bytes[0]) < 0x80)
    return {{"repeat", Json::array({bytes.substr(0, 1), bytes.size()})}};
  if (ReplaceBadUtf8(bytes) != bytes) return {{"hex", ToHex(AsBytes(bytes))}};
  const std::string_view unit = UnitOf(bytes);
  if (unit.size() == bytes.size()) return bytes;
  return {{"repeat", Json::array({std::string(unit), bytes.size() / unit.size()})}};
}

std::vector<std::string> ReadPayloads(const JsonCursor& cursor) {
  std::vector<std::string> payloads;
  for (JsonCursor& item : cursor.Items()) {
    if (item.is_object() && item.Find("series")) {
      std::ranges::move(PayloadsOf(ReadSeries(item)), std::back_inserter(payloads));
    } else {
      payloads.push_back(item.Payload());
    }
  }
  if (payloads.empty()) cursor.Fail("at least one payload is expected");
  return payloads;
}

Json PayloadsJson(const std::vector<std::string>& payloads) {
  Json list = Json::array();
  for (size_t at = 0; at < payloads.size();) {
    const Series series = SeriesAt(payloads, at);
    if (!IsWorthWriting(series)) {
      list.push_back(PayloadJson(payloads[at++]));
      continue;
    }
    Json item = {{"series", series.text}, {"count", series.count}};
    if (series.size != 0) item["size"] = series.size;
    if (series.first != 1) item["first"] = series.first;
    if (series.noise) item["noise"] = true;
    list.push_back(std::move(item));
    at += series.count;
  }
  return list;
}

TextsByName ReadTextsByName(const JsonCursor& cursor) {
  TextsByName texts;
  JsonCursor members = cursor;
  for (const std::string& name : members.Names()) texts[name] = members.Need(name).Text();
  return texts;
}

TextsByName ReadHeaders(const JsonCursor& cursor) {
  TextsByName headers;
  JsonCursor members = cursor;
  for (const std::string& name : members.Names()) {
    const JsonCursor member = members.Need(name);
    const auto is_allowed = [](char c) { return c > ' ' && c <= '~' && c != ':'; };
    if (name.empty() || !std::ranges::all_of(name, is_allowed))
      member.Fail("the name of a header is printable ASCII without spaces and colons");
    const std::string& value = headers[name] = member.Payload();
    const auto is_control = [](unsigned char c) { return c < ' '; };
    if (value.empty() || value.front() == ' ' || value.back() == ' ' ||
        std::ranges::any_of(value, is_control))
      member.Fail("a value without control characters and surrounding spaces is expected");
  }
  return headers;
}

Json HeadersJson(const TextsByName& headers) {
  Json json = Json::object();
  for (const auto& [name, value] : headers) json[name] = PayloadJson(value);
  return json;
}

size_t ReadWord(const JsonCursor& cursor, std::span<const char* const> words) {
  const std::string text = cursor.Text();
  std::string expected;
  for (size_t i = 0; i < words.size(); ++i) {
    if (text == words[i]) return i;
    if (i > 0) expected += i + 1 == words.size() ? " or " : ", ";
    expected += "\"" + std::string(words[i]) + "\"";
  }
  cursor.Fail(expected + " is expected");
}

}  // namespace atrest::scenario
