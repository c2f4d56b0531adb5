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
    "belong to several accounts.\n"
    "\n"
    "Exit codes:\n"
    "  0   Everything was recovered, written and read back.\n"
    "  1   Something was lost or needs checking; see LOST and CHECK in the report.\n"
    "  2   The answer is unknown, because a server is changing the store.\n"
    "  3   Nothing could be recovered, and nothing was written.\n"
    "  64  The input is not a store, or the output directory cannot be used.\n"
    "  70  Writing the backup failed.";

struct BackupArguments {
  SourceArguments source;
  tasks::NewStore output;
};

verdict::ExitCode BackUpStores(const BackupArguments& arguments) {
  tasks::StreamChoice choice = arguments.source.Read();
  return RunWritingTask(choice.source, false, [&](const tasks::Console& console) {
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
