// The one table of what a fault excuses: for each damaging fault, which demands of the checkers its
// documented outcome (cluster.md 3) breaks, on the damaged node and on all others; and the ends of
// a node that are documented. A checker asks here and relaxes nothing else. A fault that the table
// does not know relaxes nothing, and is a violation by itself (outcome_check.h).
// What is excused on the node ends when it is cured: with both its directories removed, or with the
// damage undone. What spreads does so once others build on what the node says: a node that was
// cured before has spread nothing. It stays in what others have stored; terms and entries that
// begin after the cure are excused nothing.
// Settings count as faults, too: starts without encryption, another key than before on the same
// files.
// Threads: pure; the table is constant.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/conformance/oracles/cluster/node_view.h"
#include "harness/conformance/execute/run_history.h"

namespace atrest::cluster {

// What may be so, although it must not without a fault.
struct Leeway {
  bool votes_forgotten = false;   // two lead in one term
  bool entries_replaced = false;  // what was committed is lost, and another entry is in its place
  bool places_differ = false;     // an entry says that it has another index than it has
  bool data_differ = false;       // the data of an entry is anything
  bool logs_differ = false;       // entries of one index and term, as nodes keep them
  bool acked_lost = false;        // acknowledged messages are nowhere
  bool unsent_stored = false;     // stored or delivered is what nobody sent
  bool gaps_stored = false;       // messages are missing, or empty in their place
  bool sequences_differ = false;  // a sequence has not the same message everywhere
  bool clear_log = false;         // payloads are found in clear
  bool clear_store = false;
  bool clear_put_there = false;  // the same, in the log: those that the damage put there
  // Entries and records are in clear, or do not open, although a start with encryption wrote them:
  // those that were there when the node was damaged, and no later ones.
  bool broken_seals = false;
  // Under keys that the node was never given, or under none; sealed data is taken for what it
  // seals, and passed on.
  bool foreign_seals = false;
  bool files_odd = false;      // the form of pages, entries and records; never of another node's
  bool snapshots_odd = false;  // they do not fit their checksum or the store
  bool starts_end = false;     // the node ends at its start or while it runs, as AllDamageEnds say
  // Nobody can give the node what its snapshot stands for: it stays behind, and what it has is not
  // compared; nodes that have caught up are.
  bool restore_fails = false;
};
using Excuse = bool Leeway::*;

// What a node has to do for its fault to spread.
enum class SpreadsBy {
  kVoting,   // it breaks what it has promised: others may elect and commit what they must not
  kLeading,  // it passes on what it has
};

struct DocumentedOutcome {
  std::string_view fault;    // as the simulator's atlas or this table's own settings name it
  std::string_view section;  // of cluster.md, which says what the real server makes of it
  SpreadsBy by = SpreadsBy::kLeading;
  std::vector<Excuse> spreads;  // on the node that has the fault; on all, once it can have spread
  std::vector<Excuse> node;     // on that node alone
};

std::span<const DocumentedOutcome> DocumentedOutcomes();
// Null for a fault that the table does not know.
const DocumentedOutcome* FindOutcome(std::string_view fault);

// How a start ends over files that a damage changed (cluster.md 3g, standalone.md 1.8), by what is
// read first. Nothing else is an outcome of a damage.
struct DamageEnd {
  int exit_code = 0;
  std::string_view begins;  // the text that it ends with
};
std::span<const DamageEnd> AllDamageEnds();
bool IsEndOfDamage(int exit_code, std::string_view text);

// The faults that NODE has had since both its directories were last removed, without those that
// were undone: damages, and what its starts amount to.
std::vector<std::string_view> FaultsOf(const NodeHistory& node, const NodeView& view);

// Whether what one of STARTS wrote was there when the node was damaged in a way that breaks seals.
// Of files that are looked at between a damage and the start after it (Checker::OnLook).
bool WasThereAtDamage(const NodeHistory& node, const NodeView& view, const StartSpan& starts);
// Whether the node has not been started since such a damage.
bool IsJustDamaged(const NodeHistory& node, const NodeView& view);

// From when on the faults of some node excuse WHAT on every node; never, if none does.
Moment ExcusedFrom(const History& history, Excuse what);
// Whether a fault that excuses WHAT had spread by EVENT, and its node was not cured before BEGAN:
// what nodes promise each other after a cure they keep.
bool HasSpread(const History& history, Excuse what, uint64_t began, uint64_t event);
// Whether NODE had a fault that excuses WHAT in its start START.
bool HadFault(const History& history, Excuse what, size_t node, size_t start);
// What is excused on every node by now.
Leeway ClusterLeeway(const History& history);
// What is excused on NODE, for its own faults and those that spread.
Leeway LeewayOf(const History& history, size_t node, const NodeView& view);

}  // namespace atrest::cluster
