#include "harness/conformance/suite/release.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace atrest::suite {
namespace {

Release Of(const std::string& text) { return ReleaseIn(text).value_or(Release()); }

std::string NearestTo(const std::string& version) {
  std::vector<Release> releases;
  for (const char* name : {"2.15.1", "2.9.10", "2.10.29", "2.10.27", "2.12.15", "2.14.5"})
    releases.push_back(Of(name));
  SortByDistance(Of(version), releases);
  return releases.front().name;
}

TEST(ReleaseTest, ReadsTheVersionOutputOfAServer) {
  EXPECT_EQ(Of("nats-server: v2.13.0-RC.1\n").name, "2.13.0-RC.1");
  EXPECT_EQ(Of("v2.13.0-RC.1").numbers, Of("2.13").numbers);
  EXPECT_EQ(Of("2.14.5+abc (linux)").name, "2.14.5");
  EXPECT_EQ(Of("2.14.5/../../x").name, "2.14.5");
  EXPECT_EQ(Of(std::string(500, '9')).name.size(), 64u);
  EXPECT_FALSE(ReleaseIn("development build"));
}

TEST(ReleaseTest, TheSameMinorVersionIsNearest) {
  EXPECT_EQ(NearestTo("2.14.5-dev"), "2.14.5");
  EXPECT_EQ(NearestTo("2.10.1"), "2.10.27");
  EXPECT_EQ(NearestTo("2.10.40"), "2.10.29");
  EXPECT_EQ(NearestTo("2.12.0"), "2.12.15");
}

TEST(ReleaseTest, OfTwoEquallyNearReleasesTheOlderOneIsTaken) {
  EXPECT_EQ(NearestTo("2.10.28"), "2.10.27");
  EXPECT_EQ(NearestTo("v2.13.0-RC.1"), "2.12.15");
  EXPECT_EQ(NearestTo("2.11.3"), "2.10.29");
}

TEST(ReleaseTest, AReleaseOutsideTheRangeTakesItsEnd) {
  EXPECT_EQ(NearestTo("3.0.0"), "2.15.1");
  EXPECT_EQ(NearestTo("2.16.0"), "2.15.1");
  EXPECT_EQ(NearestTo("1.4.1"), "2.9.10");
}

}  // namespace
}  // namespace atrest::suite
