// The command line of atrest with all its verbs, and what is said where it is refused.
// Threads: one.
#pragma once

#include <optional>
#include <string>

#include "harness/cli/command.h"

namespace atrest::cli {

// What the command line asks for.
struct Chosen {
  RunVerb run;
  bool starts_targets = false;  // which leave temporary files where they are killed
  std::string keep;             // The directory that --keep names, if any.
};

// Nothing if CHOSEN is to be run; else the program is done, with this exit code: help was asked for
// and printed, or the line was refused, and stderr says why. Neither the value of an option nor an
// argument too many is shown: either may be a key.
std::optional<int> Parse(int argc, char** argv, Chosen& chosen);

}  // namespace atrest::cli
