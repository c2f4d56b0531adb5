// What a real server serves from a store, and how two such readings differ. This is the only truth
// against which the store tools are checked.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace atrest::crosscheck {

// Returns the size and the checksum of `bytes` as text.
std::string Digest(std::string_view bytes);
// Parses a time such as "2026-01-02T03:04:05.6Z" to nanoseconds since 1970; 0 if it is malformed.
int64_t ParseTime(const std::string& text);

struct Message {
  std::string payload;        // A Digest.
  std::string envelope = {};  // The subject and a Digest of the headers; empty if unknown.
  int64_t time_ns = 0;        // 0 if unknown.
  int64_t expires_s = 0;      // From this time on, the stream's rules may remove it; 0 for never.
  bool is_unneeded = false;   // The stream is a queue, and none of its consumers waits for it.
  bool has_returned = false;  // It had been removed, and an earlier start has brought it back.

  // Parts that one side does not know are not compared.
  bool IsSameAs(const Message& other) const;
};
std::string EnvelopeOf(const std::string& subject, std::string_view headers);

// What a JetStream consumer has yet to do.
struct Backlog {
  uint64_t deliveries = 0;
  uint64_t pending = 0;          // By the server's count.
  std::set<uint64_t> open = {};  // Its messages between the ack floor and the last delivery.
  std::set<uint64_t> ahead = {};

  std::string Text() const;
};

// A JetStream stream or a NATS Streaming channel.
struct Stream {
  std::map<uint64_t, Message> messages = {};
  // The position of each consumer or durable subscription; empty if it was not read.
  std::map<std::string, std::string> consumers = {};
  uint64_t last = 0;
  uint64_t undelivered = 0;  // The server counts this many messages that it does not deliver.
  std::string config = {};   // Empty if it is not to be compared.
  std::string rules = {};    // The settings that all releases describe alike; empty as above.
  std::string subject = {};  // The first subject or wildcard that it stores; empty for none.
  bool appends = false;      // The server adds messages itself: copies, markers or schedules.
  bool is_async = false;     // Messages are acknowledged before they are written.
  bool is_queue = false;     // Messages are removed when consumers no longer need them.
  bool is_moving = false;    // It changed while it was being read.
  bool has_consumer_ahead = false;  // A consumer has delivered sequences beyond the last one.
  bool hides_subject = false;       // A search by subject misses a message that can be read.
  bool expires_soon = false;        // Old or new messages can expire during a trial.
  // For a mirror or a sourcing stream: the sequence that its newest message from each origin had
  // there. An origin is named as in Served::streams.
  std::map<std::string, uint64_t> copied = {};
  std::map<std::string, Backlog> backlogs = {};  // What `consumers` was made from.
  bool has_sources = false;
  bool has_timers = false;  // Schedules or markers add messages.

  // Takes a message out of the stream, and out of the positions of its consumers.
  void Remove(uint64_t sequence);
};

struct Served {
  std::map<std::string, Stream> streams = {};  // By ACCOUNT/STREAM, or by channel.
  std::string refusal = {};                    // Why the server did not start or did not stay up.
  int64_t read_at_s = 0;                       // When the reading ended.

  const Stream* Find(const std::string& stream) const;
  const Message* Find(const std::string& stream, uint64_t sequence) const;
  bool MayHaveExpired(const Message& message) const;
  // The streams that have copied sequences which their origin has yet to use. They skip the next
  // messages of that origin.
  std::vector<std::string> AheadOfOrigin() const;
};

struct Change {
  enum class Kind {
    kLost,     // A stream, a consumer or a message is gone.
    kAdded,    // A message has appeared.
    kAltered,  // A message has other contents.
    kMoved,    // A consumer's position, the last sequence or the configuration differs.
    kUnclear,  // There is a difference that the server's own work may explain.
  };
  Kind kind = Kind::kLost;
  std::string stream;
  uint64_t sequence = 0;  // 0 if the change is not about one message.
  std::string what = {};

  std::string Text() const { return stream.empty() ? what : stream + ": " + what; }
};
using Changes = std::vector<Change>;

bool Concerns(const Changes& changes, const std::string& stream);

// Returns how `to` differs from `from`. Expiry is not a difference.
Changes ChangesBetween(const Served& from, const Served& to);

// What happens when clients publish to a stream, and then fetch with each of its consumers.
struct Use {
  std::vector<uint64_t> published = {};  // The sequence of each new message; 0 if it was refused.
  std::map<std::string, std::vector<uint64_t>> delivered = {};  // Without redeliveries.
};
using Uses = std::map<std::string, Use>;  // By the names of Served::streams.

// Describes the first difference of `copy` from `original`; empty if there is none.
std::string DifferenceInUse(const Use& original, const Use& copy);

// What a server serves through three starts, with a publish to each stream before the third.
struct Starts {
  Served first = {};
  Changes at_second = {};
  Changes at_third = {};
  Uses uses = {};  // After the third start.
};

}  // namespace atrest::crosscheck
