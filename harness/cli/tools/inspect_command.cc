#include <memory>

#include "harness/cli/key_options.h"
#include "harness/cli/tools/run_task.h"
#include "harness/cli/tools/source_options.h"
#include "harness/tools/tasks/inspect.h"
#include "reference/crypto/secret.h"

namespace atrest::cli {
namespace {

struct InspectArguments {
  ServerWords words;
  tasks::Inspection task;
};

ExitCode InspectDirectory(InspectArguments& arguments) {
  crypto::LockLittleMemory();
  tasks::Inspection& task = arguments.task;
  arguments.words.SplitInto(task.source);
  task.messages |= task.payloads;
  task.is_verbose |= task.messages;
  return RunTask(
      task.source, FormOf(task.json),
      [&](const tasks::Console& console) { return tasks::Inspect(task, console); },
      /*is_streamed=*/task.json);
}

}  // namespace

void AddInspectCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("inspect", "Report what a store contains and what is wrong with it");
  auto arguments = std::make_shared<InspectArguments>();
  source::Request& source = arguments->task.source;
  verb.Take("directory", arguments->words.all,
            "The store (the server's store_dir or -dir), a tar archive that contains it, or a "
            "backup folder. For a NATS Streaming cluster: the stores and Raft directories of its "
            "nodes, or directories that contain them. For an SQL store, give a dump or the "
            "server's -sql_source")
      .Required();
  verb.Take("server-options", arguments->words.unfilled,
            "After --: the command-line options of your server, which are used to "
            "predict what it would do");
  AddConfigOption(verb, source, ConfigUse::kServer);
  AddKeyOptions(verb, source.keys);
  AddSqlOptions(verb, source);
  AddServerVersionOption(verb, source);
  verb.Take("--crc-poly", source.crc_polynomial,
            "CRC-32 polynomial of a NATS Streaming store, in reversed notation. Needed only if the "
            "server ran with -file_crc_poly")
      .ShowDefault();
  verb.Take(
          "--raft-log", source.raft_logs,
          "For a NATS Streaming cluster node: its Raft directory (-cluster_log_path). To check "
          "that the node is up to date, repeat the option for the other nodes")
      .Called("DIR")
      .OneEach();
  verb.Flag("--same-limits", source.has_same_limits,
            "Confirm that the NATS Streaming server already uses the channel limits in "
            "--config or SERVER-OPTIONS. Messages beyond those limits then do not count as lost");
  AddArchiveOptions(verb);
  verb.Flag("--verbose", arguments->task.is_verbose,
            "List every stream and consumer, and not only those with findings");
  verb.Flag("--messages", arguments->task.messages, "Also list each message and subscription");
  verb.Flag("--payloads", arguments->task.payloads,
            "Like --messages, and also show the decrypted payloads");
  verb.Flag("--json", arguments->task.json,
            "Print the report as JSON (described in docs/reference/json.md)");
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return InspectDirectory(*arguments); }; });
}

}  // namespace atrest::cli
