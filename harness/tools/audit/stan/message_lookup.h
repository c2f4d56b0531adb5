// Finds messages in the file stores of an audit by their timestamps, so that a fragment of a Raft
// log can be compared with the messages that its entry held. Nothing is read before the first call.
// Errors: what cannot be read or decrypted is not found.
// Ownership: the settings are borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/archive/mounts.h"
#include "harness/tools/audit/stan/records.h"

namespace atrest::audit::stan {

class MessageLookup {
 public:
  struct Place {
    std::string folder;  // Of the channel.
    uint64_t sequence = 0;
  };

  MessageLookup(std::vector<std::string> directories, const Settings& settings);

  std::vector<Place> Find(uint64_t timestamp_ns);
  // Returns the message as a Raft log has it, which is with a plaintext payload.
  std::optional<Bytes> Read(const Place& place);

 private:
  struct IndexRow {
    uint64_t sequence = 0;
    uint64_t offset = 0;
    uint64_t timestamp_ns = 0;
  };
  struct Slice {
    std::string folder;
    uint64_t number = 0;
    uint64_t count = 0;
    IndexRow first = {};
    IndexRow last = {};
  };

  void ListSlices(const std::string& directory);
  // Returns zeros if the row cannot be read.
  IndexRow ReadRow(const Slice& slice, uint64_t number);
  std::optional<Bytes> Decrypted(ByteView record);

  std::vector<std::string> unlisted_;
  std::vector<Slice> slices_;
  stores::archive::SourceFileSystem files_;
  NonceLog unused_nonces_;
  RecordAudit decrypter_;
};

}  // namespace atrest::audit::stan
