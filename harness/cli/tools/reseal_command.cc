#include <iostream>
#include <memory>

#include "harness/base/printable.h"
#include "harness/cli/command.h"
#include "harness/cli/key_options.h"
#include "harness/cli/progress_line.h"
#include "harness/cli/tools/analysis_options.h"
#include "harness/cli/tools/new_store.h"
#include "harness/cli/tools/place.h"
#include "harness/cli/tools/private_output.h"
#include "harness/cli/tools/server_words.h"
#include "harness/cli/tools/source_options.h"
#include "harness/cli/tools/sql/copy.h"
#include "harness/cli/tools/stan/analysis.h"
#include "harness/cli/tools/store_access.h"
#include "harness/stores/jetstream/store_tree.h"
#include "harness/tools/common/dry_run/server_limits.h"
#include "harness/tools/common/folder.h"
#include "harness/tools/common/new_key.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/reseal/reseal_report.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using verdict::ExitCode;

constexpr char kResealFooter[] =
    "Examples:\n"
    "  atrest reseal /data/stan --seal-with new.key --out encrypted\n"
    "  atrest reseal /data/nats --key-file old.key --seal-with new.key --out rotated\n"
    "  atrest reseal /data/nats --key-file old.key --decrypt --out plaintext\n"
    "  atrest reseal stan.sql --seal-with new.key --out encrypted.sql\n"
    "\n"
    "The input is never modified. Stop the server first. For a cluster, run the\n"
    "command once for each node.\n"
    "\n"
    "Exit codes:\n"
    "  0   The copy is complete, and a server would deliver all of it.\n"
    "  1   The copy was written, but something needs checking; see CHECK.\n"
    "  64  The input is not a store, it is damaged, or a key is missing.\n"
    "  70  Writing the copy failed.\n"
    "After exit code 64 or 70, no copy is left behind.";

struct ResealArguments {
  std::vector<std::string> words;  // The store, and the options of its server.
  std::vector<std::string> unfilled;
  std::string directory;
  std::vector<std::string> server;
  std::string out;
  std::vector<keys::GivenKey> keys;
  std::string new_key_file;
  std::string cipher;
  std::optional<analysis::Releases> releases;
  uint32_t crc_polynomial = stores::Checksum::kIeee;
  bool decrypt = false;
  bool as_stored = false;
  bool json = false;
  SqlArguments sql;
  SqlOutputArguments sql_output;
};

std::optional<stores::NamedKey> NewKeyOf(const ResealArguments& arguments) {
  if (arguments.decrypt) return std::nullopt;
  if (arguments.new_key_file.empty()) {
    throw CommandError{ExitCode::kUsage,
                       "use --seal-with FILE to encrypt the copy, or --decrypt to write it in "
                       "plaintext. To change only the cipher, pass the current key to --seal-with"};
  }
  const keys::GivenKey given = KeyToSealWith(arguments.new_key_file);
  RefuseBlankKey(given);
  stores::NamedKey key = rescue::AsTyped(exporting::AllReadings({given}));
  key.name = "the new key " + key.name.substr(key.name.find('('));
  return key;
}

analysis::Judgement JudgeStanCopy(env::FileSystem& files, const ResealArguments& arguments,
                                  const reseal::Request& request) {
  std::vector<keys::GivenKey> new_keys;
  if (request.key) new_keys.push_back({request.key->key, "--key-file " + arguments.new_key_file});
  const stores::Workers& workers = request.store.workers;
  const diagnosis::Request source =
      StanRequestFor(arguments.directory, arguments.keys, arguments.crc_polynomial, workers);
  return JudgeResealedStan(
      files, request.store.files, source,
      StanRequestFor(arguments.out, new_keys, arguments.crc_polynomial, workers),
      StartedHere(arguments.server));
}

void TakeResealWords(ResealArguments& arguments) {
  ServerWords words = SplitWords(arguments.words);
  if (words.folders.size() > 1)
    throw CommandError{ExitCode::kUsage, "specify only one store, and reseal each node separately"};
  arguments.directory = words.folders.front();
  arguments.server = std::move(words.server);
  if (!arguments.server.empty())
    Must(forecast::LimitsOf(arguments.directory, StartedHere(arguments.server)).status());
}

