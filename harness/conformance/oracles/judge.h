// Judges one scenario while it is done: takes what each step showed, on a server or on each node of
// a cluster, to the expectations and oracles, and says when it is over and what it comes to.
// Does nothing to the target; it looks at the target's files.
// Ownership: the scenario and the target are borrowed.
// Errors: the target's are in the verdict; a Status is the harness's own.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/found.h"
#include "harness/conformance/oracles/jetstream/state_findings.h"
#include "harness/conformance/oracles/oracles.h"
#include "harness/conformance/oracles/publish_tally.h"
#include "harness/conformance/oracles/stan/delivered_ciphertext.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/history_facts.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::judge {

struct Options {
  enum class Oracles {
    kNone,     // steps are done, and only the target's own end is judged
    kOfSuite,  // those that speak in the scenario's suite; the first finding ends it
    kAll,      // all, whatever the suite; findings are gathered and end nothing
  };
  Oracles oracles = Oracles::kOfSuite;
  bool disk = true;   // the disk oracle looks behind every step
  bool trace = true;  // the verdict has a line a step, and the log
  // The scenario asks a user's question, as in `replay`. An answer that it lists then outranks the
  // models, and a missing message counts even where the documentation allows that.
  bool is_users_file = false;
  // The target is the reference with a planted fault, so each departure from its files is named.
  bool has_planted_fault = false;
};

struct Judged {
  verdict::Verdict verdict;
  // With Oracles::kAll those that Judge::Gather keeps; else the one that the verdict is about, if
  // there is one.
  std::vector<Found> findings;
  size_t last = 0;  // the step that the scenario ended with, an index
  PublishTally publishes = {};
  std::set<size_t> lasting_losses = {};  // The steps whose losses no disturbance explains.
};

inline constexpr char kEndedAtLoss[] =
    "A history ended early, because its next step needed what a defect had destroyed.";

// No expectation of SCENARIO says what is right: oracles alone do.
inline bool JudgesItself(const scenario::Scenario& scenario) {
  return scenario.expectations.empty();
}

class Judge {
 public:
  Judge(const scenario::Scenario& scenario, driver::Driver& target, const Options& options,
        OnReference on_reference);

  // The target begins with a golden store that holds this.
  void Adopt(const scenario::KnownStore& store) { oracles_.Adopt(store); }
  // What an inspection has to search for, whatever it was asked.
  std::vector<std::string> Canaries() const { return oracles_.Canaries(); }

  // Before each step: false if nothing runs that could do it.
  bool CanDo(size_t index, const scenario::Step& step);
  // After each: SEEN is of every node that it was done to, or of the target as a whole. Whether the
  // scenario is over.
  Result<bool> Observe(const scenario::Step& step, const std::vector<verdict::Observation>& seen);
  // What kept the target from any step.
  void ObserveTrouble(const verdict::Observation& trouble);
  // Something else ends the scenario, WHY the harness's own failure in this step. Always true.
  bool End(verdict::Kind kind, const std::string& message, const std::string& evidence = "");
  bool BreakOff(const std::string& why);
  // The target lacks the capability NEED. WHY is empty unless the user's set-up withholds it.
  bool EndForLackOf(const std::string& need, const std::string& why);

  // Lets a loss in a store with its own format cite the requirement of loss_requirement.h.
  void CiteLoss(oracle::Finding& finding) const;
  void NoteUnchecked(const std::string& sentence);  // Reports a check that could not be made.

  // The steps that show what remains after a failure; none if there is nothing to survey.
  std::vector<scenario::Step> PlanSurvey();
  // The steps that check the state of a single JetStream server, if it has recovered and passed.
  std::vector<scenario::Step> PlanFinalCheck();
  // The reads with which the history ends before step `next`, which needs something that is lost.
  std::vector<scenario::Step> PlanEarlyEnd(size_t next);
  // The losses that the models have seen since the last call.
  std::vector<verdict::Finding> TakeLosses();
  // Judges a step of any plan. Those of a survey do not affect the kind of the verdict.
  // Returns false if no more can follow.
  bool ObserveSurvey(const scenario::Step& step, const verdict::Observation& seen);
  // Reports that the survey could not be completed, which leaves the extent of a loss unknown.
  void BreakOffSurvey(const std::string& why, verdict::Kind kind = verdict::Kind::kUndecided);
  // Of the steps so far.
  verdict::History History() const { return scenario::FactsOf(scenario_, results_); }

  // After the last step.
  Judged Conclude();

