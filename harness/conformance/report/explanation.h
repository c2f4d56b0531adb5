// What reports for people say of a verdict and of a run, whatever they look like.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/conformance/decide/policy/causes.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::report {

// Of VERDICT's log the latest lines that warn or report errors; of one that crashed, and warned of
// nothing, the latest lines of all. What every start writes is left out.
// A finding may have a log of its own.
std::vector<std::string> LogWorthReading(const verdict::Verdict& verdict,
                                         const verdict::Finding& finding = {});

// The target with its release. A name that the user chose stays, because it tells targets apart.
std::string TargetTitle(const verdict::RunSummary& summary);

// How the run was made, such as "as a CI job, with the seed 7"; empty if nothing was unusual.
std::string CircumstancesOfRun(const verdict::RunSummary& summary);

// What a run came to in one line: "FAILED: the run found 2 failures".
struct Headline {
  enum class Mood { kGood, kUnsure, kBad };
  Mood mood = Mood::kGood;
  std::string word;  // "passed"
  std::string text;
};
Headline HeadlineOf(const verdict::RunSummary& summary);

// "560 scenarios: 308 passed, 0 failed, 39 with known defects"; other counts are left out if they
// are 0, and so are the scenarios for the other kind of server.
std::string CountsLine(const verdict::RunSummary& summary);

// The departures that no failure of SUMMARY explains: a failure that is not on the list of known
// ones is told as itself.
std::vector<std::string> OtherDepartures(const verdict::RunSummary& summary);

// Why scenarios were skipped, the most frequent reason first: "the target lacks X (45)".
std::vector<std::string> SkipReasons(const verdict::RunSummary& summary);

// The run's notices, and then each thing that was not checked, with the number of scenarios.
std::vector<std::string> NoticesOf(const verdict::RunSummary& summary);

using policy::Applicable;

// A sentence about a failure that is on record as this defect, but not on the list in use.
std::string RecordNote(const verdict::Finding& finding);

// A finding with its place, in one line for people.
std::string LineOf(const verdict::Finding& finding);

}  // namespace atrest::report
