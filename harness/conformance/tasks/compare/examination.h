// Makes the executions that the engine asks for to settle one suspect (decide/engine/sightings.h).
// This is the same for an ordinary case, for a part of a round, and for a case that has been
// shrunk.
// Ownership: the pair is borrowed. Its tasks refer to it, so it must outlive those that are taken.
// Threads: one. Several of its tasks may be under way at once.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/decide/engine/sightings.h"
#include "harness/conformance/tasks/compare/comparison.h"
#include "harness/conformance/tasks/compare/tasks.h"

namespace atrest::compare {

policy::Gravity GravityOf(const Divergence& suspect, bool has_baseline);

class Examination {
 public:
  // The round from which a suspect was taken, as PrintCase writes it. It may be null.
  using Round = std::shared_ptr<const std::string>;

  // With `needs_others`, the suspect has recurred in its round, but not alone.
  Examination(Divergence suspect, Round round, bool needs_others, const Pair& pair,
              policy::Kinship kinship);

  // There is none if it must wait for those that are under way, or if it is over.
  std::optional<Task> Next();
  bool is_busy() const { return pending_.own + pending_.baseline + running_other_ > 0; }
  bool IsOver() const;
  // The harm that its attempts have met in passing since the last call.
  std::vector<Divergence> TakeFurther() { return std::exchange(further_, {}); }
  // Before it is over, this is undecided.
  Divergence Outcome() const;

 private:
  struct Trial;
  enum class Need { kNothing, kTrace, kBlame, kAttempt, kBaselineAttempt };

  bool NeedsBlame() const;
  Need NextNeed() const;
  bool HasBaseline() const;
  bool MayNeedOthers() const;
  verdict::Rule Decided() const;
  size_t WrongSide() const;
  Symptom SymptomOfCase() const;
  Case Loaded(const std::string& text) const;

  Task Trace();
  Task Blame();
  Task Attempt();
  Task BaselineAttempt();
  void TakeAttempt(const Trial& trial);

  Divergence suspect_;
  Round round_;  // It is null once the suspect may no longer be given other histories.
  const Pair& pair_;
  const policy::Gravity gravity_;
  policy::Sides sides_;
  Difference sought_;
  engine::Sightings sightings_{gravity_};
  std::vector<Divergence> further_;
  bool must_trace_;
  bool has_recurred_ = false;
  bool is_blamed_ = false;
  size_t in_vain_ = 0;  // Executions that have shown nothing either way.
  std::string doubt_;   // Why the last of those did.
  size_t begun_ = 0;
  engine::Pending pending_;
  size_t running_other_ = 0;
};

}  // namespace atrest::compare
