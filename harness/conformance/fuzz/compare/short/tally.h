// Gathers the histories of one trial into one verdict, in which each kind of harm appears once.
// Threads: one.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/fuzz/compare/short/assessment.h"
#include "reference/env/env.h"

namespace atrest::compare {

// The histories with one kind of deviation.
struct DeviationGroup {
  ShortHistory shortest;
  Deviation deviation;  // These two are of the shortest history.
  HistoryAssessment example = {};
  size_t count = 0;
  bool is_undisturbed = false;  // It was seen at least once while nothing disturbed the server.

  bool is_new_harm() const { return deviation.harm && deviation.harm->known.empty(); }
};

struct TrialTally {
  void Add(const ShortHistory& history, const HistoryAssessment& assessment, bool is_disturbed);
  // No further history is tried.
  void End(verdict::Kind kind, const std::string& why);

  size_t histories = 0;
  size_t tried = 0;
  bool has_read_back = false;  // Two stores that keep nothing would agree in every history.
  std::vector<DeviationGroup> groups = {};
  std::vector<verdict::Finding> all_harm = {};  // For the comparison with a baseline.
  std::optional<verdict::Verdict> ending = {};  // Why the trial has ended early.
  std::string why_untried = {};                 // Of the first history that was not tried.
  std::string why_unsupported = {};             // Of the first that the target cannot perform.
};

struct TallyReport {
  size_t depth;
  std::string keep;                       // The directory of the saved run; empty for none.
  std::string command;                    // It repeats the trial.
  std::string target_arguments;           // As a shell takes them, each after a space.
  std::map<std::string, double> seconds;  // By phase.
};

// Saves the shortest history of each kind of harm.
verdict::Verdict VerdictOfTally(const Trial& trial, const TrialTally& tally,
                                const Vocabulary& words, const TallyReport& report,
                                env::FileSystem& files);

}  // namespace atrest::compare
