// Prints the result of each check of `atrest smoke`.
// Errors: a check throws Wrong or verdict::Unimplemented, which Checks::That catches. That function
// throws Over if no further check is possible.
// Threads: one.
#pragma once

#include <iostream>
#include <string>
#include <variant>

#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/cli/command.h"
#include "harness/conformance/oracles/trace.h"
#include "harness/drivers/process/setup_error.h"
#include "harness/scenario/verdict/observation.h"
#include "reference/base/status.h"

namespace atrest::cli {

// A failed check: what was expected, what was seen, and what the user should change.
struct Wrong {
  std::string expected;
  std::string seen;
  std::string change;
};
// After which nothing else can be asked.
struct Over {};

inline bool IsEnding(const verdict::Outcome& outcome) {
  return std::holds_alternative<verdict::Crashed>(outcome) ||
         std::holds_alternative<verdict::TimedOut>(outcome) ||
         std::holds_alternative<verdict::Violated>(outcome) ||
         std::holds_alternative<verdict::Undecided>(outcome);
}

// Describes what a step has shown.
inline std::string SeenText(const verdict::Observation& seen) {
  if (const auto* read = std::get_if<verdict::Read>(&seen.outcome)) {
    if (read->deliveries.empty() && read->error.empty()) return "no messages";
  } else if (const auto* published = std::get_if<verdict::Published>(&seen.outcome)) {
    return Counted(published->acked, "acknowledgement") +
           (published->error.empty() ? "" : ", then: " + published->error);
  }
  return judge::Summarise(seen);
}

// Returns what to change after a step that ends the checks: `usual`, unless a hook has failed.
inline std::string ChangeAfter(const verdict::Outcome& ending, const std::string& usual) {
  const auto* inconclusive = std::get_if<verdict::Undecided>(&ending);
  const bool is_of_setup = inconclusive != nullptr && inconclusive->is_of_setup;
  return is_of_setup ? R"("hooks", or the wrapper or container engine in "program")" : usual;
}

// Prints a line for each check, and counts the failures.
class Checks {
 public:
  // WHAT holds if TRY returns; it throws Wrong if it does not, Unimplemented if it is left out.
  template <typename Try>
  void That(const std::string& what, Try try_it) {
    try {
      try_it();
      Must(driver::SetupError());
      std::cout << "ok     " << what << '\n';
    } catch (const verdict::Unimplemented& lacking) {
      Left(what, report::Printable(lacking.why));
    } catch (const Wrong& wrong) {
      Must(driver::SetupError());
      ++failures_;
      std::cout << "FAILED " << what << '\n'
                << "         expected: " << report::Printable(wrong.expected) << '\n'
                << "         seen:     " << report::Printable(wrong.seen) << '\n'
                << "         change:   " << report::Printable(wrong.change) << '\n';
      if (is_over_) throw Over();
    }
  }
  void Left(const std::string& what, const std::string& why) {
    std::cout << "-      " << what << " (" << why << ")\n";
  }
  // What a step showed, unless nothing can be asked afterwards.
  verdict::Observation Seen(const Result<verdict::Observation>& seen) {
    if (!seen.ok()) {
      is_over_ = true;
      throw Wrong{"that atrest can perform the step", seen.status().message(),
                  "the machine or the options"};
    }
    if (!IsEnding(seen.value().outcome)) return seen.value();
    std::string text = SeenText(seen.value());
    for (const verdict::LogLine& line : seen.value().log) text += "; " + line.text;
    Fail({"an answer", text,
          ChangeAfter(seen.value().outcome,
                      "whatever makes the target exit, hang or violate the protocol")});
  }
  // As Wrong, and nothing can be asked afterwards.
  [[noreturn]] void Fail(const Wrong& wrong) {
    is_over_ = true;
    throw wrong;
  }
  size_t failures() const { return failures_; }

 private:
  size_t failures_ = 0;
  bool is_over_ = false;
};

}  // namespace atrest::cli
