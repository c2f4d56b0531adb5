// Publishes probes to the streams of a running server, and checks what becomes of them: each must
// get a new sequence, survive a restart, and reach the consumers whose filters match it. A stream
// or consumer that cannot take part is recorded as skipped, but its position is still checked.
// The probes are published at the fourth start, and a single server is started a fifth time. A
// refusal is a fault unless a limit explains it. A consumer that only stays silent is unknown.
// No probe goes to a mirror, or to a stream that is sealed, has no subjects or has no_ack. A
// consumer is not read if it is paused, pinned, rate-limited or at max_ack_pending, has more than
// 1,000 messages or 16 MB to deliver, or delivers to another stream.
// Errors: kTimeout or kIo if the server falls silent. What it does wrong is added to the Use.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/tools/rehearse/jetstream/config.h"
#include "harness/tools/rehearse/jetstream/sources.h"
#include "harness/tools/rehearse/use_outcome.h"

namespace atrest::rehearse {

// Everything is borrowed.
struct ProbeSetup {
  const Contents& stored;
  const std::vector<std::string>& absent;  // The server is known not to offer these streams.
  const CopyingStreams& copying;
  const Logins& logins;
  bool is_cluster = false;
  int patience = 1;
};

// A stream shortly before its server is stopped.
struct ProbedStream {
  int64_t published_ns = 0;
  client::StreamState state = {};
  client::StreamMessage probe = {};  // It is not there if the stream has refused or removed it.
  bool must_keep_probe = false;
  std::set<std::string> consumers = {};
};

class StreamProbes {
 public:
  StreamProbes(const ProbeSetup& setup, Use& use) : setup_(setup), use_(use) {}

  // Publishes one probe to each stream. No consumer receives anything.
  Status Publish(uint16_t port);
  // REQUIRES: the server was restarted after Publish. Checks that it has kept everything.
  Status CheckAfterRestart(uint16_t port);
  // REQUIRES: Publish was called. Publishes further probes, and receives them from each consumer.
  Status LetConsumersReceive(uint16_t port);

 private:
  const ProbeSetup setup_;
  Use& use_;
  std::map<std::string, ProbedStream> streams_;
};

}  // namespace atrest::rehearse
