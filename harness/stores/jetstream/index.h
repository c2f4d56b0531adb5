// What JetStream's indexes say of a stream: index.db of all its blocks (2.10 and later), N.idx of
// one (before). Both know messages that were deleted or purged and are still in the blocks.
// Bytes are foreign: a number of entries is believed only as far as there are bytes for them.
// Errors: nullopt for what is no whole index. Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/stores/jetstream/sequence_set.h"

namespace atrest::stores::jetstream {

struct Place {
  uint64_t sequence = 0;
  int64_t timestamp_ns = 0;
};

struct BlockIndex {
  uint64_t number = 0;
  uint64_t messages = 0;  // of N.idx alone
  uint64_t bytes = 0;
  Place first;
  Place last;
  uint64_t with_ttl = 0;   // since version 2
  uint64_t scheduled = 0;  // since version 3
  SequenceSet deleted;     // from the first on, and some that were before it
  Bytes last_hash;         // of N.idx alone
  // Whether the counts of N.idx add up. After a purge, 2.9 can count more deleted messages than it
  // lists.
  bool is_consistent = true;

  bool IsRemoved(uint64_t sequence) const;
};

struct SubjectIndex {
  std::string subject;
  uint64_t messages = 0;
  uint64_t first_block = 0;
  uint64_t last_block = 0;
};

// A stream can have millions.
constexpr size_t kSubjectsMax = 10'000;

// The first block in which a server looks for a subject.
struct SubjectStart {
  uint64_t subject_hash = 0;
  uint64_t block = 0;
};
constexpr size_t kSubjectStartsMax = 1 << 18;

// Returns the value that stands for SUBJECT in tables of many subjects.
uint64_t HashOfSubject(std::string_view subject);

struct StreamIndex {
  uint8_t version = 0;
  uint64_t messages = 0;
  uint64_t bytes = 0;
  Place first;
  Place last;
  uint64_t subject_count = 0;
  std::vector<SubjectIndex> subjects;  // the first kSubjectsMax
  // The first kSubjectStartsMax subjects that begin after block 1, by hash. It is empty unless a
  // message after the stream's first one was removed, because only that makes a start wrong.
  std::vector<SubjectStart> subject_starts;
  uint64_t most_per_subject = 0;
  uint64_t subject_messages = 0;     // The sum over all subjects, which should equal `messages`.
  bool has_invalid_subject = false;  // A server stores such subjects, but rejects their index.
  std::vector<BlockIndex> blocks;    // by number
  uint64_t last_block = 0;
  Bytes last_hash;  // of the last record

  const BlockIndex* Find(uint64_t block) const;
};

// FILE in clear, without the hash behind it.
std::optional<StreamIndex> ReadStreamIndex(ByteView file);

// Does the same piece by piece, since an index of millions of subjects has hundreds of megabytes.
class StreamIndexReader {
 public:
  // Returns false if the file cannot be an index, whatever follows.
  bool Add(ByteView piece);
  std::optional<StreamIndex> Finish();
  // Whether the file begins like an index of a version that atrest does not know.
  bool is_later_version() const { return is_later_version_; }
  // Whether its table of blocks exceeds what atrest reads (docs/reference/limits.md).
  bool is_too_large() const { return is_too_large_; }

 private:
  // Reads the subjects in `unread_`, but stops when fewer than MARGIN bytes are left.
  void ReadSubjects(size_t margin);

  StreamIndex index_;
  Bytes unread_;
  uint64_t subjects_left_ = 0;
  bool has_head_ = false;
  bool has_failed_ = false;
  bool is_later_version_ = false;
  bool is_too_large_ = false;
};

// FILE in clear.
std::optional<BlockIndex> ReadBlockIndex(uint64_t number, ByteView file);

}  // namespace atrest::stores::jetstream
