#include "harness/tools/move/sequence_ranges.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

namespace atrest::moving {
namespace {

using testing::ElementsAre;

TEST(SequenceRangesTest, IsTheSetOfWhatWasAdded) {
  SequenceRanges ranges;
  std::set<uint64_t> wanted;
  // A fixed walk over 1 to 60, with repetitions and neighbours.
  for (uint64_t step = 0, at = 7; step < 90; ++step, at = (at * 17 + 3) % 61) {
    if (step % 3 == 2) {
      ranges.Remove(at);
      wanted.erase(at);
    } else {
      ranges.Add(at);
      wanted.insert(at);
    }
    ASSERT_EQ(ranges.size(), wanted.size());
    for (uint64_t one = 0; one <= 61; ++one) {
      ASSERT_EQ(ranges.Contains(one), wanted.contains(one)) << one;
    }
  }
  EXPECT_EQ(ranges.first(), *wanted.begin());
  EXPECT_EQ(ranges.last(), *wanted.rbegin());
}

TEST(SequenceRangesTest, SaysWhatAnotherDoesNotHave) {
  SequenceRanges here;
  here.AddRange(5, 20);
  here.AddRange(30, 31);
  SequenceRanges there;
  there.AddRange(1, 7);
  there.AddRange(9, 18);
  there.Add(31);
  EXPECT_THAT(here.Without(there, 100), ElementsAre(8, 19, 20, 30));
  EXPECT_THAT(here.Without(there, 2), ElementsAre(8, 19));
  EXPECT_EQ(here.CountShared(there), here.size() - 4);
  EXPECT_EQ(here.CountWithin(20, 30), 2U);
}

}  // namespace
}  // namespace atrest::moving
