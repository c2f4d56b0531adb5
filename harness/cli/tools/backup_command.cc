#include <memory>

#include "harness/cli/tools/run_task.h"
#include "harness/cli/tools/source_options.h"
#include "harness/tools/tasks/backup.h"

namespace atrest::cli {
namespace {

constexpr char kBackupFooter[] =
    "Examples:\n"
    "  atrest backup /data/nats --key-file nats.key --out backup\n"
    "  atrest backup node-a node-b node-c --key-file nats.key --out backup\n"
    "  atrest backup /data/nats --stream ORDERS --sequence 17 --drop --out backup\n"
    "\n"
    "The input is never modified. Stop the server first. Like every backup of\n"
    "NATS, the output is not encrypted.\n"
    "\n"
    "A selection needs either --drop or --only.\n"
    "\n"
    "Each stream gets the folder OUT/STREAM, or OUT/ACCOUNT/STREAM if the streams\n"
    "belong to several accounts.\n";

struct BackupArguments {
  SourceArguments source;
  tasks::NewStore output;
};

ExitCode BackUpStores(const BackupArguments& arguments) {
  tasks::StreamChoice choice = arguments.source.Read();
  const ReportForm form = FormOf(arguments.output.has_json_report);
  return RunWritingTask(choice.source, form, [&](const tasks::Console& console) {
    return tasks::BackUp(choice, arguments.output, console);
  });
}

}  // namespace

void AddBackupCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("backup", "Write a JetStream backup from a store, without a server");
  auto arguments = std::make_shared<BackupArguments>();
  verb.Take("--out", arguments->output.path, "Output directory, which must be new or empty")
      .Required();
  AddSourceOptions(verb, arguments->source);
  verb.Flag("--verbose", arguments->output.is_verbose,
            "List every stream and consumer, and not only those with findings");
  verb.Flag("--json", arguments->output.has_json_report, "Print the report as JSON");
  verb.Footer(kBackupFooter);
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return BackUpStores(*arguments); }; });
}

}  // namespace atrest::cli
