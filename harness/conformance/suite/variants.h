// The variants of scenarios. They have no files: one table of transformations derives them.
//
//   jetstream/old/REST  runs jetstream/REST on old stores (scenario/jetstream/old_stores.h).
//   ID@CIPHER           begins with another of the target's ciphers.
//   ID+kill             has a kill for each stop.
//
// They combine in this order, as in "ID@CIPHER+kill".
// Threads: pure functions.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/check.h"

namespace atrest::suite {

enum class Variant { kOldStores, kCipher, kKill };

inline constexpr std::string_view kOldFolder = "jetstream/old/";

// What the transformations need to know about a target.
struct VariantTarget {
  std::vector<std::string> capabilities = {};
  std::vector<std::string> ciphers = {};  // Those that an adapter has named.
};

// The variants in every combination of `kinds` that the scenario and the target allow.
std::vector<scenario::Scenario> VariantsOf(const scenario::Scenario& original,
                                           const std::set<Variant>& kinds,
                                           const VariantTarget& target = {});

// The transformations that an id or a pattern names.
std::set<Variant> VariantsIn(const std::string& id);
// Whether a suite with this profile has all of those.
bool HasVariant(verdict::SuiteProfile profile, const std::string& id);
// The id itself, then all from which it can be derived, and last the one that has a file.
std::vector<std::string> LineageOf(const std::string& id);
// An id or a pattern without the transformations that depend on the target. A suite has that id.
std::string OriginalOf(const std::string& id);

// Whether `path`, which is an id or a pattern, is kOldFolder or lies in it.
bool IsOldVariant(const std::string& path);
// Empty for an id that can have no such variant.
std::string OldVariantOf(const std::string& id);

}  // namespace atrest::suite
