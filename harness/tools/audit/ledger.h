// Collects what an audit finds. A reader makes a Tally of the bytes of a file that it understands,
// and enters it with the size of the file. The ledger counts the rest as unknown, so the classes
// always add up, and an omission can never lead to a pass.
// Memory: a few examples for each cause in each stream, however many files there are.
// Threads: a Tally belongs to one thread. Several threads may enter into a Ledger at once.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/tools/audit/cause.h"
#include "harness/tools/audit/keys.h"

namespace atrest::audit {

struct Amount {
  uint64_t bytes = 0;
  uint64_t messages = 0;  // Stored copies, whether or not a server would serve them.

  Amount& operator+=(const Amount& other) {
    bytes += other.bytes;
    messages += other.messages;
    return *this;
  }
};

class ByClass {
 public:
  Amount& operator[](ByteClass which) { return amounts_.at(static_cast<size_t>(which)); }
  const Amount& operator[](ByteClass which) const {
    return amounts_.at(static_cast<size_t>(which));
  }
  ByClass& operator+=(const ByClass& other);
  Amount Sum() const;

 private:
  std::array<Amount, kByteClasses.size()> amounts_ = {};
};

// What is known about the bytes of one file. Causes and keys are borrowed.
class Tally {
 public:
  void AddStructure(uint64_t bytes) { classes_[ByteClass::kStructure].bytes += bytes; }
  void Add(const Cause& cause, Amount amount);
  // KEY, one of KEYS, has decrypted these bytes. IF_RETIRED is their cause if it is a retired key.
  void AddDecrypted(const Keys& keys, const stores::NamedKey& key, stores::Cipher cipher,
                    Amount amount, const Cause& if_retired = kUnderRetiredKey);

  const ByClass& classes() const { return classes_; }
  uint64_t bytes() const { return classes_.Sum().bytes; }

 private:
  friend class Ledger;

  ByClass classes_;
  std::vector<std::pair<const Cause*, Amount>> causes_;
  std::vector<std::pair<const stores::NamedKey*, Amount>> keys_;
  std::vector<std::pair<stores::Cipher, Amount>> ciphers_;  // Of the current key.
};

// A row of the report.
struct Part {
  enum class Kind { kStream, kRaftLog, kJetStreamRaftGroup, kOther };

  // The directory of one server's store or Raft log, or a dump, as `atrest reseal` would be given
  // it.
  std::string store;
  Kind kind = Kind::kOther;
  std::string name = {};  // Of the stream, channel or Raft group; empty for Kind::kOther.

  friend auto operator<=>(const Part&, const Part&) = default;
};

// How much of something there is, and where.
struct Occurrence {
  static constexpr size_t kExamplesMax = 20;

  Amount amount = {};
  uint64_t files = 0;
  std::set<std::string> examples = {};  // The first paths in alphabetical order.

  void Add(const Occurrence& other);
};

struct CauseOrder {
  bool operator()(const Cause* a, const Cause* b) const { return a->id < b->id; }
};
using ByCause = std::map<const Cause*, Occurrence, CauseOrder>;

struct PartAccount {
  ByClass classes = {};
  uint64_t files = 0;
  ByCause causes = {};
  std::map<stores::Cipher, Occurrence> ciphers = {};  // Of the current key.
  std::map<const stores::NamedKey*, Occurrence> keys = {};
  ByCause reused_nonces = {};  // Amount::messages counts the repeated uses.
};

class Ledger {
 public:
  // FILE is a path that the user can open, or a table. What TALLY lacks of SIZE has the cause REST.
  // A tally of more than SIZE bytes shows that the file was misread, so all of it is then unknown.
  void Enter(const Part& part, const std::string& file, uint64_t size, Tally tally,
             const Cause& rest = kUnrecognized);
  // Records that FILE was not read. This prevents a pass even if SIZE is 0.
  void EnterUnread(const Part& part, const std::string& file, uint64_t size,
                   const Cause& cause = kUnreadable);
  // Records that COUNT ciphertexts in FILE have the key and nonce of an earlier, different one.
  void NoteReusedNonces(const Part& part, const std::string& file, uint64_t count,
                        const Cause& cause);
  // Adds a sentence to the report's list of what the audit cannot see.
  void NoteLimit(std::string sentence);

  // These must not be called while a thread enters.
  // Gives CAUSE to what KEY has decrypted in PART. If the cause has the class of retired keys, the
  // bytes move there from that of the current key.
  void Blame(const Part& part, const stores::NamedKey& key, const Cause& cause);
  const std::map<Part, PartAccount>& parts() const { return parts_; }
  Amount DecryptedBy(const stores::NamedKey& key) const;
  const std::set<std::string>& limits() const { return limits_; }

 private:
  PartAccount& AccountFor(const Part& part, const std::string& file);

  std::mutex mutex_;
  std::map<Part, PartAccount> parts_;
  std::set<std::string> limits_;
  std::string last_file_;
};

}  // namespace atrest::audit
