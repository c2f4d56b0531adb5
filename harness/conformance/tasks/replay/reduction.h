// What `minimise` must preserve of a user's scenario file. A candidate is judged as by `replay`. It
// must show every harm of the file, and must still be right about a correct server.
// docs/reference/runs.md gives the rules.
// Ownership: the arguments are borrowed.
// Errors: those of the target and of the harness are in the verdicts.
// Threads: one.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/lists.h"
#include "harness/conformance/decide/shrink/fingerprint.h"
#include "harness/conformance/tasks/run/run.h"
#include "harness/scenario/scenario.h"

namespace atrest::answer {

// One failure of a file, without what a reduction changes, such as names and sequences.
struct Symptom {
  shrink::Fingerprint fingerprint;
  verdict::Harm harm = verdict::Harm::kNone;
  verdict::Effect effect = verdict::Effect::kNone;
  std::string defect;
  bool is_panic = false;

  // These say where it has shown, and are not compared.
  size_t step = 0;
  std::vector<uint64_t> missing = {};
  bool is_primary = false;

  bool IsLike(const Symptom& other) const;
  bool is_harm() const { return harm != verdict::Harm::kNone || is_panic; }
  bool is_listed() const;  // The file's own expectation has found it.
};

struct Showing {
  verdict::Verdict verdict;
  std::vector<Symptom> symptoms;  // The primary failure comes first.
  size_t last_step = 0;           // The index of the last one that was performed.
};

// Runs a scenario on a fresh server.
using Show = std::function<Showing(const scenario::Scenario&)>;
// No step begins once `is_over` holds. It may be empty.
Show ShowOn(runner::RunOptions options, const policy::Lists& lists, const suite::Suite& suite,
            env::FileSystem& files, std::function<bool()> is_over = {});

// A server that is taken to be correct if it passes the file.
struct Witness {
  Show show;
  bool is_given = false;  // The user has named it, so it must pass every candidate.
};

class Reduction {
 public:
  // REQUIRES: `seen` is a showing of `file` on `target`, and has a symptom.
  Reduction(scenario::Scenario file, const Showing& seen, Show target, Witness witness);

  // The scenario to begin with: the file without the expectations that the model makes needless.
  const scenario::Scenario& start() const { return start_; }
  // The gravest comes first.
  const std::vector<Symptom>& sought() const { return sought_; }
  // Whether nothing can confirm the file's expectations for another history than its own.
  bool is_fixed() const { return needs_witness_ && !witness_.show; }

  // The model cites the requirement of the latest change, so a failure that needs no key, or no
  // cipher switch, has another fingerprint without it. Returns a reduction that begins there.
  Reduction WithoutNeedlessChange() const;

  // A shrink::Run: the step after which the candidate can be cut off, if it is acceptable.
  std::optional<size_t> StepOfFailure(const scenario::Scenario& candidate) const;

 private:
  void Plan(scenario::Scenario file, const Showing& seen);
  bool IsContradicted(const Symptom& symptom) const;
  void DropNeedlessExpectations();
  void TryWithModel();
  bool Accepts(const scenario::Scenario& candidate, const Showing& shown) const;

  const Show target_;
  Witness witness_;
  scenario::Scenario start_;
  std::vector<Symptom> original_;
  std::vector<Symptom> sought_;
  bool needs_witness_ = false;
};

}  // namespace atrest::answer
