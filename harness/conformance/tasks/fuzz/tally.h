// What the cases of a campaign have shown: counts, failures by fingerprint, coverage. Plain data of
// fixed size, so that a process of a campaign (campaign_jobs.h) can hand over that of each case.
// Errors: none; more kinds of failures than there is room for are counted as dropped.
// Threads: none shared.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "harness/conformance/cases/random/coverage.h"
#include "harness/conformance/decide/shrink/fingerprint.h"

namespace atrest::campaign {

// A text of at most SIZE bytes; what is longer is cut.
template <size_t SIZE>
class FixedText {
 public:
  void operator=(std::string_view text) {
    size_ = text.size() < SIZE ? text.size() : SIZE;
    for (size_t i = 0; i < size_; ++i) bytes_[i] = text[i];
  }
  bool operator==(std::string_view text) const {
    return std::string_view(bytes_.data(), size_) == text.substr(0, SIZE);
  }
  std::string str() const { return std::string(bytes_.data(), size_); }

 private:
  std::array<char, SIZE> bytes_;
  size_t size_ = 0;
};

// One kind of failure: a fingerprint, how often it came, and the first case that showed it.
struct Failure {
  verdict::Suite suite = verdict::Suite::kConformance;
  FixedText<96> kind;
  verdict::Oracle oracle = verdict::Oracle::kNone;
  FixedText<48> requirement;
  FixedText<96> about;
  FixedText<400> message;
  FixedText<24> defect;  // The id of the known defect; empty if the failure is new.
  uint64_t count = 0;
  uint64_t adding_up = 0;  // The cases in which policy::AddsUp holds of it.
  uint64_t seed = 0;    // of the first case
  size_t property = 0;  // of that case, an index of generate::Properties()
  size_t step = 0;      // of that case, an index
  verdict::Rule rule = verdict::Rule::kNew;
  verdict::Recurrence recurrence;  // In that case.
  size_t attempts = 1;             // That a command needs to repeat it.

  // One occurrence, of which the caller sets the other members.
  static Failure Of(const shrink::Fingerprint& fingerprint, verdict::Rule rule,
                    const std::string& message, uint64_t seed);

  bool disputed() const { return rule == verdict::Rule::kDisputed; }
  bool fails_run() const;
  // Whether the attempts at its case have shown that it does not count.
  bool is_cleared() const {
    return rule == verdict::Rule::kBaseline || rule == verdict::Rule::kFlaky;
  }
  // A regression is new even if it fits the signature of a defect.
  bool is_new() const { return defect == "" || rule == verdict::Rule::kRegression; }
  // Whether it is of FINGERPRINT, as far as there is room for that.
  bool Is(const shrink::Fingerprint& of) const {
    return suite == of.suite && kind == of.kind && oracle == of.oracle &&
           requirement == of.requirement && about == of.about;
  }
  shrink::Fingerprint fingerprint() const {
    return {suite, kind.str(), oracle, requirement.str(), about.str()};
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

  size_t failure_count() const { return failure_count_; }
  const Failure& failure(size_t index) const { return failures_[index]; }
  // The number of cases that have met each known defect, by its id.
  std::map<std::string, uint64_t> defects() const;
  std::map<std::string, uint64_t> unchecked() const;

  // Failures of which none of the fields below speaks.
  uint64_t dropped = 0;
  uint64_t cases = 0;
  uint64_t steps = 0;
  uint64_t undecided = 0;
  FixedText<200> undecided_why;  // of the first one, with its seed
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

 private:
  template <size_t SIZE>
  struct Count {
    FixedText<SIZE> text;
    uint64_t cases = 0;
  };

  std::array<Count<24>, kFailuresMax> defects_{};  // Those in use come first.
  std::array<Count<240>, 24> unchecked_{};
  size_t failure_count_ = 0;
  size_t other_count_ = 0;                            // Of the failures.
  std::array<Failure, 2 * kFailuresMax> failures_{};  // last: only those that are there are packed
};

}  // namespace atrest::campaign
