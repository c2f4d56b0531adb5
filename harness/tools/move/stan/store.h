// A file store of NATS Streaming as it is to be moved: which messages each channel has, what they
// hold, and its durable subscriptions; of a clustered node these are in its Raft log. Nothing is
// written or locked, and a server may be at work in the store: what it is just writing comes next
// time.
// Memory: the index of one slice, and one message. Of a Raft log all of it.
// Errors: a folder or file that cannot be read is a Status, kCorrupt of a file; a message that
// cannot is data.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/stores/checksum.h"
#include "harness/stores/format.h"
#include "harness/stores/keys/given_key.h"
#include "harness/tools/move/durables.h"
#include "harness/tools/move/sequence_ranges.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::moving {

// What a server keeps of a channel; 0: all.
struct ChannelLimits {
  uint64_t messages = 0;
  uint64_t bytes = 0;
  int64_t age_ns = 0;
};

struct StoreToMove {
  std::string directory;
  std::string raft_log;  // the folder of a clustered node's raft.log; "" if there is none
  std::vector<keys::GivenKey> keys;
  // Without it all that is in the files counts, also what a server has removed.
  std::function<ChannelLimits(const std::string& channel)> limits = {};
  bool as_stored = false;  // payloads that no key opens are taken for plaintext
};

struct Overview {
  uint64_t next = 1;  // the sequence that the channel gives next
  SequenceRanges sequences;
  uint64_t largest = 0;  // sequence of the largest message
  uint32_t largest_bytes = 0;
  uint64_t stored_bytes = 0;
};

struct MessageToMove {
  uint64_t sequence = 0;
  int64_t timestamp_ns = 0;
  std::string reply;
  ByteView payload;        // valid during the call
  std::string why;         // it cannot be read; "" of one that can
  bool is_locked = false;  // because no key opens it
};
using TakeMessage = std::function<Status(const MessageToMove& message)>;

class StanStore {
 public:
  // FILES must outlive it.
  static Result<StanStore> Open(env::FileSystem& files, const StoreToMove& store);

  const std::vector<std::string>& channels() const { return channels_; }
  // Of what the limits keep at NOW_NS, which Read goes by from then on.
  Result<Overview> Look(const std::string& channel, int64_t now_ns);
  // Each message from sequence FROM on, in order; the first Status of TAKE that is not ok ends it.
  Status Read(const std::string& channel, uint64_t from, const TakeMessage& take);
  // By channel.
  Result<std::map<std::string, std::vector<Durable>>> Durables() const;
  // How many messages each key opened: "key 1 (--key-file k), without its line end".
  const std::map<std::string, uint64_t>& opened_by() const { return opened_by_; }

 private:
  StanStore(env::FileSystem& files, const StoreToMove& store);
  class Slice;
  Result<std::map<uint64_t, bool>> SlicesOf(const std::string& channel) const;
  Result<std::map<std::string, std::vector<Durable>>> DurablesOfNode() const;
  Result<uint64_t> FirstKept(const std::string& channel, int64_t now_ns) const;

  env::FileSystem* files_;
  StoreToMove store_;
  stores::NamedKeys keys_;
  std::vector<stores::Secret> secrets_;
  stores::Checksum checksum_;
  std::vector<std::string> channels_;
  std::map<std::string, uint64_t> first_kept_;  // by channel
  std::map<std::string, uint64_t> opened_by_;
};

}  // namespace atrest::moving
