// What was published to one channel of NATS Streaming, and how a read falls short of it. The bounds
// of each impact are those of harness/conformance/cases/suite/README.md.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/conformance/oracles/stan/stored_channels.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::judge {

struct LedgerEntry {
  size_t step = 0;
  uint64_t sequence = 0;  // It is only an estimate unless `has_sequence`.
  std::string key = {};   // Its bytes; empty for plaintext.
  bool is_acked = true;
  bool is_owed = true;  // It was acknowledged, and no limit can have removed it.
  bool is_explicit_empty = false;

  // The ledger sets the other members.
  uint64_t digest = 0;
  bool has_sequence = true;
  bool looks_encrypted = false;
  bool is_oversized = false;
  bool is_over_limit = false;
  bool is_tampered = false;
  bool is_listed = true;  // A server still looks it up.
};

class ChannelLedger {
 public:
  // An entry without a sequence gets the next one.
  void Add(LedgerEntry entry, std::string_view payload);
  void KeepNewest(uint64_t count);
  // Any message may be gone. If the whole channel may be, its sequences may begin again.
  void OweNothing(bool may_be_deleted);
  void NoteTampering(const StoredChannel& before, const StoredChannel& after);
  bool has_tampered_subscriptions() const { return has_tampered_subscriptions_; }

  // `key` is that of the running server. The impacts do not name the channel.
  std::vector<verdict::Impact> Compare(const scenario::Read& read, const verdict::Read& seen,
                                       const std::string& key, bool knows_envelope = true) const;

  // The keys that it takes to read all messages. The empty one stands for no encryption.
  std::set<std::string> Keys() const;
  // A subscription stops at a message that it cannot read, so a new one begins after each.
  std::vector<scenario::Read> ReadsUnder(const std::string& key, const std::string& channel) const;

 private:
  class Comparison;

  std::vector<LedgerEntry> entries_;  // In the order of publishing.
  std::set<uint64_t> tampered_;       // Sequences, including forged ones.
  bool knows_next_sequence_ = true;
  bool has_forged_end_ = false;
  bool has_tampered_subscriptions_ = false;
};

}  // namespace atrest::judge
