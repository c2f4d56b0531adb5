// The records of a stream's removed messages, each with the trace of its removal: a tombstone, an
// entry in a Raft log, or nothing. removals.h draws the conclusions.
// Memory: about 64 bytes for each removed record and each subject, and the subjects themselves.
// Ownership: the copies are borrowed. Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::rescue {

class RemovalTraces {
 public:
  // Tombstones that ascend without a message between them, as those of one purge do.
  struct Series {
    uint64_t position = 0;  // The last sequence that the blocks have before it.
    uint64_t next = 0;      // That of the next message; 0 if there is none.
    int64_t after_ns = 0;
    int64_t before_ns = 0;  // The time of the next message; 0 if there is none.
    std::vector<uint64_t> without_record = {};
  };

  struct Subject {
    const std::string* name = nullptr;
    uint64_t first_held = 0;
    // The rest concerns the keys of a bucket and the descriptions of objects.
    uint64_t last_value = 0;
    uint64_t last_marker = 0;
    const Subject* owner = nullptr;  // For the chunks of an object, its description,
    uint64_t owner_sequence = 0;     // and the sequence of that.
  };

  struct Record {
    uint64_t sequence = 0;
    int64_t timestamp_ns = 0;
    const Subject* subject = nullptr;
    uint64_t bytes = 0;
    int64_t expires_ns = INT64_MAX;  // By its own TTL.
    size_t series = 0;               // 0 if it has no tombstone.
    bool is_held = false;
    bool is_in_blocks = false;  // Those of the latest copy.
    bool is_replaced = false;   // A rollup of its subject has removed it.
    bool rolls_up_subject = false;
    bool rolls_up_all = false;
  };

  struct Marker {
    int64_t timestamp_ns = 0;
    const Subject* subject = nullptr;
    bool is_purge = false;
  };

  // The first of COPIES is the latest. The others supply the messages that it has no record of.
  explicit RemovalTraces(const std::vector<const StreamCopy*>& copies);

  // The removed records and the first held one of each subject, by sequence.
  const std::vector<Record>& records() const { return records_; }
  const std::vector<Series>& series() const { return series_; }  // The first is a placeholder.
  const std::map<uint64_t, Marker>& markers() const { return markers_; }

 private:
  void ReadLatest(const StreamCopy& latest, uint64_t last_removed);
  void Note(const stores::FoundMessage& message, bool is_held, bool is_in_blocks);
  void NoteKey(const stores::FoundMessage& message, Subject& subject);
  void NoteTombstone(uint64_t sequence);
  void ApplyTombstones();
  Subject& SubjectCalled(const std::string& name);

  struct Tombstone {
    uint64_t sequence = 0;
    size_t series = 0;
    const Subject* rollup = nullptr;  // The subject of the message before it, if that is a rollup.
  };

  const bool has_keys_;
  std::map<std::string, Subject> subjects_;
  std::vector<Record> records_;
  std::vector<Series> series_ = {Series()};
  std::vector<Tombstone> tombstones_;
  std::map<uint64_t, Marker> markers_;
  stores::jetstream::Place last_message_;
  const Subject* rollup_ = nullptr;
  uint64_t last_tombstone_ = UINT64_MAX;
  size_t first_open_series_ = 1;  // No message follows this series yet.
};

}  // namespace atrest::rescue
