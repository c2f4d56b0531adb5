#include "harness/tools/tasks/export.h"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <set>
#include <utility>

#include "harness/base/shell_word.h"
#include "harness/base/text_parts.h"
#include "harness/stores/archive/mounts.h"
#include "harness/tools/analysis/finding_kinds.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/common/out_folder.h"
#include "harness/tools/export/jetstream/merged_replicas.h"
#include "harness/tools/export/sinks.h"
#include "harness/tools/source/analysis.h"
#include "harness/tools/source/sql/input.h"
#include "harness/tools/source/store_access.h"
#include "harness/tools/tasks/new_store.h"
#include "reference/base/assign.h"

namespace atrest::tasks {
namespace {

// Returns the one of CHANNELS that NAME means. A stream needs its account only if it is ambiguous.
Result<std::string> ChannelNamed(const std::string& name, const std::vector<std::string>& channels,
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
    return Status(Code::kInvalid,
                  "several accounts have a stream named " + name + "; specify " + choices);
  }
  return Status(Code::kInvalid, "the store has no channel or stream named " + name +
                                    "; run `atrest inspect " + report::ShellWord(directory) +
                                    "` to list them");
}

Result<std::unique_ptr<exporting::Output>> LinesOutput(env::FileSystem& files,
                                                       const std::string& path) {
  if (path.empty()) return exporting::MakeStreamOutput(stdout);
  return exporting::MakeFileOutput(files, path);
}

Result<std::unique_ptr<exporting::Sink>> MakeSink(env::FileSystem& files, const ExportTask& task,
                                                  const std::vector<std::string>& channels) {
  if (!task.folder.empty())
    return exporting::MakePayloadFiles(files, task.folder, channels, rescue::SyncFileSystemOf);
  ATREST_ASSIGN(auto output, LinesOutput(files, task.out));
  return exporting::MakeJsonLines(std::move(output), source::FileWorkers(task.source));
}

void Say(const Console& console, const std::string& line) {
  console.err << report::Printable(line, true) + "\n";
}

void PrintExported(const exporting::ExportSummary& summary, const std::string& where,
                   const Console& console) {
  Say(console, "Exported " + Counted(summary.written, "message", "messages") + " from " +
                   Counted(summary.channels, "channel", "channels") +
                   (where.empty() ? "." : " to " + where + "."));
  for (const auto& [name, count] : summary.opened_by)
    Say(console, "  Decrypted " + Counted(count, "message", "messages") + " with " + name + ".");
  if (summary.sealed > 0) {
    Say(console, "  Wrote " + Counted(summary.sealed, "message", "messages") +
                     " as ciphertext, marked with \"sealed\".");
  }
  if (summary.doubtful > 0) {
    Say(console, "  Wrote " + Counted(summary.doubtful, "message", "messages") +
                     " with an invalid checksum, marked with \"doubt\".");
  }
  for (const auto& [reason, count] : summary.not_served) {
    Say(console,
        "  Marked " + Counted(count, "message", "messages") + " with \"doubt\": " + reason + ".");
  }
  if (summary.unselected > 0)
    Say(console,
        "The selection left out " + Counted(summary.unselected, "message", "messages") + ".");
  if (summary.replaced > 0) {
    Say(console, "Skipped " + Counted(summary.replaced, "old record", "old records") +
                     " that the server later replaced.");
  }
}

void PrintNotExported(const exporting::ExportSummary& summary, const Console& console) {
  if (summary.unreadable > 0)
    Say(console,
        "NOT READ: " + Counted(summary.unreadable, "message", "messages") + " could not be read.");
  if (summary.locked > 0) {
    Say(console, "  The key is missing for " +
                     Counted(summary.locked, "encrypted message", "encrypted messages") +
                     ". Add it with --key-file, or use\n  --as-stored to export the ciphertext.");
  }
  if (summary.locked_files > 0) {
    Say(console, "LOCKED: The key is missing for " +
                     Counted(summary.locked_files, "encrypted file", "encrypted files") +
                     ". Add it with --key-file.");
  }
  if (summary.damaged > 0) {
    Say(console, "DAMAGED: " + Counted(summary.damaged, "part", "parts") +
                     " of the store could not be read and may have held messages.");
  }
  if (summary.unreadable + summary.locked_files + summary.damaged > 0)
    Say(console, "For details, see the exported lines that have an \"error\" member.");
}

// Returns the findings that concern the messages of the exported streams, or the store as a whole.
analysis::Findings FindingsOfExport(const analysis::Analysis& analyzed,
                                    const std::vector<stores::StreamInfo>& streams,
                                    const std::vector<std::string>& channels) {
  std::set<std::string> skipped;
  for (const stores::StreamInfo& stream : streams) {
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
    if (Has(finding, analysis::kAnyMessageMayGo)) options.unserved_streams.insert(finding.stream);
  }
}

Ending FailedExport(const Status& status) {
  return {Outcome::kFailed, "the export failed: " + status.message()};
}

class ExportRun {
 public:
  ExportRun(ExportTask task, const Console& console) : task_(std::move(task)), console_(console) {
    output_ = task_.out + task_.folder;
    while (output_.size() > 1 && output_.ends_with('/')) output_.pop_back();
  }

