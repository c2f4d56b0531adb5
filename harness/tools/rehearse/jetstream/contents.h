// What is in the files of JetStream stores before a server opens them: what clients should get, and
// which key opens it. Of a cluster all nodes are read, and what any of them has counts unless it
// is outdated (outdated.h).
// Errors: those of reading files. Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/jetstream/stream_folders.h"
#include "harness/tools/rehearse/store_contents.h"
#include "reference/base/status.h"

namespace atrest::rehearse {

struct JetstreamStored {
  Contents contents;
  std::set<std::string> accounts;
  std::set<std::string> peers;             // ids of the nodes of its cluster
  std::string writer;                      // "nats-server 2.10"; "" where nothing tells
  uint64_t key_files = 0;                  // 0: it is not encrypted
  std::map<std::string, uint64_t> opened;  // key files, by the name of the key
  std::set<std::string> ciphers;           // "aes", "chacha": of streams
  uint64_t largest_message = 0;            // In bytes, with its headers.
  bool has_headers = false;

  // The key that opens most; "" for none.
  std::string MainKey() const;
};

Result<JetstreamStored> ReadJetstream(const std::vector<std::string>& stores,
                                      const stores::NamedKeys& keys,
                                      const stores::Workers& workers = {});
// Reads only the messages and consumers, of one store.
Result<Contents> ReadJetstreamContents(const std::string& store, const stores::NamedKeys& keys,
                                       const stores::Workers& workers);

// How people call a stream.
inline std::string StreamName(const std::string& account, const std::string& stream) {
  return stores::jetstream::QualifiedName(account, stream);
}

}  // namespace atrest::rehearse
