// The properties that the store tools must have. Each function compares what a tool answered with
// what a real server did, and returns the first disagreement of each kind.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/testing/crosscheck/served.h"

namespace atrest::crosscheck {

struct Disagreement {
  enum class Kind {
    kFalseSafe,     // Something is lost, and the tool did not say so.
    kWrongMessage,  // The tool's output has a wrong, missing or additional message or position.
    kToolFailed,    // The tool crashed, hung or printed something unreadable.
    kFalseAlarm,    // The tool objects to an undamaged store that the server serves in full.
    kCaution,       // The same for a store that was damaged on purpose, which is not an error.
  };
  Kind kind = Kind::kFalseSafe;
  std::string what;
  std::string verb = {};
};
using Disagreements = std::vector<Disagreement>;
inline constexpr const char* kKindNames[] = {"false_safe", "wrong_message", "tool_failed",
                                             "false_alarm", "caution"};
inline const char* NameOf(Disagreement::Kind kind) { return kKindNames[static_cast<int>(kind)]; }

using MessageIds = std::set<std::pair<std::string, uint64_t>>;  // Streams and sequences.

// What is known of a store without the tools.
struct Truth {
  Served before = {};     // What the server that wrote it served just before it ended.
  Starts source = {};     // What the same release serves from a copy.
  Changes unserved = {};  // The streams and consumers that have files but are not served.
  bool is_killed = false;
  bool is_damaged = false;
  // The streams of a cluster whose messages depend on which node leads. The value tells whether
  // some node lacks a message that was served before.
  std::map<std::string, bool> divided = {};
  // What the server serves once a flipped bit in a consumer's files is corrected; otherwise empty.
  Served undamaged = {};
  Uses undamaged_uses = {};
  // The stream whose files prove it if a removed message returns. Elsewhere they may not.
  std::string proving = {};
  bool has_stale_node = false;  // Its store has what the cluster has deleted since.
  // For a backup of a restarted server: the removed messages that had returned at that start.
  MessageIds returned_earlier = {};
  // The streams that grow beyond what their sources explain. The value tells whether only a
  // repetition can be the cause.
  std::map<std::string, bool> repeating = {};

  // Sets `divided` from what the cluster serves under different leaders.
  void CompareReplicas(const std::vector<Served>& replicas);
  // Keeps the divided streams of `starts` from being compared with any other reading.
  void SetDividedAside(Starts& starts) const;
  // How `served` differs from `before`. A loss that no tool can see in the files is kUnclear.
  Changes Since(const Served& served) const;
  // Describes something that the server loses within two starts; empty if there is nothing.
  std::string Loss() const;
  // The messages that the first start serves although they had been removed.
  MessageIds Returned() const;
  // The removed messages of `proving` that have returned in `served`.
  Changes ProvenReturns(const Served& served) const;
  // Describes something besides a loss that is wrong in `served` and that the files prove; empty if
  // there is nothing.
  std::string ProvenFault(const Served& served) const;
  // Whether the three starts show no reason at all for a warning.
  bool IsServedInFull() const;
};

// The result of a tool. For a cluster, the results of all nodes are merged.
struct Answer {
  int exit_code = 0;      // The highest one.
  std::string text = {};  // An excerpt of the report, for people.
};

// For a command that was given all nodes of a cluster at once.
Disagreements JudgeDivided(const Truth& truth, const Answer& answer);

Disagreements JudgeInspect(const Truth& truth, const Answer& answer);

struct Exported : Answer {
  struct Line {
    std::string stream;
    uint64_t sequence = 0;
    Message message = {};
    bool has_doubt = false;
  };
  std::vector<Line> lines = {};
  // The store does not record the server's limits, so the tool cannot apply them.
  bool has_outside_limits = false;
  bool is_of_cluster = false;  // The lines are those of all nodes.
  // The tool was not told the release. Later ones remove what no consumer needs at their start.
  bool is_release_unknown = false;
};
Disagreements JudgeExport(const Truth& truth, const Exported& exported);

// The report of `reseal` or `rescue`.
struct Rewritten : Answer {
  bool is_written = false;
  bool warns_of_all = false;                 // It has a warning about the whole store.
  std::set<std::string> named_streams = {};  // It has a loss or a warning for these.
  // The ranges of sequences that it names as lost or set aside, by stream.
  std::map<std::string, std::vector<std::pair<uint64_t, uint64_t>>> named_sequences = {};
  // The messages in the lost-and-found folder of `rescue`, or of `backup` for a damaged store.
  std::vector<Exported::Line> saved = {};
  // Its only objection is that sources will repeat. The starts of a trial do not wait for sources,
  // so they cannot refute that.
  bool warns_only_of_repeats = false;
  bool is_for_other_server = false;  // The copy went to a cluster, possibly of a later release.
};
// The streams whose later use was compared between a copy and its source, and the others.
struct UseCounts {
  uint64_t compared = 0;
  uint64_t skipped = 0;
};

// `output` is what a server serves from the new store, if one was written.
Disagreements JudgeRewrite(const Truth& truth, const Rewritten& report, const Starts& output,
                           UseCounts* counts = nullptr);

struct Rehearsed : Answer {
  std::set<std::string> named_streams = {};  // It predicts a loss or a change in these.
  bool has_other_reason = false;  // It warns of plaintext, repetitions or destroyed streams.
};
// `changed` is what the planned server really serves from a copy of the store.
Disagreements JudgeRehearse(const Truth& truth, const Rehearsed& report, const Starts& changed);

// `moved` is what JetStream serves afterwards, by channel. On both sides, the position of a
// consumer is the list of sequences that it delivers.
Disagreements JudgeMove(const Truth& truth, const Answer& answer, const Served& moved);

}  // namespace atrest::crosscheck
