// Asks the models which of two servers is wrong where they differ, and decides whether that counts.
// Threads: one.
#pragma once

#include <array>
#include <set>
#include <string>

#include "harness/conformance/fuzz/compare/pair_run.h"
#include "harness/conformance/policy/defect_record.h"

namespace atrest::compare {

// What the oracles hold against one server, and not against the other.
struct Blame {
  std::string finding = {};            // The first; empty if there is none.
  std::set<std::string> defects = {};  // The known ones, each with its summary.
  bool is_on_record = true;            // They explain every finding.
  bool has_new_panic = false;          // Or a stall.
  bool is_decided = true;              // The oracles have followed the case.
};
using Blames = std::array<Blame, 2>;
using Records = std::array<policy::DefectRecord, 2>;

// Each target performs the case alone.
Blames BlamesFor(const Case& one, const Difference& difference, const Pair& pair,
                 const Records& records);

// How alike the two servers are meant to be.
struct Kinship {
  bool has_baseline = false;  // The right server is derived from the left one.
  bool is_same_release = true;
  bool has_same_blocks = true;  // Otherwise faults and known defects hit other messages.
};
// Lets two JetStream servers fill some streams, and compares the sizes of their blocks.
bool HaveSameBlocks(const Pair& pair);

enum class Weight { kCounts, kImprovement, kNotice };
Weight WeightOf(const Blames& blames, const Kinship& kinship);

}  // namespace atrest::compare
