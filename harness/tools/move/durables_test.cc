#include "harness/tools/move/durables.h"

#include <gtest/gtest.h>

namespace atrest::moving {
namespace {

Durable DurableOf(const std::string& client, const std::string& group, const std::string& name) {
  Durable durable;
  durable.client = client;
  durable.group = group;
  durable.name = name;
  return durable;
}

// A later run finds the consumers of an earlier one by these texts.
TEST(DurablesTest, DescriptionsAreStable) {
  EXPECT_EQ(Describe(DurableOf("x", "", "d")), "durable d of client x");
  EXPECT_EQ(Describe(DurableOf("", "workers", "d")), "durable d of queue group workers");
}

TEST(DurablesTest, ConsumersOfOneNameAreToldApartByTheirClients) {
  const std::vector<Durable> durables = {DurableOf("a.b", "", "d"), DurableOf("c", "", "d"),
                                         DurableOf("c", "", "own one")};
  EXPECT_EQ(ConsumerName(durables[0], durables), "d_a_b");
  EXPECT_EQ(ConsumerName(durables[1], durables), "d_c");
  EXPECT_EQ(ConsumerName(durables[2], durables), "own_one");
}

TEST(DurablesTest, ALongNameIsCutBetweenCharacters) {
  const std::string start(249, 'a');
  EXPECT_EQ(PlainName(start + "bc"), start + "b");
  EXPECT_EQ(PlainName(start + "\xC3\xA9"), start);
}

}  // namespace
}  // namespace atrest::moving
