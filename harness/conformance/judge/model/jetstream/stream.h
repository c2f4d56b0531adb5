// What one stream of a correct JetStream server holds, by what its clients did: messages with their
// sequences, those that were taken out, and what each consumer has handed out and got acked. It
// judges what clients see of it.
// Where a server may do either, both pass: acks are remembered soon, not at once, so that after a
// kill, or a stop right behind an ack, a message may be handed out again (delivery is at least
// once).
// Not for keys and starts: that is jetstream_model.h.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/judge/model/jetstream/stored.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::oracle {

// Whether SUBJECT is one of those that PATTERN, a subject with wildcards, stands for.
bool IsSubjectOf(const std::string& pattern, const std::string& subject);

class JetstreamStream {
 public:
  explicit JetstreamStream(scenario::MakeStream made) : made_(std::move(made)) {}

  const scenario::MakeStream& made() const { return made_; }
  bool Takes(const std::string& subject) const;
  bool HasConsumer(const std::string& name) const { return consumers_.contains(name); }
  size_t message_count() const;
  StoredStream Stored() const;

  // What clients did, and the server confirmed.
  void Publish(const std::string& subject, const std::string& payload, bool is_encrypted);
  void Remove(const std::vector<uint64_t>& sequences, bool erase);
  void Purge(const scenario::Purge& purge);
  void Make(const scenario::MakeConsumer& consumer);
  void Ack(const scenario::AckFetched& acked, int64_t now_ms);
  void Forget(const std::string& consumer) { consumers_.erase(consumer); }
  // Some of it, but the server did not confirm it: what it would have done, it did or not.
  void DoubtAcks(const scenario::AckFetched& acked);
  void DoubtRemoval(const std::vector<uint64_t>& sequences);
  void DoubtAll();
  // Others wrote to it: it may hold more than is known here.
  void AllowMore() { may_have_more_ = true; }

  void BeginRun(int64_t now_ms);
  void EndRun(bool is_killed, int64_t now_ms);

  // What is wrong with what a client got, "" for nothing. Afterwards the stream is taken to be as
  // it was seen, so that nothing is said twice.
  std::string JudgeRead(const scenario::Read& read, const verdict::Read& seen);
  std::string JudgeFetch(const scenario::Fetch& fetch, const verdict::Read& seen, int64_t now_ms);

 private:
  enum class State {
    kThere,
    kMaybe,  // there or not
    kGoing,  // acked by all whom it was for: it goes soon, and is gone after a stop
    kGone,
  };
  struct Message {
    std::string subject;
    std::string payload;
    State state = State::kThere;
    bool is_encrypted = false;
    StoredMessage::Fate once_gone = StoredMessage::Fate::kUnknown;
  };
  struct Consumer {
    int64_t ack_wait_ms = 0;
    uint64_t last = 0;                    // handed out
    std::map<uint64_t, int64_t> awaited;  // handed out and not acked, and when
    std::set<uint64_t> acked;             // before this run
    std::set<uint64_t> acked_now;         // in this run, the last one at:
    int64_t last_ack_ms = 0;

    bool IsAcked(uint64_t sequence) const {
      return acked.contains(sequence) || acked_now.contains(sequence);
    }
  };

  std::string Name(uint64_t sequence) const;
  std::string Listed(const char* what, const std::vector<uint64_t>& sequences) const;
  std::string JudgeDelivery(const verdict::Delivery& delivery) const;
  std::vector<uint64_t> Owed(const Consumer& consumer, int64_t now_ms) const;
  bool IsWanted(uint64_t sequence) const;
  void KeepLimits();
  void KeepLastOf(const std::string& subject);
  void Adopt(uint64_t from, const verdict::Read& seen, bool is_cut);

  scenario::MakeStream made_;
  std::map<uint64_t, Message> messages_;
  uint64_t last_ = 0;
  std::map<std::string, Consumer> consumers_;
  bool may_have_more_ = false;
};

}  // namespace atrest::oracle
