// What an oracle has against a target. The same type goes from the oracle to every report, so that
// no code has to take a message apart.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/scenario/verdict/check.h"
#include "harness/scenario/verdict/impact.h"
#include "harness/scenario/verdict/rule.h"

namespace atrest::verdict {

enum class Suite { kConformance, kCompatibility, kHardening };
enum class Level { kMust, kShould, kMay, kInfo };

enum class Oracle {
  kNone,         // The target has crashed or given no answer, or the scenario was skipped.
  kExpectation,  // The scenario's own expectations.
  kTampering,    // Its expectation that damage is detected.
  kModel,
  kIdeal,  // The hardening model.
  kDisk,
  kReference,  // The comparison with the reference server.
  kReplicas,
  kMeasured,  // The comparison with recordings of the real server.
  kCrash,
  kExperiment,  // A check that starts further targets (oracles/run/opaque/experiment.h).
  kControl,     // The comparison with a store that has not met the change of encryption.
  kUnchecked,   // It is no failure: the message says which check could not be made.
};

// What a violation costs.
enum class Harm { kNone, kLoss, kExposure };

// What a finding on disk rests on, if that is only that atrest cannot parse something.
// Records are what holds the payloads. Of kCiphertexts, all is intact, but no known key opens them.
enum class Unparsed { kNothing, kRecords, kFile, kCiphertexts };

struct CrashExample;  // See crash.h.
struct FailedCase;    // See failed_case.h.

struct Finding {
  // The oracle sets the members of this group.
  Oracle oracle = Oracle::kNone;
  Check check = Check::kNone;    // The judge accepts no finding of an oracle without one.
  std::string requirement = {};  // An oracle leaves it empty to mean the scenario's first.
  Level level = Level::kMust;
  // The whole finding in one line. It is for people, and no decision may read it (identity.h).
  std::string message = {};
  // The same in parts. Each may be empty, and without `seen`, reports show the message.
  std::string place = {};
  std::string expected = {};
  std::string seen = {};
  // Names the way in which the check has failed. It is an identifier, which users' lists may hold.
  std::string symptom = {};
  // What the server has said or stored: its error, its exit status, a warning or a wrong value.
  std::string evidence = {};
  // The label of the step that was expected to go otherwise, or the damage that led to the finding.
  std::string trigger = {};
  uint64_t count = 0;  // How many messages are concerned, if no impact has their sequences.
  // It overrides the requirement's. Read it with HarmOf, which also looks at the effects.
  std::optional<Harm> harm = {};
  // If it is set, reports show all findings with this cause as one, whatever they violate.
  std::string cause = {};
  // The bytes that show it: a place in a file of the store, or a message as "CHANNEL:SEQUENCE".
  std::string file = {};
  std::optional<uint64_t> offset = {};
  std::string record = {};
  std::shared_ptr<const CrashExample> crash = {};      // Only crash tests set it.
  std::shared_ptr<const FailedCase> failed_case = {};  // Only short histories set it.
  // All the harm that the oracle has seen at once. The message is about the first.
  std::vector<Impact> impacts = {};
  size_t step = 0;  // The index of the step that showed it.
  Unparsed unparsed = Unparsed::kNothing;

  // This says where an additional finding counts. A primary one counts as its scenario does.
  Suite suite = Suite::kHardening;
  bool is_disputed = false;  // In a generated case, the reference shows it too.
  bool is_harmless = false;  // The server only differs from 0.25.6 (oracles/stan/harmful_part.h).
  // JetStream's files differ from those of nats-server, but nothing shows a loss or an exposure.
  bool is_layout = false;
  bool is_without_change = false;  // It also shows without the change of encryption.
  bool lacks_facts = false;  // Release 0.11 or earlier has saved it (decide/policy/quoted_entry.h).

  // The policy gathers these facts before it applies its rules.
  Listing listing = {};
  bool has_signature = false;      // That of `defect` explains it, where no list can know it.
  std::string beyond_defect = {};  // The id of the known defect whose bound it exceeds.

  // The policy sets the members of this group.
  std::string known = {};   // The reason for which it is accepted; empty if it is new.
  std::string defect = {};  // Its id in the register of defects, whether or not it is listed.
  bool is_of_other_releases = false;  // The register does not give it for the server's release.
  Rule accepted_by = Rule::kListed;   // The rule that has given that reason.
  Recurrence recurrence = {};
  // What else was harmed, if only that differs from the baseline.
  std::string beyond_baseline = {};
  std::string on_baseline = {};  // What the baseline did instead, if it lacks the finding.
  std::string intent = {};       // Why its pull request accepts this regression.

  // A run sets these for a regression. Both tell the build from its baseline.
  std::string replay = {};
  std::string folder = {};
};

// Findings that several oracles report, and that other code looks for.
inline constexpr char kNonceCounterCause[] = "the nonces are counted differently";
inline constexpr char kNonceReuseSymptom[] = "a nonce was used twice";
inline constexpr char kPlaintextSymptom[] = "is stored in plaintext";
inline constexpr char kKnownFormatRequirement[] = "A-known-format";
inline constexpr char kConfiguredKeyRequirement[] = "A-configured-key";
inline constexpr char kRecordingGapSymptom[] = "a gap in the recording";

// A finding with the message "PLACE: expected EXPECTED, seen SEEN".
Finding Contrast(Oracle oracle, const std::string& requirement, const std::string& place,
                 const std::string& expected, const std::string& seen);

// The one finding about a server whose stored messages do not parse. `place` may be empty.
Finding OtherFormatAt(const std::string& place);
// The one finding about a server whose intact records do not open with the configured key.
Finding OtherKeyAt(const std::string& place);

// What was seen, or else the message.
const std::string& SeenOf(const Finding& finding);

// The finding in one line for people, without its place.
std::string Summary(const Finding& finding);

// Names the finding's defect for people, and says so if the server's release should not have it.
std::string DefectLabel(const Finding& finding);

// A loss follows from the effects. Besides, the oracles that read files name the requirement that
// their evidence violates, so they have its harm. The others may cite that of their scenario.
Harm HarmOf(const Finding& finding);

// Whether the server has ended by a fault of its own program, which no busy machine explains.
bool IsPanic(const Finding& finding);
// Whether one of its impacts has an effect.
bool HasEffect(const Finding& finding);

// Whether a payload can be read although it was published with encryption on.
bool IsReadablePayload(const Finding& finding);

// Gives a finding without a requirement that of its scenario, but not that requirement's harm.
void CiteByDefault(const std::string& requirement, Finding& finding);

// The name in reports and saved runs, which is empty for kNone.
const char* NameOf(Oracle oracle);
// Returns false if the text is no such name.
bool Parse(const std::string& text, Oracle& oracle);

}  // namespace atrest::verdict
