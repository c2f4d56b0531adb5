#include <memory>

#include "harness/cli/key_options.h"
#include "harness/cli/tools/run_task.h"
#include "harness/cli/tools/source_options.h"
#include "harness/tools/tasks/rehearse.h"

namespace atrest::cli {
namespace {

constexpr char kRehearseFooter[] =
    "Examples:\n"
    "  atrest rehearse store --server nats-server --config new.conf --key-file key\n"
    "  atrest rehearse n1 n2 n3 --server nats-server --config new.conf\n"
    "  atrest rehearse /data/stan --server ./stan-server --config c.conf -- -encrypt\n"
    "  atrest rehearse stan.sql --server ./stan-server --config new.conf\n"
    "\n"
    "The store is never modified. The server runs on a copy in TMPDIR and listens\n"
    "only on the loopback interface. Settings that would contact other servers, run\n"
    "a script or write outside the copy are left out. The answer is unknown if such a\n"
    "setting could affect the result, or if the configuration names a store directory\n"
    "other than STORE.\n"
    "\n"
    "If you plan to change the key, pass the current key with --key-file. atrest\n"
    "needs it to count the messages that would be lost and to confirm the cause.\n";

struct RehearseArguments {
  ServerWords words;
  tasks::RehearseTask task;
};

ExitCode RehearseStart(RehearseArguments& arguments) {
  tasks::RehearseTask& task = arguments.task;
  arguments.words.SplitInto(task.source);
  for (const std::string& config : arguments.task.configs) CheckConfigFile(config);
  return RunTask(task.source, FormOf(task.json),
                 [&](const tasks::Console& console) { return tasks::Rehearse(task, console); });
}

}  // namespace

void AddRehearseCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("rehearse", "Test an upgrade, key or configuration on a copy of a store");
  auto arguments = std::make_shared<RehearseArguments>();
  source::Request& source = arguments->task.source;
  verb.Take("store", arguments->words.all,
            "The store directory (the server's store_dir or -dir). For a cluster, list the store "
            "of every node. For an SQL store, give a dump or the server's -sql_source; its rows "
            "are copied to a private database")
      .Required();
  verb.Take("server-options", arguments->words.unfilled,
            "After --: the command-line options that you plan to give the server");
  verb.Take("--server", arguments->task.server, "The server program that you plan to run")
      .Required();
  verb.Take("--config", arguments->task.configs,
            "The configuration file that you plan to use. For a cluster, specify one file for all "
            "nodes or repeat the option for each store")
      .Called("FILE")
      .OneEach();
  verb.Take("--node", arguments->task.nodes,
            "The server_name of a JetStream cluster node; repeat for each store. The default is "
            "the name in the node's own configuration file, or the name of the store directory if "
            "the nodes share one file")
      .Called("NAME")
      .OneEach();
  verb.Take("--raft-log", source.raft_logs,
            "The directory that contains the raft.log of a NATS Streaming cluster node; repeat for "
            "each store")
      .Called("DIR")
      .OneEach();
  verb.Flag("--same-limits", source.has_same_limits,
            "Confirm that the NATS Streaming server already uses the planned channel limits. "
            "Messages beyond those limits then do not count as lost");
  AddKeyOptions(verb, source.keys);
  AddSqlOptions(verb, source);
  AddArchiveOptions(verb);
  verb.Flag("--json", arguments->task.json, "Print the report as JSON");
  verb.Footer(kRehearseFooter);
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return RehearseStart(*arguments); }; });
}

}  // namespace atrest::cli
