// The steps that only a JetStream server has; scenario.h has the steps of every target. All of them
// need the capability "jetstream", and docs/reference/jetstream-scenarios.md describes them.
// In a JetStream scenario `publish` publishes to a subject, and `read` reads a stream by its name
// without leaving a consumer behind. Unless a comment says otherwise, the outcome of a step is
// verdict::Answered, and a limit of 0 means no limit.
// Threads: values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "harness/scenario/start_settings.h"

namespace atrest::scenario {

// A server writes down an acknowledgement or a delivery within this time.
inline constexpr int64_t kFlushMs = 500;

// A stream of the same account from which a mirror or a sourcing stream copies messages.
struct StreamSource {
  std::string name;
  std::string filter = {};        // Empty for all subjects.
  uint64_t start_sequence = 0;    // 0 for the first message.
  std::string transform_to = {};  // If not empty, the subjects that match `filter` become this.
  std::string start_time = {};    // In RFC 3339 notation; empty for the first message.

  bool operator==(const StreamSource&) const = default;
};

// Maps the subjects that match `from` to `to`, in the server's notation.
struct SubjectMapping {
  std::string from;
  std::string to;

  bool operator==(const SubjectMapping&) const = default;
};

// Members of a configuration under the server's names, each with its value as JSON text. They are
// sent as they are, and replace what the other members of the step say.
using ServerOptions = std::map<std::string, std::string>;

// Creates a stream, as an application does each time it starts. A stream that exists with the same
// configuration stays as it is. Resolved() in buckets.h fills in what the members leave implicit.
struct MakeStream {
  enum class Retention { kLimits, kWorkQueue, kInterest };
  enum class Discard { kOld, kNew, kNewPerSubject };
  std::string stream;
  std::vector<std::string> subjects = {};  // The default is the name, unless the stream copies.
  bool memory = false;
  Retention retention = Retention::kLimits;
  bool compressed = false;  // Closed blocks are compressed with S2.
  uint64_t replicas = 1;
  uint64_t max_messages = 0;
  uint64_t max_bytes = 0;  // The server chooses the size of its blocks by this.
  // The stream KV_NAME is the key-value bucket NAME, which is created only if it is missing.
  bool bucket = false;
  // The stream OBJ_NAME is the object store NAME, which is created only if it is missing.
  bool object_store = false;
  int64_t max_age_ms = 0;                 // For a bucket, this is the TTL.
  uint64_t max_messages_per_subject = 0;  // For a bucket, this is the history, by default 1.
  uint64_t max_message_size = 0;
  Discard discard = Discard::kOld;
  int64_t duplicate_window_ms = 0;  // 0 for the server's default.
  uint64_t first_sequence = 0;      // 0 for the server's default.
  bool allow_rollup = false;        // The header Nats-Rollup.
  bool allow_direct = false;
  bool deny_delete = false;
  bool deny_purge = false;
  bool allow_ttl = false;           // The header Nats-TTL.
  int64_t delete_marker_ms = 0;     // How long the marker for a subject that has expired is kept.
  bool allow_atomic = false;        // Publish::Batch::kCommit and kOpen.
  bool allow_fast_batches = false;  // Publish::Batch::kFast.
  bool allow_counters = false;      // The header Nats-Incr.
  bool allow_schedules = false;     // The header Nats-Schedule.
  bool async_persist = false;       // Messages are acknowledged before they are written.
  bool sealed = false;              // The server accepts this only in an update.
  std::string description = {};
  std::map<std::string, std::string> metadata = {};
  std::optional<StreamSource> mirror = {};
  std::vector<StreamSource> sources = {};
  std::optional<SubjectMapping> republish = {};
  std::optional<SubjectMapping> transform = {};  // Applied to subjects before they are stored.
  ServerOptions options = {};

