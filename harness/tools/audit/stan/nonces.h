// Finds nonces that were used twice under one key. A server's nonce is a random prefix and a
// counter (standalone.md 2.4), so the first reading of a file keeps only a range of counters for
// each prefix. Files whose ranges overlap are read again to compare the tags, in as many rounds as
// a fixed amount of memory requires.
// Threads: a NonceLog belongs to one thread at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "harness/stores/store.h"

namespace atrest::audit::stan {

// The nonces of one file. SCOPE is a hash of the name from which the key is derived, and ENVELOPE
// is data for which stores::LooksSealed holds.
class NonceLog {
 public:
  // KEY is null if no key decrypts the envelope.
  void Add(uint64_t scope, const stores::NamedKey* key, ByteView envelope);

  bool is_rereading() const { return round_ != nullptr; }
  // Returns true if the file is being read again and ENVELOPE has been dealt with, so that the
  // caller need not decrypt it.
  bool TakeWithoutDecrypting(ByteView envelope);

  // Returns the number of repeated uses in each file. REREAD must pass the envelopes of the file
  // with the given number to its log again.
  static std::vector<uint64_t> CountReuse(std::vector<NonceLog>& logs,
                                          const std::function<void(size_t)>& reread);

 private:
  struct Range {
    uint64_t first = 0;
    uint64_t last = 0;
    bool is_ascending = true;
  };
  struct Round;

  static std::vector<size_t> FindSuspects(const std::vector<NonceLog>& logs);

  std::map<uint64_t, Range> ranges_;  // By a hash of the scope, the cipher and the prefix.
  bool has_too_many_prefixes_ = false;
  uint64_t count_ = 0;
  const stores::NamedKey* only_key_ = nullptr;  // Set if all envelopes have one key and scope.
  uint64_t only_scope_ = 0;
  Round* round_ = nullptr;
};

}  // namespace atrest::audit::stan
