#include <memory>

#include "harness/cli/key_options.h"
#include "harness/cli/tools/run_task.h"
#include "harness/cli/tools/source_options.h"
#include "harness/tools/tasks/export.h"

namespace atrest::cli {
namespace {

constexpr char kExportFooter[] =
    "Examples:\n"
    "  atrest export /data/nats --config nats.conf --out messages.jsonl\n"
    "  atrest export /var/lib/stan --key-file old.key --key-file new.key --files out\n"
    "  atrest export volume.tar.gz --stream ORDERS --subject 'orders.eu.>' --since 2h\n"
    "  atrest export /data/nats --key-file nats.key --kv settings\n"
    "  atrest export backup --objects images --files out\n"
    "  atrest export stan.sql.gz --key-file stan.key --out messages.jsonl\n";

struct ExportArguments {
  SelectionArguments selection;
  tasks::ExportTask task;
};

ExitCode ExportStore(ExportArguments& arguments) {
  tasks::ExportTask& task = arguments.task;
  task.options.selection = SelectionToRead(arguments.selection);
  return RunWritingTask(
      task.source, task.has_json_report ? ReportForm::kJson : ReportForm::kTextOnErr,
      [&](const auto& console) { return tasks::Export(task, console); },
      /*is_streamed=*/(task.out + task.folder).empty());
}

// STREAMS is the option that names streams, which these exclude.
void AddBucketOptions(options::Verb verb, tasks::BucketArguments& arguments,
                      options::Option streams) {
  const options::Option values =
      verb.Take("--kv", arguments.values,
                "Export the current value of each key in this key-value bucket ([ACCOUNT/]BUCKET), "
                "instead of messages. With --files, each is written to BUCKET/KEY")
          .Called("BUCKET")
          .Excludes(streams);
  verb.Take("--objects", arguments.objects,
            "List the objects in this object store ([ACCOUNT/]BUCKET) and check their digests. "
            "With --files, each is written to BUCKET/NAME")
      .Called("BUCKET")
      .Excludes(streams)
      .Excludes(values);
}

}  // namespace

void AddExportCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("export", "Decrypt the messages of a store and write them as JSON or files");
  auto arguments = std::make_shared<ExportArguments>();
  source::Request& source = arguments->task.source;
  verb.Take("directory", source.paths,
            "Store directory: the store_dir of JetStream, the -dir of NATS Streaming, a tar "
            "archive that contains one, or a folder of `nats stream backup` or `nats account "
            "backup`. For an SQL store, give a dump or the server's -sql_source. Several "
            "JetStream stores or backups are merged, with the report and the exit code of `backup`")
      .Required();
  AddConfigOption(verb, source, ConfigUse::kKeys);
  AddKeyOptions(verb, source.keys);
  AddSqlOptions(verb, source);
  AddOlderCopyOptions(verb, source);
  AddServerVersionOption(verb, source);
  const options::Option out = verb.Take(
      "--out", arguments->task.out,
      "A new file or an empty directory for the JSON lines (default: standard output)");
  verb.Take("--files", arguments->task.folder,
            "A new or empty directory. Each payload is written to its own file, "
            "CHANNEL/SEQUENCE, and listed in messages.jsonl")
      .Excludes(out);
  verb.Take("--stream,--channel", arguments->task.options.channels,
            "Export only this stream ([ACCOUNT/]STREAM) or channel. May be repeated")
      .OneEach();
  AddBucketOptions(verb, arguments->task.bucket, verb.Of("--channel"));
  AddSelectionOptions(verb, arguments->selection);
  verb.Take("--raft-log", source.raft_logs,
            "For a NATS Streaming cluster node: the directory that contains its raft.log, which "
            "may hold messages that the store lacks. To check that the node is up to date, repeat "
            "the option for the other nodes")
      .OneEach();
  verb.Flag("--as-stored", arguments->task.options.as_stored,
            "If a payload cannot be decrypted, export its ciphertext (NATS Streaming only)");
  verb.Take("--crc-poly", source.crc_polynomial,
            "CRC-32 polynomial that the server used (its -file_crc_poly), in reversed notation")
      .ShowDefault();
  AddArchiveOptions(verb);
  verb.Flag(
      "--json", arguments->task.has_json_report,
      "Print the summary as JSON, on standard error unless the messages go to --out or --files");
  verb.Footer(kExportFooter);
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return ExportStore(*arguments); }; });
}

}  // namespace atrest::cli
