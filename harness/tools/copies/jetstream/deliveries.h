// What the consumers of a stream prove about the messages of an older copy. A purge moves a
// consumer just as acknowledgements do, so its position counts only if it has made exactly one
// delivery for each message that it has passed since. A surplus proves nothing, because the files
// do not record finished redeliveries, and those can make up for purged messages. Nor does a
// delivery that has used up max_deliver, after which a server may drop a message that was rejected.
// Memory: the subjects of both copies. Ownership: all is borrowed. Threads: one.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::rescue {

// Returns the older copy of the consumer with this name, or null if the consumer is newer.
using OlderConsumer = std::function<const stores::jetstream::ConsumerFiles*(const std::string&)>;

struct UnprovenDeliveries {
  // By consumer, the messages that the later copy lacks and that it has passed without a proof.
  std::map<std::string, stores::jetstream::Sequences> passed = {};
  // Those among them whose consumers have made enough deliveries to have finished every job.
  stores::jetstream::Sequences plausible = {};
};

// Without an OLDER copy, the deliveries are counted from the start of the stream. It may read both
// copies.
UnprovenDeliveries CountDeliveries(const StreamCopy* older, const StreamCopy& later,
                                   const OlderConsumer& older_consumer);

// Returns the messages that CONSUMER of OLDER had yet to acknowledge, and that it need not
// acknowledge with the settings of CHANGED. That is null if the consumer is gone. It reads OLDER.
stores::jetstream::Sequences GivenUp(const StreamCopy& older,
                                     const stores::jetstream::ConsumerFiles& consumer,
                                     const stores::jetstream::ConsumerFiles* changed);

}  // namespace atrest::rescue
