// Which of the given keys decrypt the key files of a store, and hence which key its server has.
// Ownership: the keys are borrowed. Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "harness/tools/analysis/jetstream/stream_case.h"

namespace atrest::analysis::jetstream {

struct KeyUse {
  uint64_t files = 0;
  uint64_t damaged = 0;  // No key can decrypt these.
  std::map<const stores::NamedKey*, uint64_t> opened = {};
  // The same for the key files of streams' configurations and blocks, and for their ciphers.
  std::map<const stores::NamedKey*, uint64_t> opened_of_streams = {};
  std::map<stores::Cipher, uint64_t> ciphers = {};
  uint64_t plaintext_streams = 0;

  bool has_mixed_ciphers = false;  // Whether the streams of one node have both.

  void AddNode(const KeyUse& node);
  void Add(const stores::jetstream::StreamFolder& folder,
           const stores::jetstream::StreamFiles& files);
};

// KEYS and, unless they are among them, the key and the prev_key of each configuration in REQUEST.
stores::NamedKeys WithConfiguredKeys(stores::NamedKeys keys, const Request& request);

// CONFIG may be null; see Request::config.
AssumedServer AssumeServer(const KeyUse& use, const stores::NamedKeys& keys,
                           const ServerConfig* config);

// Adds the remarks about keys, and the findings that concern a key rather than a stream.
void DescribeKeys(const KeyUse& use, const stores::NamedKeys& keys, const Releases& writers,
                  Analysis& analysis);

// The findings about the key files of a Raft group that RELEASE does not decrypt.
Findings GroupKeyFindings(const stores::jetstream::StreamFolder& group,
                          const stores::jetstream::StreamFiles& files, const AssumedServer& server,
                          const Release& release, const Commands& commands);

}  // namespace atrest::analysis::jetstream
