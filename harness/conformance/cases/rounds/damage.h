// The damage that a round (round.h) does to the files of its histories.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "harness/conformance/cases/random/jetstream/shared_history.h"
#include "harness/scenario/scenario.h"
#include "reference/base/random.h"

namespace atrest::compare {

class RoundDamage {
 public:
  using History = generate::SharedHistory;

  RoundDamage(uint64_t seed, const scenario::Settings& settings, generate::Release release);

  // Damages about a third of the streams. Blocks are named by their positions (arguments.h).
  // `converts` says whether a later start changes the cipher or the key.
  History::Actions Inflict(History& history, bool converts);
  History::Actions RemoveIndexes(const History& history) const;

 private:
  bool OneIn(uint64_t count) { return random_.Below(count) == 0; }
  scenario::TamperOperation DamageOfMessages(const std::string& folder);
  scenario::TamperOperation DamageOfFolder(const std::string& folder, const std::string& consumer,
                                           bool converts);

  Random random_;
  const std::string streams_;  // The folder of all streams, with its last slash.
  const generate::Release release_;
  std::map<std::string, std::string> saved_;  // By stream, the file of which there is a copy.
};

}  // namespace atrest::compare
