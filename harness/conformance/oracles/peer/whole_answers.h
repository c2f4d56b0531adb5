// Compares the whole answers of two JetStream servers, and the streams, consumers and settings that
// they report. Only times, random names and the server's own version are masked.
// Threads: one.
#pragma once

#include <array>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/peer/facts.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "harness/scenario/verdict/server_state.h"

namespace atrest::compare {

// There is one for each case, because it learns which members each server has.
class WholeAnswers {
 public:
  // Each field is the path of a member, such as "state.first_seq".
  struct Mismatches {
    std::vector<Mismatch> values;
    std::vector<Mismatch> members;  // Only one of the servers knows these.
  };
  Mismatches Compare(const scenario::Action& action, const std::string& left,
                     const std::string& right);

  // Something that only one server still has, or a setting on which the two had agreed.
  std::optional<Mismatch> CompareDefinitions(const verdict::ServerState& left,
                                             const verdict::ServerState& right);
  // Takes the field of such a mismatch. Returns whether it is a setting that was still compared.
  bool LeaveOutSetting(const std::string& field);

 private:
  std::optional<Mismatch> CompareSettings(const verdict::StreamReading& left,
                                          const verdict::StreamReading& right) const;

  std::array<std::set<std::string>, 2> shown_;  // The members that each side has ever had.
  std::set<std::string> own_members_;           // Those that only one side knows.
  std::set<std::string> own_defaults_;          // Settings that have differed from the beginning.
};

// The members of one server's answer, and its streams, consumers and settings, by the same fields.
Facts AnswerFacts(const verdict::Observation& seen);

}  // namespace atrest::compare
