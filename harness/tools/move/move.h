// A store of NATS Streaming into JetStream: every channel a stream, every durable subscription a
// consumer. All that can forbid it is looked at before the first message is sent. It can be broken
// off and run again at any time, also while a server still writes to the store: then it brings what
// is new.
// Errors: kInvalid where something has to be changed first; kIo and kNotFound where the server went
// away and did not come back in time.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/tools/move/client_names.h"
#include "harness/tools/move/consumer_move.h"
#include "harness/tools/move/source_store.h"
#include "reference/env/env.h"

namespace atrest::moving {

struct MoveOptions {
  SourceOptions source;
  ServerAddress server;
  std::vector<std::string> channels;  // only these; empty: all
  bool skips_unreadable = false;
  int replicas = 1;
  bool guards_sequences = false;  // See Pacing::kGuardedBatches.
  Duration patience{60'000};      // for a server that went away
};

struct MovedChannel {
  std::string name;
  std::string stream;
  uint64_t first = 0;
  uint64_t last = 0;        // in the store
  uint64_t messages = 0;    // in the store
  uint64_t brought = 0;     // by this run
  uint64_t skipped = 0;     // by this run: they cannot be read
  uint64_t stopped_at = 0;  // the message that cannot be read; 0 if it is not known which
  std::string stopped_why;  // "" where none ended it
  bool is_locked = false;
  bool is_interrupted = false;  // The server refused or did not answer before the channel ended.
  bool is_in_use = false;       // others publish to the stream since all was there
  // Counted at the end.
  uint64_t missing = 0;  // that the store had when this run began, and the stream does not have
  std::vector<uint64_t> first_missing;
};

struct MoveSummary {
  std::vector<MovedChannel> channels;
  std::vector<MovedDurable> durables;
  std::map<std::string, uint64_t> opened_by;

  bool is_complete() const;
};

class MoveWatcher {
 public:
  virtual ~MoveWatcher() = default;
  // SENT of ALL messages that this run has to bring.
  virtual void See(const std::string& channel, uint64_t sent, uint64_t all) = 0;
  virtual void Say(const std::string& line) = 0;
};

// SUMMARY has what was done, also where it fails.
Status Move(const env::Env& env, stores::Store& store, const MoveOptions& options,
            MoveWatcher& watcher, MoveSummary& summary);

}  // namespace atrest::moving
