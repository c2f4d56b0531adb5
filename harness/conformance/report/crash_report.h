// The parts of reports that only `atrest crash` has: the state that shows a finding, and the
// timeline of a workload.
// Threads: pure functions.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/verdict.h"

namespace pugi {
class xml_node;
}  // namespace pugi

namespace atrest::report {

struct CrashSection {
  const char* label;    // For a line of text.
  const char* heading;  // For a page.
  std::vector<std::string> lines;
};
// What there is to say about EXAMPLE, in the order of events. No section is empty.
std::vector<CrashSection> SectionsOf(const verdict::CrashExample& example);

// How many states were tested and how many were left out; nothing if SUMMARY has no crash tests.
std::vector<std::string> CrashNotices(const verdict::RunSummary& summary);

nlohmann::ordered_json CrashJson(const verdict::CrashExample& example);
nlohmann::ordered_json CrashJson(const verdict::CrashTimeline& timeline);

// Adds a timeline and an example to a page. Either may be null.
void AddCrashDetail(pugi::xml_node parent, const verdict::CrashTimeline* timeline,
                    const verdict::CrashExample* example);

}  // namespace atrest::report
