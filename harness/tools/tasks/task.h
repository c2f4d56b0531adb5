// A task is the work of one store command, from its opened source to its report. This header has
// what all tasks share. The command turns a task's Outcome into its exit code.
// Threads: values.
#pragma once

#include <functional>
#include <ostream>
#include <string>
#include <utility>

#include "harness/base/printable.h"
#include "harness/base/terminal.h"
#include "reference/base/status.h"

namespace atrest::tasks {

// Of several outcomes, the later one in this list prevails.
enum class Outcome {
  kComplete,    // The store is safe, or the output has everything.
  kUndecided,   // The answer is unknown, and the caller wants to tell that from kIncomplete.
  kIncomplete,  // Something is lost, at risk or unknown.
  kNoStart,     // The server does not start.
  kNothing,     // There was nothing to work on.
  kBadInput,
  kFailed,  // The task itself failed, for example on a full disk.
};

struct [[nodiscard]] Ending {
  // NOLINTNEXTLINE(google-explicit-constructor): a task returns either of these.
  Ending(Outcome how, std::string why = {}) : outcome(how), error(std::move(why)) {}
  // NOLINTNEXTLINE(google-explicit-constructor): ATREST_TRY and ATREST_ASSIGN return a Status.
  Ending(const Status& refusal)
      : outcome(refusal.ok() ? Outcome::kComplete : Outcome::kBadInput), error(refusal.message()) {}

  bool is_complete() const { return outcome == Outcome::kComplete; }

  Outcome outcome;
  std::string error;  // For the user, if the task has not reported it already.
};

inline Outcome CompleteIf(bool is_complete) {
  return is_complete ? Outcome::kComplete : Outcome::kIncomplete;
}

struct Console {
  std::ostream& out;
  std::ostream& err;
  // It is told where an output lies while it is incomplete. The path need not exist yet.
  std::function<void(const std::string& path)> on_output = [](const std::string&) {};
  bool has_colour = false;  // On the stream to which Print writes.
  bool has_colour_on_err = false;

  // Prints a report, whose control characters other than line ends are escaped. Every report has
  // the same order: the answer, the problems, the assumptions, the details, and the next step.
  void Print(const std::string& text) const {
    const std::string printable = report::Printable(text, true);
    out << (has_colour ? terminal::Highlighted(printable) : printable);
  }
  // For a task whose standard output is data.
  Console OnErr() const { return {err, err, on_output, has_colour_on_err, has_colour_on_err}; }
};

}  // namespace atrest::tasks
