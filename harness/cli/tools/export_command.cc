#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>

#include "harness/base/text_parts.h"
#include "harness/cli/command.h"
#include "harness/cli/key_options.h"
#include "harness/cli/progress_line.h"
#include "harness/stores/formats/store_formats.h"
#include "harness/tools/common/folder.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/export/export.h"
#include "harness/tools/export/sinks.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using inspect::Counted;
using verdict::ExitCode;

constexpr char kExportFooter[] =
    "Examples:\n"
    "  atrest export /var/lib/stan --key-file stan.key --out messages.jsonl\n"
    "  atrest export /var/lib/stan --key-file old.key --key-file new.key --files out\n"
    "\n"
    "Exit codes: 0 all of the store was read; 1 not all: what is missing has a line\n"
    "with \"error\"; 3 there is no message; 64 there is no store, or the output exists\n"
    "already; 70 the output cannot be written.";

constexpr ExitCode kIncomplete = ExitCode::kConformanceFailed;

struct ExportArguments {
  std::string directory;
  std::string out;
  std::string folder;
  std::vector<keys::GivenKey> keys;
  uint32_t crc_polynomial = stores::Checksum::kIeee;
  stores::Workers workers;
  exporting::ExportOptions options;
};

void Say(const std::string& line) { std::fprintf(stderr, "%s\n", line.c_str()); }

// A server would take a folder in a store for a channel.
void RefuseWithinStore(const std::string& output, const std::string& store) {
  if (output.empty()) return;
  std::error_code error;
  const auto folder = std::filesystem::canonical(store, error);
  if (error) return;  // The address of the store is not a path.
  const auto path = std::filesystem::weakly_canonical(output, error);
  if (std::ranges::mismatch(folder, path).in1 != folder.end()) return;
  throw CommandError{ExitCode::kUsage,
                     output + " would be in the store: an export changes nothing there"};
}

std::unique_ptr<stores::Store> OpenStoreToExport(env::FileSystem& files,
                                                 const ExportArguments& arguments) {
  const std::string& address = arguments.directory;
  auto store = stores::OpenStore({address}, {files, exporting::AllReadings(arguments.keys),
                                             arguments.workers, arguments.crc_polynomial});
  if (store.status().code() != Code::kUnsupported) return ValueOr(std::move(store));
  const auto folder = ValueOr(diagnosis::Recognise(files, address));
  throw CommandError{ExitCode::kUsage, folder.format != nullptr
                                           ? store.status().message()
                                           : diagnosis::WhatIs(address, folder)};
}

// CHANNELS: those of the store.
void MustHaveWanted(const ExportArguments& arguments, const std::vector<std::string>& channels) {
  for (const std::string& name : arguments.options.channels) {
    if (std::ranges::find(channels, name) != channels.end()) continue;
    throw CommandError{ExitCode::kUsage, "there is no channel " + name +
                                             " in the store; `atrest inspect " +
                                             arguments.directory + "` lists them"};
  }
}

std::unique_ptr<exporting::Sink> MakeSink(env::FileSystem& files, const ExportArguments& arguments,
                                          const std::vector<std::string>& channels) {
  if (!arguments.folder.empty())
    return ValueOr(exporting::MakePayloadFiles(files, arguments.folder, channels));
  auto output = arguments.out.empty() ? exporting::MakeStreamOutput(stdout)
                                      : ValueOr(exporting::MakeFileOutput(files, arguments.out));
  return exporting::MakeJsonLines(std::move(output), arguments.workers);
}

// On stderr: the messages may be on stdout.
void PrintSummary(const exporting::ExportSummary& summary, const std::string& where) {
  Say(Counted(summary.written, "message", "messages") + " of " +
      Counted(summary.channels, "channel", "channels") + " written" +
      (where.empty() ? "." : " to " + where + "."));
  for (const auto& [name, count] : summary.opened_by) {
    Say("  " + std::to_string(count) + " opened by " + name);
  }
  if (summary.sealed > 0)
    Say("  " + std::to_string(summary.sealed) + " sealed, as they are stored");
  if (summary.doubtful > 0) {
    Say("  " + std::to_string(summary.doubtful) + " with a wrong checksum: see \"doubt\"");
  }
  if (summary.replaced > 0) {
    Say("Left out: " + Counted(summary.replaced, "older record", "older records") +
        " of sequences that were stored again.");
  }
  if (summary.unreadable > 0) {
    Say("NOT READ: " + Counted(summary.unreadable, "message", "messages") +
        ", each named in a line with \"error\".");
  }
  if (summary.locked > 0) {
    Say("  " + std::to_string(summary.locked) +
        " sealed, and opened by no given key: --as-stored writes them as they are");
  }
  if (summary.locked_files > 0) {
    Say("LOCKED: " + Counted(summary.locked_files, "file", "files") +
        " of messages that no given key opens, each named in a line with \"error\".");
  }
  if (summary.damaged > 0) {
    Say("DAMAGED: " + Counted(summary.damaged, "place", "places") +
        " that may have held messages, each named in a line with \"error\".");
  }
}

ExitCode ExportStore(ExportArguments arguments) {
  ProgressLine progress;
  arguments.workers = AllProcessors(progress, (arguments.out + arguments.folder).empty());
  arguments.options.has_keys = !arguments.keys.empty();
  env::PosixFileSystem files;
  const auto store = OpenStoreToExport(files, arguments);
  RefuseWithinStore(arguments.out, arguments.directory);
  RefuseWithinStore(arguments.folder, arguments.directory);
  const std::vector<std::string> channels = ValueOr(exporting::ChannelNames(*store));
  MustHaveWanted(arguments, channels);
  const auto sink = MakeSink(files, arguments, channels);
  const auto exported = exporting::Export(*store, arguments.options, *sink);
  if (!exported.ok()) {
    throw CommandError{ExitCode::kHarnessFailed,
                       "the export is not complete: " + exported.status().message()};
  }
  const exporting::ExportSummary& summary = exported.value();
  PrintSummary(summary, arguments.out + arguments.folder);
  if (summary.unreadable + summary.damaged + summary.locked_files + summary.doubtful > 0)
    return kIncomplete;
  return summary.written == 0 ? ExitCode::kNothingRun : ExitCode::kAsExpected;
}

}  // namespace

void AddExportCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("export", "Decrypt the messages of a store and write them as JSON or files");
  auto arguments = std::make_shared<ExportArguments>();
  verb.Take("directory", arguments->directory, "The store, as a server's -dir names it").Required();
  AddKeyOptions(verb, arguments->keys);
  const options::Option out =
      verb.Take("--out", arguments->out,
                "The file for the lines, which must not exist; without it they go to "
                "the standard output");
  verb.Take("--files", arguments->folder,
            "A folder, which must not exist, for a file with each payload: "
            "CHANNEL/SEQUENCE, listed in messages.jsonl")
      .Excludes(out);
  verb.Take("--channel", arguments->options.channels, "Only this channel; may be repeated")
      .OneEach();
  verb.Flag("--as-stored", arguments->options.as_stored,
            "Also write payloads that no key opens, sealed as they are");
  verb.Take("--crc-poly", arguments->crc_polynomial,
            "Polynomial of the checksums, reversed notation")
      .ShowDefault();
  verb.Footer(kExportFooter);
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return ExportStore(*arguments); }; });
}

}  // namespace atrest::cli
