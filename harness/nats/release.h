// The number of a release. What each release does is in two independent tables: that of the store
// tools (stores/jetstream/releases.h) and that of the conformance harness
// (conformance/cases/random/jetstream/features.h).
// Threads: values and pure functions.
#pragma once

#include <compare>
#include <optional>
#include <string>
#include <string_view>

namespace atrest::nats {

struct Release {
  constexpr Release() = default;
  // All three numbers are required, so that {10, 27} cannot be mistaken for 2.10.27.
  constexpr Release(int first, int second, int third) : major{first}, minor{second}, patch{third} {}

  std::string ToString() const;
  friend constexpr auto operator<=>(const Release&, const Release&) = default;

  int major = 0;
  int minor = 0;
  int patch = 0;
};

// Reads the numbers that TEXT begins with, as in "2.13.0-RC.1" or "2.10". Returns nothing if there
// are fewer than NUMBERS_MIN. The missing ones are zero.
std::optional<Release> ParseRelease(std::string_view text, int numbers_min = 3);

// Finds the release in the version output of nats-server 2, such as "nats-server: v2.14.5".
std::optional<Release> ServerReleaseIn(std::string_view output);

}  // namespace atrest::nats
