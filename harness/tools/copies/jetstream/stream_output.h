// Writes one stream or Raft group of a new store: its messages, as a copy of its files or in new
// blocks, its configuration and its consumers.
// Errors: a Status of the disk; kIo if the source has changed since it was examined.
// Ownership: all is borrowed. Threads: one caller. Several streams may be written at once.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/tools/copies/jetstream/stream_copy.h"
#include "harness/tools/copies/jetstream/stream_writer.h"

namespace atrest::rescue {

struct OutputSettings {
  // Null for a dry run, which only finds out what would be written. It cannot copy messages.
  OutFolder* out = nullptr;
  JetstreamSealer* sealer = nullptr;  // Null for a plaintext store.
  stores::Cipher cipher = stores::Cipher::kAes;
  // Whether a block that has this cipher already is copied as it is, with only its key file
  // encrypted again. The old key and the old key file then still decrypt the copy.
  bool keeps_block_keys = false;
  analysis::Releases releases = {};  // Those that will open the store.
};

// Whether a copy of the files of a stream is safe with every one of RELEASES. If it is not, the
// messages must be written to new blocks.
bool CanCopyFiles(const StreamContents& contents, bool is_encrypting,
                  const analysis::Releases& releases);

// Returns the oldest version of the index that can describe a stream with this configuration.
uint8_t IndexVersionFor(const std::string& configuration);
// Returns how the messages of COPIES are best written for these RELEASES.
WriterTuning TuningFor(const std::vector<const StreamCopy*>& copies,
                       const std::string& configuration, const analysis::Releases& releases,
                       const stores::Workers& workers);
// Returns the side files that a stream still needs after its messages were rewritten: their paths,
// and the copy to take them from.
std::pair<std::vector<std::string>, const StreamCopy*> LastingSideFiles(
    const std::vector<const StreamCopy*>& copies);

// What a stream of the new store must turn out to have.
struct WrittenStream {
  stores::jetstream::Sequences messages = {};
  uint64_t last_sequence = 0;
  std::string configuration = {};
  std::vector<std::pair<std::string, Bytes>> consumers = {};  // Their names and positions.
  std::map<std::string, std::string> consumer_configurations = {};
  int64_t last_time_ns = 0;                     // Set if the messages were rewritten.
  stores::jetstream::Sequences differing = {};  // The messages whose copies differ.
};

// Returns how COPY, a stream of the new store, differs from WRITTEN, or "" if it does not.
std::string DifferenceFrom(const WrittenStream& written, const StreamCopy& copy);

class StreamOutput {
 public:
  using Visitor = std::function<void(const stores::FoundMessage&)>;

  StreamOutput(const OutputSettings& settings, StreamWriter::Place place,
               const stores::Workers& workers);

  // Copies every file of COPY except its configuration and its consumers.
  Status CopyMessages(const StreamCopy& copy);
  // Writes the messages that any of COPIES holds, and shows each to VISIT. Where the copies differ,
  // the first one counts. LAST is the highest sequence that the stream has used. CONFIGURATION may
  // be empty.
  Status RewriteMessages(const std::vector<const StreamCopy*>& copies,
                         const stores::jetstream::Place& last, const std::string& configuration,
                         const Visitor& visit = {});
  Status WriteConfiguration(const std::string& json);
  // STATE is the plaintext of o.dat, or empty if nothing was delivered.
  Status WriteConsumer(const std::string& name, const std::string& json, const Bytes& state);

  const WrittenStream& written() const { return written_; }

 private:
  using Seed = stores::jetstream::Seed;

  std::optional<Seed> NewSeed() const;
  Bytes Encrypted(const std::optional<Seed>& seed, ByteView plaintext) const;
  Status WriteMetafile(const std::string& consumer, const std::optional<Seed>& seed,
                       const std::string& json) const;
  Status CopyBlock(const StreamCopy& copy, uint64_t number) const;
  Status CopyIndex(const StreamCopy& copy) const;
  Status Merge(const std::vector<const StreamCopy*>& copies, StreamWriter* writer,
               const Visitor& visit);

  const OutputSettings settings_;
  const StreamWriter::Place place_;
  const stores::Workers workers_;
  const std::optional<Seed> seed_;  // Of the configuration and the index.
  WrittenStream written_;
};

}  // namespace atrest::rescue
