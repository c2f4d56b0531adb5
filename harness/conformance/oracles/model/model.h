// The model: what the documentation promises, and nothing else. It follows a scenario's steps,
// knows for every message what it was published as and under which key and cipher it must be
// stored, and judges what clients got and what is on disk.
// What an interrupt leaves open, whether the message in flight was stored, it leaves open too: what
// was acked before and behind must be there, in order.
// Where the documentation leaves a choice, every choice passes; where it is silent, nothing is
// judged. Requirement ids are those of scenarios/requirements.json (D-01 to D-16); a finding
// without one is for the requirement its scenario is about.
// Written from the documentation's claims alone; shares no code with reference/. What the real
// server does beyond them is for expectations in scenarios (expectation.h).
// Threads: none shared.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/model/finding.h"
#include "harness/conformance/oracles/model/inactivity.h"
#include "harness/scenario/known_store.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::oracle {

// A message as the model knows it.
struct Entry {
  std::string payload;
  enum class Storage { kPlain, kSealed, kUnspecified } storage = Storage::kPlain;
  std::string key;             // for kSealed: the configured key's bytes
  std::string cipher;          // for kSealed: "AES", "CHACHA", or "" where it is not described
  bool cipher_chosen = false;  // by an option, rather than by the platform
  bool certain = true;         // it must be there; false where limits may have removed it
  // Where nobody chose a cipher, the options that are not read here included: the one that the
  // target's platform chooses, "" where that is either.
  std::optional<std::string> default_cipher = {};
  // For kPlain in a store with its own format: the key to which a start may have converted it.
  std::optional<std::string> converted_key = {};
  std::string offered_key = {};  // That of the server that has accepted it; see Mode.
  bool is_waived = false;        // The scenario has listed a read that rightly lacks it.
  bool fits = true;              // No limit can have removed it, even if it is not `certain`.
  // The channel may have been deleted for inactivity while this was its last message.
  bool may_precede_deletion = false;
};

using Messages = std::map<uint64_t, Entry>;       // by sequence
using History = std::map<std::string, Messages>;  // by channel

// What a read lacks of the acknowledged messages, whether or not the documentation allows that.
struct Shortfall {
  std::vector<uint64_t> owed;  // The present key should open these.
  bool is_plaintext = false;   // The first of them was published without encryption.
  bool is_open = false;        // Others are missing, and the model cannot tell whether rightly.
};

class Model {
 public:
  // KEYS: the scenario's, by name. PLATFORM: where the target runs, by Go's names ("amd64",
  // "arm64").
  explicit Model(std::map<std::string, std::string> keys, std::string platform = "amd64")
      : keys_(std::move(keys)), platform_(std::move(platform)) {}

  // The persistent store is an SQL store, whose columns limit what it accepts (sql.md 8). With
  // `has_blob_limit` they also limit the size of a message. Call this before anything else.
  void UseSqlStore(bool has_blob_limit) {
    is_sql_ = true;
    has_blob_limit_ = has_blob_limit;
  }

  // The store has its own format, so it may encrypt more than payloads: it may convert old
  // messages, and may need its key even while it is empty. Call this before anything else.
  void UseOwnFormat() { has_own_format_ = true; }

  // Starts from a golden store. Before any other call.
  void Adopt(const std::vector<scenario::KnownMessage>& messages);

  // Follows one step and judges its outcome. REQUIRES: SEEN has the outcome of a step like ACTION.
  std::vector<Finding> Observe(const scenario::Action& action, const verdict::Observation& seen);

  // For a read that has just been followed.
  Shortfall ShortfallOf(const scenario::Read& read, const verdict::Read& seen) const;
  // The scenario has listed the answer to this read, so what it lacks is no longer owed.
  void Waive(const scenario::Read& read, const verdict::Read& seen);

  // Payloads that must not be found in any file: published under encryption only, and long enough
  // not to occur by chance.
  std::vector<std::string> Canaries() const;

  // What was published to the store that is running now.
  const History& history() const { return *history_; }

  // Whether a start that was refused just now may have been so for what it found in its files,
  // rather than for its settings alone.
  bool FoundReasonToRefuse() const;
  bool is_silent() const { return tampered_; }
  // Whether arguments or a configuration file may have set limits that the model does not read.
  bool has_unknown_limits() const { return has_unknown_limits_; }

 private:
  // How the running server treats payloads, by the documentation.
  struct Mode {
    enum class Encryption { kOff, kOn, kUnspecified } encryption = Encryption::kOff;
    std::string key;
    std::string cipher;  // as Entry::cipher
    bool cipher_chosen = false;
    std::optional<std::string> default_cipher = {};  // as Entry::default_cipher
    bool is_complete = true;  // encryption, if it is on, has a key and a cipher that exists
    bool has_no_key = false;  // Encryption is off, and no key is given in any way.
    // It equals `key`, or is a key option without `encrypt`, which servers may use or ignore.
    std::string offered_key = {};
  };
  // What a store was made with that later starts may not change.
  struct Making {
    std::string cluster_id;
    uint32_t crc_polynomial = 0;
  };
  enum class Duty { kMustDeliver, kMayDeliver, kMustNotDeliver, kUnspecified };
  using Findings = std::vector<Finding>;

