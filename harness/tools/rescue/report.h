// What a rescue brought back, what it had to guess and what is lost: for people as text, for
// scripts as JSON.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/conclusion.h"
#include "harness/stores/format.h"
#include "harness/tools/analysis/judgement.h"
#include "harness/tools/common/older_account.h"
#include "harness/tools/common/record_account.h"

namespace atrest::rescue {

// The remark on a consumer whose position is lost.
inline constexpr char kStartsOver[] = "begins anew";
inline constexpr char kNothingDropped[] = "The selection did not leave out any message.";

// A stream, or a channel.
struct Rescued {
  std::string name;
  bool is_written = false;            // it is in the new store
  uint64_t messages = 0;              // that the new store gives
  std::vector<std::string> mended;    // what was wrong and is right now
  std::vector<std::string> to_check;  // what somebody has to look at
  std::vector<std::string> lost;      // what could not be had back
  std::vector<stores::FoundConsumer> consumers;
  std::vector<std::string> notes = {};
  uint64_t dropped = 0;  // The messages that the selection has left out.
  std::optional<RecordAccount> records = {};
  bool had_finding = false;  // Something was wrong with it in the input.
};

// What concerns the Raft groups of a cluster node rather than one stream.
struct ClusterFindings {
  std::vector<std::string> repaired;
  std::vector<std::string> to_check;  // reasons why a cluster could lose data
};

struct KeyUse {
  std::string name;  // as people know it; never the key
  uint64_t opened = 0;
};

struct Report {
  std::string what;          // "a JetStream store"
  std::string opened;        // what the keys decrypt, in the singular: "key file"
  std::vector<KeyUse> keys;  // in the order given
  uint64_t locked = 0;       // what no given key opens
  std::vector<Rescued> streams;
  ClusterFindings cluster;
  std::vector<std::string> to_check;     // sentences about the new store as a whole
  std::vector<std::string> next;         // what to do now
  std::vector<std::string> causes = {};  // What was wrong with the input, each kind once.
  std::vector<std::string> notes = {};
  analysis::Judgement judgement = {};
  bool is_node_without_streams = false;  // The new store has only the node's cluster metadata.
  std::string lost_and_found = {};  // The folder, if one was written.
  // The records of the streams that a cluster has deleted, which are not among `streams`.
  std::map<std::string, RecordAccount> deleted_streams = {};
  MergeAccount merge = {};
  std::vector<std::string> doubts = {};  // Sentences about what could not be checked.
  bool has_undeleted_nothing = false;    // Although the user has asked for that.

  uint64_t messages() const;
  // The sum over the streams. It is empty for an SQL store, whose rows are all written or lost.
  std::optional<RecordAccount> records() const;
  bool has_any() const;
  // Nothing is lost, and nothing is a guess.
  bool is_all() const;
};

// OPENED: how much, by the names of keys. Of what a key may stand for besides, only what was of use
// is told; and of the key itself then nothing.
std::vector<KeyUse> UsesOf(const stores::NamedKeys& keys,
                           const std::map<std::string, uint64_t>& opened);

// The refusal of a rescue that cannot tell which key the new store needs. CAUSE is completed by
// "something in the input".
Status KeyMustBeChosen(const std::string& cause);

// Refuses KEY, which some of the input does not have yet, if anybody knows it.
Status CheckNewKey(const stores::NamedKey& key);

// Whether the source has changed while it was read, and nothing is known to be lost.
bool IsUnknown(const Report& report);
Conclusion ConclusionOf(const Report& report);
// The words with which the answer begins, such as "COMPLETE. ".
std::string VerdictOf(const Report& report);
// The paragraphs that follow the answer: problems, streams, keys and what to do next.
std::string PrintDetails(const Report& report, bool is_verbose = false);
// OUT: where the new store is.
std::string PrintReport(const Report& report, const std::string& out, bool is_verbose = false);
std::string ReportJson(const Report& report, const std::string& out);

}  // namespace atrest::rescue
