#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "harness/conformance/oracles/cluster/documented_outcomes.h"
#include "harness/conformance/oracles/cluster/run_checkers.h"

namespace atrest::cluster {
namespace {

// As the first byte of data says (cluster.md 1.6): no operation begins like that.
bool IsSealed(const Applied& applied) { return applied.first_byte == 1 || applied.first_byte == 2; }

class AppliedChecker : public Checker {
 public:
  const char* name() const override { return "applied-alike"; }
  void OnNodeDown(const History& history, size_t /*node*/, std::vector<Violation>& found) override {
    Look(history, found);
  }
  void AtRest(const History& history, std::vector<Violation>& found) override {
    Look(history, found);
  }

 private:
  void Look(const History& history, std::vector<Violation>& found) {
    for (; seen_ < history.applied.size(); ++seen_) {
      const Applied& applied = history.applied[seen_];
      TakeRestored(history, applied.event, found);
      CheckNext(history, applied, found);
      // Each node's entry 1 lists itself first (cluster.md 1.4).
      if (applied.index != 1) CheckSame(history, applied, found);
    }
    TakeRestored(history, UINT64_MAX, found);
  }

  // ONE: an Applied or a Restored. BEGAN: when what it is compared with was first applied.
  template <typename One>
  static bool May(const History& history, Excuse what, const One& one, uint64_t began = 0) {
    return HadFault(history, what, one.node, one.start) ||
           HasSpread(history, what, began, one.event);
  }

  // Snapshots that were restored before EVENT. One that a leader sends goes forward, and ends with
  // an entry that others applied.
  void TakeRestored(const History& history, uint64_t event, std::vector<Violation>& found) {
    for (; restored_ < history.restored.size(); ++restored_) {
      const Restored& restored = history.restored[restored_];
      if (restored.event > event) return;
      if (restored.step == Restored::Step::kInstalling) continue;
      CheckRestored(history, restored, found);
      last_[{restored.node, restored.start}] = restored.index;
    }
  }

  void CheckRestored(const History& history, const Restored& restored,
                     std::vector<Violation>& found) {
    const auto say = [&](const std::string& what) {
      found.push_back({name(), history.nodes[restored.node].id, "K-applied-alike",
                       "restores a snapshot of entry " + std::to_string(restored.index) + what});
    };
    const uint64_t last = last_[{restored.node, restored.start}];
    if (restored.index <= last && !May(history, &Leeway::places_differ, restored)) {
      say(" behind " + std::to_string(last));
    }
    const auto known = entries_.find(restored.index);
    if (known == entries_.end() || known->second.term == restored.term) return;
    if (May(history, &Leeway::entries_replaced, restored, began_[restored.index])) return;
    const Applied& first = known->second;
    say(" of term " + std::to_string(restored.term) + ", which " + history.nodes[first.node].id +
        " applied with term " + std::to_string(first.term));
  }

  // Only a snapshot stands for entries that are not applied one by one.
  void CheckNext(const History& history, const Applied& applied, std::vector<Violation>& found) {
    uint64_t& last = last_[{applied.node, applied.start}];
    const uint64_t next = last + 1;
    last = applied.index;
    if (applied.index == next || May(history, &Leeway::places_differ, applied)) return;
    found.push_back(
        {name(), history.nodes[applied.node].id, "K-applied-alike",
         "applies entry " + std::to_string(applied.index) + " behind " + std::to_string(next - 1)});
  }

  void CheckSame(const History& history, const Applied& applied, std::vector<Violation>& found) {
    const auto [known, added] = entries_.insert({applied.index, applied});
    const uint64_t began = began_.insert({applied.index, applied.event}).first->second;
    Applied& first = known->second;
    const bool is_same_place = first.term == applied.term && first.type == applied.type;
    if (added || (is_same_place && first.digest == applied.digest)) return;
    if (May(history, &Leeway::entries_replaced, applied, began)) return;
    const bool has_sealed = IsSealed(applied) || IsSealed(first);
    for (const Excuse what : {&Leeway::data_differ, &Leeway::foreign_seals}) {
      if (!is_same_place || (what == &Leeway::foreign_seals && !has_sealed)) continue;
      const bool is_excused = May(history, what, applied);
      if (!is_excused && !May(history, what, first)) continue;
      // What all others are compared with is not of a damage, nor sealed.
      if (what == &Leeway::data_differ ? !is_excused : !IsSealed(applied)) first = applied;
      return;
    }
    found.push_back({name(), history.nodes[applied.node].id, "K-applied-alike",
                     "applies another entry " + std::to_string(applied.index) + " (term " +
                         std::to_string(applied.term) + ") than " + history.nodes[first.node].id +
                         " (term " + std::to_string(first.term) + ")"});
  }

  size_t seen_ = 0;
  size_t restored_ = 0;
  std::map<std::pair<size_t, size_t>, uint64_t> last_;  // by node and start
  std::map<uint64_t, Applied> entries_;                 // by index
  std::map<uint64_t, uint64_t> began_;                  // the event of the first of each
};

}  // namespace

std::unique_ptr<Checker> MakeAppliedChecker() { return std::make_unique<AppliedChecker>(); }

}  // namespace atrest::cluster
