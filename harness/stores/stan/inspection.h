// What the inspector found in a file store: plain values, in the order that docs/reference/json.md
// fixes, which also says what each of them means. What a single file shows is harness/stores'.
// Names and strings are the bytes of the store; the printers (inspect_json.h, inspect_text.h) make
// text of them.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/stan/contents.h"
#include "harness/stores/stan/slice_messages.h"
#include "harness/stores/stan/slice_tally.h"

namespace atrest::inspect {

using stores::DamageKind;
using stores::IndexState;
using stores::KeyNumber;
using stores::Place;
using stores::Slice;
using stores::StoredMessage;

struct Damage {
  std::string file;  // relative to the store, '/'-separated
  uint64_t offset = 0;
  uint64_t bytes = 0;  // affected, from the offset on
  DamageKind kind = DamageKind::kTruncated;
  std::string why;  // for people; its words may change
};

struct Channel {
  std::string name;
  std::vector<Slice> slices;
  std::vector<StoredMessage> messages;
  std::vector<stores::Subscription> subscriptions;
  std::vector<Tally> tallies;  // beside the slices
};

struct NonceReuse {
  std::string channel;
  stores::Cipher cipher = stores::Cipher::kAes;
  stores::NonceBytes nonce{};
  std::optional<KeyNumber> key;  // nullopt: what no given key opens, taken to be under one key
  std::vector<Place> at;
  bool same_bytes = false;
};

struct Inspection {
  std::optional<stores::ServerInfo> server;
  std::vector<stores::ClientInfo> clients;
  std::vector<Channel> channels;
  std::vector<NonceReuse> nonce_reuse;
  std::vector<Damage> damage;
  std::vector<std::string> other_files;
  bool payloads_kept = false;  // as the options asked
};

}  // namespace atrest::inspect
