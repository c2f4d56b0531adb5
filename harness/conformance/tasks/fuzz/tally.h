// What the cases of a campaign have shown: counts, failures by fingerprint, coverage. It can be
// packed, so that a process of a campaign (campaign_jobs.h) can hand over that of each case.
// Errors: none; more kinds of failures than there is room for are counted as dropped.
// Threads: none shared.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/conformance/cases/random/coverage.h"
#include "harness/conformance/decide/shrink/fingerprint.h"
#include "harness/conformance/tasks/fuzz/compared.h"

namespace atrest::campaign {

// What a failure has besides if its oracle is a second server (tasks/compare).
struct DifferenceOfServers {
  std::string cause = {};  // It identifies the failure in place of the fingerprint.
  std::string fault = {};  // The kind of what the model holds against one server, if anything.
  bool is_harm = false;
  bool is_of_round = false;
  std::string label = {};    // It names the difference in a list.
  std::string suspect = {};  // Its case, packed. No seed gives that again.
  size_t number = 1;         // Among the files of its seed.
};

// One kind of failure: a fingerprint, how often it came, and the first case that showed it.
struct Failure {
  verdict::Suite suite = verdict::Suite::kConformance;
  std::string kind;
  verdict::Oracle oracle = verdict::Oracle::kNone;
  std::string requirement;
  std::string about;
  std::string message;
  std::string defect;  // The id of the known defect; empty if the failure is new.
  uint64_t count = 0;
  uint64_t adding_up = 0;  // The cases in which policy::AddsUp holds of it.
  uint64_t seed = 0;    // of the first case
  size_t property = 0;  // of that case, an index of generate::Properties()
  size_t step = 0;      // of that case, an index
  verdict::Rule rule = verdict::Rule::kNew;
  verdict::Recurrence recurrence;  // In that case.
  size_t attempts = 1;             // That a command needs to repeat it.
  DifferenceOfServers difference;

  // One occurrence, of which the caller sets the other members.
  static Failure Of(const shrink::Fingerprint& fingerprint, verdict::Rule rule,
                    const std::string& message, uint64_t seed);

  bool disputed() const { return rule == verdict::Rule::kDisputed; }
  bool fails_run() const;
  bool blames_target() const { return fails_run() && rule != verdict::Rule::kUnanswered; }
  bool is_difference() const { return !difference.cause.empty(); }
  // Whether the attempts at its case have shown that it does not count.
  bool is_cleared() const {
    return rule == verdict::Rule::kBaseline || rule == verdict::Rule::kFlaky;
  }
  // A regression is new even if it fits the signature of a defect.
  bool is_new() const { return defect == "" || rule == verdict::Rule::kRegression; }
  // Whether it has this fingerprint, as far as it keeps that.
  bool Is(const shrink::Fingerprint& of) const {
    return fingerprint() == Of(of, rule, "", seed).fingerprint();
  }
  shrink::Fingerprint fingerprint() const {
    return {suite, kind, oracle, requirement, about};
  }
};

class Tally {
 public:
  // So many kinds of failures that fail the run are kept, and so many others besides.
  static constexpr size_t kFailuresMax = 128;
  static constexpr size_t kPropertiesMax = 128;

  // Of the failures with one fingerprint, rule and defect, that of the lowest seed is kept.
  void Note(const Failure& failure);
  // Has each flaky failure decided again, in the light of all cases.
  void AddUpFlaky();
  // So many more cases have met a known defect.
  void CountDefect(const std::string& id, uint64_t more);
  // So many more cases could not make the check that the sentence describes.
  void CountUnchecked(const std::string& sentence, uint64_t more);
  // What another job found. The lowest seed of a fingerprint is kept.
  void Add(const Tally& other);

  // For another process of this program, which adds it to its own.
  std::string Packed() const;
  void AddPacked(const std::string& packed);

  size_t failure_count() const { return failures_.size(); }
  const Failure& failure(size_t index) const { return failures_[index]; }
  // The number of cases that have met each known defect, by its id.
  std::map<std::string, uint64_t> defects() const { return defects_; }
  std::map<std::string, uint64_t> unchecked() const { return unchecked_; }

  // Failures of which none of the fields below speaks.
  uint64_t dropped = 0;
  uint64_t cases = 0;
  uint64_t steps = 0;
  uint64_t undecided = 0;
  std::string undecided_why;  // of the first one, with its seed
  uint64_t undecided_seed = 0;
  uint64_t skipped = 0;
  uint64_t cut_short = 0;  // Cases that ended at a step which could not apply.
  uint64_t harness_errors = 0;
  struct OfProperty {
    uint64_t cases = 0;
    uint64_t broken = 0;  // Whether or not that fails the run.
    uint64_t failed = 0;  // With a violation that fails the run.
    uint64_t unanswered = 0;
  };
  std::array<OfProperty, kPropertiesMax> properties{};
  generate::Coverage coverage;
  Compared compared;

 private:
  std::map<std::string, uint64_t> defects_;
  std::map<std::string, uint64_t> unchecked_;
  std::vector<Failure> failures_;
};

}  // namespace atrest::campaign
