// The first precompiled header of the quick build (cmake/quick.cmake). Nothing calls its functions.
// They use the templates that most files need, so that those are compiled and optimised only once.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <cctype>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cmath>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iomanip>
#include <iostream>
#include <iterator>
#include <limits>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>
#include <numeric>
#include <optional>
#include <ranges>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "reference/base/bytes.h"
#include "reference/base/status.h"

namespace atrest::precompiled {

template <typename... T>
void Use(T&&... /*results*/) {}

template <typename T>
void UseValue(T& value) {
  T copy(value);
  T moved(std::move(copy));
  value = moved;
  value = std::move(moved);
}

template <typename T>
void UseOptional(T& value) {
  std::optional<T> optional;
  const auto& constant = optional;
  UseValue(optional);
  Use(std::optional<T>(value), std::optional<T>(T(value)), std::optional<T>(std::nullopt));
  Use(optional = value, optional = T(value), !optional, optional.has_value());
  Use(*optional, *constant, optional.operator->(), constant.operator->());
  optional.reset();
  Result<T> result(value);
  UseValue(result);
  Use(result.value(), std::as_const(result).value(), result.status(), Result<T>(Status()).value());
}

template <typename Container>
void UseContainer(Container& container) {
  UseValue(container);
  for (auto& item : container) Use(item);
  for (const auto& item : std::as_const(container)) Use(item);
  Use(container.size(), container.empty(), Container());
  container.clear();
}

template <typename T>
void UseVector(T& value) {
  std::vector<T> vector{value};
  const auto& constant = vector;
  UseValue(value);
  UseContainer(vector);
  vector.push_back(value);
  vector.push_back(T(value));
  vector.reserve(1);
  vector.insert(vector.end(), constant.begin(), constant.end());
  Use(vector[0], constant[0], vector.back(), constant.back(), vector.front(), constant.front());
}

template <typename T>
void UseComparable(T& value) {
  using Vector = std::vector<T>;
  Vector vector(1);
  const Vector constant(1, value);
  UseVector(value);
  UseOptional(value);
  UseOptional(vector);
  vector.resize(1);
  vector.pop_back();
  const auto at = vector.begin();
  Use(vector.insert(at, at, at), vector.insert(at, value), vector.insert(at, {value}));
  Use(vector = {value}, vector.erase(at, at), vector.erase(at), vector.emplace_back());
  Use(Vector(constant.begin(), constant.end()), Vector(at, at));
  Use(vector == constant, vector < constant, std::find(constant.begin(), constant.end(), value));
  Use(std::ranges::find(constant, value), std::ranges::count(constant, value));
  Use(std::ranges::contains(constant, value));
}

template <typename T>
void UseSet(T& value) {
  std::set<T> set{value};
  UseContainer(set);
  set.insert(set.begin(), set.end());
  Use(set.insert(value), set.insert(T(value)), set.erase(value));
  Use(set.contains(value), set.count(value), set.find(value));
  std::vector<T> vector(set.begin(), set.end());
  std::sort(vector.begin(), vector.end());
  std::ranges::sort(vector);
  Use(set == std::set<T>(vector.cbegin(), vector.cend()));
}

template <typename Key, typename T>
void UseMap(const Key& key, const T& value) {
  std::map<Key, T> map{{key, value}};
  const auto& constant = map;
  UseContainer(map);
  Use(map[key], map[Key(key)], map.erase(key), map.erase(map.begin()), map.emplace(key, value));
  Use(map.find(key)->second, constant.find(key)->second, constant.contains(key), constant.at(key));
}

template <typename Json, typename... T>
void UseConversions(Json& json, T... values) {
  Use(Json{{"", values}, {"", std::as_const(values)}, {"", T(values)}}...);
  Use(json.template get<T>()...);
}

template <typename Json>
void UseJson(Json& json, std::string& text) {
  const Json& constant = json;
  UseContainer(json);
  UseOptional(json);
  UseConversions(json, text, true, 0, 0U, 0L, 0UL, 0.0, std::vector<std::string>());
  Use(Json::parse(text), Json::parse(std::as_const(text)), Json::parse(std::string_view(text)));
  Use(json[text], constant[text], json[""], constant[""], json[0], constant[0], constant.at(text));
  Use(json.contains(text), constant.find(text)->size(), json.find(text), json.erase(text));
  Use(json.value(text, text), json.value(text, ""), json.value(text, false));
  Use(json.dump(), json == constant);
  json.push_back(constant);
  json.push_back(Json::array());
  json.update(Json::object());
  for (const auto& [name, member] : constant.items()) Use(name, member);
  for (const auto& [name, member] : json.items()) Use(name, member);
}

inline void UseTexts(std::string& text, const std::string& other, std::string_view view) {
  UseContainer(text);
  UseComparable(text);
  UseVector(view);
  UseSet(text);
  UseMap(text, other);
  Use(text + other + "" + other + 'c' + (text + "") + ("" + text));
  Use("" + std::string(view), text + text.substr(1));
  Use(text += view, text += "", text += 'c', text += other, text = view, text = "");
  Use(text == other, text == "c", text < other, view == view.substr(1), view == text);
  Use(text.find(other), text.find(""), text.find('c'), text.rfind('c'));
  Use(text.starts_with(""), text.ends_with(""), view.find(view), view.find('c'));
  Use(text.contains(other), text.contains(""), text.contains('c'), view.contains(view));
}

inline void UseNumbers(uint64_t number, int64_t difference, uint32_t small, bool flag) {
  UseComparable(number);
  UseSet(number);
  UseMap(number, number);
  UseMap(std::string(), number);
  UseOptional(difference);
  UseOptional(small);
  UseOptional(flag);
}

inline void UseBytes(Bytes& bytes, ByteView view) {
  UseComparable(bytes[0]);
  UseVector(bytes);
  UseOptional(view);
  for (const uint8_t byte : view) Use(byte);
  Use(view[0], view.subspan(1), view.first(1), ByteView(bytes), ByteView(std::as_const(bytes)));
  Use(bytes.insert(bytes.end(), view.begin(), view.end()), Bytes(view.begin(), view.end()));
}

inline void UseDocuments(nlohmann::json& json, nlohmann::ordered_json& ordered, std::string& text) {
  UseJson(json, text);
  UseJson(ordered, text);
}

}  // namespace atrest::precompiled
