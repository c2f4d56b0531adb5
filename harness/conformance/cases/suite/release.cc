#include "harness/conformance/cases/suite/release.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <set>
#include <tuple>

#include "harness/nats/release.h"
#include "reference/base/utf8.h"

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

nats::Release FirstOfSeries(const nats::Release& release) {
  return {release.major, release.minor, 0};
}

}  // namespace

bool IsPreRelease(const Release& build) {
  const size_t dash = build.name.find('-');
  if (dash == std::string::npos) return false;
  const std::string suffix = ToLower(build.name.substr(dash + 1));
  const std::string word = suffix.substr(0, suffix.find_first_of("0123456789.-"));
  constexpr std::string_view kWords[] = {"alpha", "beta", "dev", "pre", "preview", "rc"};
  return std::ranges::contains(kWords, word);
}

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

PlaceOfBuild::PlaceOfBuild(const Release& build, const std::vector<nats::Release>& measured)
    // No range says anything about the time before the oldest measured series.
    : oldest_(std::max(build.numbers, FirstOfSeries(std::ranges::min(measured)))),
      newest_(oldest_) {
  const bool is_early = IsPreRelease(build);
  if (is_early && oldest_.patch > 0) --oldest_.patch;
  const std::set<nats::Release> sorted(measured.begin(), measured.end());
  for (const nats::Release& release : sorted) {
    if (release < newest_ || (release == newest_ && !is_early)) before_ = release;
    if (release >= newest_ && !after_) after_ = release;
  }
  // A later patch release does not have what a later series has introduced.
  const bool is_patch = before_ && FirstOfSeries(*before_) == FirstOfSeries(newest_);
  if (is_patch && after_ && FirstOfSeries(*after_) != FirstOfSeries(newest_)) after_.reset();
  // A series branches off before the last patch releases of the preceding one.
  const bool is_early_in_series = before_ && after_ && !is_patch;
  for (const nats::Release& release : sorted) {
    if (release == before_ || release == after_ ||
        (is_early_in_series && FirstOfSeries(release) == FirstOfSeries(*before_)))
      neighbours_.push_back(release);
  }
}

bool PlaceOfBuild::IsIn(const ReleaseRange& range) const {
  return range.Contains(oldest_) || range.Contains(newest_);
}

bool PlaceOfBuild::CanHave(const std::vector<ReleaseRange>& ranges) const {
  // Of several ranges on one side, only the nearest can reach the build.
  std::optional<nats::Release> end;
  std::optional<nats::Release> start;
  for (const ReleaseRange& range : ranges) {
    if (IsIn(range)) return true;
    if (range.first > newest_) {
      start = std::min(start.value_or(range.first), range.first);
    } else {
      end = std::max(end, range.last);
    }
  }
  return (end && end == before_) || (start && start == after_);
}

bool PlaceOfBuild::CanShow(const std::vector<ReleaseRange>& ranges) const {
  return std::ranges::any_of(ranges, [&](const ReleaseRange& range) {
    const auto contains = [&](const nats::Release& release) { return range.Contains(release); };
    return IsIn(range) || std::ranges::any_of(neighbours_, contains);
  });
}

}  // namespace atrest::suite
