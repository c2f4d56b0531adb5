// Classifies the ends of Raft log entries whose beginnings were overwritten. Their tags cannot be
// checked, so a fragment counts as ciphertext only on one of these proofs:
//  1. It equals the end of an intact copy of the entry, which a key decrypts.
//  2. It lacks only a part of its nonce, and its tag is valid once that is restored. The nonce
//     follows from the index, because the counters of neighbouring entries are consecutive.
//  3. At some offset of the keystream of that nonce, every byte decrypts to text or to the fields
//     between payloads. Bytes that were not encrypted with this keystream would decrypt to noise.
//  4. At such an offset, it decrypts to exactly the messages that a file store has.
// A fragment of at most 28 bytes holds no message.
// Ownership: the audit, the lookup and the bytes of the log are borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <tuple>
#include <vector>

#include "harness/stores/raftlog/raft_records.h"
#include "harness/tools/audit/stan/message_lookup.h"
#include "harness/tools/audit/stan/records.h"

namespace atrest::audit::raftlog {

class Fragments {
 public:
  Fragments(stan::RecordAudit& audit, stan::MessageLookup& messages, uint64_t file_size);

  // REQUIRES: all fragments are added before the first intact entry is noted.
  void Add(const stores::RaftEntry& cut) { pending_.emplace(cut.index, cut.data); }
  // ENTRY is a valid configuration, or else a command that KEY decrypts.
  void NoteIntact(const stores::RaftEntry& entry, const stores::NamedKey* key);
  // Adds the fragments without an intact copy to the tally. UNPROVED is the cause if no proof
  // holds.
  void Finish(const Cause& unproved);

 private:
  // Entries that one process has encrypted in a row.
  struct Series {
    const stores::NamedKey* key;
    stores::Cipher cipher;
    uint32_t prefix;
    uint64_t lag;  // The index minus the counter.

    auto operator<=>(const Series&) const = default;
  };
  struct Indexes {
    uint64_t first;
    uint64_t last;
  };

  std::vector<Series> SeriesNear(uint64_t index) const;
  bool HasValidTag(const Series& series, uint64_t index, ByteView fragment);
  bool EqualsStoredMessages(ByteView plaintext);
  bool DecryptsToMessages(const Series& series, uint64_t index, ByteView fragment);
  bool AddIfProved(uint64_t index, ByteView fragment);

  stan::RecordAudit& audit_;
  stan::MessageLookup& messages_;
  std::multimap<uint64_t, ByteView> pending_;  // By index.
  std::map<Series, Indexes> series_;
  size_t largest_entry_ = 0;
  uint64_t keystream_budget_;  // It keeps the time linear in the size of the file.
};

}  // namespace atrest::audit::raftlog
