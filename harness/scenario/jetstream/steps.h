// The steps that only a JetStream server has (scenario.h has those that every target has): its
// streams, what is taken out of them, and its consumers. All need the capability "jetstream".
// In a JetStream scenario `publish` publishes to a subject, and `read` reads a stream by its name:
// its messages with their sequences, subjects and payloads, and no consumer is left behind.
// Threads: values.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace atrest::scenario {

// A client makes the stream, as an application does each time it begins: one that is there with
// the same configuration stays as it is.
struct MakeStream {
  enum class Retention { kLimits, kWorkQueue, kInterest };
  std::string stream;
  std::vector<std::string> subjects = {};  // none: the stream's name
  bool memory = false;                // its messages are kept in memory
  Retention retention = Retention::kLimits;
  bool compressed = false;    // its closed blocks are, with S2
  uint64_t replicas = 1;      // on so many nodes of a cluster
  uint64_t max_messages = 0;  // 0: no limit
  uint64_t max_bytes = 0;     // likewise; a server begins a new block at about a quarter of it
  // It is a key-value bucket, opened by a client that makes it where it is missing. The stream of
  // the bucket NAME is called KV_NAME and has the subjects $KV.NAME.>, of each the last message.
  bool bucket = false;

  bool operator==(const MakeStream&) const = default;
};

struct RemoveStream {
  std::string stream;
};

struct RemoveMessages {
  std::string stream;
  std::vector<uint64_t> sequences;
  bool erase = false;  // their bytes are to be overwritten
};

// All messages, those of one subject, or all but the last KEEP of them.
struct Purge {
  std::string stream;
  std::string subject = {};  // "" for all
  uint64_t keep = 0;
};

// A durable consumer, from which clients fetch and which they answer with explicit acks. One that
// is there with the same configuration stays as it is.
struct MakeConsumer {
  std::string stream;
  std::string consumer;
  int64_t ack_wait_s = 30;  // what is not acked in that time is handed out again
};

// What the consumer hands out now, at most so many.
struct Fetch {
  std::string stream;
  std::string consumer;
  uint64_t max = 100;
};

// Acks of fetched messages, by their sequences in the stream; the server confirms each.
struct AckFetched {
  std::string stream;
  std::string consumer;
  std::vector<uint64_t> sequences;
};

// The server's configuration file gets another key, and the server is told to read it again. It
// refuses, and goes on as before.
struct Reload {
  std::string key_option;  // the name of the key
};

using JetstreamStep = std::variant<MakeStream, RemoveStream, RemoveMessages, Purge, MakeConsumer,
                                   Fetch, AckFetched, Reload>;

}  // namespace atrest::scenario
