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
// The sequence that such a placeholder stands in for.
inline constexpr char kPlaceholderHeader[] = "Nats-Streaming-Placeholder";

// The parts of a stream's configuration that a move must respect.
struct StreamRules {
  bool denies_delete = false;
  bool denies_purge = false;
  uint64_t replicas = 1;
  uint64_t message_bytes_max = UINT64_MAX;
  uint64_t free_bytes = UINT64_MAX;  // How much more the stream takes before it refuses messages.
};

struct TargetStream {
  std::string name;        // "": there is none yet
  bool is_in_use = false;  // all of the channel is there, and messages of others behind it
  uint64_t last = 0;
  StreamRules rules = {};
};

// Returns the rules of a stream from the answer to STREAM.INFO, or why it cannot take CHANNEL.
Result<StreamRules> RulesOf(const nlohmann::json& info, const std::string& channel);

enum class Origin {
  kMoved,      // A move stored it under its own sequence.
  kMisplaced,  // A move stored it under another sequence.
  kForeign,    // Somebody else published it.
};
Origin OriginOf(const StreamMessage& message, const std::string& channel);

// LAST: the channel's last sequence.
Result<TargetStream> FindStream(Connection& connection, const std::string& channel, uint64_t last);

struct NewStream {
  std::string channel;
  uint64_t first = 1;  // The channel's first sequence. Servers before 2.10 begin at 1.
  int replicas = 1;
  uint64_t max_bytes = 0;  // 0 for no limit. A full stream refuses messages and deletes none.
};
// Returns the name that the stream got.
Result<std::string> MakeStream(Connection& connection, const NewStream& stream);

// Removes first_seq from the configuration of a stream that a move has created. nats-server 2.10.0
// to 2.10.27, 2.11.0 and 2.11.1 purge a stream at every start while it begins at its first_seq.
Status ForgetFirstSequence(Connection& connection, const std::string& stream);

}  // namespace atrest::moving
