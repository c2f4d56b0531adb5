// A failure as `fuzz` and `compare` show it: what does not hold, the steps, and labelled lines.
// Threads: pure functions.
#pragma once

#include <ostream>
#include <string>
#include <utility>
#include <vector>

namespace atrest::report {

struct Counterexample {
  std::string heading;
  std::vector<std::string> steps = {};
  std::vector<std::pair<std::string, std::string>> lines = {};  // An empty text is left out.
  std::string command = {};                                     // It repeats the failure.
};

// Unless `is_verbose`, long texts and long lists of steps are shortened.
void Print(const Counterexample& example, bool is_verbose, std::ostream& out);

}  // namespace atrest::report
