// What is planned to open a store: a server program with its settings. Each kind of server derives
// from this; rehearsal.h starts it on copies and weighs what clients get.
// Errors: a Status for what keeps a rehearsal from being one: files that cannot be read, a program
// that cannot be run. What the planned server does wrong is data.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/workers.h"
#include "harness/tools/analysis/analysis.h"
#include "harness/tools/rehearse/store_contents.h"
#include "harness/tools/rehearse/stream_difference.h"
#include "harness/tools/rehearse/use_outcome.h"
#include "reference/base/status.h"

namespace atrest::rehearse {

using Folders = std::vector<std::string>;
// Makes new copies of the stores, in place of the previous ones.
using Copier = std::function<Result<Folders>()>;

// How often the server is started and read before clients publish to it.
inline constexpr size_t kStarts = 3;

// Is told how many of ALL units are done. WHAT names the unit: "messages read from the server".
using Progress = std::function<void(uint64_t done, uint64_t all, const char* what)>;

// What every kind of plan is given.
struct Setup {
  std::string program;
  stores::NamedKeys keys = {};                  // The keys that the user gave for the stores.
  std::vector<keys::GivenKey> given_keys = {};  // The same, for the commands in a report.
  Folders originals = {};  // The stores that were copied, as a server's option names them.
  std::vector<analysis::Question> questions = {};  // One for each store.
  stores::Workers workers = {};
  Progress progress = [](uint64_t, uint64_t, const char*) {};
};

// One start, and what clients got.
struct Seen {
  std::string refusal;  // why it did not start, or how it ended while it was read; else ""
  // Of a cluster, one for each node that clients may be served by.
  std::vector<Contents> views;
  std::vector<std::string> log;  // warnings and errors, each once, the first ones
  ReadTime time;
  analysis::Findings findings;  // What is amiss although clients may get everything.
};

// A setting that is as the store has it, in place of the planned one.
struct Trial {
  std::string setting;  // "the cipher"
  std::string instead;  // "cipher: aes, which the store has"
  // The options with which `atrest reseal` makes the planned change; "" if it cannot.
  std::string reseal_options = {};
};

inline constexpr char kKeyOnPlaintextStore[] = "the key, which encrypts a store in clear";
inline constexpr char kKeyOnPlaintextMessages[] = "the key, over messages in clear";

// What the files alone say of the planned settings.
struct Evidence {
  std::string text;
  bool blames_key = false;  // the planned key, or the lack of one
};

class Plan {
 public:
  virtual ~Plan() = default;

  // What is in COPIES, which no server has opened yet. Called once, before all that follows.
  virtual Result<Contents> Read(const Folders& copies) = 0;
  // Who is started: "nats-server 2.10.27".
  virtual std::string server() const = 0;
  // What of its configuration was left out, and all else that has to be known.
  virtual std::vector<std::string> Notes() const = 0;
  // What the analysis of the stores has found, and the settings that a rehearsal cannot test.
  virtual analysis::Findings Findings() const = 0;
  // False if starting the server would show nothing about the plan. A finding says why.
  virtual bool CanBeStarted() const { return true; }

  // Starts the server on COPIES, reads all that clients can, and ends it. TRIAL: of Trials().
  // START counts from 1 to kStarts.
  virtual Result<Seen> Start(const Folders& copies, std::optional<size_t> trial, size_t start) = 0;
  // Settings that differ from those of the store, the likeliest cause first.
  virtual std::vector<Trial> Trials() const = 0;
  virtual Evidence Look() const = 0;
  // Lets clients use the server after those starts. ABSENT names the streams that it did not show.
  virtual Result<Use> TryUse(const Folders& copies, const std::vector<std::string>& absent,
                             const Copier& copy) = 0;
};

}  // namespace atrest::rehearse
