// Writes the messages of a store to a sink without a server, even if no server can open the store.
// It reads in salvage mode, which continues after damage. Removed messages are left out, unless a
// server would serve them again. Those, and the ones that a server will not serve, such as expired
// ones, are marked with a doubt.
// The replicas of a stream share a channel, unless one is requested by its own name. The store must
// have merged them (jetstream/merged_replicas.h).
// Memory: that of the store's reader.
// Errors: a Status if the store cannot be read at all or the sink cannot write. Everything else
// that cannot be read is passed to the sink as an Unreadable, and counted.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/stores/proof.h"
#include "harness/stores/store.h"
#include "harness/tools/common/message_selection.h"
#include "harness/tools/common/record_account.h"
#include "reference/base/status.h"

namespace atrest::exporting {

// The views are valid only during the call of the sink.
struct ExportedMessage {
  std::string_view channel;
  uint64_t sequence = 0;
  int64_t timestamp_ns = 0;
  std::string_view subject;
  std::string_view reply;
  ByteView header;
  ByteView payload;
  bool is_sealed = false;  // The payload is ciphertext, because no key decrypts it.
  std::string_view doubt;  // Why the message may be damaged or is not served; usually empty.
  // The place of the record, which distinguishes several records with one sequence.
  uint64_t slice = 0;
  uint64_t offset = 0;
  bool is_intact = true;  // The checksum of the record is valid.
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
  std::vector<std::string> channels;  // Only these; all if empty.
  bool as_stored = false;             // Write payloads that no key decrypts as ciphertext.
  bool has_keys = false;              // Whether the store was opened with any key.
  // The streams and the files of which a server serves nothing, as FoundMessage names them.
  std::set<std::string> unserved_streams = {};
  std::set<std::string> unserved_files = {};
  selection::MessageSelection selection = {};  // It applies to every exported stream.
  // Why a record that the store marks as removed may be left out. One without a proof is exported.
  std::function<std::optional<stores::Proof>(const stores::FoundMessage&)> proof_of = {};
  // Whether a merge leaves out a record all the same.
  std::function<bool(const stores::FoundMessage&)> is_set_aside = {};
  std::function<bool(const stores::FoundMessage&)> precedes_lost_update = {};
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
  uint64_t unselected = 0;    // messages that the selection has left out
  rescue::RecordAccount records = {};
  // The number of intact messages that were written with a doubt, by the reason.
  std::map<std::string, uint64_t> not_served;
  // The number of messages that each key decrypted, by the name of the key.
  std::map<std::string, uint64_t> opened_by;
};

// Returns every name that ExportOptions::channels may hold and that a sink may receive.
Result<std::vector<std::string>> ChannelNames(stores::Store& store);

Result<ExportSummary> Export(stores::Store& store, const ExportOptions& options, Sink& sink);

}  // namespace atrest::exporting
