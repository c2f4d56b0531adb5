// The check "history" for JetStream: what was published, deleted and stored agree. What was acked
// is in its stream's files until somebody or a limit removes it; what was removed is marked so, and
// what was erased is gone.
// A message is known by its subject and payload. Its sequence is the one it gets if nothing was
// lost, until a look at the files finds it under another.
// Threads: none shared.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/conformance/judge/disk/disk_finding.h"
#include "harness/stores/format.h"

namespace atrest::disktruth {

// How a stream was made.
struct JetstreamStream {
  std::string name;
  std::vector<std::string> subjects;  // with wildcards
  bool in_memory = false;
  bool one_each = false;      // of each subject only the last message is kept
  bool may_lose = false;      // messages go by themselves, nobody says when
  uint64_t max_messages = 0;  // 0: no limit
  uint64_t max_bytes = 0;     // likewise
};

// The messages of a stream as a node has them, or as several do.
class JetstreamRecords {
 public:
  void See(const stores::FoundMessage& message);
  void See(const stores::Unread& unread) { unread_.push_back(unread.file + ": " + unread.why); }
  // An index says that the stream has come so far.
  void Reach(uint64_t sequence) { last_ = std::max(last_, sequence); }

 private:
  friend class JetstreamHistory;
  struct Record {
    bool is_live = false;
    bool is_clear = false;
  };
  using BySequence = std::map<uint64_t, Record>;
  const Record* Find(const std::string& content, uint64_t sequence) const;

  std::map<std::string, BySequence> records_;  // by content
  std::set<std::string> payloads_;             // sequence and payload of all that is there
  std::vector<std::string> unread_;
  uint64_t last_ = 0;
};

class JetstreamHistory {
 public:
  // A stream of this name that is there stays as it is.
  void Make(const JetstreamStream& stream);
  void Remove(const std::string& stream) { streams_.erase(stream); }
  // IS_SEALED: it has to be stored encrypted.
  void Publish(const std::string& subject, std::string_view payload, bool acked, bool is_sealed);
  void Delete(const std::string& stream, uint64_t sequence, bool erase);
  void Purge(const std::string& stream, const std::string& subject, uint64_t keep);
  // It may be gone or there from now on: a job that was done.
  void Release(const std::string& stream, uint64_t sequence);
  // The harness changed the files: what is there now is not asked for again.
  void Excuse();

  // Streams that must have files.
  std::vector<std::string> Streams() const;
  // COPIES: what the nodes that have STREAM hold of it; none if nobody has a file of it. Each
  // finding is said once.
  void Judge(const std::string& stream, const std::vector<JetstreamRecords>& copies,
             Findings& findings);

 private:
  enum class Fate { kKept, kFree, kRemoved, kErased };
  struct Message {
    uint64_t sequence = 0;
    std::string subject;
    std::string content;
    std::string payload;  // "" for one so short that others could be the same by chance
    uint64_t size = 0;
    bool is_sealed = false;
    Fate fate = Fate::kKept;
  };
  struct Stream {
    JetstreamStream made;
    std::deque<Message> messages;
    size_t limited = 0;  // so many of them may be gone by a limit
    uint64_t bytes = 0;  // of the others
    uint64_t last = 0;
    uint64_t sure_below = UINT64_MAX;  // from here on a message may have another sequence
    bool is_excused = false;           // nobody asks for its files
  };

  static void ApplyLimits(Stream& stream);
  static void Forget(Stream& stream);
  static void Follow(Stream& stream, const std::vector<JetstreamRecords>& copies);
  static void JudgeKept(Stream& stream, const std::vector<JetstreamRecords>& copies,
                        Findings& findings);
  static void JudgeRemoved(Stream& stream, const std::vector<JetstreamRecords>& copies,
                           Findings& findings);

  std::map<std::string, Stream> streams_;
};

// Whether SUBJECT is one of PATTERN, in which "*" stands for one part and ">" for the rest.
bool FitsSubject(std::string_view pattern, std::string_view subject);

}  // namespace atrest::disktruth
