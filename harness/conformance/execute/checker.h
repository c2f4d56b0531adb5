// One family of invariants over a run of a cluster (run_history.h). Whoever runs the cluster calls
// checkers, and does not know what they check. Implementations read the nodes' files with code of
// their own, so that what judges does not share what it judges.
// Ownership: whoever makes checkers keeps them alive longer than the run.
// Threads: one.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/conformance/execute/run_history.h"

namespace atrest::cluster {

// What a violation means where its requirement does not say so.
enum class Nature {
  kAsRequired,
  kExposure,
  kOtherCipher,
  kOtherKey,
  kUnparsedRecords,
  kUnparsedFile
};

struct Violation {
  std::string checker;
  std::string node;         // "" if it is of the cluster
  std::string requirement;  // an id of scenarios/requirements.json
  std::string text;         // one line: what was expected and what is there
  Nature nature = Nature::kAsRequired;
};

class Checker {
 public:
  virtual ~Checker() = default;
  virtual const char* name() const = 0;
  // Called before a node, up or not, does away with what nobody could see later: before it removes
  // entries of its Raft log or stores a snapshot, for which an older one goes, and before it
  // starts, with whatever was done to its files while it was down. Nothing is at rest.
  virtual void OnLook(const History& /*history*/, size_t /*node*/,
                      std::vector<Violation>& /*found*/) {}
  // Called after a node stopped, was killed or lost power, before its files are changed by anybody.
  virtual void OnNodeDown(const History& /*history*/, size_t /*node*/,
                          std::vector<Violation>& /*found*/) {}
  // Called when the cluster has healed and is quiet.
  virtual void AtRest(const History& /*history*/, std::vector<Violation>& /*found*/) {}
};

}  // namespace atrest::cluster
