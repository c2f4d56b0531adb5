// The check "history" for JetStream: it compares the records in a stream's files with the messages
// that are expected there. An acknowledged message must be stored as it was published, a deleted
// one must be marked as deleted, and an erased one must be overwritten. The caller decides what is
// expected; this file knows nothing of limits or retention.
// Ownership: of a large payload only a digest is kept.
// Threads: none shared.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/conformance/oracles/disk/disk_finding.h"
#include "harness/stores/format.h"

namespace atrest::disktruth {

// What the files must hold of one message.
struct ExpectedRecord {
  enum class Fate {
    kStored,   // It is in the files and not marked as deleted.
    kUnknown,  // It may or may not be.
    kDeleted,  // It is absent or marked as deleted.
    kErased,   // It is deleted, and its payload is overwritten.
  };
  uint64_t sequence = 0;
  std::string_view subject;
  std::string_view payload;
  Fate fate = Fate::kStored;
  bool is_encrypted = false;                    // It was published to a server that has a key.
  std::optional<std::string_view> header = {};  // The header block, if it is known to the byte.
};

// The records of a stream in the files of one node.
class JetstreamRecords {
 public:
  void See(const stores::FoundMessage& message);
  void See(const stores::Unread& unread) { unread_.push_back(unread.file + ": " + unread.why); }

 private:
  friend class JetstreamHistory;
  struct Record {
    std::string header;
    bool is_live = false;
    bool is_plaintext = false;
  };
  using Key = std::pair<uint64_t, std::string>;  // A sequence, and what identifies some bytes.
  const Record* Find(uint64_t sequence, const std::string& content) const;

  std::map<Key, Record> records_;  // By sequence, subject and payload.
  std::set<Key> payloads_;         // Those of erased records too.
  std::vector<std::string> unread_;
};

class JetstreamHistory {
 public:
  // "ORDERS" in the default account, whose name is "" or "$G", and otherwise "ACCOUNT/ORDERS".
  static std::string NameOf(const std::string& account, const std::string& stream);

  // The stream must have files.
  void Expect(const std::string& stream) { streams_.try_emplace(stream); }
  // This replaces what was expected of the same sequence.
  void Expect(const std::string& stream, const ExpectedRecord& record);
  // Nothing is expected any more. Findings that were reported are still not repeated.
  void Clear() { streams_.clear(); }

  // The streams that must have files.
  std::vector<std::string> Streams() const;
  // COPIES has the records of each node that has files of STREAM. A message must be stored on one
  // of them, and may not survive its deletion on all. Each finding is reported once.
  void Judge(const std::string& stream, const std::vector<JetstreamRecords>& copies,
             Findings& findings);

 private:
  using Copies = std::vector<JetstreamRecords>;
  struct Message {
    std::string subject;
    std::string content;
    std::string payload;  // Only of an erased message that is too long to match by chance.
    std::optional<std::string> header;
    ExpectedRecord::Fate fate = ExpectedRecord::Fate::kStored;
    bool is_encrypted = false;
  };

  void JudgeStored(const std::string& stream, const Copies& copies, Findings& findings);
  void JudgeDeleted(const std::string& stream, const Copies& copies, Findings& findings);
  // Whether nothing was reported of this message before. Sequence 0 stands for the whole stream.
  bool IsNew(const std::string& stream, uint64_t sequence) {
    return reported_.emplace(stream, sequence).second;
  }

  std::map<std::string, std::map<uint64_t, Message>> streams_;
  std::set<std::pair<std::string, uint64_t>> reported_;
};

}  // namespace atrest::disktruth