ExitCode ResealStore(ResealArguments& arguments) {
  RefuseDataSourceAsOutput(arguments.out);
  const ServerWords words = SplitWords(arguments.words);
  if (const auto sql = OpenSqlInput(words.folders, arguments.sql)) {
    NewKeyOf(arguments);  // It ends the command unless there is a new key or --decrypt.
    return ResealSql(*sql,
                     {arguments.out, arguments.sql_output, arguments.keys, arguments.new_key_file,
                      arguments.cipher, arguments.as_stored, arguments.json, words.server});
  }
  RefuseSqlOutputOptions(arguments.sql_output);
  TakeResealWords(arguments);
  env::PosixFileSystem files;
  env::SystemClock clock;
  env::SystemEntropy entropy;
  const std::string& directory = arguments.directory;
  const auto folder = ValueOr(diagnosis::Recognise(files, directory));
  stores::jetstream::StoreTree tree(directory);
  ProgressLine progress;
  // Member by member: g++ 12 destroys a nested aggregate twice where a later initialiser throws.
  reseal::Request request{{tree, {}, PlaceOf(directory), exporting::AllReadings(arguments.keys)}};
  request.store.workers = AllProcessors(progress);
  request.key = NewKeyOf(arguments);
  request.cipher = CipherCalled(arguments.cipher);
  request.question = QuestionAbout(directory, arguments.keys, arguments.releases);
  request.as_stored = arguments.as_stored;
  request.crc_polynomial = arguments.crc_polynomial;
  if (folder.kind == diagnosis::FolderKind::kOtherStore)
    throw CommandError{ExitCode::kUsage, diagnosis::WhatIs(directory, folder)};
  if (folder.kind != diagnosis::FolderKind::kFile) request.store.files = ValueOr(tree.List());
  request.is_jetstream = folder.kind == diagnosis::FolderKind::kJetStreamStore;
  if (request.is_jetstream && !arguments.server.empty())
    throw CommandError{ExitCode::kUsage, "server options apply only to NATS Streaming"};
  const bool has_store = reseal::HasStore(request);
  if (!has_store && folder.kind == diagnosis::FolderKind::kStore)
    Must(reseal::Damaged(directory, "server.dat is missing"));
  if (!has_store) throw CommandError{ExitCode::kUsage, diagnosis::WhatIs(directory, folder)};
  const StoreAccess access(directory);
  RefuseOutWithin(arguments.out, access);
  access.RefuseLinks();
  access.RefuseUnreadableFiles();
  PrivateOutput guard;
  const auto out =
      ValueOr(rescue::OutFolder::Make(files, WithoutLink(arguments.out), rescue::SyncFileSystemOf));
  guard.NameOnInterrupt(out->path());
  auto summary = reseal::Reseal(request, {files, clock, entropy}, *out);
  const Code code = summary.status().code();
  if (code == Code::kInvalid || code == Code::kCorrupt) Must(summary.status());
  MustBeWritten(summary.status());
  MustBeWritten(out->Finish());
  if (!request.is_jetstream) summary.value().judgement = JudgeStanCopy(files, arguments, request);
  if (const auto doubt = DoubtAboutNewKey(arguments.new_key_file))
    summary.value().to_check.push_back(*doubt);
  for (const std::string& link : access.SkippedLinks(false))
    summary.value().to_check.push_back(link + ".");
  if (arguments.json) {
    std::cout << reseal::SummaryJson(request, summary.value(), arguments.out);
  } else {
    std::cout << report::Printable(reseal::PrintSummary(request, summary.value(), arguments.out),
                                   true);
  }
  return summary.value().is_complete() ? ExitCode::kAsExpected : ExitCode::kConformanceFailed;
}

}  // namespace

void AddResealCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("reseal", "Encrypt or decrypt a store, or change its key or cipher");
  auto arguments = std::make_shared<ResealArguments>();
  verb.Take("directory", arguments->words,
            "The store directory (the server's store_dir or -dir). For NATS Streaming, this may "
            "also be a Raft log directory, or a parent directory that contains both the store and "
            "the Raft log. For an SQL store, give a dump or the server's -sql_source")
      .Required();
  // See inspect_command.cc.
  verb.Take("server-options", arguments->unfilled,
            "After --: the options of the NATS Streaming server. Encryption changes the size of "
            "messages, so reseal checks the effect on max_bytes");
  AddKeyOptions(verb, arguments->keys);
  const auto decrypt = verb.Flag("--decrypt", arguments->decrypt, "Write the copy in plaintext");
  verb.Take("--seal-with", arguments->new_key_file,
            "Encrypt the copy with the key in this file. A trailing newline is ignored. If the "
            "file holds a setting such as JS_KEY=value, only the value is used")
      .Called("FILE")
      .Excludes(decrypt);
  verb.Take("--cipher", arguments->cipher,
            "Cipher of the copy: AES or CHACHA (default: the store's current cipher, or the "
            "server's default if the store is not encrypted)")
      .Called("NAME")
      .Excludes(decrypt);
  verb.Take("--out", arguments->out, "Output directory or SQL dump, which must not exist yet")
      .Called("DIR")
      .Required();
  verb.Flag(
      "--as-stored", arguments->as_stored,
      "Treat a NATS Streaming payload as plaintext if it looks encrypted but no key decrypts it");
  verb.Take("--crc-poly", arguments->crc_polynomial,
            "CRC polynomial of a NATS Streaming store, in reversed notation")
      .ShowDefault();
  AddSqlOptions(verb, arguments->sql);
  AddArchiveOptions(verb);
  AddSqlOutputOptions(verb, arguments->sql_output);
  AddServerVersionOption(verb, arguments->releases);
  verb.Flag("--json", arguments->json, "Print the report as JSON");
  verb.Footer(kResealFooter);
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return ResealStore(*arguments); }; });
}

}  // namespace atrest::cli
