// Keeps a scenario about a cipher switch from passing on a store that has not switched. In a format
// that atrest cannot parse, only the target can say which cipher it uses: an adapter in its
// responses, and a program in its log. An adapter may also name ciphers of its own
// (drivers/server/opaque_format.h).
// Errors: none. Threads: none shared.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/judge.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::runner {

class CipherSwitch {
 public:
  CipherSwitch(const scenario::Scenario& scenario, const driver::TargetInfo& target);

  // Must be given every step as it was performed, with its final observations.
  void Observe(size_t index, const scenario::Step& step,
               const std::vector<verdict::Observation>& seen);
  void Conclude(judge::Judged& judged) const;

 private:
  void FollowReports(size_t index, const scenario::Action& action,
                     const verdict::Observation& seen);
  void ConcludeNamedCiphers(verdict::Verdict& verdict) const;

  const std::vector<std::string> ciphers_;
  const std::string cipher_line_;
  const bool follows_reports_;  // The nodes of a cluster may each have another cipher.
  std::set<std::string> selected_;
  std::optional<std::string> refusal_;  // The first one.
  std::string chosen_;          // By the latest start. It is empty if that leaves the cipher open.
  std::string reported_;        // Since that start.
  std::set<std::string> used_;  // The chosen ciphers with which messages were stored.
  std::optional<verdict::Finding> ignored_;
};

}  // namespace atrest::runner
