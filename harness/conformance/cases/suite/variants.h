// The variants of scenarios. They have no files: one table of transformations derives them.
//
//   jetstream/old/REST  runs jetstream/REST on old stores (scenario/jetstream/old_stores.h).
//   ID@CIPHER           begins with another of the target's ciphers.
//   ID+kill, ID+cold, ID+read and ID+unread recover in other ways (recovery_variants.h).
//   ID+cluster          runs on three replicas (cluster_variants.h).
//   ID+mode.WAY and ID+key.WAY run the server in another way (ways_to_run.h).
//
// A mark may have arguments after dots. Marks apply from left to right, as in "ID@AES+cold.3+kill".
// Threads: pure functions.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/check.h"

namespace atrest::suite {

enum class Variant {
  kOldStores,
  kCipher,
  kKill,
  kCold,
  kRead,
  kUnread,
  kCluster,
  kMode,
  kKeySource
};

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

// The form of the scenario from which variants with these marks are derived, if it has one.
std::optional<scenario::Scenario> BaseOfVariants(const scenario::Scenario& original,
                                                 const std::string& marks);
// The variants with these marks, such as "+kill+cluster.log". Only a cipher and a way to run the
// server may have wildcards.
std::vector<scenario::Scenario> VariantsMarked(const scenario::Scenario& original,
                                               const std::string& marks,
                                               const VariantTarget& target);
// Whether the id is that of a variant in which a node is meant to return from a snapshot.
bool AsksForSnapshot(const std::string& id);

// Whether the id has marks, and each of them is spelt correctly.
bool HasValidMarks(const std::string& id);
// The transformations that an id or a pattern names.
std::set<Variant> VariantsIn(const std::string& id);
// Whether it names a way to run the server.
bool NamesWayToRun(const std::string& id);
// The id itself, then all from which it can be derived, and last the one that has a file.
std::vector<std::string> LineageOf(const std::string& id);
// An id or a pattern without the transformations that depend on the target. A suite has that id.
std::string OriginalOf(const std::string& id);
std::string MarksOf(const std::string& id);  // The rest.

// Whether `path`, which is an id or a pattern, is kOldFolder or lies in it.
bool IsOldVariant(const std::string& path);
// Empty for an id that can have no such variant.
std::string OldVariantOf(const std::string& id);

}  // namespace atrest::suite
