#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <optional>
#include <set>

#include "harness/base/printable.h"
#include "harness/base/shell_word.h"
#include "harness/base/text_parts.h"
#include "harness/cli/command.h"
#include "harness/cli/key_options.h"
#include "harness/cli/progress_line.h"
#include "harness/cli/tools/analysis_options.h"
#include "harness/cli/tools/export_buckets.h"
#include "harness/cli/tools/new_store.h"
#include "harness/cli/tools/place.h"
#include "harness/cli/tools/private_output.h"
#include "harness/cli/tools/selection_options.h"
#include "harness/cli/tools/source_options.h"
#include "harness/cli/tools/sql/input.h"
#include "harness/cli/tools/stan/analysis.h"
#include "harness/cli/tools/store_access.h"
#include "harness/stores/formats/store_formats.h"
#include "harness/stores/jetstream/store.h"
#include "harness/stores/jetstream/store_tree.h"
#include "harness/stores/stan/store.h"
#include "harness/tools/analysis/jetstream/analyze.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/common/folder.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/common/out_folder.h"
#include "harness/tools/export/export.h"
#include "harness/tools/export/sinks.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using verdict::ExitCode;

constexpr char kExportFooter[] =
    "Examples:\n"
    "  atrest export /var/lib/stan --key-file stan.key --out messages.jsonl\n"
    "  atrest export /var/lib/stan --key-file old.key --key-file new.key --files out\n"
    "  atrest export volume.tar.gz --stream ORDERS --subject 'orders.eu.>' --since 2h\n"
    "  atrest export /data/nats --key-file nats.key --kv settings\n"
    "  atrest export backup --objects images --files out\n"
    "  atrest export stan.sql.gz --key-file stan.key --out messages.jsonl\n"
    "\n"
    "Exit codes:\n"
    "  0   The whole store was read. Messages that a server would not serve, such\n"
    "      as expired ones, are marked with \"doubt\".\n"
    "  1   Some data is missing, could not be read or may be damaged. The summary\n"
    "      names each problem. Affected messages have an \"error\" or \"doubt\" member\n"
    "      in the output.\n"
    "  3   The store contains no messages, or none that is selected.\n"
    "  64  The arguments are wrong: there is no store, or the output already exists.\n"
    "  70  The output could not be written.";

constexpr ExitCode kIncomplete = ExitCode::kConformanceFailed;

struct ExportArguments {
  std::string directory;
  std::string out;
  std::string folder;
  std::string raft_log;
  std::vector<keys::GivenKey> keys;
  uint32_t crc_polynomial = stores::Checksum::kIeee;
  std::optional<analysis::Releases> releases;
  stores::Workers workers;
  SelectionArguments selection;
  BucketArguments bucket;
  exporting::ExportOptions options;
  SqlArguments sql;
};

// The report goes to stderr, because the messages may be on stdout.
void Say(const std::string& line) {
  std::fprintf(stderr, "%s\n", report::Printable(line, true).c_str());
}

// Returns nothing for a format that has no analysis.
std::optional<analysis::Analysis> AnalyzeForExport(const stores::Format* format,
                                                   const ExportArguments& arguments,
                                                   const analysis::Question& question) {
  if (format == &stores::kStanFileFormat) {
    diagnosis::Request request = StanRequestFor(arguments.directory, arguments.keys,
                                                arguments.crc_polynomial, arguments.workers);
    if (!arguments.raft_log.empty()) request.raft_logs = {arguments.raft_log};
    stores::archive::SourceFileSystem files;
    return AnalyzeStanMessages(files, request);
  }
  if (!arguments.raft_log.empty())
    throw CommandError{ExitCode::kUsage, "--raft-log applies only to a NATS Streaming store"};
  if (format != &stores::kJetStreamFormat) return std::nullopt;
  stores::jetstream::StoreTree tree(arguments.directory, {.follow_links = true});
  const stores::StoreToRead store{tree, ValueOr(tree.List()), PlaceOf(arguments.directory),
                                  exporting::AllReadings(arguments.keys), arguments.workers};
  analysis::Analysis analyzed = ValueOr(analysis::jetstream::Analyze(store, {question}));
  // The server that made a backup served its messages, whatever older releases would do to them.
  if (tree.is_backup() && !arguments.releases) analyzed.releases.first = analyzed.releases.last;
  return analyzed;
}

stores::jetstream::ServerRelease AsServerRelease(const analysis::Release& release) {
  if (release.major == 2) return {release.minor, release.patch};
  return {release.major < 2 ? 0 : analysis::kAnyNumber, 0};
}

