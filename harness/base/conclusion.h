// The result of a command, and the exit code and the last line that follow from it. The harness and
// the store tools share this, so that a code means the same in every command.
// docs/reference/exit-codes.md has the table.
// Threads: values and pure functions.
#pragma once

#include <string>
#include <vector>

namespace atrest {

enum class ExitCode {
  kAsExpected = 0,
  kFailed = 1,
  kUndecided = 2,
  kNothingRun = 3,
  kUsage = 64,
  kHarnessFailed = 70,
  // A shell shows the end by SIGHUP, SIGINT or SIGTERM as one of these.
  kHungUp = 129,
  kInterrupted = 130,
  kTerminated = 143,
};

// What a command calls the exit codes 0 to 3.
struct AnswerWords {
  const char* good;
  const char* bad;
  const char* unknown;
  const char* nothing;
};
inline constexpr AnswerWords kTestWords = {"passed", "FAILED", "INCONCLUSIVE", "NOTHING RUN"};
inline constexpr AnswerWords kSafetyWords = {"SAFE", "NOT SAFE", "UNKNOWN", "NOTHING"};
inline constexpr AnswerWords kCopyWords = {"COMPLETE", "INCOMPLETE", "UNKNOWN", "NOTHING"};
// It replaces "INCOMPLETE" if a copy has everything, but is not safe to use as it is.
inline constexpr char kNeedsChecking[] = "NEEDS CHECKING";

// Each text is a clause in lower case, without a full stop.
struct Conclusion {
  AnswerWords words = kTestWords;

  // The first of these members that is set decides the exit code. If none is, the code is 0.
  int signal = 0;                          // It has ended the command early.
  std::string invalid = {};                // Why the command line or an input is refused.
  std::string error = {};                  // Why atrest could not finish its work.
  std::vector<std::string> failures = {};  // Each failure, loss or leak.
  std::vector<std::string> doubts = {};    // What the answer needs, and has not been shown.
  std::string nothing = {};                // Why there was nothing to do.

  // These limit what the answer covers. The last line states them, but they decide nothing.
  std::string scope = {};                   // What was examined.
  std::vector<std::string> accepted = {};   // Losses and leaks that do not count.
  std::vector<std::string> unchecked = {};  // What was assumed or left out.

  // Joins the result for another server or node to this one.
  void Add(const Conclusion& other);
};

struct LastLine {
  ExitCode code = ExitCode::kAsExpected;
  std::string word;     // Such as "passed".
  std::string reasons;  // Why the code is not 0, and then all that limits the answer.

  // "FAILED, exit 1: the run found 2 new failures; ...". It has no control characters.
  std::string Text() const;
};

LastLine Conclude(const Conclusion& conclusion);

}  // namespace atrest
