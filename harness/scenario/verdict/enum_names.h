// An enum's values and their names as one table, by which they are printed and read.
// Threads: pure functions.
#pragma once

#include <algorithm>
#include <iterator>
#include <string_view>

namespace atrest::verdict {

template <typename T>
struct Named {
  T value;
  const char* name;
};

// "" for a value without a row.
template <typename T, size_t kSize>
const char* NameIn(const Named<T> (&rows)[kSize], T value) {
  const auto row = std::ranges::find(rows, value, &Named<T>::value);
  return row == std::end(rows) ? "" : row->name;
}

// VALUE becomes the one called NAME; false if there is none.
template <typename T, size_t kSize>
bool FindIn(const Named<T> (&rows)[kSize], std::string_view name, T& value) {
  const auto row = std::ranges::find(rows, name, &Named<T>::name);
  if (row != std::end(rows)) value = row->value;
  return row != std::end(rows);
}

}  // namespace atrest::verdict
