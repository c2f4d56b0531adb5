// A round is one wide scenario of JetStream: dozens of random histories (shared_history.h), which
// share every restart, change of encryption and wait. Only a second server judges it.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>

#include "harness/conformance/cases/rounds/case.h"

namespace atrest::compare {

inline constexpr uint64_t kHistoriesPerRound = 40;
// Every payload that is published under a key begins with this, so one search finds them all.
inline constexpr char kSecretText[] = "qZ7vKx2Wd9Lm";

// Its steps need Arguments (arguments.h) when they are first performed.
// The starts of a plain round have only keys and ciphers. Even seeds give only plain rounds.
Case MakeRound(uint64_t seed, size_t histories, const generate::GenerateOptions& options,
               bool is_plain = false);

// The stream or the MQTT session that a step concerns; empty if there is none.
std::string StreamOfStep(const scenario::Action& action);
// A history S1 may have side streams, such as S1_JOBS. An account may precede the name.
std::string HistoryOfStream(std::string stream);
// The name of the history to which a step belongs; empty if all share it.
std::string HistoryOf(const scenario::Action& action);
std::set<std::string> HistoriesOf(const Case& round);
// The steps up to the index `last` that these histories take part in.
Case PartOfRound(const Case& round, const std::set<std::string>& histories, size_t last = SIZE_MAX);

// Whether a shrunk history waits as long as it must for timers, if it waits at all.
bool KeepsWholeWaits(const scenario::Scenario& history);

}  // namespace atrest::compare
