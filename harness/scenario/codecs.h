// How the values of a scenario's members are read and written: one codec for each form that a value
// has, used by the forms of steps and expectations (form.h).
// Private to harness/scenario.
// Errors: reading throws LoadError (json_cursor.h).
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <span>
#include <string>
#include <vector>

#include "harness/scenario/json_cursor.h"

namespace atrest::scenario {

template <typename T>
struct Codec {
  T (*read)(const JsonCursor&);
  nlohmann::ordered_json (*write)(const T&);
};

// Bytes as a payload is written: a text, {"hex": ...} or {"repeat": ...}.
nlohmann::ordered_json PayloadJson(const std::string& bytes);

template <typename T>
nlohmann::ordered_json AsItIs(const T& value) {
  return value;
}

inline constexpr Codec<std::string> kText = {[](const JsonCursor& c) { return c.Text(); }, AsItIs};
inline constexpr Codec<bool> kFlag = {[](const JsonCursor& c) { return c.Bool(); }, AsItIs};
inline constexpr Codec<std::string> kBytes = {[](const JsonCursor& c) { return c.Payload(); },
                                              PayloadJson};

template <typename T, uint64_t kMax>
T ReadUpTo(const JsonCursor& cursor) {
  return static_cast<T>(cursor.Unsigned(kMax));
}
inline constexpr Codec<uint64_t> kNumber = {ReadUpTo<uint64_t, INT64_MAX>, AsItIs};
inline constexpr Codec<int64_t> kAckWait = {ReadUpTo<int64_t, 24 * 3600>, AsItIs};
inline constexpr Codec<int64_t> kTime = {ReadUpTo<int64_t, uint64_t{366} * 24 * 3600 * 1000>,
                                         AsItIs};

// A list of at least one payload. An item may be a series (series.h).
std::vector<std::string> ReadPayloads(const JsonCursor& cursor);
nlohmann::ordered_json PayloadsJson(const std::vector<std::string>& payloads);
inline constexpr Codec<std::vector<std::string>> kPayloads = {ReadPayloads, PayloadsJson};

using TextsByName = std::map<std::string, std::string>;
TextsByName ReadTextsByName(const JsonCursor& cursor);
inline constexpr Codec<TextsByName> kTextsByName = {ReadTextsByName, AsItIs};
// Message headers. Their values are written like payloads.
TextsByName ReadHeaders(const JsonCursor& cursor);
nlohmann::ordered_json HeadersJson(const TextsByName& headers);
inline constexpr Codec<TextsByName> kHeaders = {ReadHeaders, HeadersJson};

// Returns the index of the cursor's text in `words`.
size_t ReadWord(const JsonCursor& cursor, std::span<const char* const> words);
// An enumeration, written as the word at its index.
template <typename T, const auto& kWords>
constexpr Codec<T> kOneOf = {
    [](const JsonCursor& cursor) { return static_cast<T>(ReadWord(cursor, kWords)); },
    [](const T& value) -> nlohmann::ordered_json { return kWords[static_cast<size_t>(value)]; }};

template <typename T, const Codec<T>& kItem>
constexpr Codec<std::vector<T>> kListOf = {[](const JsonCursor& cursor) {
                                             std::vector<T> items;
                                             for (const JsonCursor& item : cursor.Items())
                                               items.push_back(kItem.read(item));
                                             return items;
                                           },
                                           [](const std::vector<T>& items) {
                                             nlohmann::ordered_json list =
                                                 nlohmann::ordered_json::array();
                                             for (const T& item : items)
                                               list.push_back(kItem.write(item));
                                             return list;
                                           }};

// One of two words; the value is which.
template <typename T, const char* const* kWords>
constexpr Codec<T> kEither = {
    [](const JsonCursor& cursor) {
      const std::string word = cursor.Text();
      if (word != kWords[0] && word != kWords[1])
        cursor.Fail("\"" + std::string(kWords[0]) + "\" or \"" + kWords[1] + "\" is expected");
      return static_cast<T>(word == kWords[1]);
    },
    [](const T& value) -> nlohmann::ordered_json { return kWords[static_cast<size_t>(value)]; }};
}  // namespace atrest::scenario
