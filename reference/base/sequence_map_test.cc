#include "reference/base/sequence_map.h"

#include <gtest/gtest.h>

#include "reference/base/random.h"

namespace atrest {
namespace {

TEST(SequenceMapTest, DoesWhatAMapDoesAtBothEndsOfTheRange) {
  Random random(1);
  SequenceMap<int> paged;
  std::map<uint64_t, int> model;
  for (int step = 0; step < 20'000; ++step) {
    const uint64_t sequence = random.Below(200) - 100;
    const int* const found = paged.Find(sequence);
    ASSERT_EQ(found == nullptr ? -1 : *found, model.contains(sequence) ? model[sequence] : -1);
    // It fills and empties by turns.
    if (random.Below(50) < (step / 2'000 % 2 == 0 ? 40U : 1U)) {
      ASSERT_EQ(++paged[sequence], ++model[sequence]);
    } else {
      ASSERT_EQ(paged.Erase(sequence), model.erase(sequence) == 1);
    }
    ASSERT_EQ(paged.size(), model.size());
    if (step % 100 != 0) continue;
    const std::vector<std::pair<uint64_t, int>> entries(model.begin(), model.end());
    ASSERT_EQ(paged.Entries(), entries);
  }
}

}  // namespace
}  // namespace atrest
