// The part of a stream's scan that comes from its Raft log: the messages that follow the blocks,
// and the removals that the blocks may lack.
// Memory: that of a block's scan with as many messages. Threads: values and pure functions.
#pragma once

#include <functional>

#include "harness/stores/jetstream/stream_scan.h"

namespace atrest::stores::jetstream {

class ClusterNodes;

// Sets SCAN.log, once the blocks are scanned and compared with the index. ADD enters a message of
// the log into a BlockScan.
void ScanLog(const StoreToRead& store, const StreamFolder& folder, const StreamFiles& files,
             const ClusterNodes& nodes,
             const std::function<void(const FoundMessage&, BlockScan&)>& add, StreamScan& scan);

// Passes on the messages that only the log has, and the reasons why the log may lack others.
// `why_not_served` is set for a message that is in doubt.
Status ReadLogged(const StreamFolder& folder, const StreamScan& scan, MessageVisitor& visitor);

}  // namespace atrest::stores::jetstream