std::unique_ptr<stores::Store> OpenStoreToExport(env::FileSystem& files,
                                                 const stores::Format* format,
                                                 const ExportArguments& arguments,
                                                 const std::optional<analysis::Analysis>& analyzed,
                                                 int64_t now_ns) {
  const std::string& address = arguments.directory;
  const stores::OpenOptions options{files, exporting::AllReadings(arguments.keys),
                                    arguments.workers, arguments.crc_polynomial};
  if (format == &stores::kJetStreamFormat && analyzed) {
    const analysis::Releases& releases = analyzed->releases;
    return ValueOr(stores::jetstream::OpenStoreAs(
        address, options,
        {AsServerRelease(releases.first), AsServerRelease(releases.last), now_ns}));
  }
  auto store = stores::OpenStore({address, format, arguments.raft_log}, options);
  if (store.ok() && !arguments.raft_log.empty()) {
    // This fails unless the whole log could be read.
    Must(store.value()->ListConsumers().status().WithPrefix(arguments.raft_log + ": "));
  }
  if (store.status().code() != Code::kUnsupported) return ValueOr(std::move(store));
  const auto folder = ValueOr(diagnosis::Recognise(files, address));
  throw CommandError{ExitCode::kUsage, folder.format != nullptr
                                           ? store.status().message()
                                           : diagnosis::WhatIs(address, folder)};
}

std::unique_ptr<stores::Store> OpenSqlToExport(env::FileSystem& files, const SqlInput& sql,
                                               const ExportArguments& arguments,
                                               ProgressLine& progress) {
  const bool shares_terminal =
      (arguments.out + arguments.folder).empty() && ::isatty(STDOUT_FILENO) == 1;
  const stores::OpenOptions options{files, exporting::AllReadings(arguments.keys),
                                    shares_terminal ? stores::Workers() : RowProgress(progress)};
  auto store = ValueOr(OpenStoreOf(sql, options, arguments.raft_log));
  // This fails unless the whole log could be read.
  Must(store->ListConsumers().status().WithPrefix(arguments.raft_log + ": "));
  return store;
}

// Returns the one of CHANNELS that NAME means. A stream needs its account only if it is ambiguous.
std::string ChannelNamed(const std::string& name, const std::vector<std::string>& channels,
                         const std::string& directory) {
  if (std::ranges::find(channels, name) != channels.end()) return name;
  std::vector<std::string> matches;
  std::string choices;
  for (const std::string& channel : channels) {
    if (channel.substr(channel.find('/') + 1) != name) continue;
    choices += (matches.empty() ? "" : " or ") + report::ShellWord(channel);
    matches.push_back(channel);
  }
  if (matches.size() == 1) return matches.front();
  if (!matches.empty()) {
    throw CommandError{ExitCode::kUsage,
                       "several accounts have a stream named " + name + "; specify " + choices};
  }
  throw CommandError{ExitCode::kUsage, "the store has no channel or stream named " + name +
                                           "; run `atrest inspect " + report::ShellWord(directory) +
                                           "` to list them"};
}

std::unique_ptr<exporting::Sink> MakeSink(env::FileSystem& files, const ExportArguments& arguments,
                                          const std::vector<std::string>& channels) {
  if (!arguments.folder.empty())
    return ValueOr(
        exporting::MakePayloadFiles(files, arguments.folder, channels, rescue::SyncFileSystemOf));
  auto output = arguments.out.empty() ? exporting::MakeStreamOutput(stdout)
                                      : ValueOr(exporting::MakeFileOutput(files, arguments.out));
  return exporting::MakeJsonLines(std::move(output), arguments.workers);
}

void PrintExported(const exporting::ExportSummary& summary, const std::string& where) {
  Say("Exported " + Counted(summary.written, "message", "messages") + " from " +
      Counted(summary.channels, "channel", "channels") +
      (where.empty() ? "." : " to " + where + "."));
  for (const auto& [name, count] : summary.opened_by)
    Say("  Decrypted " + Counted(count, "message", "messages") + " with " + name + ".");
  if (summary.sealed > 0) {
    Say("  Wrote " + Counted(summary.sealed, "message", "messages") +
        " as ciphertext, marked with \"sealed\".");
  }
  if (summary.doubtful > 0) {
    Say("  Wrote " + Counted(summary.doubtful, "message", "messages") +
        " with an invalid checksum, marked with \"doubt\".");
  }
  for (const auto& [reason, count] : summary.not_served) {
    Say("  Marked " + Counted(count, "message", "messages") + " with \"doubt\": " + reason + ".");
  }
  if (summary.unselected > 0)
    Say("The selection left out " + Counted(summary.unselected, "message", "messages") + ".");
  if (summary.replaced > 0) {
    Say("Skipped " + Counted(summary.replaced, "old record", "old records") +
        " that the server later replaced.");
  }
}

