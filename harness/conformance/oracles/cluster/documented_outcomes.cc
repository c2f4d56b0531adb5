#include "harness/conformance/oracles/cluster/documented_outcomes.h"

#include <algorithm>
#include <array>
#include <optional>

#include "harness/conformance/oracles/cluster/cluster_view.h"

namespace atrest::cluster {
namespace {

using Excuses = std::vector<Excuse>;

Excuses operator+(Excuses some, const Excuses& more) {
  some.insert(some.end(), more.begin(), more.end());
  return some;
}

std::vector<DocumentedOutcome> MakeTable() {
  using L = Leeway;
  constexpr auto voting = SpreadsBy::kVoting;
  constexpr auto leading = SpreadsBy::kLeading;
  const Excuses clear = {&L::clear_log, &L::clear_store};
  // The log is another one than the node has promised to keep.
  const Excuses other_log = {&L::votes_forgotten, &L::entries_replaced, &L::logs_differ,
                             &L::gaps_stored, &L::sequences_differ};
  // Anything may be read. A code byte that is neither 1 nor 2 is read as plaintext.
  const Excuses other_bytes =
      other_log + Excuses{&L::places_differ, &L::data_differ, &L::unsent_stored};
  const Excuses odd_files = {&L::broken_seals, &L::files_odd, &L::snapshots_odd, &L::starts_end};
  // Sealed Commands that are read without a key are passed on as they are, and do nothing: what
  // they stood for is missing where they were not applied before.
  const Excuses not_opened = {&L::foreign_seals, &L::gaps_stored, &L::sequences_differ,
                              &L::acked_lost};
  const Excuses lost = {&L::acked_lost};
  const Excuses unreadable = {&L::restore_fails};
  const Excuses foreign = {&L::foreign_seals};
  const Excuses ends = {&L::starts_end};
  return {
      {"wrong_key", "3d, 3e", leading, unreadable, {}},
      {"encryption_off", "3b, 3f", leading, not_opened, clear},
      // Off from the beginning: it takes part as any other.
      {"not_encrypted", "3b, N15", leading, {}, clear},
      {"plain_before", "3b, 3k", leading, unreadable, clear},
      {"log_removed", "3j", leading, {}, {}},
      // The store is sealed, the Raft log is not; and the same where it was before.
      {"plain_log", "1.6, N1", leading, {}, {&L::clear_log}},
      {"log_encryption_off", "1.6, 3f, N1", leading, not_opened, {&L::clear_log}},
      {"bit_flip", "3g", voting, other_bytes + unreadable, odd_files},
      // What is read in the place of something else may be written on.
      {"misdirected_read", "3g", voting, other_bytes + unreadable, odd_files + foreign},
      {"swapped_log", "3g", voting, other_log + lost, foreign + ends},
      {"rolled_back_log", "3g", voting, other_log + lost, ends + Excuses{&L::snapshots_odd}},
      // What had been compacted away is there again, sealed as it was then.
      {"restored_directory", "3g", voting, other_log + lost,
       ends + foreign + Excuses{&L::snapshots_odd}},
      {"lost_unsynced", "3i, 6", voting,
       other_log + lost + unreadable + Excuses{&L::places_differ, &L::data_differ},
       odd_files + Excuses{&L::unsent_stored}},
      {"forged_operation",
       "3g",
       leading,
       {&L::data_differ, &L::logs_differ, &L::unsent_stored, &L::sequences_differ},
       ends + Excuses{&L::clear_put_there, &L::broken_seals}},
      {"torn_store", "3h, standalone.md 1.8", leading, {}, ends + Excuses{&L::files_odd}},
  };
}

constexpr std::array kDamageEnds = {
    // Of the store, which is opened first.
    DamageEnd{1, "unable to recover "},
    // Of the Raft log's file. The library that reads it panics over pages that do not fit.
    DamageEnd{1, "invalid database"},
    DamageEnd{1, "file size too small"},
    DamageEnd{1, "checksum error"},
    DamageEnd{2, "panic: freepages: "},
    DamageEnd{2, "panic: assertion failed: "},
    DamageEnd{2, "panic: page "},
    DamageEnd{2, "panic: invalid freelist page: "},
    DamageEnd{2, "unexpected fault address"},
    // Of its entries: the last one is read first, then all behind the newest snapshot.
    DamageEnd{1, "failed to get last log at index "},
    DamageEnd{1, "failed to load any existing snapshots"},
    DamageEnd{1, "failed to restore snapshot"},
    DamageEnd{2, "panic: cipher: message authentication failed"},
    DamageEnd{2, "panic: chacha20poly1305: message authentication failed"},
    DamageEnd{2, "panic: trying to decrypt data that is not "},
    DamageEnd{2, "panic: EOF"},
    DamageEnd{2, "panic: msgpack decode error "},
    DamageEnd{2, "panic: failed to decode configuration: "},
    DamageEnd{2, "panic: unrecognized log type: "},
    DamageEnd{2, "panic: log not found"},
};

// A fault of a node, and the starts that had it.
struct NodeFault {
  std::string_view name;
  size_t first = 0;
  size_t end = 0;  // behind the last
  bool is_undone = false;
};
using NodeFaults = std::vector<NodeFault>;

// Behind the last start of NODE before it was wiped for the time after WIPES.
size_t EndOfLife(const NodeHistory& node, uint64_t wipes) {
  return static_cast<size_t>(std::ranges::count_if(
      node.starts, [&](const NodeStart& start) { return start.wipes <= wipes; }));
}

// The first start of NODE behind EVENT.
size_t FirstStartAfter(const NodeHistory& node, uint64_t event) {
  return static_cast<size_t>(std::ranges::count_if(
      node.starts, [&](const NodeStart& start) { return start.event <= event; }));
}

void AddDamages(const NodeHistory& node, size_t first_damage, NodeFaults& faults) {
  for (size_t at = first_damage; at < node.damages.size(); ++at) {
    const NodeDamage& damage = node.damages[at];
    faults.push_back(
        {damage.fault, FirstStartAfter(node, damage.event),
         std::min(EndOfLife(node, damage.wipes), FirstStartAfter(node, damage.undone_event)),
         damage.undone_event != UINT64_MAX});
  }
}

void AddSettings(const NodeHistory& node, size_t first_start, NodeFaults& faults) {
  bool has_sealed = false;
  bool has_sealed_log = false;
  std::string_view key;
  for (size_t at = first_start; at < node.starts.size(); ++at) {
    const NodeStart& start = node.starts[at];
    // Files begin anew where a node is wiped, and it may then have any key.
    if (at > first_start && start.wipes != node.starts[at - 1].wipes) {
      has_sealed = has_sealed_log = false;
      key = {};
    }
    const size_t end = EndOfLife(node, start.wipes);
    const bool seals_store = SealsStore(start.settings);
    const bool seals_log = SealsLog(start.settings);
    if (!seals_store) faults.push_back({has_sealed ? "encryption_off" : "not_encrypted", at, end});
    if (!seals_log && seals_store) {
      faults.push_back({has_sealed_log ? "log_encryption_off" : "plain_log", at, end});
    }
    has_sealed = has_sealed || seals_store;
    has_sealed_log = has_sealed_log || seals_log;
    const std::string& now = start.settings.key;
    const bool is_other = !key.empty() && !now.empty() && now != key;
    // A start that does not open what is there changes nothing.
    const bool is_over = at + 1 < node.starts.size() && start.counted.event == UINT64_MAX;
    if (is_other && is_over) continue;
    if (is_other) faults.push_back({"wrong_key", at, end});
    if (!now.empty()) key = now;
  }
}

NodeFaults FaultsIn(const NodeHistory& node, size_t first_damage, size_t first_start) {
  NodeFaults faults;
  AddDamages(node, first_damage, faults);
  AddSettings(node, first_start, faults);
  return faults;
}

// When NODE first did what spreads FAULT while it had it.
Moment SpreadOf(const NodeHistory& node, const NodeFault& fault, SpreadsBy by) {
  Moment first;
  for (size_t at = fault.first; at < fault.end; ++at) {
    const NodeStart& start = node.starts[at];
    const Moment& moment = by == SpreadsBy::kVoting ? start.counted : start.led;
    if (moment.event < first.event) first = moment;
  }
  return first;
}

// When NODE first started without FAULT; never, if it has not.
uint64_t CureOf(const NodeHistory& node, const NodeFault& fault) {
  return fault.end < node.starts.size() ? node.starts[fault.end].event : UINT64_MAX;
}

// Calls CALL for each fault that can have spread, with when it did and when its node was cured.
template <typename Call>
void ForEachSpread(const History& history, const Call& call) {
  for (const NodeHistory& node : history.nodes) {
    for (const NodeFault& fault : FaultsIn(node, 0, 0)) {
      const DocumentedOutcome* outcome = FindOutcome(fault.name);
      if (outcome == nullptr) continue;
      const Moment spread = SpreadOf(node, fault, outcome->by);
      if (spread.event != UINT64_MAX) call(*outcome, spread, CureOf(node, fault));
    }
  }
}

}  // namespace

std::span<const DocumentedOutcome> DocumentedOutcomes() {
  static const std::vector<DocumentedOutcome> kTable = MakeTable();
  return kTable;
}

const DocumentedOutcome* FindOutcome(std::string_view fault) {
  const auto found = std::ranges::find(DocumentedOutcomes(), fault, &DocumentedOutcome::fault);
  return found != DocumentedOutcomes().end() ? &*found : nullptr;
}

std::span<const DamageEnd> AllDamageEnds() { return kDamageEnds; }

bool IsEndOfDamage(int exit_code, std::string_view text) {
  return std::ranges::any_of(kDamageEnds, [&](const DamageEnd& end) {
    return exit_code == end.exit_code && text.starts_with(end.begins);
  });
}

std::vector<std::string_view> FaultsOf(const NodeHistory& node, const NodeView& view) {
  std::vector<std::string_view> names;
  for (const NodeFault& fault : FaultsIn(node, view.first_damage, view.first_start)) {
    if (!fault.is_undone) names.push_back(fault.name);
  }
  std::ranges::sort(names);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

bool WasThereAtDamage(const NodeHistory& node, const NodeView& view, const StartSpan& starts) {
  if (starts.first >= node.starts.size()) return false;
  for (size_t at = view.first_damage; at < node.damages.size(); ++at) {
    const auto* outcome = FindOutcome(node.damages[at].fault);
    if (outcome == nullptr) continue;
    if (std::ranges::count(outcome->node, &Leeway::broken_seals) == 0) continue;
    if (node.starts[starts.first].event <= node.damages[at].event) return true;
  }
  return false;
}

bool IsJustDamaged(const NodeHistory& node, const NodeView& view) {
  if (node.starts.empty()) return false;
  const size_t last = node.starts.size() - 1;
  return WasThereAtDamage(node, view, {last, last});
}

Moment ExcusedFrom(const History& history, Excuse what) {
  Moment first;
  ForEachSpread(history, [&](const DocumentedOutcome& outcome, const Moment& spread, uint64_t) {
    const bool is_excused = std::ranges::count(outcome.spreads, what) > 0;
    if (is_excused && spread.event < first.event) first = spread;
  });
  return first;
}

bool HasSpread(const History& history, Excuse what, uint64_t began, uint64_t event) {
  bool has_spread = false;
  ForEachSpread(history,
                [&](const DocumentedOutcome& outcome, const Moment& spread, uint64_t cured) {
                  const bool is_excused = std::ranges::count(outcome.spreads, what) > 0;
                  has_spread = has_spread || (is_excused && spread.event < event && began < cured);
                });
  return has_spread;
}

bool HadFault(const History& history, Excuse what, size_t node, size_t start) {
  const NodeFaults faults = FaultsIn(history.nodes[node], 0, 0);
  return std::ranges::any_of(faults, [&](const NodeFault& fault) {
    const auto* outcome = FindOutcome(fault.name);
    return outcome != nullptr && fault.first <= start && start < fault.end &&
           std::ranges::count(outcome->spreads, what) > 0;
  });
}

Leeway ClusterLeeway(const History& history) {
  Leeway leeway;
  ForEachSpread(history, [&](const DocumentedOutcome& outcome, const Moment&, uint64_t) {
    for (const Excuse what : outcome.spreads) leeway.*what = true;
  });
  return leeway;
}

Leeway LeewayOf(const History& history, size_t node, const NodeView& view) {
  Leeway leeway = ClusterLeeway(history);
  for (const std::string_view fault : FaultsOf(history.nodes[node], view)) {
    const auto* outcome = FindOutcome(fault);
    if (outcome == nullptr) continue;
    for (const auto* list : {&outcome->spreads, &outcome->node}) {
      for (const Excuse what : *list) leeway.*what = true;
    }
  }
  return leeway;
}

}  // namespace atrest::cluster
