#include "harness/conformance/suite/release.h"

#include <algorithm>
#include <cstdlib>
#include <tuple>

namespace atrest::suite {
namespace {

constexpr size_t kNameMax = 64;
constexpr int64_t kNumberMax = 1'000'000'000;
constexpr char kNameCharacters[] =
    "0123456789.-abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

// Smaller is nearer. The first number that differs decides. The numbers after it choose the last
// release of an older series, or the first release of a newer one.
auto DistanceOf(const Release& other, const Release& own) {
  size_t level = 0;
  while (level < own.numbers.size() && other.numbers[level] == own.numbers[level]) ++level;
  const bool is_newer = other.numbers > own.numbers;
  std::array<int64_t, 3> gaps = {};
  if (level < gaps.size()) gaps[level] = std::abs(other.numbers[level] - own.numbers[level]);
  std::array<int64_t, 3> rest = other.numbers;
  for (int64_t& number : rest) number = is_newer ? number : -number;
  return std::tuple(gaps, is_newer, rest, other.name != own.name, other.name);
}

}  // namespace

std::optional<Release> ReleaseIn(const std::string& text) {
  const size_t begin = text.find_first_of("0123456789");
  if (begin == std::string::npos) return std::nullopt;
  const size_t length = text.find_first_not_of(kNameCharacters, begin) - begin;
  Release release{text.substr(begin, std::min(length, kNameMax))};
  release.name.resize(release.name.find_last_not_of(".-") + 1);
  size_t level = 0;
  for (const char c : release.name) {
    if (c == '.' && level + 1 < release.numbers.size()) {
      ++level;
    } else if (c >= '0' && c <= '9') {
      release.numbers[level] = std::min(release.numbers[level] * 10 + (c - '0'), kNumberMax);
    } else {
      break;
    }
  }
  return release;
}

void SortByDistance(const Release& own, std::vector<Release>& releases) {
  std::ranges::sort(releases, [&](const Release& left, const Release& right) {
    return DistanceOf(left, own) < DistanceOf(right, own);
  });
}

}  // namespace atrest::suite
