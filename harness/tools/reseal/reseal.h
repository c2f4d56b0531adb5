// A copy of a store under another key or cipher, or in clear. Every payload is opened and sealed
// anew, so the old key opens nothing in the copy. The copy is read back with the new key alone and
// compared before it is called done.
// Not for damaged stores, which harness/tools/rescue mends first: here it is all or nothing.
// Errors: kInvalid where a key is missing or the store is in use, kCorrupt where it is damaged, kIo
// from the disk and where the copy reads otherwise than the store.
// Ownership: all is borrowed. Threads: the store's workers, which share the files and the entropy.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/base/conclusion.h"
#include "harness/stores/checksum.h"
#include "harness/stores/format.h"
#include "harness/tools/analysis/judgement.h"
#include "harness/tools/common/out_folder.h"
#include "harness/tools/common/record_account.h"
#include "reference/env/env.h"

namespace atrest::reseal {

struct Request {
  stores::StoreToRead store;
  std::optional<stores::NamedKey> key = {};   // of the copy; nullopt: it is in clear
  std::optional<stores::Cipher> cipher = {};  // nullopt: the store's, or else the servers' default
  // Of NATS Streaming: a payload that looks sealed, and that no key opens, is one in clear.
  bool as_stored = false;
  uint32_t crc_polynomial = stores::Checksum::kIeee;
  bool is_jetstream = false;  // Otherwise the files are those of NATS Streaming.
  analysis::Question question = {};
};

struct Summary {
  std::map<std::string, uint64_t> messages;     // by channel or stream
  std::map<std::string, uint64_t> log_entries;  // by Raft log
  std::set<std::string> opened_by;              // names of keys
  std::vector<std::string> to_check;            // what can cost messages
  std::vector<std::string> notes;
  std::string start;                // how a server is started on the copy, but for its key
  bool is_unsafe_to_start = false;  // a cluster could delete streams of the store and of the copy
  analysis::Judgement judgement = {};
  std::string next = {};  // Replaces the usual advice on putting the copy in place.
  std::optional<rescue::RecordAccount> records = {};  // Of the streams of JetStream.

  std::optional<std::string> doubt = {};  // Why the copy was not checked against --config.
  bool needs_checking() const { return !to_check.empty() || !judgement.is_safe(); }
  bool is_complete() const { return !needs_checking() && !doubt; }
  Conclusion conclusion() const;
};

// What the part for each kind of store works with.
struct Work {
  const Request& request;
  env::Env env;
  rescue::OutFolder& out;
  Summary summary = {};
  std::set<std::string> known = {};  // paths of the store's files that were seen to
};

// Of contents in their order.
class Digest {
 public:
  void Add(ByteView name, ByteView contents);
  friend bool operator==(const Digest&, const Digest&) = default;

 private:
  stores::Digest32 sum_{};
  Bytes pending_;  // Not yet in the sum, because hashing small parts one by one is slow.
};

Status Damaged(const std::string& file, const std::string& why);
Status NotAsWritten(const std::string& what);

// Whether the files of REQUEST have a store, or a Raft log, anywhere among them.
bool HasStore(const Request& request);

// Leaves OUT unfinished.
Result<Summary> Reseal(const Request& request, const env::Env& env, rescue::OutFolder& out);

}  // namespace atrest::reseal
