#include <memory>

#include "harness/cli/key_options.h"
#include "harness/cli/tools/run_task.h"
#include "harness/cli/tools/source_options.h"
#include "harness/tools/tasks/reseal.h"

namespace atrest::cli {
namespace {

constexpr char kResealFooter[] =
    "Examples:\n"
    "  atrest reseal /data/nats --key-file old.key --new-key-file new.key --out new\n"
    "  atrest reseal /data/nats --config nats.conf --decrypt --out plaintext\n"
    "  atrest reseal /data/stan --new-key-file new.key --out encrypted\n"
    "  atrest reseal stan.sql --new-key-file new.key --out encrypted.sql\n"
    "\n"
    "The input is never modified. Stop the server first. For a cluster, run the\n"
    "command once for each node. After exit code 64 or 70, no copy is left behind.\n";

struct ResealArguments {
  ServerWords words;
  tasks::ResealTask task;
  NewStoreArguments output;
  bool decrypt = false;
};

ExitCode ResealStore(ResealArguments& arguments) {
  if (!arguments.decrypt && arguments.output.key_file.empty()) {
    throw CommandError{
        ExitCode::kUsage,
        "use --new-key-file FILE to encrypt the copy, or --decrypt to write it in "
        "plaintext. To change only the cipher, pass the current key to --new-key-file"};
  }
  tasks::ResealTask& task = arguments.task;
  arguments.words.SplitInto(task.source);
  task.output = arguments.output.Read();
  const ReportForm form = FormOf(task.output.has_json_report);
  return RunWritingTask(task.source, form, [&](const tasks::Console& console) {
    return tasks::Reseal(task, console);
  });
}

}  // namespace

void AddResealCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("reseal", "Encrypt or decrypt a store, or change its key or cipher");
  auto arguments = std::make_shared<ResealArguments>();
  source::Request& source = arguments->task.source;
  verb.Take("directory", arguments->words.all,
            "The store directory (the server's store_dir or -dir). For NATS Streaming, this may "
            "also be a Raft log directory, or a parent directory that contains both the store and "
            "the Raft log. For an SQL store, give a dump or the server's -sql_source")
      .Required();
  verb.Take("server-options", arguments->words.unfilled,
            "After --: the options of the NATS Streaming server. Encryption changes the size of "
            "messages, so reseal checks the effect on max_bytes");
  AddConfigOption(verb, source, ConfigUse::kKeysAndLimits);
  AddKeyOptions(verb, source.keys);
  const auto decrypt = verb.Flag("--decrypt", arguments->decrypt, "Write the copy in plaintext");
  verb.Take("--new-key-file", arguments->output.key_file,
            "Encrypt the copy with the key in this file. A trailing newline is ignored. If the "
            "file holds a setting such as JS_KEY=value, only the value is used")
      .Called("FILE")
      .Excludes(decrypt);
  verb.Take(
          "--cipher", arguments->output.cipher,
          "Cipher of the copy: AES or CHACHA (default: the JetStream cipher of --config, or "
          "else the store's current cipher, or the server's default if the store is not encrypted)")
      .Called("NAME")
      .Excludes(decrypt);
  verb.Take("--out", arguments->output.store.path, "A new or empty directory, or a new SQL dump")
      .Required();
  verb.Flag(
      "--as-stored", arguments->task.as_stored,
      "Treat a NATS Streaming payload as plaintext if it looks encrypted but no key decrypts it");
  verb.Take("--crc-poly", source.crc_polynomial,
            "CRC polynomial of a NATS Streaming store, in reversed notation")
      .ShowDefault();
  AddSqlOptions(verb, source);
  AddArchiveOptions(verb);
  AddSqlOutputOptions(verb, arguments->output.store);
  AddServerVersionOption(verb, source);
  verb.Flag("--json", arguments->output.store.has_json_report, "Print the report as JSON");
  verb.Footer(kResealFooter);
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return ResealStore(*arguments); }; });
}

}  // namespace atrest::cli
