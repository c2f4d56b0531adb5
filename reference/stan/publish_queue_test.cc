#include "reference/stan/publish_queue.h"

#include <gtest/gtest.h>

#include <string>

namespace atrest::stan {
namespace {

TEST(PublishQueueTest, KeepsItsCopiesWhenThoseBeforeThemGo) {
  PublishQueue queue;
  for (size_t i = 0; i < 4; ++i) {
    const std::string guid(300 * i, 'g');
    const std::string data = std::to_string(i);
    wire::StanPubMsgView message{"me", guid, "foo", "", AsBytes(data), {}, {}};
    if (i == 3) message.data.reset();
    queue.Push(message, {0, "pub.foo", "acks", {}});
  }
  queue.DropFront(2);
  ASSERT_EQ(queue.size(), 2U);
  EXPECT_EQ(queue.text(0, PublishQueue::kClientId), "me");
  EXPECT_EQ(queue.text(0, PublishQueue::kGuid), std::string(600, 'g'));
  EXPECT_EQ(queue.text(1, PublishQueue::kChannel), "foo");
  EXPECT_EQ(queue.text(1, PublishQueue::kReply), "");
  EXPECT_EQ(queue.text(1, PublishQueue::kNatsSubject), "pub.foo");
  EXPECT_EQ(queue.text(1, PublishQueue::kAckInbox), "acks");
  EXPECT_EQ(queue.data(0), ToBytes("2"));
  EXPECT_FALSE(queue.data(1));
  queue.DropFront(2);
  EXPECT_EQ(queue.size(), 0U);
}

}  // namespace
}  // namespace atrest::stan
