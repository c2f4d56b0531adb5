// The verbs of atrest. A verb registers its options with the parser and does its work in Run; to
// add one: VERB_command.cc and a line in commands.cc.
// Errors: CommandError ends a verb with its exit code and one line on stderr; program.cc is the
// only place that catches.
// Threads: one.
#pragma once

#include <functional>
#include <iostream>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "harness/base/conclusion.h"
#include "harness/base/options/verb.h"
#include "reference/base/status.h"

namespace atrest::cli {

struct CommandError {
  ExitCode code;
  std::string message;
};

// Ends the verb with CODE unless STATUS is ok.
inline void Must(const Status& status, ExitCode code = ExitCode::kUsage) {
  if (!status.ok()) throw CommandError{code, status.message()};
}

// What RESULT holds; ends the verb with CODE where it holds nothing.
template <typename T>
T ValueOr(Result<T> result, ExitCode code = ExitCode::kUsage) {
  Must(result.status(), code);
  return std::move(result).value();
}

// Prints the last line of a command, and returns its exit code.
inline ExitCode EndWith(const Conclusion& conclusion, std::ostream& out = std::cout) {
  const LastLine line = Conclude(conclusion);
  out << line.Text() << '\n' << std::flush;
  return line.code;
}

using RunVerb = std::function<ExitCode()>;

struct Command {
  std::string_view name;
  void (*add)(options::Verb program, RunVerb& chosen);
};

using MainFunction = int (*)(int argc, char** argv);

struct Program {
  std::string_view name;
  std::string_view summary;
  std::span<const Command> commands;  // In the order of the help.
  // Calls the function that parses and runs the command line.
  int (*call)(int, char**, MainFunction) = [](int argc, char** argv, MainFunction run) {
    return run(argc, argv);
  };
};

// Parses the command line, runs its command, and returns the exit code.
int RunProgram(const Program& program, int argc, char** argv);
// The program that RunProgram is running.
const Program& ThisProgram();

// Each adds its sub-command to PROGRAM and, once that is chosen, leaves its work in CHOSEN.
void AddRunCommand(options::Verb program, RunVerb& chosen);
void AddCompareCommand(options::Verb program, RunVerb& chosen);
void AddCrashCommand(options::Verb program, RunVerb& chosen);
void AddBenchCommand(options::Verb program, RunVerb& chosen);
void AddFuzzCommand(options::Verb program, RunVerb& chosen);
void AddJudgeCommand(options::Verb program, RunVerb& chosen);
void AddListCommand(options::Verb program, RunVerb& chosen);
void AddSmokeCommand(options::Verb program, RunVerb& chosen);
void AddAuditCommand(options::Verb program, RunVerb& chosen);
void AddInspectCommand(options::Verb program, RunVerb& chosen);
void AddExportCommand(options::Verb program, RunVerb& chosen);
void AddRescueCommand(options::Verb program, RunVerb& chosen);
void AddResealCommand(options::Verb program, RunVerb& chosen);
void AddBackupCommand(options::Verb program, RunVerb& chosen);
void AddRestoreCommand(options::Verb program, RunVerb& chosen);
void AddMoveCommand(options::Verb program, RunVerb& chosen);
void AddRehearseCommand(options::Verb program, RunVerb& chosen);
void AddReplayCommand(options::Verb program, RunVerb& chosen);
void AddMinimiseCommand(options::Verb program, RunVerb& chosen);
void AddRecordCommand(options::Verb program, RunVerb& chosen);
void AddCaptureCommand(options::Verb program, RunVerb& chosen);
void AddSimulateCommand(options::Verb program, RunVerb& chosen);

// Calls RUN, which parses and runs the command line. If that is an audit with --prometheus, its
// file is written however RUN ends; see tools/metrics_file.h.
int WithMetricsFile(int argc, char** argv, MainFunction run);

// The directory with scenarios/ and fixtures/: GIVEN, or else the nearest that has both, upwards
// from the working directory, then what was installed with this program, then upwards from where it
// stands. Throws CommandError if there is none.
std::string FindRoot(const std::string& given);

// The directory that this program stands in; "" if the system does not say.
std::string OwnDirectory();

// A path that starts this program again. Except in the portable archive, it stays valid if the
// program's file is replaced during the run.
std::string OwnProgram();

}  // namespace atrest::cli
