#include "harness/conformance/cases/suite/release.h"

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

PlaceOfBuild PlaceOf(const std::string& version) {
  return {Of(version), {{2, 9, 10}, {2, 10, 27}, {2, 10, 29}, {2, 11, 17}, {2, 14, 5}}};
}

TEST(ReleaseTest, ARangeReachesBeyondOnlyItsMeasuredLimits) {
  const struct {
    std::vector<const char*> ranges;
    std::vector<const char*> inside;
    std::vector<const char*> outside;
  } cases[] = {
      {{"2.10.0..2.11.11", "2.12.0..2.12.3"},
       {"2.10.0-RC.1", "2.10.30", "2.11.11", "2.11.12-RC.1", "2.11.12-dev", "2.12.0-preview.1"},
       {"2.9.25", "2.11.12", "2.11.12-acme.1", "2.11.13-dev", "2.11.18", "2.12.4", "2.14.0-dev"}},
      {{"2.10.27..2.10.29"},
       {"2.10.0-dev", "2.10.28", "2.10.29-fork", "2.10.30", "2.11.16", "2.11.17-rc2"},
       {"2.9.25", "2.11.17-fork", "2.11.17-developer", "2.11.18", "2.11.18-dev", "2.12.0"}},
      {{"2.10.29"}, {"2.10.28", "2.10.29-RC.1"}, {"2.10.26", "2.10.27-fork"}},
      {{"2.10.0..2.10.29", "2.11.0..2.11.1"}, {"2.11.1"}, {"2.11.2"}},
      {{"2.14.5.."}, {"2.13.0-dev", "2.14.0", "2.14.6", "3.0.0"}, {"2.11.18"}},
      {{"2.9.0..2.9.10"}, {"2.8.4", "2.10.26"}, {"2.10.28"}},
      {{"2.9.7..2.9.15"}, {"2.9.7"}, {"2.8.4", "2.9.6", "2.9.16"}},
  };
  for (const auto& each : cases) {
    std::vector<ReleaseRange> ranges;
    ranges.reserve(each.ranges.size());
    for (const char* text : each.ranges) ranges.push_back(ReleaseRange::Parse(text).value());
    for (const char* version : each.inside)
      EXPECT_TRUE(PlaceOf(version).CanHave(ranges)) << version << " in " << each.ranges.front();
    for (const char* version : each.outside)
      EXPECT_FALSE(PlaceOf(version).CanHave(ranges)) << version << " in " << each.ranges.front();
  }
}

TEST(ReleaseTest, ABuildShowsOnlyTheFormsOfItsNeighbours) {
  const std::vector form = {ReleaseRange::Parse("2.10.0..2.10.27").value()};
  for (const char* version : {"2.10.5", "2.10.28", "2.11.0"})
    EXPECT_TRUE(PlaceOf(version).CanShow(form)) << version;
  for (const char* version : {"2.9.25", "2.10.30", "2.11.17-fork", "2.11.18", "2.12.0"})
    EXPECT_FALSE(PlaceOf(version).CanShow(form)) << version;
}

}  // namespace
}  // namespace atrest::suite
