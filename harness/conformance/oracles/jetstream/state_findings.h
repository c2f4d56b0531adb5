// Holds the findings of some checks of the models (verdict::IsHeldToEnd) until a scenario ends.
// Wrong counters are often the first sign of a loss, which a later read describes better and under
// the message that lists of known defects have. So each stream keeps only its best evidence.
// Threads: none shared.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/found.h"

namespace atrest::judge {

class StateFindings {
 public:
  static bool Takes(const verdict::Finding& finding) {
    return finding.oracle == verdict::Oracle::kModel && IsHeldToEnd(finding.check);
  }

  void Add(Found found);
  // Must be told of the findings that it does not take.
  void NoteOther(const verdict::Finding& finding);
  // The same for an objection to an answer that the scenario has listed as right.
  void NoteListed(const verdict::Finding& finding);
  // Returns the findings that are no consequences of others, in the order of their checks.
  std::vector<Found> Take();
  // Whether Take has left out a finding about the stream only because of one about the layout.
  bool ConfirmsLayoutOf(const std::string& stream) const { return confirmed_.contains(stream); }
  // Describes a state that could not be read although its stream is unharmed; empty if none.
  std::string WhyUnread() const;

 private:
  std::vector<Found> held_;
  std::vector<verdict::Finding> unread_;
  std::vector<verdict::Impact> harm_;  // Of the other findings, and of those that were taken.
  std::vector<verdict::Impact> certain_harm_;  // The same without the findings about the layout.
  std::set<std::string> confirmed_;
};

}  // namespace atrest::judge
