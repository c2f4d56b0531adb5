// Publishes a probe to each channel of a running NATS Streaming server, and to kOwnStream. Each
// must get a new sequence, reach a new subscriber, and survive a restart.
// Errors: kTimeout or kIo if the server falls silent. What it does wrong is added to the Use.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/tools/common/dry_run/server_limits.h"
#include "harness/tools/rehearse/stan/reader.h"
#include "harness/tools/rehearse/stan/session.h"

namespace atrest::rehearse {

class ChannelProbes {
 public:
  // LIMITS may be empty. The other arguments are borrowed.
  ChannelProbes(const Contents& stored, forecast::LimitsByChannel limits, Use& use);

  Status Publish(const StanServer& server);
  bool has_own_channel() const { return has_own_channel_; }
  // REQUIRES: the server was restarted after Publish.
  Status CheckAfterRestart(const StanServer& server);

 private:
  // Returns the sequence of the last message of each of CHANNELS, or 0 if that is not a probe. A
  // channel to which the server refuses a subscription is left out.
  Result<std::map<std::string, uint64_t>> ReceiveLast(StanSession& session,
                                                      const std::vector<std::string>& channels);
  // Whether the limits of CHANNEL can remove a probe within a rehearsal.
  bool IsShortLived(const std::string& channel) const;

  const Contents& stored_;
  const forecast::LimitsByChannel limits_;
  Use& use_;
  std::map<std::string, uint64_t> sequences_;  // Of the probes that have arrived.
  bool has_own_channel_ = false;
};

}  // namespace atrest::rehearse
