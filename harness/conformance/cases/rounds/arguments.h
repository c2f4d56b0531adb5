// Takes the arguments of steps from earlier answers. A generator writes a position in place of a
// file or a sequence, which is replaced just before its step. What has been performed is then an
// ordinary scenario.
// Ownership: the scenario is borrowed.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"

namespace atrest::compare {

// Position 1 is the first message or file that exists, and this is the last.
inline constexpr uint64_t kPositions = 1000;
// `folder` is that of a stream.
std::string FilePosition(const std::string& folder, uint64_t position);

class Arguments {
 public:
  // With kAsWritten, only those sequences change that an acknowledgement names, but that the server
  // has not delivered.
  enum class Numbers { kPositions, kAsWritten };

  Arguments(scenario::Scenario& round, Numbers numbers) : round_(round), numbers_(numbers) {}

  void Resolve(size_t index, driver::Driver& server);
  void Learn(const scenario::Action& action, const verdict::Observation& seen);

 private:
  using Sequences = std::set<uint64_t>;

  void ResolveAcknowledgement(scenario::Action& action);

  scenario::Scenario& round_;
  const Numbers numbers_;
  std::map<std::string, Sequences> live_;                             // By stream.
  std::map<std::pair<std::string, std::string>, Sequences> fetched_;  // By stream and consumer.
};

}  // namespace atrest::compare
