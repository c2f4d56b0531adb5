// The findings about messages that a cluster node has encrypted twice (stores/inner_layers.h), in a
// file store or an SQL store.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>

#include "harness/tools/analysis/finding.h"

namespace atrest::analysis {

inline void AddInnerLayerFindings(const std::string& channel, uint64_t decrypted, uint64_t locked,
                                  const std::string& rescue_command, Findings& findings) {
  if (decrypted > 0) {
    findings.push_back(
        {.id = "encrypted-twice",
         .effect = Effect::kServedWrongly,
         .stream = channel,
         .cause = "Messages are encrypted twice, because the node copied them from a leader that "
                  "ran without its key (stan-20). When this node leads, it delivers ciphertext.",
         .advice = "Write a store without the second encryption:",
         .command = rescue_command,
         .messages = decrypted});
  }
  if (locked == 0) return;
  findings.push_back(
      {.id = "encrypted-twice-under-other-key",
       .effect = Effect::kNotUnderstood,
       .stream = channel,
       .cause = "Decrypted messages look like the ciphertext of another node. This node may have "
                "copied them from a leader that ran without its key (stan-20).",
       .advice = "Give the keys of the other nodes too.",
       .messages = locked});
}

}  // namespace atrest::analysis
