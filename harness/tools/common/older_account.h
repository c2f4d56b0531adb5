// The account of a merge: for each stream, the messages that only an older copy has, what became of
// them, and on what evidence. It also has the user's choice about such messages.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "reference/base/status.h"

namespace atrest::rescue {

struct OlderChoice {
  bool sets_aside = false;
  bool keeps_all = false;
  std::vector<std::string> kept_streams = {};  // Each is [ACCOUNT/]STREAM.
  // The user's command without --set-aside-older and with a new output, quoted for a shell.
  std::string command = {};

  // STREAM is ACCOUNT/STREAM.
  bool Keeps(const std::string& stream) const;
  // Fails with kUnsupported if one of `kept_streams` is not among STREAMS.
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
    kNone,
  };
  struct Group {
    Fate fate = Fate::kKept;
    Evidence evidence = Evidence::kNone;
    uint64_t messages = 0;
  };

  std::string stream = {};
  std::vector<Group> groups = {};
  std::vector<std::string> changed_settings = {};  // Each with both of its values.
  std::vector<std::string> new_settings = {};      // What was changed to keep the messages.
  bool is_overruled = false;                       // The user has chosen to keep everything.
  bool lacks_room = false;         // The stream's settings would remove kept messages again.
  bool has_unproven_loss = false;  // Messages are out of the stream without proof or request.

  void Add(Fate fate, Evidence evidence, uint64_t messages);
};

// The accounts of all streams that had several copies.
struct MergeAccount {
  std::vector<OlderAccount> streams = {};
  std::string command = {};  // As in OlderChoice.

  uint64_t Count(OlderAccount::Fate fate) const;
  bool HasUnprovenLoss() const;
  // One sentence for the answer of a report; empty if all copies have the same messages.
  std::string Summary() const;
  // The paragraphs of a report. They list every stream that has such messages, however many.
  std::string Text() const;
  // Sets the member "merge", unless nothing was merged.
  void AddTo(nlohmann::ordered_json& report) const;
};

}  // namespace atrest::rescue