 private:
  bool NeverCameToItsKill(const scenario::Action& action);
  void Note(const scenario::Step& step, const std::vector<verdict::Observation>& seen);
  void NoteLine(std::string line);
  void NoteChange(const scenario::Action& action, const std::string& node);
  void NoteCiphertexts(const verdict::Observation& seen);
  void NameCiphertexts(verdict::Finding& finding) const;
  void NoteRefusedNodes(const scenario::Step& step, const std::vector<verdict::Observation>& seen);
  void NoteResult(const std::vector<verdict::Observation>& seen);
  void NoteLoss(const verdict::Finding& finding);
  void AttachCircumstances();
  void NoteLog(const verdict::Observation& seen);
  void NoteReports(const scenario::Action& action, const std::vector<verdict::Observation>& seen);
  bool Weigh(std::vector<Found> all, bool is_ending);
  bool Counts(const Found& found) const;
  void Gather(Found found);
  void NoteFurther(const Found& found);
  bool EndsByExpectation(const scenario::Step& step, const verdict::Observation& seen);
  bool PassesOver(const verdict::Observation& seen);
  bool EndsWithARefusal(const scenario::Step& step, const verdict::Observation& seen,
                        bool is_expected);
  bool EndUnseen(const std::string& refusal);
  bool IsAwaitedFrom(size_t index) const;
  bool HasTestedNothing() const;
  void NoteFinalCheck(const scenario::Step& step, const verdict::Observation& seen,
                      std::vector<verdict::Finding> findings);
  void ConcludeState();
  void ConcludeStateAfterEnd();
  void NoteWhatWasNotJudged();
  void ConcludeWhatPassed();
  bool ToleratesDifferences() const;
  bool LacksServerFor(const scenario::Step& step) const;
  std::vector<verdict::Finding> CheckExpectation(const scenario::Expectation& expectation,
                                                 const scenario::Action& action,
                                                 const verdict::Observation& seen, bool may_lose);
  bool AsksForOwnAnswer(scenario::Expectation expectation, const scenario::Action& action,
                        const verdict::Observation& seen) const;
  bool EndsByDifference(const scenario::Step& step, const verdict::Observation& seen,
                        verdict::Finding finding);
  void ConcludeDifference();
  void ConcludeHarm();
  bool IsOtherBuild() const;
  // Whether the finding is dealt with, because it shows only that the files have another layout.
  bool SetsAside(Found& found);
  bool SetsAsideLayout(Found& found);
  void ConcludeLayout();
  void NoteUnparsedRecords(const std::string& place, bool are_intact = false);
  void NoteOtherLayout(verdict::Finding finding);
  bool EndsByOtherLayout(const scenario::Step& step, const verdict::Observation& seen);
  void ConcludeUnparsedRecords();
  bool Fail(Found found);
  bool FailByRefusal(const scenario::Step& step, const verdict::Observation& seen);
  bool EndsByOutcome(const verdict::Observation& seen);
  void Blame(const oracle::Finding& finding);

  const scenario::Scenario& scenario_;
  driver::Driver& target_;
  const Options& options_;
  Oracles oracles_;
  size_t now_ = 0;    // the step that is done, an index
  size_t noted_ = 0;  // steps that the trace tells of
  std::vector<Found> found_;
  std::optional<Found> on_disk_;   // the first of the disk oracle or the state that counts
  std::optional<Found> disputed_;  // the first that counts and that the reference shows, too
  bool must_start_ = false;        // by the model, in the step that is judged
  bool awaits_kill_ = false;       // by an interrupt of this run
  bool missed_kill_ = false;       // in some run
  bool reported_ = false;          // a warning or worse, since the last start or tampering
  bool was_refused_ = false;       // the last start, where oracles alone judge
  bool is_damaged_ = false;        // the scenario has tampered with the files
  std::string refusal_;
  std::optional<Found> difference_;  // The first harmless one, after which the scenario goes on.
  bool has_diverged_ = false;        // See stan/harmful_part.h.
  std::optional<verdict::Finding> unparsed_records_;
  std::map<size_t, std::vector<DeliveredCiphertext>> ciphertexts_;  // By the index of the step.
  std::map<std::string, scenario::Settings> last_settings_;         // By node.
  bool has_refused_node_ = false;
  std::set<std::string> refused_nodes_;  // whose last start was refused, as `may_refuse` allows
  PublishTally publishes_;
  StateFindings state_findings_;
  std::vector<verdict::Finding> losses_;
  bool is_checking_finally_ = false;
  std::vector<std::string> final_trace_;  // Reports show it only with a finding.
  std::vector<scenario::StepResult> results_;  // By the index of the step.
  std::vector<scenario::Step> surveyed_;       // The steps that have followed the scenario.
  bool is_unseen_ = false;  // steps behind a start that was refused for its settings alone
  verdict::Verdict verdict_;
};

}  // namespace atrest::judge