  bool operator==(const MakeStream&) const = default;
};

// Replaces the whole configuration of a stream.
struct UpdateStream : MakeStream {};

struct RemoveStream {
  std::string stream;
};

struct RemoveMessages {
  std::string stream;
  std::vector<uint64_t> sequences;
  bool erase = false;  // Their bytes are to be overwritten.
};

// Removes all messages or those of one subject. At most one of `keep` and `before` is set.
struct Purge {
  std::string stream;
  std::string subject = {};  // Empty for all subjects; it may have wildcards.
  uint64_t keep = 0;         // The last messages, this many, stay.
  uint64_t before = 0;       // If not 0, the messages from this sequence on stay.
};

// Waits for what a stream does in the background: copying, expiry, scheduled messages, removal on
// acknowledgement. Without a condition it waits until the stream has copied all that its mirror or
// its sources hold. If the server keeps answering but the state is not reached in time, the error
// describes the state.
struct AwaitStream {
  std::string stream;
  std::optional<uint64_t> messages = {};       // It holds exactly this many.
  std::optional<uint64_t> last_sequence = {};  // Its last sequence is at least this.
};

// Lets the server search a stream. The outcome is verdict::Read, without a delivery if no message
// matches. Only kLastPerSubject takes several filters; it and a `max` above 1 need `direct`.
struct LookUp {
  enum class Find { kNext, kLast, kLastPerSubject };
  std::string stream;
  Find find = Find::kNext;
  std::vector<std::string> filters = {};  // Empty for all subjects.
  uint64_t start_sequence = 0;            // kNext finds at most `max` messages from here on.
  uint64_t max = 1;
  uint64_t before = 0;  // If not 0, kLastPerSubject ignores the messages from this sequence on.
  // In place of `start_sequence` or `before`, the server is given the time of the first message
  // from that sequence on.
  bool by_time = false;
  bool direct = false;  // Any replica or mirror may answer. The stream needs `allow_direct`.
};

// Asks for the details of a stream's state. The outcome is verdict::Read. Each subject that matches
// has a delivery with the sequence 0 and its number of messages as the payload. Each deleted
// sequence between the first and the last message has one without a subject.
struct ListStream {
  std::string stream;
  std::string subject = {};  // Empty for all subjects; it may have wildcards.
};

// Reads all that the server reports about a stream and its consumers, and then its messages. The
// readings are in verdict::Observation::state.
struct CheckState {
  std::string stream = {};  // Empty for each stream that steps have created in the account.
  // New messages are then published, which each consumer, mirror and source must receive. The model
  // does not follow the stream any further.
  bool write = false;
};

// Takes a snapshot of a stream through the API. The driver keeps it in memory as `copy`.
struct BackUpStream {
  std::string stream;
  std::string copy;
  bool consumers = true;
  ServerOptions options = {};  // Members of the request.
};

// Restores a snapshot, in the current account. The stream must have its old name and not exist.
struct RestoreStream {
  std::string stream;
  std::string copy;
};

// Creates a pull consumer. If it exists, it gets this configuration, as far as the server allows.
struct MakeConsumer {
  enum class Deliver { kAll, kLast, kNew, kLastPerSubject };
  enum class AckPolicy { kExplicit, kAll, kNone };
  std::string stream;
  std::string consumer;
  int64_t ack_wait_s = 30;  // A message that is not acknowledged in this time is redelivered.
  std::vector<std::string> filters = {};
  Deliver deliver = Deliver::kAll;
  uint64_t start_sequence = 0;  // If not 0, delivery begins here, and `deliver` is kAll.
  AckPolicy ack_policy = AckPolicy::kExplicit;
  uint64_t max_deliver = 0;
  uint64_t max_ack_pending = 0;  // 0 for the server's default, which is 1000.
  std::string description = {};
  std::map<std::string, std::string> metadata = {};
  bool memory = false;     // Its state is kept in memory.
  uint64_t replicas = 0;   // 0 for as many as the stream has.
  bool ephemeral = false;  // It is not durable, but outlasts an hour without clients.
  ServerOptions options = {};

