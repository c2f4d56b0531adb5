// Checks the commands that merge the nodes of a cluster, or a store with an older copy of it.
// Errors: a Status if a tool or a server could not be run. Threads: one.
#pragma once

#include <string>
#include <vector>

#include "harness/conformance/testing/crosscheck/deployment.h"
#include "harness/conformance/testing/crosscheck/properties.h"
#include "harness/conformance/testing/crosscheck/tool.h"

namespace atrest::crosscheck {

struct MergeTrial {
  Setup setup;
  std::string folder;   // It has the directories "store" and "older".
  std::string scratch;  // For the outputs.
  Words options;        // The keys and the release.
  // Every message that no client or limit has removed, even if the server has since cut it off.
  Served wanted;
  bool is_damaged = false;
  bool has_accident = false;  // See kAccidentLabel.
  bool has_partial_purge = false;
  std::vector<scenario::Step> steps = {};
};

// `merged` is what the output of a merge has, and `report` what the command said about it. The
// messages of `lost` must be in it or saved beside it.
Disagreements JudgeMerge(const Served& wanted, const Rewritten& report, const Served& merged,
                         const Served& lost = {});

Result<Disagreements> CheckMerges(const MergeTrial& trial, const ToolCall& call);

}  // namespace atrest::crosscheck