void PrintNotExported(const exporting::ExportSummary& summary) {
  if (summary.unreadable > 0)
    Say("NOT READ: " + Counted(summary.unreadable, "message", "messages") + " could not be read.");
  if (summary.locked > 0) {
    Say("  The key is missing for " +
        Counted(summary.locked, "encrypted message", "encrypted messages") +
        ". Add it with --key-file, or use\n  --as-stored to export the ciphertext.");
  }
  if (summary.locked_files > 0) {
    Say("LOCKED: The key is missing for " +
        Counted(summary.locked_files, "encrypted file", "encrypted files") +
        ". Add it with --key-file.");
  }
  if (summary.damaged > 0) {
    Say("DAMAGED: " + Counted(summary.damaged, "part", "parts") +
        " of the store could not be read and may have held messages.");
  }
  if (summary.unreadable + summary.locked_files + summary.damaged > 0)
    Say("For details, see the exported lines that have an \"error\" member.");
}

// Returns the findings that concern the messages of the exported streams, or the store as a whole.
analysis::Findings FindingsOfExport(const analysis::Analysis& analyzed, stores::Store& store,
                                    const std::vector<std::string>& channels) {
  std::set<std::string> skipped;
  for (const stores::StreamInfo& stream : ValueOr(store.ListStreams())) {
    const auto is_named = [&](const std::string& channel) {
      return channel == stream.name || channel == stream.replica_of;
    };
    if (!channels.empty() && std::ranges::none_of(channels, is_named)) skipped.insert(stream.name);
  }
  analysis::Findings findings = analyzed.findings;
  std::erase_if(findings, [&](const analysis::Finding& finding) {
    // The position of a consumer can be the only evidence of lost messages.
    const bool is_only_about_consumer = !finding.consumer.empty() && finding.messages == 0;
    return !analysis::IsAboutFiles(finding.effect) || is_only_about_consumer ||
           skipped.contains(finding.stream);
  });
  return findings;
}

void MarkUnserved(const analysis::Analysis& analyzed, exporting::ExportOptions& options) {
  for (const analysis::StreamOutcome& stream : analyzed.streams) {
    if (stream.served_at_first_start == 0) options.unserved_streams.insert(stream.name);
  }
  for (const analysis::Finding& finding : analyzed.findings) {
    const bool is_lost = finding.effect == analysis::Effect::kDeleted ||
                         finding.effect == analysis::Effect::kNotServed;
    if (is_lost && finding.start == 1) options.unserved_files.insert(finding.file);
    // A server may drop any message of such a stream.
    if (finding.id == "interest-without-consumer" || finding.id == "stale-subject-table")
      options.unserved_streams.insert(finding.stream);
  }
}

[[noreturn]] void FailExport(const Status& status) {
  throw CommandError{ExitCode::kHarnessFailed, "the export failed: " + status.message()};
}

exporting::ExportSummary WriteMessages(env::FileSystem& files, const ExportArguments& arguments,
                                       stores::Store& store,
                                       const std::vector<std::string>& channels) {
  const auto sink = MakeSink(files, arguments, channels);
  auto exported = exporting::Export(store, arguments.options, *sink);
  if (!exported.ok()) FailExport(exported.status());
  PrintExported(exported.value(), arguments.out + arguments.folder);
  return std::move(exported).value();
}

// In the summary, keys or objects take the place of messages. PATH is the output, or empty.
exporting::ExportSummary WriteBucket(env::FileSystem& files, const ExportArguments& arguments,
                                     stores::Store& store, const std::string& path) {
  using exporting::BucketOutput;
  const std::unique_ptr<BucketOutput> output =
      arguments.folder.empty()
          ? std::make_unique<BucketOutput>(
                files, path.empty() ? exporting::MakeStreamOutput(stdout)
                                    : ValueOr(exporting::MakeFileOutput(files, path)))
          : ValueOr(BucketOutput::ToFolder(files, path, BucketLinesName(arguments.bucket),
                                           rescue::SyncFileSystemOf));
  const auto exported = ExportBucket(arguments.bucket, store, arguments.options, *output);
  if (!exported.ok()) FailExport(exported.status());
  Say(BucketSummaryText(arguments.bucket, exported.value(), path));
  exporting::ExportSummary summary = exported.value().read;
  summary.written = exported.value().written + exported.value().links;
  summary.unreadable += summary.doubtful;
  summary.doubtful = exported.value().failed;
  return summary;
}