  // What a channel holds from its first message on of which it is not known whether it was stored:
  // the sequences of all behind are not known either.
  struct Doubt {
    uint64_t from = 1;        // the sequence of the first of them that is stored
    std::vector<Entry> sent;  // in order; certain: it was acked, and no limit may have removed it
  };

  Mode ModeOf(const scenario::Settings& settings) const;
  Entry EntryFor(const std::string& payload) const;
  Duty DutyFor(const Entry& entry) const;
  bool SomethingCannotBeRead() const;
  bool StoreHasMoreThanIsOwed() const;
  bool MayNeedAnotherKey() const;
  std::vector<Entry*> EntriesOnDisk();
  void FollowConversion();
  void FollowRotation(const scenario::Settings& settings);
  bool IsJudged(const std::string& channel) const;
  bool FollowMaking(const scenario::Settings& settings);
  void Limit(const std::string& channel, Messages& messages);
  void End();

  void Follow(const scenario::Start& start, const verdict::Started& started, Findings& findings);
  void Follow(const scenario::Publish& publish, const verdict::Published& published,
              Findings& findings);
  void Follow(const scenario::ClientStep& step, const verdict::Observation& seen,
              Findings& findings);

  // Judges one observation against the history as it is when this is called.
  using Judgement = std::function<void(Findings&)>;
  void NoteInactivity();
  // Renumbers the channel if a deletion explains the observation better than none does. `highest`
  // is the highest sequence that was observed.
  void InferDeletion(History& history, const std::string& channel, uint64_t highest,
                     const Judgement& judge);
  void InferDeletion(const std::string& channel, const verdict::Read& seen, const Judgement& judge);
  void InferDeletions(const scenario::Inspect& inspect, const verdict::Disk& disk);
  void FollowDeletion(const scenario::Read& read, const verdict::Read& seen);

  bool ExceedsColumns(const std::string& channel, const std::string& payload) const;
  void JudgeRefusal(const scenario::Publish& publish, const verdict::Published& published,
                    Findings& findings);
  void AddDoubtful(const scenario::Publish& publish, size_t first, size_t acked);
  bool IsInDoubt(const std::string& channel, uint64_t sequence) const;
  static bool CanBeLeft(const std::vector<Entry>& sent, const std::vector<std::string>& payloads,
                        bool with_first, bool is_prefix);
  void JudgeDoubtful(const scenario::Read& read, const verdict::Read& seen,
                     Findings& findings) const;

  void JudgeRead(const scenario::Read& read, const verdict::Read& seen, Findings& findings) const;
  void JudgeDelivery(const std::string& channel, const verdict::Delivery& delivery,
                     Findings& findings) const;
  void JudgeMissing(const scenario::Read& read, const verdict::Read& seen,
                    Findings& findings) const;

  struct Missing {
    uint64_t sequence = 0;  // It is an estimate after a publish that has failed.
    const Entry* entry = nullptr;
  };
  std::vector<Missing> MissingFrom(const scenario::Read& read, const verdict::Read& seen) const;
  bool ShouldOpen(const Entry& entry) const;
  void NoteLimits(const scenario::Settings& settings);
  void NoteWhatFits(const std::string& channel, Messages& messages) const;

  void JudgeDisk(const scenario::Inspect& inspect, const verdict::Disk& disk,
                 Findings& findings) const;
  void JudgeStored(const std::string& channel, const scenario::Inspect& inspect,
                   const verdict::Disk& disk, Findings& findings) const;
  void JudgeCopies(const std::string& channel, uint64_t sequence, const Entry& entry,
                   const scenario::Inspect& inspect,
                   const std::vector<const verdict::DiskMessage*>& copies,
                   Findings& findings) const;
  void JudgeSealed(const std::string& where, const Entry& entry, const scenario::Inspect& inspect,
                   const verdict::DiskMessage& stored, Findings& findings) const;

  std::map<std::string, std::string> keys_;
  std::string platform_;
  History on_disk_;
  History in_memory_;  // of a memory store; empty once it stops
  History* history_ = &on_disk_;
  Mode mode_;
  std::optional<uint64_t> max_messages_;
  bool other_limits_ = false;
  uint64_t room_ = 0;  // With `other_limits_`, the bytes that a channel may certainly keep.
  bool has_unknown_limits_ = false;
  bool deletes_channels_ = false;  // Only the deletion of an inactive channel can empty one.
  Inactivity inactivity_;
  std::optional<std::string> partition_;
  bool may_refuse_ = false;  // channels, subscriptions, or a start with arguments of any kind
  std::optional<Making> making_;
  bool is_of_others_ = false;            // the store was not made for the settings of this start
  std::set<std::string> unclear_;        // channels with a publish that was refused: stored or not?
  std::map<std::string, Doubt> doubts_;  // by channel, of the file store
  bool is_interrupted_ = false;          // an interrupt is armed, or has come
  bool was_interrupted_ = false;         // an interrupt came in this or an earlier run
  std::map<std::string, std::string> subscribed_to_;  // subscription -> channel
  bool has_own_format_ = false;
  std::set<std::string> store_keys_;  // Those with which a store with its own format has started.
  std::string first_key_;  // That to which a store may have tied its plaintext; empty if none.
  bool is_sql_ = false;
  bool has_blob_limit_ = false;
  bool is_database_away_ = false;
  bool tampered_ = false;  // somebody else wrote to the files: nothing is promised any more
};

}  // namespace atrest::oracle
