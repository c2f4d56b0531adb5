#include "harness/conformance/suite/release.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <tuple>

#include "harness/nats/release.h"

namespace atrest::suite {
namespace {

constexpr size_t kNameMax = 64;
constexpr char kNameCharacters[] =
    "0123456789.-abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

// Smaller is nearer. The first number that differs decides. The numbers after it choose the last
// release of an older series, or the first release of a newer one.
auto DistanceOf(const Release& other, const Release& own) {
  const std::array wanted = {own.numbers.major, own.numbers.minor, own.numbers.patch};
  std::array rest = {other.numbers.major, other.numbers.minor, other.numbers.patch};
  size_t level = 0;
  while (level < wanted.size() && rest[level] == wanted[level]) ++level;
  const bool is_newer = other.numbers > own.numbers;
  std::array<int, 3> gaps = {};
  if (level < gaps.size()) gaps[level] = std::abs(rest[level] - wanted[level]);
  for (int& number : rest) number = is_newer ? number : -number;
  return std::tuple(gaps, is_newer, rest, other.name != own.name, other.name);
}

std::optional<nats::Release> ExactRelease(std::string_view text) {
  const auto release = nats::ParseRelease(text);
  return release && release->ToString() == text ? release : std::nullopt;
}

}  // namespace

std::optional<Release> ReleaseIn(const std::string& text) {
  const size_t begin = text.find_first_of("0123456789");
  if (begin == std::string::npos) return std::nullopt;
  const size_t length = text.find_first_not_of(kNameCharacters, begin) - begin;
  Release release{text.substr(begin, std::min(length, kNameMax))};
  release.name.resize(release.name.find_last_not_of(".-") + 1);
  release.numbers = nats::ParseRelease(release.name, 1).value_or(nats::Release());
  return release;
}

void SortByDistance(const Release& own, std::vector<Release>& releases) {
  std::ranges::sort(releases, [&](const Release& left, const Release& right) {
    return DistanceOf(left, own) < DistanceOf(right, own);
  });
}

std::optional<ReleaseRange> ReleaseRange::Parse(std::string_view text) {
  constexpr std::string_view kBetween = "..";
  const size_t between = text.find(kBetween);
  const auto first = ExactRelease(text.substr(0, between));
  if (!first) return std::nullopt;
  if (between == std::string_view::npos) return ReleaseRange{*first, first};
  const std::string_view end = text.substr(between + kBetween.size());
  if (end.empty()) return ReleaseRange{*first, std::nullopt};
  const auto last = ExactRelease(end);
  if (!last || *last < *first) return std::nullopt;
  return ReleaseRange{*first, last};
}

}  // namespace atrest::suite
