// The messages out of a file store, without a server: also of one that no server opens. The files
// are read by the inspector's rules, which go on behind damage; payloads are opened by the given
// keys, or by what a key file may mean (harness/keys), and the summary says by which.
// Not for what a server would give (harness/forecast): messages that limits have removed, and whose
// files are still there, come too.
// Memory: one record, and some 250 bytes for each message of one slice.
// Errors: a folder that cannot be listed, and a sink that cannot write, are a Status. What cannot
// be read of a file, or no file at all, is an Unreadable, handed to the sink and counted.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/stores/keys/given_key.h"
#include "harness/stores/stan/inspection.h"
#include "harness/stores/workers.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::exporting {

struct ExportedMessage {
  const std::string& channel;
  const inspect::StoredMessage& stored;  // without its payload
  ByteView payload;                      // opened, unless it is sealed
  bool is_sealed = false;                // as it is stored: no key opens it
  std::string doubt;  // why the payload, or what is said of it, may be damaged; "" where it is not
  ByteView header = {};  // where the format has one
};

// Something that is or was a message, or bytes that may hold some.
struct Unreadable {
  std::string channel;
  uint64_t sequence = 0;     // 0: not known
  int64_t timestamp_ns = 0;  // 0: not known
  std::string file;          // relative to the store
  uint64_t offset = 0;
  std::string why;
};

// Where messages go, one after the other: by channels, and in each by slices and sequences.
class Sink {
 public:
  virtual ~Sink() = default;
  virtual Status Write(const ExportedMessage& message) = 0;
  virtual Status Write(const Unreadable& unreadable) = 0;
  // Everything came: what was written takes its name now.
  virtual Status Finish() = 0;
};

struct ExportOptions {
  std::vector<std::string> channels;  // only these, as far as they are there; empty: all
  bool as_stored = false;             // payloads that no key opens, sealed as they are
  uint32_t crc_polynomial = stores::Checksum::kIeee;
  stores::Workers workers = {};
};

struct ExportSummary {
  uint64_t channels = 0;
  uint64_t written = 0;
  uint64_t doubtful = 0;      // of the written
  uint64_t sealed = 0;        // of the written, as they are stored
  uint64_t unreadable = 0;    // messages whose sequence is known
  uint64_t locked = 0;        // of the unreadable: whole, sealed, and opened by no key
  uint64_t locked_files = 0;  // with messages that nobody can count, opened by no key
  uint64_t damaged = 0;       // stretches of bytes of which no more is known
  uint64_t replaced = 0;      // older records of sequences that were stored again, left out
  // How many messages each key opened: "key 1 (--key-file k), without its line end".
  std::map<std::string, uint64_t> opened_by;
};

Result<ExportSummary> Export(env::FileSystem& files, const std::string& directory,
                             const std::vector<keys::GivenKey>& keys, const ExportOptions& options,
                             Sink& sink);

}  // namespace atrest::exporting
