// What the harness saw a target do, as plain data: the only thing the oracles judge. Payloads and
// other bytes are held in std::string. A log line is kept without the time and process prefix of
// the program that wrote it. For drivers, which make observations, and oracles, which read them.
// Nothing here knows how a target is reached.
// Threads: values.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace atrest::verdict {

struct LogLine {
  std::string level;  // "INF", "WRN", "ERR", "FTL", "DBG" or "TRC"
  std::string text;   // without "STREAM: "
};

// The outcome of a start.
struct Started {
  bool ok = false;
  std::string refusal;  // the reason the target gave, without "Failed to start: "; "" when ok
  std::optional<int> exit_code = {};  // of a program that refused
  // Why the target refused to switch its cipher, if it was then started with its previous one.
  std::optional<std::string> refused_switch = {};
};

// The outcome of publishing the payloads of one step, in order; publishing stops at the first that
// is not acked.
struct Published {
  uint64_t acked = 0;
  std::string error;  // of the first payload not acked; "" when all were
  // JetStream only: the sequence in each acknowledgement, and how many were marked as duplicates.
  std::vector<uint64_t> sequences = {};
  uint64_t duplicates = 0;
};

// The numbers that JetStream sends with a message of a fetch or of a direct batch.
struct DeliveryNumbers {
  uint64_t pending = 0;            // How many matching messages follow.
  uint64_t previous = 0;           // In a batch, the sequence of the message before.
  uint64_t count = 0;              // In a fetch, how often the message has been delivered,
  uint64_t consumer_sequence = 0;  // and how many deliveries the consumer has made.
};

struct Delivery {
  uint64_t sequence = 0;
  std::string payload;
  std::string subject;
  bool redelivered = false;
  // Only JetStream has headers. The values of a name that occurs twice are joined by ", ".
  std::map<std::string, std::string> headers = {};
  std::optional<DeliveryNumbers> numbers = {};
};

// What a subscription received until nothing more came.
struct Read {
  std::vector<Delivery> deliveries;
  std::string error;  // of the subscription request; "" when it was accepted
  std::optional<DeliveryNumbers> batch_end = {};  // What ended a direct batch.
};

// What the clients of an overlap saw, in the order in which the step lists them.
struct Overlapped {
  struct Ack {
    uint64_t sequence = 0;  // NATS Streaming tells none.
    std::string error = {};
  };
  struct Publisher {
    uint64_t sent = 0;
    std::vector<Ack> acks = {};  // One for each payload that was sent, unless a kill came first.
  };
  struct Remover {
    std::vector<Ack> acks = {};  // The refusals of an early remover are left out.
    uint64_t unanswered = 0;     // The sequence of a request that a kill has cut short.
  };
  std::vector<Publisher> publishers;
  std::vector<Remover> removers = {};
  std::vector<Read> readers = {};
};

// An example is "80 of 96 acked, 12 deleted, 70 delivered".
std::string Describe(const Overlapped& seen);

// What one node served, as leader, of a channel or stream, or of one of its consumers.
struct ReplicaReading {
  std::string node;
  std::string channel;        // Empty if the node as a whole could not be read.
  std::string consumer = {};  // Empty for the messages. A durable subscription is CLIENT/NAME.
  std::string error = {};     // Why nothing could be read, as in "has no leader".
  std::vector<Delivery> messages = {};
  uint64_t ack_floor = 0;  // The consumer counts all messages up to this one as acknowledged.
};

// An example is "ORDERS on node a has 12 messages".
std::string Describe(const ReplicaReading& reading);

// The readings of all nodes, for each start. They end early if they already show a failure.
struct Replicas {
  std::vector<std::vector<ReplicaReading>> starts;
};

// One stored message as the disk shows it.
struct DiskMessage {
  std::string channel;
  uint64_t sequence = 0;
  std::string subject;
  uint64_t data_size = 0;
  std::string cipher;                  // "AES", "CHACHA", or "" for data that does not look sealed
  std::string nonce;                   // 12 bytes, or ""
  std::vector<std::string> opened_by;  // names of the given keys that open it
  std::optional<std::string> payload;  // opened, or the data itself where it does not look sealed
};

