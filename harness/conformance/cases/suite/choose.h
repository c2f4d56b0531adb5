// Which scenarios a run takes, and in which order.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"

namespace atrest::suite {

// Whether an id or a pattern names a folder "slow", whose scenarios run only on request.
bool IsSlow(const std::string& path);

// Whether an id or a pattern is that of crash workloads, which belong to no suite.
inline bool IsWorkload(const std::string& path) { return path.starts_with("crash/"); }

// Whether an id stands for all short histories under one change of encryption. It has no file.
inline bool IsEnumeration(const std::string& id) { return id.starts_with("short/"); }

// Whether an id is that of a generated history in the fixed corpus.
inline bool IsCorpus(const std::string& id) { return id.starts_with("jetstream/corpus/"); }

// Few of SCENARIOS that cite every requirement that any of them cites, in their order: again and
// again the one that cites most for what it costs. What a scenario costs is guessed from its steps
// (a start costs most, a wait what it lasts) and its needs: those of fewer targets are dearer. The
// same for every target and run. Those whose ids are in ALSO are taken as well.
std::vector<scenario::Scenario> QuickOf(const std::vector<scenario::Scenario>& scenarios,
                                        const std::set<std::string>& also);

// The choice for servers that run in real time, where a cluster scenario takes seconds. It covers
// every requirement that a scenario without a cluster cites, and it has at least one scenario of
// every folder.
std::vector<scenario::Scenario> QuickOnServers(const std::vector<scenario::Scenario>& scenarios,
                                               const std::set<std::string>& also);

// Adds to `sample` the cheapest scenario of each of the `choices` of which it has none, unless that
// takes seconds on a server. The result has the order of `scenarios`.
std::vector<scenario::Scenario> WithOneOfEach(const std::vector<std::set<std::string>>& choices,
                                              const std::vector<scenario::Scenario>& sample,
                                              const std::vector<scenario::Scenario>& scenarios);

// Returns the indexes of the scenarios in the order in which `jobs` processes should start them.
// With several jobs, those that take seconds come first, the longest of them before the others, so
// that no job is left waiting for one of them at the end. The rest keep their order.
std::vector<size_t> StartingOrder(const std::vector<scenario::Scenario>& scenarios, uint64_t jobs);

}  // namespace atrest::suite
