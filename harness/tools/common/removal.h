// One removal of messages from a JetStream stream that can be undone, and how reports show it.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "harness/base/paragraphs.h"
#include "harness/stores/jetstream/sequences.h"

namespace atrest::rescue {

struct Removal {
  enum class Kind : uint8_t {
    kPurge,
    kPurgeOrAcknowledgement,  // The deliveries of a queue do not show which it was.
    kLimit,                   // It may also be a purge of the oldest messages.
    kKeys,
    kDeletion,
    kAcknowledgement,
    kRollup,
  };

  Kind kind = Kind::kPurge;
  stores::jetstream::Sequences messages = {};  // Their records are intact.
  stores::jetstream::Sequences markers = {};   // They hide the deleted keys or objects.
  std::vector<std::string> subjects = {};      // The first few, in alphabetical order.
  uint64_t subject_count = 0;
  int64_t after_ns = 0;   // It took place at this time or later.
  int64_t before_ns = 0;  // It took place at this time or earlier; 0 if nothing shows that.
  uint64_t lost = 0;      // The further messages that it took, and that no record holds.
  // It may also have taken messages up to this sequence that have left no trace; 0 if it has not.
  uint64_t traceless_up_to = 0;
  stores::jetstream::Sequences beside = {};  // It may also have taken these, or else an erasure.
  bool is_dated_by_update = false;  // Only the last update of its stream suggests its time.
  bool may_be_erasure = false;      // Clients that erase these messages leave the same traces.
  bool may_hide_erasure = false;    // It has destroyed the traces of earlier erasures.
  bool is_routine = false;          // It is a part of the stream's normal work.
  bool is_undone = false;

  // --removal names it by one of these. Reports use the last.
  const stores::jetstream::Sequences& sequences() const {
    return markers.empty() ? messages : markers;
  }
  uint64_t number() const { return sequences().last(); }
  uint64_t size() const { return markers.empty() ? messages.size() : subject_count; }
  // Such as "a purge of 15 messages on o.1 (sequence 2 to 33), after 2025-01-05T10:00:00Z".
  std::string Text() const;
};

// Returns the option that undoes REMOVALS, quoted for a shell.
std::string RemovalOption(const std::string& stream, const std::vector<const Removal*>& removals);

// A removal with the name of its stream, and the whole command that undoes it.
struct ListedRemoval {
  std::string stream = {};
  Removal removal = {};
  std::string command = {};  // Empty if it is undone.
};

nlohmann::ordered_json RemovalsJson(const std::vector<ListedRemoval>& removals);

// Adds a paragraph and a command for each of REMOVALS, the latest first. Unless IS_VERBOSE, it adds
// only those that are most likely to be an accident, and counts the others.
void AddRemovals(const std::vector<ListedRemoval>& removals, bool is_verbose,
                 diagnosis::Paragraphs& text);

}  // namespace atrest::rescue