  Ending Run() {
    ATREST_TRY(source::CheckIsNoDataSource(task_.out + task_.folder));
    ATREST_TRY(OpenSource());
    ATREST_TRY(ChooseChannels());
    if (!output_.empty()) console_.on_output(output_ + exporting::kPartial);
    Ending written = task_.bucket.is_given() ? WriteBucket() : WriteMessages();
    return written.is_complete() ? Report() : written;
  }

 private:
  Status OpenSource() {
    const source::Request& request = task_.source;
    ATREST_ASSIGN(const auto sources, source::Open(request, source::Reach::kStores));
    source_ = sources.named.front();
    const bool is_stan =
        source_.kind == source::Kind::kStanFiles || source_.kind == source::Kind::kStanSql;
    if (!is_stan && !request.raft_logs.empty())
      return {Code::kInvalid, "--raft-log applies only to a NATS Streaming store"};
    if (!is_stan && source_.folder.format == nullptr) return source_.Refusal();
    const analysis::Question question = QuestionAbout(source_, request);
    ATREST_ASSIGN(auto found, Analyze(source_, request, source::Purpose::kMessages));
    analyzed_ = std::move(found.analysis);
    const stores::OpenOptions options{
        files_, exporting::AllReadings(request.keys),
        source_.rows ? source::RowWorkers(request) : source::FileWorkers(request),
        request.crc_polynomial};
    ATREST_ASSIGN(store_, OpenMessagesAs(source_, options, analyzed_.releases, question.now_ns));
    if (source_.kind == source::Kind::kJetStream) {
      ATREST_ASSIGN(store_, exporting::WithMergedReplicas(std::move(store_), source_.name, options,
                                                          question));
    }
    if (!source_.raft_logs.empty()) {
      // This fails unless the whole log could be read.
      const Status read = store_->ListConsumers().status();
      if (!read.ok()) return read.WithPrefix(source_.raft_logs.front() + ": ");
    }
    MarkUnserved(analyzed_, task_.options);
    return output_.empty() ? Status() : CheckIsOutside(output_, source_.name);
  }

  Status ChooseChannels() {
    ATREST_ASSIGN(channels_, exporting::ChannelNames(*store_));
    if (task_.bucket.is_given()) {
      ATREST_ASSIGN(const std::string stream, StreamOfBucket(task_.bucket, channels_));
      task_.options.channels = {stream};
    }
    for (std::string& name : task_.options.channels) {
      ATREST_ASSIGN(name, ChannelNamed(name, channels_, source_.name));
    }
    return Status();
  }

  Ending WriteMessages() {
    ATREST_ASSIGN(const auto sink, MakeSink(files_, task_, channels_));
    auto exported = exporting::Export(*store_, task_.options, *sink);
    if (!exported.ok()) return FailedExport(exported.status());
    summary_ = std::move(exported).value();
    PrintExported(summary_, task_.out + task_.folder, console_);
    return Outcome::kComplete;
  }

  // In the summary, keys or objects take the place of messages.
  Ending WriteBucket() {
    using exporting::BucketOutput;
    std::unique_ptr<BucketOutput> output;
    if (task_.folder.empty()) {
      ATREST_ASSIGN(auto lines, LinesOutput(files_, output_));
      output = std::make_unique<BucketOutput>(files_, std::move(lines));
    } else {
      ATREST_ASSIGN(output, BucketOutput::ToFolder(files_, output_, BucketLinesName(task_.bucket),
                                                   rescue::SyncFileSystemOf));
    }
    const auto exported = ExportBucket(task_.bucket, *store_, task_.options, *output);
    if (!exported.ok()) return FailedExport(exported.status());
    Say(console_, BucketSummaryText(task_.bucket, exported.value(), output_));
    summary_ = exported.value().read;
    summary_.written = exported.value().written + exported.value().links;
    summary_.unreadable += summary_.doubtful;
    summary_.doubtful = exported.value().failed;
    return Outcome::kComplete;
  }

  Ending Report() {
    PrintNotExported(summary_, console_);
    std::vector<std::string> links;
    // The readers of JetStream follow links, as its server does.
    if (source_.kind != source::Kind::kJetStream) ATREST_TRY(AddSkippedLinks(source_.name, links));
    for (const std::string& link : links) Say(console_, "NOT READ: " + link);
    ATREST_ASSIGN(const auto streams, store_->ListStreams());
    const analysis::Findings findings =
        FindingsOfExport(analyzed_, streams, task_.options.channels);
    console_.err << analysis::FindingsText(findings);
    const uint64_t unread =
        summary_.unreadable + summary_.damaged + summary_.locked_files + summary_.doubtful;
    if (unread > 0 || !links.empty() ||
        analysis::AnswerAboutFiles(findings) != analysis::Answer::kSafe)
      return Outcome::kIncomplete;
    return summary_.written == 0 ? Outcome::kNothing : Outcome::kComplete;
  }

  ExportTask task_;
  const Console& console_;
  std::string output_;  // The file or directory without a trailing slash, or empty.
  stores::archive::SourceFileSystem files_;
  source::Source source_;
  analysis::Analysis analyzed_;
  std::unique_ptr<stores::Store> store_;
  std::vector<std::string> channels_;
  exporting::ExportSummary summary_;
};

}  // namespace

Ending Export(ExportTask task, const Console& console) {
  task.options.has_keys = !task.source.keys.empty();
  return ExportRun(std::move(task), console).Run();
}

}  // namespace atrest::tasks
