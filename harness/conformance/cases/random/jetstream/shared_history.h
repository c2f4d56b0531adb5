// A history (history.h) that shares its server with others. Its caller starts and ends the server,
// lets time pass, and judges the answers by those of a second server. It therefore avoids no known
// defect, but leaves out what would make two correct servers end in different states.
// Every name in it begins with its own, after any prefix KV_ or OBJ_. Its main stream has just that
// name, and the subjects of its streams are in lower case.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "harness/conformance/cases/random/jetstream/features.h"
#include "harness/scenario/scenario.h"

namespace atrest::generate {

// In a stream whose name ends so, a timer stores messages among those of the steps. Their sequences
// therefore differ between two servers.
inline constexpr char kUnnumberedSuffix[] = "_BUSY";

class SharedHistory {
 public:
  using Actions = std::vector<scenario::Action>;

  struct Server {
    Release release;
    bool has_mqtt = false;
    bool can_overlap = false;
  };

  // A stream that has files.
  struct StoredStream {
    std::string name;
    std::string consumer;  // One of its consumers, or "".
    bool has_schedules = false;
  };

  // REQUIRES: the name has only capital letters and digits.
  SharedHistory(const std::string& name, uint64_t seed, const Server& server);
  SharedHistory(SharedHistory&& other) noexcept;
  ~SharedHistory();

  // One run of the server consists of these, in this order. The timers are optional, run out after
  // one second, and may do so while the server is down.
  Actions Work(const std::string& payload_prefix);
  Actions SetTimers();
  Actions Traffic();  // It is repeated until the timers have run out.
  Actions AfterTimers();
  Actions BeforeEnd();
  void NoteEnd(bool is_killed);

  // At most one step, which writes.
  Actions Change();
  Actions ReadAll();

  std::vector<StoredStream> StoredStreams() const;
  // After a failed write or damage, no step waits for a sequence that the history has predicted.
  void NoteFault();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace atrest::generate
