// The changes that a trial asks `reseal`, `rehearse` and `audit` about, and how they are told to
// the tools. Each plan is a function of the trial's seed.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/testing/crosscheck/trial.h"

namespace atrest::crosscheck {

inline constexpr char kNewKeyName[] = "new";
inline constexpr char kNewKey[] = "a_new_secret_that_no_history_has";

// Returns `setup` with kNewKey and a cipher, or without encryption.
Setup PlanReseal(Setup setup, uint64_t seed);

// Returns the last setup of the trial with another key, cipher or release, or unchanged.
Setup PlanChange(const Trial& trial, const Servers& servers);

// Returns the last setup of the trial with kNewKey as its first key or as the successor of its key.
// Returns nothing if its servers cannot change their key.
std::optional<Setup> PlanNewKey(const Trial& trial, const Servers& servers);

// Returns "--" and the command-line options of a NATS Streaming server.
std::vector<std::string> ServerOptionsOf(const Setup& setup);

// Returns the configuration file of the nats-server on `store`, whose folder is a node's name.
Result<std::string> ConfigFileOf(const Setup& setup, const std::string& store);

}  // namespace atrest::crosscheck
