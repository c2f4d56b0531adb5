#include <memory>

#include "harness/cli/key_options.h"
#include "harness/cli/tools/metrics_file.h"
#include "harness/cli/tools/run_task.h"
#include "harness/cli/tools/source_options.h"
#include "harness/tools/tasks/audit.h"

namespace atrest::cli {
namespace {

struct AuditArguments {
  ServerWords words;
  std::string cipher;
  bool is_complete = true;
  tasks::AuditTask task;
};

ExitCode AuditSources(AuditArguments& arguments) {
  tasks::AuditTask& task = arguments.task;
  arguments.words.SplitInto(task.source);
  task.policy.cipher = CipherCalled(arguments.cipher);
  task.on_report = WriteMetrics;
  return RunTask(task.source, FormOf(task.json),
                 [&](const tasks::Console& console) { return tasks::Audit(task, console); });
}

// WithMetricsFile has already taken the value from the command line, unless it is one of these.
void CheckMetricsPath(const std::string& path) {
  if (path.empty() || path.starts_with('-'))
    throw CommandError{ExitCode::kUsage, "--prometheus needs the name of a file"};
}

}  // namespace

void AddAuditCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("audit", "Prove that a store is encrypted under the current key");
  auto arguments = std::make_shared<AuditArguments>();
  tasks::AuditTask& task = arguments->task;
  verb.Take("source", arguments->words.all,
            "Store directories, Raft directories, tar archives or backups, such as those of all "
            "nodes of a cluster. For an SQL store, give a dump or the server's -sql_source")
      .Required();
  verb.Take("server-options", arguments->words.unfilled,
            "After --: the command-line options of your server, from which its keys are taken");
  AddConfigOption(verb, task.source, ConfigUse::kServer);
  AddAuditKeyOptions(verb, task.source.keys, task.retired_keys);
  verb.Take("--cipher", arguments->cipher, "Require this cipher: AES or CHACHA").Called("NAME");
  verb.Flag("--strict", task.policy.is_strict, "Also fail on plaintext metadata");
  const options::Option complete =
      verb.Flag("--complete", arguments->is_complete,
                "Answer UNKNOWN if nodes are missing, the store is empty, or the configuration has "
                "no key. This is the default");
  verb.Flag("--one-node", task.policy.is_of_one_node,
            "Declare that the other nodes of the cluster have audits of their own, so that this "
            "one can pass without them")
      .Excludes(complete);
  verb.Take("--exclude", task.exclusions,
            "Leave out the files or directories that match this name, path or shell pattern. The "
            "report lists them. May be repeated")
      .Called("PATTERN")
      .OneEach();
  verb.Flag("--json", task.json, "Print the report as JSON (described in docs/reference/audit.md)");
  verb.Take("--html", task.html_file, "Also write the report as one HTML page").Called("FILE");
  verb.Once("--prometheus", CheckMetricsPath,
            "Also write metrics for the node exporter's textfile collector. FILE is replaced "
            "atomically, even if the audit ends with an error")
      .Called("FILE");
  verb.Take("--raft-log", task.source.raft_logs,
            "For a NATS Streaming cluster node: its Raft directory (-cluster_log_path)")
      .Called("DIR")
      .OneEach();
  verb.Take("--crc-poly", task.source.crc_polynomial,
            "CRC polynomial of a NATS Streaming store, in reversed notation")
      .ShowDefault();
  AddSqlOptions(verb, task.source);
  AddArchiveOptions(verb);
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return AuditSources(*arguments); }; });
}

}  // namespace atrest::cli
