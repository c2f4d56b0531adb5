// The judgement on one scenario and on a run: the data all reports are made from.
// A verdict names the oracle that spoke and the requirement it spoke for. Only kFail blames the
// target; JSON calls it "differs" in the suite compatibility, and "finding" in hardening.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/scenario/verdict/finding.h"
#include "harness/scenario/verdict/shown_record.h"

namespace atrest::verdict {

enum class Kind {
  kPass,
  kRejectedAsExpected,  // the target refused input it had to refuse: as good as kPass
  kFail,
  kSkipped,       // with the reason: the target lacks something the scenario needs
  kTimeout,       // nothing was decided in time
  kCrashed,       // the target ended by itself
  kDisputed,      // documentation and reference disagree on what is right
  kUndecided,     // seen too little to say
  kHarnessError,  // the harness failed; says nothing of the target
};

// Why a scenario was skipped or is undecided, where the policy must know it.
enum class Obstacle {
  kOther,
  kMissingFeature,  // The target lacks a capability.
  kUnimplemented,   // It cannot perform one of the steps.
  kSetup,           // It is not the server's doing: tracing is forbidden, or a hook cannot run.
  kUnjudged,        // It has passed, but the model promises nothing about one of its last reads.
  kOwnFault,        // The process of atrest that ran it has died.
  kUnreached,       // It has run without a failure, but a step has not had its stated effect.
};

struct CrashTimeline;  // See crash.h.
struct Enumeration;    // See enumeration.h.
struct History;        // See circumstances.h.

struct Unobserved {
  std::string why;
  Kind kind = Kind::kUndecided;  // Or kTimeout, if a more patient attempt may help.
  bool is_of_survey = false;     // It matters only where a known defect has to be bounded.
};

struct Verdict {
  std::string scenario;  // its id
  std::string title;
  Suite suite = Suite::kConformance;
  Level level = Level::kMust;
  std::vector<std::string> requirements;
  Kind kind = Kind::kPass;
  // Why the verdict has its kind. For kFail and kDisputed it is a violation. For other kinds it has
  // only a message, and what the policy adds.
  Finding primary = {};
  std::vector<Finding> findings = {};  // The additional ones, each distinct.
  Obstacle obstacle = Obstacle::kOther;
  std::string feature = {};          // The capability that is missing, if it has a name.
  std::string dispute;               // the entry of the dispute register, for kDisputed
  std::vector<std::string> trace;    // a line a step: what was done and seen
  std::vector<std::string> log;      // what the target logged, oldest first
  std::vector<ShownRecord> records;  // of the store, that a failure is about
  std::string replay;                // the command that runs it again
  bool self =
      false;  // the reference judged with its own expectations: shows consistency, not conformance
  double seconds = 0;
  std::vector<std::string> unchecked = {};  // a sentence for each check that could not be made
  bool has_recording_gaps = false;          // Some of the target's writes were not recorded.
  bool is_for_other_server = false;         // NATS Streaming on JetStream, or the reverse
  bool needs_older_server = false;          // the result also depends on --older-server
  std::string attempts = {};  // A sentence on its attempts, if the scenario was repeated alone.
  std::shared_ptr<const CrashTimeline> timeline = {};  // Only crash tests set it.
  std::shared_ptr<const Enumeration> enumeration = {};  // Only short histories set it.
  // The policy recognises known defects by these two, in the process that has made the verdict.
  std::shared_ptr<const History> history = {};  // Null if nothing was found.
  std::vector<Finding> survey = {};  // All harm that was seen, whether or not it is reported.
  // What could not be observed after a failure, which a list therefore cannot accept.
  std::optional<Unobserved> unobserved = {};
  bool has_log = false;  // The store has logged something, so there was a log to search.
  bool has_refused_conversion = false;  // It would not open its plaintext files with a key.
  bool is_imitation = false;            // A pass shows only that the target behaves like 0.25.6.
  // For each line of the trace, the number of its step, counted from 1. A remark has 0.
  std::vector<size_t> trace_steps = {};
  std::set<size_t> changes = {};  // The steps that change the settings or the files, or kill.
  std::set<std::string> sightings = {};  // Evidence that a pass alone does not give.
  std::vector<Finding> fixes = {};       // The baseline steadily has them, and the target does not.
};

// The sightings that rows need for a format that atrest cannot parse.
inline constexpr char kCipherSighting[] = "cipher";      // A switch has changed the cipher in use.
inline constexpr char kSnapshotSighting[] = "snapshot";  // A node has caught up from a snapshot.

// A result that does not match the list of known defects.
struct Departure {
  std::string scenario;
  std::string text;  // It begins with the scenario.

  bool operator==(const Departure&) const = default;
};

// A failure that is on record for the target, whether or not a run has its scenario.
struct ListedFailure {
  std::string scenarios;    // An id, a folder or a pattern.
  std::string requirement;  // It is empty for the failure of the scenario itself.
  std::string defect;       // Its id in the register, if it has one.
  bool is_certain = false;  // It shows in every run of the scenario.

  auto operator<=>(const ListedFailure&) const = default;
};

// Which of the needs that the rows declare apply to a run (conformance/cases/suite/evidence.h).
enum class Evidence { kAnyScenario, kOwnFormat, kStreaming, kJetstream };

struct RunSummary {
  std::string target;
  std::string target_version;
  std::string harness_version;
  std::map<std::string, std::string> configuration;  // redacted: names of keys, never keys
  std::string started_at;                            // RFC 3339, UTC
  double seconds = 0;
  bool strict = false;         // Harmless differences count too.
  std::string trouble;         // what kept the target from being ready at all; "" for nothing
  std::string calibration;     // how fast the target answered, and how long it is waited for
  std::string known_failures;  // the list that is in force; "" for none
  std::vector<Departure> departures;  // from that list; each fails the run
  // What the requirements that the scenarios cite say, by id; for reports that people read.
  std::map<std::string, std::string> claims;
  size_t planned = 0;             // how many scenarios were to be run
  int interrupted = 0;            // the signal that ended the run early; VERDICTS has what was done
  std::vector<Verdict> verdicts;  // in the order run
  // Sentences that every report shows, such as what the run could not check. They fail nothing.
  std::vector<std::string> notices = {};
  std::string own_name = {};  // What the target calls itself.
  // It asks whether the target has a bug, so a test that cannot run leaves the answer open.
  bool is_question = false;
  bool has_own_format = false;  // The target may differ from NATS Streaming.
  Evidence evidence = Evidence::kAnyScenario;
  std::set<std::string> left_out = {};  // Scenarios that do not apply, and so have no verdict.
  // What atrest could not do once the scenarios had run, such as to write a list.
  std::string late_error = {};
  std::vector<ListedFailure> listed = {};
};

// Whether a verdict is one that a list of known failures can hold.
bool IsFailure(const Verdict& verdict);

// Puts a line that belongs to no step before the trace.
void PrependRemark(const std::string& remark, Verdict& verdict);

// Leaves a pass undecided. For a failure, the policy does so once it has accepted that.
void NoteUnobserved(const std::string& why, Verdict& verdict);

// Lower-case names as they stand in files and reports: "conformance", "MUST",
// "rejected-as-expected".
const char* NameOf(Suite suite);
const char* NameOf(Level level);
const char* NameOf(Kind kind);
// As NameOf, but a kFail by suite: "fail", "differs", "finding".
const char* ShownKind(Kind kind, Suite suite);
const char* ShownKind(const Verdict& verdict);

// The same texts, read; false if TEXT is none of them.
bool Parse(const std::string& text, Suite& suite);
bool Parse(const std::string& text, Level& level);

}  // namespace atrest::verdict
