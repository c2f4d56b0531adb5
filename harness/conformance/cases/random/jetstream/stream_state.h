// What the generator of histories remembers of a stream, so that it can name messages that exist
// and messages that were fetched. It is no oracle: where a server has a choice, it claims less.
// Private to harness/conformance/cases/random/jetstream.
// Threads: values.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "harness/scenario/scenario.h"

namespace atrest::generate::history {

struct ConsumerState {
  scenario::MakeConsumer config;
  uint64_t delivered = 0;                // The last sequence that it has delivered or skipped.
  std::map<uint64_t, uint64_t> pending;  // The number of deliveries of each unacknowledged message.
  std::set<uint64_t> fetched;            // The pending messages to which a client can still reply.
  std::set<uint64_t> rejected;           // The pending messages that the next fetch redelivers.
  bool is_paused = false;
  // The server may deliver old messages again, so only a fetch of everything has a known result.
  bool is_uncertain = false;
};

struct StreamState {
  struct Message {
    std::string subject;
    uint64_t bytes = 0;
  };

  StreamState(std::string in_account, const scenario::MakeStream& made);

  // The subject to which clients publish for the item or key `number`, and a filter for it.
  std::string Subject(uint64_t number) const;
  std::string Filter(uint64_t number) const;
  std::string WildcardFilter(uint64_t number) const;

  bool copies() const { return config.mirror || !config.sources.empty(); }
  bool expires_soon() const;
  // Whether a start leaves its closed blocks alone.
  bool is_old() const;
  // Whether clients publish ordinary messages to it.
  bool is_writable() const;
  bool is_bucket_or_store() const { return config.bucket || config.object_store; }

  // Whether the stream would accept the message, given its policy for discarding.
  bool Accepts(const scenario::Publish& publish, const std::string& payload) const;
  void Store(const scenario::Publish& publish, const std::string& payload);
  // A client has added something that is not tracked, or is about to be stored.
  void NoteWrite();
  void Remove(uint64_t sequence);
  void Purge(const scenario::Purge& purge);
  void ApplyLimits();
  // Removes what the retention policy "interest" does not keep.
  void ApplyInterest();
  // From here on nothing is known of its sequences.
  void Forget();

  // Whether `consumer` takes the message with this sequence.
  bool Matches(const ConsumerState& consumer, uint64_t sequence) const;

  std::string account;
  scenario::MakeStream config;  // As the client sends it.
  std::string prefix;           // The first token of its subjects.
  std::map<uint64_t, Message> messages;
  uint64_t bytes = 0;
  uint64_t last = 0;
  std::map<std::string, ConsumerState> consumers;
  std::set<std::string> objects;
  std::set<uint64_t> block_starts;  // The sequences with which AddBlocks meant to begin a block.
  bool is_tracked = true;           // If false, `messages` is empty and `last` means nothing.
  // The server adds headers of unknown size, so it may hold older messages beside `messages`.
  bool is_approximate = false;
  // These say whether a known defect of the server can affect the stream.
  bool was_written = false;
  bool was_compressed = false;
  bool has_removals = false;
  bool was_limited = false;  // A limit has removed a message, which leaves no record in a block.
  bool has_regained_room = false;  // Since then, something has made room for such a message.
  bool has_deleted_last = false;   // A client has deleted what was the last message.
  bool has_new_replicas = false;   // It was scaled up or moved after its creation.
  // The messages that the limit per subject has removed, and their size.
  uint64_t superseded = 0;
  uint64_t superseded_bytes = 0;
  bool has_index = false;  // The server has been stopped since the stream was first written.
  // Late encryption and a restore leave the index in plaintext, until a write and an orderly stop.
  enum class PlainIndex { kNo, kYes, kUntilStop };
  PlainIndex plain_index = PlainIndex::kNo;
  bool has_conditions = false;  // A message has a header Nats-Expected-*, which a copy may check.

 private:
  uint64_t BytesOf(const scenario::Publish& publish, const std::string& payload) const;
  uint64_t CountOf(const std::string& subject) const;
  uint64_t LimitPerSubject() const;

  std::map<std::string, std::set<uint64_t>> by_subject_;
};

}  // namespace atrest::generate::history
