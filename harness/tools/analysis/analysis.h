// The result of analysing a store, whatever its format: what its files hold, what a server serves
// of that at its first and second start, and the findings. The functions that produce it are in the
// subfolders, one for each format. Threads: values.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/tools/analysis/commands.h"
#include "harness/tools/analysis/finding.h"
#include "harness/tools/analysis/releases.h"

namespace atrest::analysis {

struct ServerConfig;  // See jetstream/config/server_config.h.

// What every format's analysis is asked, besides the store, its keys and a configuration.
struct Question {
  // From --server-version. By default, every release that can have written the store.
  std::optional<Releases> releases = {};
  int64_t now_ns = 0;  // The time of the server's start, which decides what has expired.
  Commands commands = {};
  // Whether nats-server has `sync_interval: always`, for a tool that applies no other setting.
  std::optional<bool> syncs_always = {};
  // The nats-server that is to load what a tool writes. It does not apply to the tool's input.
  std::shared_ptr<const ServerConfig> output_config = {};
};

struct StreamOutcome {
  std::string name;  // As StreamInfo::name and Finding::stream.
  // The intact messages in the files that were not deleted, purged or removed by a limit.
  uint64_t held = 0;
  uint64_t expired = 0;         // How many of these have expired at Question::now_ns.
  uint64_t first_sequence = 0;  // Of the held messages; 0 if there are none.
  uint64_t last_sequence = 0;   // The highest sequence that the stream has used.
  // How many messages a server serves at its first and at its second start. Empty if that is
  // unknown, or differs between the releases.
  std::optional<uint64_t> served_at_first_start = {};
  std::optional<uint64_t> served_at_second_start = {};
  std::vector<stores::FoundConsumer> consumers = {};

  // These are only for reports.
  bool is_locked = false;  // No given key decrypts some of its messages.
  uint64_t removed = 0;    // The messages that were removed, but are still in the files.
  uint64_t stored_bytes = 0;
  uint64_t last_held = 0;  // The sequence of the last held message.
  int64_t first_ns = 0;    // The times of the first and the last held message.
  int64_t last_ns = 0;
};

// A sentence about the store that is no finding, such as which key decrypts what.
struct Remark {
  std::string label;  // "Store" or "Keys".
  std::string text;
};

// What an answer rests on, because the files do not show it. Each is one or more whole sentences.
struct Assumptions {
  std::string key = {};       // The key that the server has.
  std::string release = {};   // The release of the server.
  std::string nodes = {};     // The nodes that were seen.
  std::string settings = {};  // The server's settings, and those that were left out.
};

struct NextStep {
  std::string advice = {};   // In whole sentences.
  std::string command = {};  // Quoted for a shell; it may be empty.
};

struct Analysis {
  std::string server = {};  // "nats-server" or "nats-streaming-server".
  Releases releases = {};   // The releases for which the findings hold.
  std::vector<StreamOutcome> streams = {};
  Findings findings = {};
  std::vector<Remark> remarks = {};
  Assumptions assumptions = {};
  // Set if a step is simpler than any that the findings advise; see NextStepOf.
  std::optional<NextStep> next = {};

  Answer answer() const { return AnswerOf(findings); }
};

}  // namespace atrest::analysis
