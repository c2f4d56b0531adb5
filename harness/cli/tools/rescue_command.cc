#include <memory>
#include <sstream>

#include "harness/cli/key_options.h"
#include "harness/cli/tools/run_task.h"
#include "harness/cli/tools/source_options.h"
#include "harness/tools/rescue/jetstream/rewind.h"
#include "harness/tools/tasks/rescue.h"

namespace atrest::cli {
namespace {

constexpr char kRescueFooter[] =
    "Examples:\n"
    "  atrest rescue /data/nats --key-file old.key --config nats.conf --out rescued\n"
    "  atrest rescue node-a node-b backup --key-file nats.key --out rescued\n"
    "  atrest rescue /data/nats --in-stream ORDERS --sequence 17 --drop --out new\n"
    "  atrest rescue a/store b/store --raft-log a/raft --raft-log b/raft --out nodes\n"
    "  atrest rescue stan.sql --key-file stan.key --out rescued.sql\n"
    "\n"
    "The input is never modified. Stop the server first.\n"
    "\n"
    "A selection needs either --drop or --only.\n"
    "\n"
    "To repair a JetStream cluster, run this command once for each node. If you\n"
    "name several JetStream stores in one command, they are merged into one store\n"
    "for a single server. If only one node is left, add --single-server to get such\n"
    "a store. The report says what became of the messages that only an older copy\n"
    "has. After a mistaken purge, name the stream with --keep-older-in and add\n"
    "--undelete. `atrest inspect` lists the removals that can be undone.\n"
    "\n"
    "To repair a NATS Streaming cluster, name the stores and Raft directories of all\n"
    "nodes in one command. The output has NODE/store and NODE/raft for each node.\n";

struct RescueArguments {
  tasks::RescueTask task;
  NewStoreArguments output;
  SelectionArguments selection;
};

ExitCode RescueStores(RescueArguments& arguments) {
  tasks::RescueTask& task = arguments.task;
  task.output = arguments.output.Read();
  task.selection = SelectionToWrite(arguments.selection);
  return RunWritingTask(task.source, FormOf(task.output.has_json_report),
                        [&](const auto& console) { return tasks::Rescue(task, console); });
}

void AddStanClusterOptions(options::Verb verb, options::Option single, tasks::RescueTask& cluster) {
  verb.Take("--raft-log", cluster.source.raft_logs,
            "Raft directory (-cluster_log_path) of a NATS Streaming node, even if it is damaged or "
            "empty. Repeat it for each node")
      .Called("DIR")
      .OneEach();
  const auto add_nodes = [&cluster](const std::string& list) {
    std::istringstream names(list);
    for (std::string name; std::getline(names, name, ',');) cluster.nodes.push_back(name);
  };
  verb.Each("--nodes", add_nodes,
            "Write a NATS Streaming cluster with these node IDs, such as a,b,c (default: the "
            "members in the Raft logs). The input may be a single server's store")
      .Called("IDS")
      .Excludes(single);
  verb.Take("--cluster-id", cluster.cluster_id,
            "Cluster ID of NATS Streaming, needed only if the remaining files do not contain it")
      .Called("ID");
}

}  // namespace

void AddRescueCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb = program.Add("rescue", "Recover a damaged store into a new directory");
  auto arguments = std::make_shared<RescueArguments>();
  source::Request& source = arguments->task.source;
  verb.Take("directory", source.paths,
            "The store directory (the server's store_dir or -dir), a tar archive that contains "
            "it, or a backup folder. If you have several copies, such as nodes or backups, list "
            "them all; for NATS Streaming, the most reliable one first. For an SQL store, give a "
            "dump or the server's "
            "-sql_source")
      .Required();
  AddConfigOption(verb, source, ConfigUse::kKeys);
  AddKeyOptions(verb, source.keys);
  verb.Take("--new-key-file", arguments->output.key_file,
            "Re-encrypt an encrypted store with the key in this file. A trailing newline is "
            "ignored. The default is the key of --config, or else the only key that decrypts "
            "anything. A plaintext file store stays in plaintext; use `atrest reseal` to encrypt "
            "it");
  verb.Take("--cipher", arguments->output.cipher,
            "Cipher of the new JetStream store: AES or CHACHA (default: the cipher of --config, "
            "or else that of the input)")
      .Called("NAME");
  verb.Take("--stream-config", arguments->task.configurations,
            "Restore a lost stream configuration from this file, which holds the saved output of "
            "`nats stream info STREAM --json` or just the configuration. May be repeated")
      .OneEach();
  // Without its value, the option takes the next one for it, so the error must come at once.
  const auto add_rewind = [&task = arguments->task](const std::string& text) {
    Must(rescue::ParseRewind(text).status());
    task.rewinds.push_back(text);
  };
  verb.Each("--rewind", add_rewind,
            "Make a JetStream consumer deliver again from a sequence, given as "
            "STREAM/CONSUMER=SEQUENCE. May be repeated");
  const options::Option single =
      verb.Flag("--single-server", arguments->task.for_single_server,
                "Convert the stores of one or more cluster nodes into a store for a single server");
  AddStanClusterOptions(verb, single, arguments->task);
  verb.Take("--out", arguments->output.store.path,
            "A new or empty directory, or a new SQL dump")
      .Required();
  verb.Take("--lost-and-found", arguments->task.lost_and_found,
            "Directory for damaged bytes and for messages that are set aside (default: "
            "OUT.lost+found). It is created only if there are any, and is encrypted like the new "
            "store. `atrest export` reads it")
      .Called("DIR");
  AddSelectionOptions(verb, arguments->selection);
  verb.Take("--in-stream", arguments->selection.selection.streams,
            "Apply the selection only to this stream ([ACCOUNT/]STREAM) or channel, and rescue the "
            "others in full. May be repeated")
      .OneEach();
  verb.Take("--crc-poly", source.crc_polynomial,
            "CRC polynomial of a NATS Streaming store, in reversed notation")
      .ShowDefault();
  AddSqlOptions(verb, source);
  AddSqlOutputOptions(verb, arguments->output.store);
  AddOlderCopyOptions(verb, source);
  AddServerVersionOption(verb, source);
  AddArchiveOptions(verb);
  verb.Flag("--verbose", arguments->output.store.is_verbose,
            "List every stream and consumer, and not only those with findings");
  verb.Flag("--json", arguments->output.store.has_json_report, "Print the report as JSON");
  verb.Footer(kRescueFooter);
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return RescueStores(*arguments); }; });
}

}  // namespace atrest::cli
