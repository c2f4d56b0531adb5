// What a known defect is recognised by, besides the words of a finding: the part of the store that
// the finding concerns, and the history that led to it. Neither leaves the process.
// Threads: values.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atrest::verdict {

// Where the missing messages lay among those that the stream had to hold.
struct LostMessages {
  size_t first_step = 0;  // The steps that published the first and the last of them.
  size_t last_step = 0;
  bool are_oldest = false;
  bool include_newest = false;
  bool fit_one_block = false;  // They are consecutive, and no larger than a block of the stream.
};

struct Scope {
  // NAME in the global account, and otherwise ACCOUNT/NAME. It is empty for the whole server.
  std::string stream = {};
  std::string consumer = {};
  std::optional<LostMessages> lost = {};
  bool has_other_streams = false;  // The same crash has harmed other streams too.
};

// scenario/history_facts.h lists the words.
using Facts = std::set<std::string, std::less<>>;

// One step that was performed.
struct Event {
  Facts facts = {};  // These hold for every stream.
  // Those of each stream that exists, by its name. The empty name stands for the store as a whole.
  std::map<std::string, Facts> streams = {};
  std::vector<std::string> warnings = {};  // What the server logged, at WRN and above.
};

struct History {
  std::vector<Event> events = {};  // By the index of the step.
};

}  // namespace atrest::verdict