// One command in the Raft log of a node that publishes messages, or is sealed and not opened.
struct DiskLogEntry {
  uint64_t index = 0;
  bool is_freed = false;  // it stands in a page that is free
  std::string cipher;     // as in DiskMessage
  std::vector<std::string> opened_by;
  std::string channel;              // of its messages; "" if it is not opened
  std::vector<uint64_t> sequences;  // of its messages
};

struct DiskDamage {
  std::string file;
  uint64_t offset = 0;
  std::string kind;
  std::string why;
};

// A text searched for, and where it was found.
struct ScanHit {
  std::string text;
  std::vector<std::string> contents;  // "PATH at OFFSET", the first place of each file
  std::vector<std::string> names;     // paths with the text in them
};

// What is on disk: the store read by the inspector and, for the searched texts, every byte and name
// in the directory.
struct Disk {
  std::vector<DiskMessage> messages;  // by channel, then position
  std::vector<DiskLogEntry> entries;  // of a node of a cluster
  uint64_t snapshots = 0;             // likewise
  uint64_t configurations = 0;        // likewise: entries of its Raft log that are one
  std::vector<DiskDamage> damage;
  std::vector<std::string> nonce_reuse;  // a description each
  std::vector<ScanHit> hits;             // one for each searched text, in the order asked
  std::vector<std::pair<std::string, uint64_t>> sizes;  // every file's path and size, by path
};

// The target ended although nobody asked it to.
struct Crashed {
  std::string how;  // "signal 11", "exit 2"
};

// Stops, kills, waits and tampering: done, nothing to report.
struct Done {};

// The server's answer to a client's request to connect, subscribe, close and so on.
struct Answered {
  std::string error;  // "" when it was accepted
};

// What came back for bytes that no client library sends.
struct Reply {
  std::string bytes;     // of a request: the reply's payload; of raw bytes: all that was sent back
  bool answered = true;  // false: no reply came to a request
  bool closed = false;   // the server closed the connection
};

// The driver could not tell within its bounds.
struct Undecided {
  std::string why;
  bool is_of_setup = false;  // A hook or a container engine has failed, and not the server.
};

// The target did not answer within its time.
struct TimedOut {
  std::string why;
};

// What connects us with the target does not keep to its protocol: nothing that it says counts.
struct Violated {
  std::string why;
};

// The target says that it cannot do the step at all.
struct Unimplemented {
  std::string why;
};

using OutcomeVariant =
    std::variant<Done, Started, Published, Read, Disk, Crashed, Answered, Reply, Undecided,
                 TimedOut, Violated, Unimplemented, Replicas, Overlapped>;

// One of them. Its copying is compiled once, in observation.cc: in each file that holds one it
// would cost more than a second.
struct Outcome : OutcomeVariant {
  using OutcomeVariant::variant;
  Outcome();
  Outcome(const Outcome& other);
  Outcome(Outcome&& other) noexcept;
  Outcome& operator=(const Outcome& other);
  Outcome& operator=(Outcome&& other) noexcept;
  ~Outcome();
};

struct Recording;    // See recording.h.
struct ServerState;  // See server_state.h.

// One step's outcome and what the target logged meanwhile.
struct Observation {
  Outcome outcome;
  std::vector<LogLine> log;
  std::string node = {};    // of a cluster, the node that it is of; "" for the target as a whole
  std::string output = {};  // what a program wrote to its output streams, as it is
  // The file system calls of all nodes, in the first observation of a step. It may be null.
  std::shared_ptr<const Recording> recording = {};
  // The keys that the target says it has derived. They are searched for, and never printed.
  std::vector<std::string> derived_keys = {};
  // What a JetStream server reported after the step, or before a stop. It may be null.
  std::shared_ptr<const ServerState> state = {};
  // The JSON with which the API of a single JetStream server has answered the step, if any.
  std::string answer = {};
  std::string cipher = {};  // The one that an adapter says its store writes with; often empty.
};

}  // namespace atrest::verdict
