// The timers of a shared history (shared_history.h): those of max_age, of a message's TTL, of a
// redelivery and of a schedule. They all run out after one second, for which the caller waits.
// Private to harness/conformance/cases/random/jetstream.
// Ownership: the draft is borrowed.
// Threads: none shared.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/cases/random/jetstream/draft.h"

namespace atrest::generate::history {

class Timers {
 public:
  explicit Timers(Draft& draft) : draft_(draft) {}

  // Sets some timers, or none. End must follow before the next call.
  void Set(StreamState& main);
  // A timer must fire although messages with later ones keep arriving.
  void AddTraffic();
  void End();

 private:
  void LetMessagesExpire(StreamState& stream);
  void AddSchedule(const char* subject, const char* when);

  Draft& draft_;
  std::string expiring_;                           // The name of the stream, or "".
  std::vector<uint64_t> due_;                      // Its messages that have a short TTL.
  std::optional<scenario::MakeStream> unlimited_;  // Its configuration without a short max_age.
  std::string redelivering_;                       // The name of the stream, or "".
  bool has_schedules_ = false;
  bool has_due_schedule_ = false;
};

}  // namespace atrest::generate::history
