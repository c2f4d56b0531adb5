// Reads the rows of one channel for its subscribers. A reader that proceeds in order gets growing
// batches, so that a replay takes few round trips. Each fetched row is handed out once, so a second
// reader sees the database's current contents, as it does with the real server.
#pragma once

#include <cstdint>
#include <deque>
#include <list>

#include "reference/sql/session.h"
#include "reference/wire/msg_proto.h"

namespace atrest::sql {

struct StoredMessage {
  // These two are the row's columns, which a damaged message may contradict.
  uint64_t sequence = 0;
  int64_t timestamp_ns = 0;
  wire::MessagePtr message = nullptr;
};

// Returns the fields before the first error, since the real server ignores errors (sql.md 4).
wire::Message DecodeLeniently(ByteView encoded);

class MessageReader {
 public:
  MessageReader(Session& session, int64_t channel_id)
      : session_(session), channel_id_(channel_id) {}

  // The result has no message if there is no such row. At most `rows_max` rows are fetched.
  Result<StoredMessage> Read(uint64_t sequence, uint64_t rows_max);
  void Clear() { batches_.clear(); }

 private:
  // The rows that exist from `next` up to, but not including, `end`.
  struct Batch {
    uint64_t next = 0;
    uint64_t end = 0;
    uint64_t fetched = 0;
    std::deque<StoredMessage> rows = {};
  };

  Status Fetch(Batch& batch, uint64_t count);

  Session& session_;
  const int64_t channel_id_;
  std::list<Batch> batches_;  // The one that was used last comes first.
};

}  // namespace atrest::sql