ExitCode ExportStore(ExportArguments arguments) {
  ProgressLine progress;
  arguments.workers = AllProcessors(progress, (arguments.out + arguments.folder).empty());
  arguments.options.has_keys = !arguments.keys.empty();
  arguments.options.selection = SelectionToRead(arguments.selection);
  RefuseDataSourceAsOutput(arguments.out + arguments.folder);
  const auto sql = OpenSqlInput({arguments.directory}, arguments.sql);
  if (sql) {
    arguments.directory = sql->name;
  } else {
    ResolveSource(arguments.directory);
  }
  ResolveSource(arguments.raft_log, stores::archive::Wanted::kRaftDirectory);
  stores::archive::SourceFileSystem files;
  const stores::Format* format = sql ? nullptr : stores::DetectFormat(files, arguments.directory);
  const auto question = QuestionAbout(arguments.directory, arguments.keys, arguments.releases);
  const auto analyzed = sql ? AnalyzeSql(*sql, {arguments.keys, {}, false})
                            : AnalyzeForExport(format, arguments, question);
  const auto store = sql ? OpenSqlToExport(files, *sql, arguments, progress)
                         : OpenStoreToExport(files, format, arguments, analyzed, question.now_ns);
  if (analyzed) MarkUnserved(*analyzed, arguments.options);
  std::string output = arguments.out + arguments.folder;
  while (output.size() > 1 && output.ends_with('/')) output.pop_back();
  if (!output.empty()) RefuseOutWithin(output, StoreAccess(arguments.directory));
  const std::vector<std::string> links = format == &stores::kJetStreamFormat
                                             ? std::vector<std::string>()
                                             : StoreAccess(arguments.directory).SkippedLinks(false);
  const std::vector<std::string> channels = ValueOr(exporting::ChannelNames(*store));
  if (arguments.bucket.is_given())
    arguments.options.channels = {StreamOfBucket(arguments.bucket, channels)};
  for (std::string& name : arguments.options.channels)
    name = ChannelNamed(name, channels, arguments.directory);
  PrivateOutput guard;
  if (!output.empty()) guard.NameOnInterrupt(output + exporting::kPartial);
  const exporting::ExportSummary summary = arguments.bucket.is_given()
                                               ? WriteBucket(files, arguments, *store, output)
                                               : WriteMessages(files, arguments, *store, channels);
  PrintNotExported(summary);
  for (const std::string& link : links) Say("NOT READ: " + link + ".");
  const analysis::Findings findings =
      analyzed ? FindingsOfExport(*analyzed, *store, arguments.options.channels)
               : analysis::Findings();
  std::fputs(analysis::FindingsText(findings).c_str(), stderr);
  if (!links.empty() || analysis::AnswerAboutFiles(findings) != analysis::Answer::kSafe)
    return kIncomplete;
  if (summary.unreadable + summary.damaged + summary.locked_files + summary.doubtful > 0)
    return kIncomplete;
  return summary.written == 0 ? ExitCode::kNothingRun : ExitCode::kAsExpected;
}

}  // namespace

void AddExportCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("export", "Decrypt the messages of a store and write them as JSON or files");
  auto arguments = std::make_shared<ExportArguments>();
  verb.Take("directory", arguments->directory,
            "Store directory: the -dir of NATS Streaming, the store_dir of JetStream, a .tar or "
            ".tar.gz that contains one, or a folder of `nats stream backup` or `nats account "
            "backup`. For an SQL store, give a dump or the server's -sql_source")
      .Required();
  AddKeyOptions(verb, arguments->keys);
  AddSqlOptions(verb, arguments->sql);
  AddServerVersionOption(verb, arguments->releases);
  const options::Option out = verb.Take(
      "--out", arguments->out,
      "Output file for the JSON lines, which must not exist yet (default: standard output)");
  verb.Take("--files", arguments->folder,
            "Output directory, which must not exist yet. Each payload is written to its own file, "
            "CHANNEL/SEQUENCE, and listed in messages.jsonl")
      .Excludes(out);
  verb.Take(
          "--channel,--stream", arguments->options.channels,
          "Export only this channel, or this JetStream stream ([ACCOUNT/]STREAM); can be repeated")
      .OneEach();
  AddBucketOptions(verb, arguments->bucket, verb.Of("--channel"));
  AddSelectionOptions(verb, arguments->selection);
  verb.Take("--raft-log", arguments->raft_log,
            "For a NATS Streaming cluster node: the directory that contains its raft.log, which "
            "may hold messages that the store lacks");
  verb.Flag("--as-stored", arguments->options.as_stored,
            "If a payload cannot be decrypted, export its ciphertext (NATS Streaming only)");
  verb.Take("--crc-poly", arguments->crc_polynomial,
            "CRC-32 polynomial that the server used (its -file_crc_poly), in reversed notation")
      .ShowDefault();
  AddArchiveOptions(verb);
  verb.Footer(kExportFooter);
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return ExportStore(*arguments); }; });
}

}  // namespace atrest::cli
