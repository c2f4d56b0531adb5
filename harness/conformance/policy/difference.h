// What the rules need to know about a difference between two servers: who is wrong, how alike the
// two are meant to be, and how often each must be tried.
// Threads: values and pure functions.
#pragma once

#include <array>
#include <cstddef>
#include <set>
#include <string>

#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

// What the oracles hold against one server, and not against the other.
struct Blame {
  std::string finding = {};            // The first; empty if there is none.
  std::set<std::string> defects = {};  // The known ones, each with its summary.
  bool is_on_record = true;            // They explain every finding.
  bool has_new_harm = false;           // One that they do not explain is harm or a stall.
  bool is_decided = true;              // The oracles have followed the case.
};
using Blames = std::array<Blame, 2>;

struct Kinship {
  bool has_baseline = false;  // The right server is derived from the left one.
  bool is_same_release = true;
  bool has_same_blocks = true;  // Otherwise faults and known defects hit other messages.

  bool is_close() const { return is_same_release && has_same_blocks; }
};

struct Sides {
  Blames blames = {};
  Kinship kinship = {};
};
bool IsImprovement(const Sides& sides);
bool IsDueToRelease(const Sides& sides);

// It says how often a difference must show. Except for kAnswer, the first sighting is an attempt.
enum class Gravity {
  kAnswer,  // No oracle has objected to it, so it must show in four of five attempts.
  kFault,   // The model has objected, so it must show twice.
  kHarm,    // A loss, an exposure or a panic counts even if it is seen once.
  kResult,  // So does the result of a case in which two correct servers cannot differ.
};

// The attempts that a difference needs in all, in the light of those that were made. Those of the
// baseline are made on the server that has not shown it, alone.
struct Wanted {
  size_t attempts = 0;
  size_t baseline_attempts = 0;
};
Wanted AttemptsWanted(Gravity gravity, const verdict::Recurrence& made);

// Decides a finding that has its recurrence. With too few attempts, the verdict is undecided.
verdict::Verdict DecideDifference(verdict::Finding finding, Gravity gravity, const Sides& sides);

}  // namespace atrest::policy
