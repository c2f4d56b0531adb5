#include "harness/stores/stan/slice_tally.h"

#include <gtest/gtest.h>

#include <map>

#include "reference/base/random.h"

namespace atrest::inspect {
namespace {

// Counters go on, begin again and wrap, in two series.
TEST(TallyTest, RunsKnowEveryNonceThatComesTwiceAndNoOther) {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    Random random(seed);
    std::vector<stores::StoredMessage> messages(30);
    std::map<stores::NonceBytes, int> uses;
    Tally tally;
    uint64_t counter = 0;
    for (stores::StoredMessage& message : messages) {
      counter = random.Below(4) == 0 ? random.Below(40) - 20 : counter + 1;
      message.cipher = stores::Cipher::kAes;
      message.nonce[0] = random.Below(8) == 0 ? 1 : 0;
      StoreBe64(message.nonce.data() + 4, counter);
      ++uses[message.nonce];
      tally.Add(message);
    }
    ASSERT_EQ(CountOf(UnionOf(tally.nonces)), uses.size()) << seed;
    const NumberRuns twice = OverlapsOf(tally.nonces);
    for (const stores::StoredMessage& message : messages)
      ASSERT_EQ(HasNonceOf(twice, message), uses[message.nonce] > 1) << seed;
  }
}

}  // namespace
}  // namespace atrest::inspect
