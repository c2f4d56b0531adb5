// What an oracle found in one scenario. Whether it counts is for verdict/weight.h.
// Threads: values.
#pragma once

#include <cstddef>
#include <string>

#include "harness/conformance/oracles/model/finding.h"
#include "harness/scenario/verdict/observation.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::judge {

struct Found {
  size_t step = 0;  // index
  verdict::Suite suite = verdict::Suite::kConformance;
  oracle::Finding finding;
  bool disputed = false;     // the reference shows the same: documentation and 0.25.6 disagree
  bool by_model = false;     // also where the model says it of the disk
  bool about_start = false;  // in a start that was refused
};

// "" for the target as a whole.
inline std::string OfNode(const verdict::Observation& seen) {
  return seen.node.empty() ? "" : "node " + seen.node + ": ";
}

inline oracle::Finding OnNodeOf(const verdict::Observation& seen, oracle::Finding finding) {
  if (seen.node.empty()) return finding;
  finding.message = OfNode(seen) + finding.message;
  finding.place += (finding.place.empty() ? "node " : ", node ") + seen.node;
  return finding;
}

}  // namespace atrest::judge
