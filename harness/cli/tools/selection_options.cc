#include "harness/cli/tools/selection_options.h"

#include <string>

#include "harness/cli/command.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

int64_t TimeOfOption(const std::string& option, const std::string& text) {
  const auto time = selection::ParseTime(text, env::SystemClock().NowNs());
  Must(time.status().WithPrefix(option + ": "));
  return time.value();
}

[[noreturn]] void RefuseSelection(const char* why) { throw CommandError{ExitCode::kUsage, why}; }

}  // namespace

void AddSelectionOptions(options::Verb verb, SelectionArguments& arguments) {
  selection::MessageSelection& chosen = arguments.selection;
  const auto add_subject = [&chosen](const std::string& text) {
    Must(selection::CheckSubjectFilter(text).WithPrefix("--subject: "));
    chosen.subjects.push_back(text);
  };
  const auto add_sequences = [&chosen](const std::string& text) {
    const auto ranges = selection::ParseSequences(text);
    Must(ranges.status().WithPrefix("--sequence: "));
    chosen.sequences.insert(chosen.sequences.end(), ranges.value().begin(), ranges.value().end());
  };
  verb.Each("--subject", add_subject,
            "Select the messages with this subject, which may contain the wildcards * and >. May "
            "be repeated")
      .Called("SUBJECT");
  verb.Each("--sequence", add_sequences,
            "Select the messages with these sequence numbers: 17, 10..20, 10.. or ..20. May be "
            "repeated")
      .Called("RANGE");
  verb.Each(
          "--since",
          [&chosen](const std::string& text) { chosen.since_ns = TimeOfOption("--since", text); },
          "Select the messages stored at or after this time: a date (UTC), a time such as "
          "2026-03-01T14:30:00Z, or an age such as 90m or 30d")
      .Called("TIME");
  verb.Each(
          "--before",
          [&chosen](const std::string& text) { chosen.before_ns = TimeOfOption("--before", text); },
          "Select the messages stored before this time")
      .Called("TIME");
  const options::Option drop =
      verb.Flag("--drop", chosen.drops,
                "Leave out the selected messages. A message is selected only if it matches all of "
                "--subject, --sequence, --since and --before that you give");
  verb.Flag("--only", arguments.keeps, "Keep only the selected messages (the default for export)")
      .Excludes(drop);
}

selection::MessageSelection SelectionToRead(const SelectionArguments& arguments) {
  const selection::MessageSelection& chosen = arguments.selection;
  if (chosen.since_ns && chosen.before_ns && *chosen.since_ns >= *chosen.before_ns)
    RefuseSelection("--since must be earlier than --before");
  if ((chosen.drops || arguments.keeps) && !chosen.has_condition()) {
    RefuseSelection(
        "--drop and --only need --subject, --sequence, --since or --before; --subject '>' selects "
        "every message");
  }
  return chosen;
}

selection::MessageSelection SelectionToWrite(const SelectionArguments& arguments) {
  if (arguments.selection.has_condition() && !arguments.selection.drops && !arguments.keeps) {
    RefuseSelection(
        "add --drop to leave the selected messages out, or --only to leave all others out");
  }
  return SelectionToRead(arguments);
}

}  // namespace atrest::cli
