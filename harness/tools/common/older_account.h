// The account of a merge: for each stream, the messages that only an older copy has, what became of
// them, and on what evidence. It also has the user's choice about such messages.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "harness/stores/jetstream/sequences.h"
#include "harness/tools/common/removal.h"
#include "reference/base/status.h"

namespace atrest::rescue {

// What the user has said about one stream.
enum class Naming : uint8_t {
  kNone,
  kNamed,   // It gets back whatever its copies have.
  kSpared,  // Only other streams are named, so it gets back nothing that it has removed.
};

// What the user wants undone in one stream.
struct UndeleteWish {
  bool undeletes = false;
  std::vector<stores::jetstream::SequenceRange> removals = {};  // Empty for the last one.
};

struct OlderChoice {
  bool sets_aside = false;
  bool keeps_all = false;
  std::vector<std::string> kept_streams = {};  // Each is [ACCOUNT/]STREAM.
  bool undeletes = false;                      // In those streams.
  // By the name of one of those streams.
  std::map<std::string, std::vector<stores::jetstream::SequenceRange>> removals = {};
  // The user's command without --set-aside-older and with a new output, quoted for a shell.
  std::string command = {};

  bool keeps_any() const { return keeps_all || !kept_streams.empty(); }
  bool undeletes_any() const { return undeletes || !removals.empty(); }
  // TEXT is [ACCOUNT/]STREAM=SEQUENCES.
  Status AddRemovals(const std::string& text);
  // STREAM is ACCOUNT/STREAM.
  Naming NamingOf(const std::string& stream) const;
  UndeleteWish WishFor(const std::string& stream) const;
  // Fails with kUnsupported unless each of `kept_streams` names exactly one of STREAMS.
  Status CheckStreams(const std::vector<std::string>& streams) const;
};

struct OlderAccount {
  enum class Fate : uint8_t { kKept, kSetAside, kLeftOut };
  enum class Evidence : uint8_t {
    // These four are proofs.
    kAcknowledgement,
    kReplacement,
    kLimit,
    kReplication,  // The cluster removed the message or its stream while a replica was behind.
    kDeletion,
    kChangedSetting,
    kOtherStream,
    kOtherHistory,  // Both copies have continued from one state.
    kPassed,        // The consumers have passed it.
    kNone,
  };
  struct Group {
    Fate fate = Fate::kKept;
    Evidence evidence = Evidence::kNone;
    uint64_t messages = 0;
  };

  using Ranges = std::vector<stores::jetstream::SequenceRange>;

  std::string stream = {};
  std::vector<Group> groups = {};
  std::vector<std::string> changed_settings = {};  // Each with both of its values.
  std::vector<std::string> new_settings = {};      // What was changed to keep the messages.
  bool is_overruled = false;                       // The user has chosen to keep everything.
  bool has_unproven_loss = false;  // Messages are out of the stream without proof or request.
  bool has_passed_jobs = false;    // A consumer would have to be set back to get some messages.

  // The sequences after the older copy that the result lacks, and those of them that --undelete
  // brings back.
  Ranges missing = {};
  Ranges intact = {};
  uint64_t undeleted = 0;
  // In a bucket or object store, since the older copy. The first is 0 if that was undone.
  uint64_t deleted_keys = 0;
  uint64_t overwritten_keys = 0;
  Ranges dropped_markers = {};
  // These two concern a named stream.
  std::vector<Removal> removals = {};
  bool has_gained = false;  // Its clients get something that the latest copy did not give them.

  // Fails with kUnsupported if WISH names a removal that the stream does not have.
  Status CheckRemovals(const UndeleteWish& wish) const;
  bool has_differences() const;
  void Add(Fate fate, Evidence evidence, uint64_t messages);
};

// The accounts of all streams that had several copies.
struct MergeAccount {
  std::vector<OlderAccount> streams = {};
  std::string command = {};     // As in OlderChoice.
  std::string first_step = {};  // A sentence, if something must be done before that command.

  bool has_differences() const;
  uint64_t Count(OlderAccount::Fate fate) const;
  bool HasUnprovenLoss() const;
  // One sentence for the answer of a report; empty if all copies have the same messages.
  std::string Summary() const;
  // The paragraphs of a report. They list every stream that has such messages, however many.
  std::string Text(bool is_verbose = false) const;
  // Sets the member "merge", unless nothing was merged.
  void AddTo(nlohmann::ordered_json& report) const;
};

}  // namespace atrest::rescue
