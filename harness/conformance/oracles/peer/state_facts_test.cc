#include "harness/conformance/oracles/peer/state_facts.h"

#include <gtest/gtest.h>

namespace atrest::compare {
namespace {

TEST(StateFactsTest, ComparesWhatCorrectServersAgreeOn) {
  const verdict::ServerState left{{{.stream = "S",
                                    .counters = {1, 40, 3, 3},
                                    .consumers = {{.name = "C", .pending = 1}},
                                    .is_whole = true,
                                    .messages = {{3, "s", 40}}}}};
  verdict::ServerState right = left;
  verdict::StreamReading& reading = right.streams.front();
  reading.consumers.front().delivered = 2;
  reading.counters.bytes = reading.messages.front().bytes = 50;
  EXPECT_FALSE(StateMismatch(left, right));
  reading.consumers.front().pending = 3;
  EXPECT_EQ(StateMismatch(left, right).value_or(Mismatch()).field, "S/C/pending messages");
  reading.is_whole = false;
  EXPECT_FALSE(StateMismatch(left, right));
}

}  // namespace
}  // namespace atrest::compare
