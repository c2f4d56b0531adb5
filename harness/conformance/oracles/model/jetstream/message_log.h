// The messages of one stream by their sequences, and what limits, purges and time do to them. Each
// message is present, gone, or in one of the states of doubt in between (message.h), and every rule
// keeps that knowledge as exact as it can. Messages that are gone are remembered, so that a finding
// can describe one that comes back. Storing a message takes logarithmic time.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/model/jetstream/known_server.h"
#include "harness/conformance/oracles/model/jetstream/message.h"

namespace atrest::oracle {

struct MessageAmount {
  uint64_t count = 0;
  uint64_t bytes = 0;
};

class MessageLog {
 public:
  // A limit of 0 means no limit.
  struct Limits {
    uint64_t messages = 0;
    uint64_t bytes = 0;
    uint64_t per_subject = 0;
    int64_t age_ms = 0;
    bool discards_old = true;  // Otherwise a full stream refuses messages.
    bool allows_ttl = false;
  };
  using Sequences = std::set<uint64_t>;

  const Limits& limits() const { return limits_; }
  const std::map<uint64_t, StreamMessage>& all() const { return all_; }
  const Sequences& live() const { return live_; }  // Those that are not gone.
  const Sequences& LiveOn(const std::string& subject) const;
  // The live sequences below BEFORE whose subjects match PATTERN. "" and 0 stand for all.
  std::vector<uint64_t> Select(const std::string& pattern, uint64_t before = 0) const;
  const StreamMessage* Find(uint64_t sequence) const;
  bool IsPresent(uint64_t sequence) const;
  const MessageAmount& at_least() const { return present_; }
  const MessageAmount& at_most() const { return possible_; }
  // How long MESSAGE may be kept; 0 for ever.
  int64_t LifetimeMs(const StreamMessage& message) const;

  // Both apply to the messages that are already stored.
  void SetLimits(const Limits& limits, const KnownServer& server);
  void Advance(const StepClock& now);

  // Adds or replaces a message. The caller then enforces the limits.
  void Put(uint64_t sequence, StreamMessage message);
  void EnforceLimits(const std::string& subject);
  void EnforceAllLimits();
  // Doubts the messages that would have to make room for so many others, in all or on one subject.
  void DoubtForRoom(const MessageAmount& others);
  void DoubtForRoom(const std::string& subject, uint64_t others);

  // These ignore a sequence that is unknown or gone.
  void Remove(uint64_t sequence, Removal why);
  void Doubt(uint64_t sequence, bool is_unstable = false);
  void Dismiss(uint64_t sequence, Removal why);  // It is leaving.
  // Removes all of SEQUENCES, which are ascending, but the newest KEEP.
  void KeepNewest(const std::vector<uint64_t>& sequences, uint64_t keep, Removal why);

  // Sets the state of a known message, whatever it was.
  void Set(uint64_t sequence, Presence presence, Removal why);
  // The messages were written anew, as by a restore: the files need not record earlier removals.
  void Rewrite(bool is_encrypted);

 private:
  void Count(uint64_t sequence, const StreamMessage& message, bool adds);
  void Schedule(uint64_t sequence, const StreamMessage& message);
  void RemoveOldest();
  bool Exceeds(uint64_t count, uint64_t bytes) const;

  Limits limits_;
  StepClock now_;
  std::map<uint64_t, StreamMessage> all_;
  Sequences live_;
  std::map<std::string, Sequences> by_subject_;
  MessageAmount present_;   // Counted with their least sizes,
  MessageAmount ordered_;   // as are these, which are present or at a limit.
  MessageAmount possible_;  // All live ones, with their greatest sizes.
  // The live messages from `window_start_` on fit the limits even if all of them are there.
  uint64_t window_start_ = 0;
  MessageAmount window_;
  // When messages may expire, by StepClock::allowed_ms, and when they have, by waited_ms.
  std::multimap<int64_t, uint64_t> may_expire_at_;
  std::multimap<int64_t, uint64_t> expired_at_;
};

}  // namespace atrest::oracle
