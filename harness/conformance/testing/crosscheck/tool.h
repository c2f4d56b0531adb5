// Runs the `atrest` under test as a program, and reads what its commands print. Only documented
// output is read.
// Errors: kIo if the program cannot be run, hangs, crashes or reports a failure of its own, and
// kCorrupt if its output is malformed.
// Threads: one.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/conformance/testing/crosscheck/properties.h"
#include "reference/base/status.h"

namespace atrest::crosscheck {

using Words = std::vector<std::string>;

struct Printed {
  int exit_code = 0;
  std::string out = {};
  std::string err = {};
};

struct Tool {
  std::string program;

  // Appends the command and an excerpt of its output to `log`.
  Result<Printed> Run(const Words& arguments, std::string& log) const;
};

// Runs the tool with the given words, and passes its output to the given function.
using ToolCall = std::function<Status(const Words&, const std::function<Status(const Printed&)>&)>;

// These add the result of one command to those of the other nodes.
void AddAnswer(const Printed& printed, Answer& answer);
Status AddExport(const Printed& printed, Exported& exported);
Status AddRewrite(const Printed& printed, Rewritten& report);
// The folder need not exist. `options` may have the keys of the rescued store.
Status AddSavedMessages(const std::string& lost_and_found, const Words& options,
                        const ToolCall& call, Rewritten& report);
// Appends `options` to the command in `words`. A rescue gets the last key for its new store.
void AppendOptions(const Words& options, Words& words);
Status AddRehearsal(const Printed& printed, Rehearsed& report);

}  // namespace atrest::crosscheck
