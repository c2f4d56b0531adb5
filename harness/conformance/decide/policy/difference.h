// What the rules need to know about a difference between two servers: who is wrong, how alike the
// two are meant to be, and how grave it is.
// Threads: values and pure functions.
#pragma once

#include <array>
#include <cstddef>
#include <set>
#include <string>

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

enum class Gravity {
  kAnswer,  // No oracle has objected to it.
  kFault,   // The model has objected.
  kHarm,    // It is a loss, an exposure or a panic.
  kResult,  // It is the result of a case in which two correct servers cannot differ.
};
size_t SightingsNeeded(Gravity gravity);

}  // namespace atrest::policy
