// The decided differences of a comparison. It keeps one of each kind and rule, saves their cases,
// and has them shrunk.
// Ownership: the plan and the pair are borrowed.
// Errors: a Status if a case cannot be saved.
// Threads: one.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/tasks/compare/examination.h"

namespace atrest::compare {

// Suspects with the same key are taken for one difference. Each result of a case has its own.
std::string KeyOf(const Divergence& suspect);

class Findings {
 public:
  Findings(const Plan& plan, const Pair& pair) : plan_(plan), pair_(pair) {}

  // Returns it if it is the first of its key and rule, and otherwise null.
  Result<const Divergence*> Add(Divergence divergence);
  // The failure of which the suspect is another example, or null.
  Divergence* FailureLike(const Divergence& suspect);
  size_t CountFailures() const;

  // Both searching and confirming must end within `limit_ms`, unless that is 0.
  void BeginShrinking(int64_t limit_ms, policy::Kinship kinship);
  std::optional<Task> NextShrinkingTask();
  size_t shrunk() const { return shrunk_; }
  size_t to_shrink() const { return reductions_.size(); }

  // Saves what has been shrunk, and returns the shortest example of each kind and rule.
  Result<std::vector<Divergence>> Conclude();

 private:
  struct Reduction {
    Divergence* divergence;
    bool is_begun = false;
    std::vector<Divergence> cases = {};  // Those that are still to be examined.
    std::optional<Examination> examination = {};
  };

  Task Search(Reduction& reduction);
  void Advance(Reduction& reduction);
  Status Save(Divergence& divergence);

  const Plan& plan_;
  const Pair& pair_;
  std::list<Divergence> all_;
  std::map<std::string, int> saved_;
  std::list<Reduction> reductions_;
  policy::Kinship kinship_;
  int64_t search_ms_ = 0;
  size_t shrunk_ = 0;
};

}  // namespace atrest::compare