  bool operator==(const MakeConsumer&) const = default;
};

struct RemoveConsumer {
  std::string stream;
  std::string consumer;
};

// Pauses a consumer until a date in the far future, or resumes it.
struct PauseConsumer {
  std::string stream;
  std::string consumer;
  bool resume = false;
};

// Makes a consumer forget its deliveries and acknowledgements, and go on from this sequence.
struct ResetConsumer {
  std::string stream;
  std::string consumer;
  uint64_t start_sequence = 1;
};

// Pulls the messages that are available, at most `max`. The outcome is verdict::Read.
struct Fetch {
  std::string stream;
  std::string consumer;
  uint64_t max = 100;
};

// Replies to fetched messages, named by their stream sequences. The server confirms each reply.
struct AckFetched {
  enum class Reply { kAck, kNak, kTerm, kProgress };
  std::string stream;
  std::string consumer;
  std::vector<uint64_t> sequences;
  Reply reply = Reply::kAck;
};

// Stores or replaces an object. WritesOf() in buckets.h says what that does to the stream.
struct PutObject {
  std::string stream;
  std::string object;
  std::string data;
  uint64_t chunk_size = uint64_t{128} * 1024;
  std::string description = {};
};

// The outcome is verdict::Read with one delivery, whose sequence is 0, whose subject is the name of
// the object and whose payload is its data. A missing object is the error kNoSuchObject.
struct GetObject {
  std::string stream;
  std::string object;
};
inline constexpr char kNoSuchObject[] = "object not found";

struct RemoveObject {
  std::string stream;
  std::string object;
};

// All later client steps act in this account, also after a restart.
inline constexpr char kGlobalAccount[] = "$G";
struct UseAccount {
  std::string account = kGlobalAccount;
};

// Publishes over MQTT 3.1.1, on a connection of its own. The outcome is verdict::Published.
struct MqttPublish {
  std::string topic;
  std::vector<std::string> payloads;
  uint64_t qos = 1;
  bool retain = false;
  // If false, messages of QoS 2 are never released, so the server keeps them and delivers nothing.
  bool release = true;
};

// Connects over MQTT, subscribes if there is a filter, receives and disconnects. The outcome is
// verdict::Read; each delivery has the sequence 0 and its topic as the subject.
struct MqttReceive {
  std::string session = {};  // The client id of a persistent session; empty for a clean session.
  std::string filter = {};
  uint64_t qos = 1;
  uint64_t count = 0;  // The step waits for this many messages, and takes any more that follow.
  bool ack = true;
};

// In a cluster, the leader of a consumer, of a stream (without `consumer`) or of the metadata
// (without both) hands over to another node.
struct StepDown {
  std::string stream = {};
  std::string consumer = {};
};

// The two steps below name a node, or with kStreamLeader whichever node leads the stream. They end
// when that node has no replica of the stream or of its consumers, and the others are current.
inline constexpr char kStreamLeader[] = "leader";

// Takes a replica away at once, and lets the cluster put an empty one on another node. Without
// `stream`, the node is removed from the cluster, which needs a system account.
struct RemovePeer {
  std::string stream = {};
  std::string peer = kStreamLeader;
};

// Copies a replica to another node, and then removes it from `peer`. It needs a system account.
struct MoveStream {
  std::string stream;
  std::string peer = kStreamLeader;
};

// Fetches every monitoring endpoint and system request. The answers are the observation's output.
struct Monitor {};

// Rewrites the configuration file and makes the server reload it. Reloaded() in settings.h gives
// the settings that are written. A server refuses a change of its key and goes on as before.
struct Reload {
  std::string key_option = {};  // The name of the new key; empty if the key stays.
  Settings changes = {};        // The other settings that change.
  bool remove_key = false;
};

using JetstreamStep =
    std::variant<MakeStream, RemoveStream, RemoveMessages, Purge, MakeConsumer, Fetch, AckFetched,
                 Reload, UpdateStream, AwaitStream, BackUpStream, RestoreStream, RemoveConsumer,
                 PauseConsumer, PutObject, GetObject, RemoveObject, UseAccount, MqttPublish,
                 MqttReceive, StepDown, Monitor, RemovePeer, MoveStream, LookUp, ListStream,
                 ResetConsumer, CheckState>;

}  // namespace atrest::scenario
