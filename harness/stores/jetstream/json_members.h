// Members of JSON that a server has written. A member that is missing or has another type reads as
// null, an empty string, zero or false.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>

#include "harness/base/parse_json.h"

namespace atrest::stores::jetstream::json_members {

using Json = nlohmann::json;

// Returns null if TEXT is not JSON.
inline Json Parse(std::string_view text) {
  auto json = ParseJsonMessage(text);
  return json.ok() ? std::move(json).value() : Json();
}

inline const Json& Member(const Json& object, const char* name) {
  static const Json kNull;
  const auto member = object.find(name);
  return member == object.end() ? kNull : *member;
}

inline std::string Text(const Json& object, const char* name) {
  const Json& member = Member(object, name);
  return member.is_string() ? member.get<std::string>() : "";
}

// A negative number, which servers use for "no limit", reads as zero.
inline uint64_t Number(const Json& object, const char* name) {
  const Json& member = Member(object, name);
  return member.is_number_unsigned() ? member.get<uint64_t>() : 0;
}

inline bool Flag(const Json& object, const char* name) {
  const Json& member = Member(object, name);
  return member.is_boolean() && member.get<bool>();
}

}  // namespace atrest::stores::jetstream::json_members
