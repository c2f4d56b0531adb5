// Runs `atrest audit` on the stores of a trial, and judges each answer (audit_property.h):
//   store/             with its keys, with no key, with a wrong key, and with its key retired
//   store-rekeyed/     a copy on which a real server has enabled encryption or changed the key
//   NAME-resealed/     what `reseal` makes of each of the two
// These stores and the key files are written to the trial's folder, so they are saved with it.
// Errors: the Status of `call`, of the file system, or of a server that could not be run.
// Threads: one.
#pragma once

#include <map>
#include <string>

#include "harness/conformance/testing/crosscheck/tool.h"
#include "harness/conformance/testing/crosscheck/trial.h"

namespace atrest::crosscheck {

struct Audits {
  Disagreements disagreements = {};            // The first of each kind.
  std::map<std::string, int> exit_codes = {};  // By case, such as "one key, key withheld".
};

// `before` is what Record has returned.
Result<Audits> CheckAudit(const Trial& trial, const Served& before, const Servers& servers,
                          const ToolCall& call, const std::string& folder);

}  // namespace atrest::crosscheck
