// The streams that a mirror or a stream with sources copies from, and how far it has copied each.
// A mirror keeps the sequences of its origin. A stream with sources notes them in the header
// Nats-Stream-Source of each message and, from nats-server 2.15 on, in sources.db.
// Errors: what cannot be read is skipped, because a scan reports it. Threads: pure functions.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/stores/jetstream/stream_scan.h"

namespace atrest::stores::jetstream {

struct Origin {
  std::string stream = {};
  std::string api = {};  // The API prefix of another domain or account; empty for the stream's own.
  bool is_mirrored = false;
  uint64_t start = 0;  // The configured first sequence to copy, or 0.
  // What the header calls the origin, and the filters that tell its entries in `sources` apart.
  std::string label = {};
  std::string filters = {};

  // The copying continues after this sequence of the origin. It is 0 if nothing was copied.
  uint64_t position = 0;
  int64_t copied_ns = 0;      // The time of the last copied message, or 0 if it is unknown.
  std::string identity = {};  // From 2.15 on, a source notes a hash of the origin's creation time.

  // Returns the sequence that MESSAGE of the copying stream has in this origin, or 0.
  uint64_t SequenceOf(const FoundMessage& message) const;
  // Takes the position from MESSAGE if it was copied from this origin.
  void NoteCopied(const FoundMessage& message);
  // Takes the position of a mirror from the LAST sequence that the mirror has used.
  void NoteEndOfMirror(const Place& last);
  // Whether a server notices that a stream with this creation time is not the one that was copied,
  // and therefore copies it from its beginning.
  bool IsReplacedBy(const std::string& created) const;
};

// CONFIGURATION is a stream's, as JSON. The positions are left at 0.
std::vector<Origin> OriginsOf(const std::string& configuration);

// Returns a sources.db with the positions and identities of ORIGINS. The stream ends at LAST.
Bytes EncodeSourcesState(const std::vector<Origin>& origins, uint64_t last);

// The blocks of one stream. Everything is borrowed.
struct StreamBlocks {
  Tree& tree;
  const StreamFolder& folder;
  const StreamFiles& files;

  // Visits the intact messages of a block in order, including removed ones.
  void Read(uint64_t number, const std::function<void(const FoundMessage&)>& visit) const;
};

// Sets the positions of the ORIGINS of a stream that has the messages HELD and ends at LAST. TAIL
// is its Raft log, and may be null. The blocks are read from the end, as far as is necessary.
void FindPositions(const StreamBlocks& blocks, const LogTail* tail, const Sequences& held,
                   const Place& last, std::vector<Origin>& origins);

}  // namespace atrest::stores::jetstream
