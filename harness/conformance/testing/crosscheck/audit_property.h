// The property of `atrest audit`: which exit codes are right for what is known of a store.
// Threads: values and pure functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/testing/crosscheck/properties.h"
#include "harness/scenario/scenario.h"

namespace atrest::crosscheck {

// The keys with which the servers of a history were started.
struct KeyHistory {
  std::vector<std::string> keys = {};  // Their names, the oldest first.
  bool had_none = false;               // Some server ran without a key.

  static KeyHistory Of(const std::vector<scenario::Step>& steps);
  bool HasOneKeyThroughout() const { return keys.size() == 1 && !had_none; }
  std::string Name() const;  // Such as "encrypted later".
};

// What is known, without the tools, of a store and the keys that the audit is given.
struct AuditTruth {
  std::string file_with_payload = {};  // The search found plaintext there; empty if it found none.
  std::string objection = {};          // Another reason why the audit must not pass, if any.
  bool should_pass = false;            // It applies only if both of the above are empty.
  bool is_damaged = false;
  bool is_empty = false;  // There is no file, so the audit may reject the folder as bad input.
};

std::optional<Disagreement> JudgeAudit(const AuditTruth& truth, const Answer& answer);

}  // namespace atrest::crosscheck
