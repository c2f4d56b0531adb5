// The stream that a channel is moved to: one that has the channel as its only subject, whatever its
// name. It may have been made by its users, with limits and replicas of their own; else it is made
// here, without limits.
// Errors: as client/jetstream/api.h; kInvalid of a stream that holds or would take something else.
// Threads: one.
#pragma once

#include <cstdint>
#include <string>

#include "harness/tools/move/client_names.h"

namespace atrest::moving {

// Headers of moved messages, those that the public tools of the field use, too.
inline constexpr char kChannelHeader[] = "Nats-Streaming-Channel";
inline constexpr char kSequenceHeader[] = "Nats-Streaming-Sequence";
inline constexpr char kTimestampHeader[] = "Nats-Streaming-Timestamp";
inline constexpr char kReplyHeader[] = "Nats-Streaming-Reply";
// Of a message behind a hole, and of those that stand in for the missing until they are deleted:
// the first that is missing.
inline constexpr char kMissingHeader[] = "Nats-Streaming-Missing";
inline constexpr char kExpectedHeader[] = "Nats-Expected-Last-Sequence";

struct TargetStream {
  std::string name;        // "": there is none yet
  bool is_in_use = false;  // all of the channel is there, and messages of others behind it
};

// LAST: the channel's last sequence.
Result<TargetStream> FindStream(Connection& connection, const std::string& channel, uint64_t last);

// The name that it got. FIRST: the channel's first sequence; servers before 2.10 begin at 1.
Result<std::string> MakeStream(Connection& connection, const std::string& channel, uint64_t first,
                               int replicas);

}  // namespace atrest::moving
