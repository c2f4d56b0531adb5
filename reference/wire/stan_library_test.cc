// The messages of STAN against library protobuf, which nobody here wrote: what either writes the
// other reads, of each message. How the two differ on damaged bytes is proto_library_test.cc's.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "reference/wire/stan_messages.pb.h"
#include "reference/wire/stan_protocol.h"
#include "reference/wire/testing/any_message.h"

namespace atrest::wire {
namespace {

#define ATREST_SAME_AS_LIBRARY(message)                                                       \
  RC_GTEST_PROP(StanLibraryTest, message, ()) {                                               \
    ExpectSameAsLibrary<test::message>(DecodeStan<Stan##message>, EncodeStan<Stan##message>); \
  }

ATREST_SAME_AS_LIBRARY(PubMsg)
ATREST_SAME_AS_LIBRARY(PubAck)
ATREST_SAME_AS_LIBRARY(Ack)
ATREST_SAME_AS_LIBRARY(ConnectRequest)
ATREST_SAME_AS_LIBRARY(ConnectResponse)
ATREST_SAME_AS_LIBRARY(Ping)
ATREST_SAME_AS_LIBRARY(PingResponse)
ATREST_SAME_AS_LIBRARY(SubscriptionRequest)
ATREST_SAME_AS_LIBRARY(SubscriptionResponse)
ATREST_SAME_AS_LIBRARY(UnsubscribeRequest)
ATREST_SAME_AS_LIBRARY(CloseRequest)
ATREST_SAME_AS_LIBRARY(CloseResponse)
ATREST_SAME_AS_LIBRARY(CtrlMsg)

// What decodes encodes again to what decodes to the same; nothing crashes.
template <typename M>
void ExpectStable(ByteView bytes) {
  const Result<M> decoded = DecodeStan<M>(bytes);
  if (!decoded.ok()) {
    RC_ASSERT(decoded.status().code() == Code::kCorrupt);
    return;
  }
  Bytes encoded;
  EncodeStan(decoded.value(), encoded);
  const Result<M> again = DecodeStan<M>(encoded);
  RC_ASSERT(again.ok());
  Bytes same;
  EncodeStan(again.value(), same);
  RC_ASSERT(same == encoded);
}

RC_GTEST_PROP(StanLibraryTest, AnyBytesAreRefusedOrStable, ()) {
  Bytes bytes = *rc::gen::arbitrary<Bytes>();
  if (*rc::gen::arbitrary<bool>()) {
    bytes = AnyEncoded<test::SubscriptionRequest>();
    if (!bytes.empty()) {
      bytes[*rc::gen::inRange<size_t>(0, bytes.size())] = *rc::gen::arbitrary<uint8_t>();
    }
  }
  ExpectStable<StanPubMsg>(bytes);
  ExpectStable<StanConnectRequest>(bytes);
  ExpectStable<StanSubscriptionRequest>(bytes);
  ExpectStable<StanUnsubscribeRequest>(bytes);
  ExpectStable<StanAck>(bytes);
  ExpectStable<StanCtrlMsg>(bytes);
}

}  // namespace
}  // namespace atrest::wire
