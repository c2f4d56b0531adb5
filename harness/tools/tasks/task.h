// A task is the work of one store command, from its opened source to its report. This header has
// what all tasks share. The command derives its exit code and its last line from a task's Ending.
// Threads: values.
#pragma once

#include <functional>
#include <ostream>
#include <string>
#include <utility>

#include "harness/base/conclusion.h"
#include "harness/base/printable.h"
#include "harness/base/terminal.h"
#include "reference/base/status.h"

namespace atrest::tasks {

struct [[nodiscard]] Ending {
  Ending() = default;
  // NOLINTNEXTLINE(google-explicit-constructor): a task returns either of these.
  Ending(Conclusion result, std::string why = {})
      : conclusion(std::move(result)),
        error(why.empty() ? conclusion.invalid + conclusion.error : std::move(why)) {}
  // NOLINTNEXTLINE(google-explicit-constructor): ATREST_TRY and ATREST_ASSIGN return a Status.
  Ending(const Status& refusal) : Ending(Conclusion{.invalid = refusal.message()}) {}

  bool is_complete() const { return Conclude(conclusion).code == ExitCode::kAsExpected; }

  Conclusion conclusion;
  std::string error;  // For standard error, whichever form the report has.
};

// The task itself has failed, for example on a full disk.
inline Ending Failed(std::string why) { return Conclusion{.error = std::move(why)}; }

// The task cannot examine its input, although nothing need be wrong with that.
inline Ending Unknown(const std::string& why) {
  return {Conclusion{.words = kSafetyWords, .doubts = {why}}, why};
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
