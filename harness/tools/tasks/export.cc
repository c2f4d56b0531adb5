#include "harness/tools/tasks/export.h"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

#include "harness/base/print_json.h"
#include "harness/base/shell_word.h"
#include "harness/stores/archive/mounts.h"
#include "harness/stores/volume_files.h"
#include "harness/tools/analysis/finding_kinds.h"
#include "harness/tools/analysis/next_step.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/common/out_folder.h"
#include "harness/tools/export/jetstream/merged_replicas.h"
#include "harness/tools/export/sinks.h"
#include "harness/tools/export/summary_text.h"
#include "harness/tools/rescue/lost_files.h"
#include "harness/tools/source/analysis.h"
#include "harness/tools/source/sql/input.h"
#include "harness/tools/source/stan/quorum.h"
#include "harness/tools/source/store_access.h"
#include "harness/tools/source/store_in_use.h"
#include "harness/tools/tasks/export_lost_and_found.h"
#include "harness/tools/tasks/new_store.h"
#include "harness/tools/tasks/recovered_source.h"
#include "harness/tools/tasks/recovered_store.h"
#include "harness/tools/tasks/store_in_use.h"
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

Result<std::unique_ptr<exporting::Sink>> MakeSink(env::FileSystem& files, const ExportTask& task,
                                                  const std::vector<std::string>& channels) {
  if (!task.folder.empty())
    return exporting::MakePayloadFiles(files, task.folder, channels, rescue::SyncFileSystemOf);
  ATREST_ASSIGN(auto output, LinesOutput(files, task.out));
  return exporting::MakeJsonLines(std::move(output), source::FileWorkers(task.source));
}

std::string ExportStepText(const exporting::ExportSummary& summary,
                           const analysis::Findings& findings) {
  if (summary.locked + summary.locked_files > 0) {
    return analysis::NextStepText(
        {std::string("Add the missing key with --key-file") +
         (summary.locked > 0 ? ", or use --as-stored to export the ciphertext." : ".")});
  }
  const auto step = analysis::NextStepOf(findings);
  return step ? analysis::NextStepText(*step) : "";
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
  return Failed("the export failed: " + status.message());
}

constexpr char kNothingToExport[] = "the store has no such message";

class ExportRun {
 public:
  ExportRun(ExportTask task, const Console& console) : task_(std::move(task)), console_(console) {
    output_ = task_.out + task_.folder;
    while (output_.size() > 1 && output_.ends_with('/')) output_.pop_back();
  }

  Ending Run() {
    ATREST_TRY(source::CheckIsNoDataSource(task_.out + task_.folder));
    // The export of one directory writes records as they are, so it cannot undo a removal.
    const rescue::OlderChoice& older = task_.source.older;
    const bool undoes = older.undeletes_any() || (older.keeps_any() && task_.bucket.is_given());
    Ending opened = task_.source.paths.size() > 1 || undoes ? MergeSources() : OpenSource();
    if (!opened.is_complete()) return opened;
    ATREST_TRY(ChooseChannels());
    if (!task_.out.empty() && stores::IsEmptyVolume(files_, output_)) {
      output_ += "/" + std::string(task_.bucket.is_given() ? BucketLinesName(task_.bucket)
                                                           : "messages.jsonl");
      task_.out = output_;
    }
    if (!task_.out.empty()) console_.on_output(output_ + exporting::kPartial);
    if (!task_.folder.empty()) console_.on_output(exporting::PartialFolderOf(files_, output_));
    Ending written = task_.bucket.is_given() ? WriteBucket() : WriteMessages();
    if (!written.is_complete()) return written;
    return merged_ ? ReportMerge() : Report();
  }

 private:
  Ending MergeSources() {
    if (!task_.source.raft_logs.empty())
      return Status(Code::kInvalid, "--raft-log applies only to a NATS Streaming store");
    for (const std::string& path : task_.source.paths) {
      if (!output_.empty()) ATREST_TRY(CheckIsOutside(output_, path));
    }
    merged_.emplace(StreamChoice{.source = task_.source,
                                 .streams = task_.options.channels,
                                 .destination = rescue::Destination::kLines});
    if (const Status opened = merged_->Open(); !opened.ok())
      return opened.WithPrefix("the inputs cannot be merged: ");
    if (Ending recovered = merged_->Recover(); !recovered.is_complete()) return recovered;
    source_.name = task_.source.paths.front();
    store_ = std::make_unique<RecoveredStore>(merged_->streams(), merged_->workers());
    return {};
  }

  Ending ReportMerge() {
    rescue::Report& report = merged_->report();
    AddUseOfSource(task_.source, report.judgement.carried_over);
    if (summary_.doubtful > 0) report.to_check.emplace_back("Some exported lines have an error.");
    if (report.records().value_or(rescue::RecordAccount()).set_aside > 0)
      report.next.emplace_back("Only the inputs have the messages that were set aside.");
    if (task_.has_json_report) {
      (output_.empty() ? console_.err : console_.out) << ReportJson(report, output_);
    } else {
      diagnosis::Paragraphs head;
      head.Add("Answer", VerdictOf(report) + written_.front());
      console_.OnErr().Print(head.text() + PrintDetails(report, false));
    }
    Conclusion conclusion = ConclusionOf(report);
    conclusion.scope.clear();  // The selection may have left some of the recovered messages out.
    if (report.is_all() && summary_.written == 0) {
      conclusion.words = kCopyWords;
      conclusion.nothing = kNothingToExport;
    }
    return conclusion;
  }

  Status OpenSource() {
    const source::Request& request = task_.source;
    ATREST_ASSIGN(auto sources, source::Open(request, source::Reach::kStores));
    const bool has_no_streams = !TakeOutEmptyStores(sources.named).empty();
    source_ = sources.named.front();
    const bool is_stan =
        source_.kind == source::Kind::kStanFiles || source_.kind == source::Kind::kStanSql;
    if (!is_stan && !request.raft_logs.empty())
      return {Code::kInvalid, "--raft-log applies only to a NATS Streaming store"};
    if (!is_stan && !has_no_streams && source_.folder.format == nullptr) return source_.Refusal();
    const analysis::Question question = QuestionAbout(source_, request);
    const auto observe = [this](const auto&, const auto&... stream) { ledger_.Observe(stream...); };
    task_.options.proof_of = [this](const auto& message) { return ledger_.Of(message); };
    task_.options.is_set_aside = [this](const auto& it) { return ledger_.IsSetAside(it); };
    task_.options.precedes_lost_update = [this](auto& it) {
      return ledger_.PrecedesLostUpdate(it);
    };
    ATREST_ASSIGN(auto found, Analyze(source_, request, source::Purpose::kMessages, observe));
    analyzed_ = std::move(found.analysis);
    const stores::OpenOptions options{
        files_, exporting::AllReadings(request.keys),
        source_.rows ? source::RowWorkers(request) : source::FileWorkers(request),
        request.crc_polynomial};
    ATREST_ASSIGN(store_, OpenMessagesAs(source_, options, analyzed_.releases, question.now_ns));
    if (source_.kind == source::Kind::kJetStream) {
      ATREST_ASSIGN(store_, exporting::WithMergedReplicas(std::move(store_), source_.name, options,
                                                          question, request.older, ledger_));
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
    written_ = exporting::ExportedSentences(summary_, task_.out + task_.folder);
    return {};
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
    written_ = BucketSentences(task_.bucket, exported.value(), output_);
    summary_ = exported.value().read;
    summary_.written = exported.value().written + exported.value().links;
    summary_.unreadable += summary_.doubtful;
    summary_.doubtful = exported.value().failed;
    return {};
  }

  void PrintJson(bool is_complete, const analysis::Findings& findings,
                 const rescue::MergeAccount& merge) const {
    nlohmann::ordered_json json = {{"complete", is_complete}, {"written", summary_.written}};
    summary_.records.AddTo(json);
    merge.AddTo(json);
    json["findings"] = analysis::FindingsJson(findings);
    (output_.empty() ? console_.err : console_.out) << JsonText(json, 2) << "\n";
  }

  Ending Report() {
    std::vector<std::string> links;
    // The readers of JetStream follow links, as its server does.
    if (source_.kind != source::Kind::kJetStream) ATREST_TRY(AddSkippedLinks(source_.name, links));
    ATREST_ASSIGN(const auto streams, store_->ListStreams());
    analysis::Findings findings = FindingsOfExport(analyzed_, streams, task_.options.channels);
    AddUseOfSource(task_.source, findings);
    const Status counted =
        ledger_.CheckCount(streams, task_.options.channels, summary_.records.read);
    if (!counted.ok() && !source::HasChangedWhileRead(findings))
      findings.push_back(
          source::ChangedWhileRead("Records are missing: " + counted.message() + "."));
    const uint64_t unread =
        summary_.unreadable + summary_.damaged + summary_.locked_files + summary_.doubtful;
    if (unread > summary_.locked_files && task_.source.view && task_.source.view->is_in_use() &&
        !source::HasChangedWhileRead(findings)) {
      findings.push_back(source::ChangedWhileRead(
          "The store is in use, so what was not read may only be a write in progress."));
    }
    const rescue::MergeAccount merge = ledger_.MergeOf(task_.options.channels);
    const bool is_read = unread == 0 && links.empty() &&
                         analysis::AnswerAboutFiles(findings) == analysis::Answer::kSafe;
    const bool has_all = is_read && !merge.HasUnprovenLoss();
    const bool is_unknown = source::HasChangedWhileRead(findings) &&
                            analysis::AnswerAboutFiles(findings) == analysis::Answer::kUnknown;
    const auto doubt = source::DoubtAboutNode(source_, store_->ClusterNodeId());
    Conclusion conclusion{.words = kCopyWords};
    if (doubt) conclusion.doubts.emplace_back("the node may be behind its cluster");
    if (is_unknown) {
      conclusion.doubts.emplace_back("the store changed while it was read");
    } else if (!has_all) {
      conclusion.failures.emplace_back(is_read ? "the merge has left messages out without a proof"
                                               : "some data is missing, or could not be read");
      if (is_read) conclusion.words.bad = kNeedsChecking;
    } else if (summary_.written == 0) {
      conclusion.nothing = kNothingToExport;
    }
    diagnosis::Paragraphs head;
    head.Add("Answer", Conclude(conclusion).word + ". " + written_.front());
    if (!merge.Summary().empty()) head.Add("Answer", merge.Summary());
    if (doubt) head.Add("UNKNOWN", *doubt);
    exporting::AddNotExported(summary_, head);
    for (const std::string& link : links) head.Add("NOT READ", link);
    diagnosis::Paragraphs details;
    for (size_t i = 1; i < written_.size(); ++i) details.Add("Output", written_[i]);
    if (task_.has_json_report) {
      PrintJson(has_all && !doubt, findings, merge);
    } else {
      console_.OnErr().Print(head.text() + analysis::FindingsText(findings, false) + merge.Text() +
                             details.text() + ExportStepText(summary_, findings));
    }
    return conclusion;
  }

  ExportTask task_;
  const Console& console_;
  std::string output_;  // The file or directory without a trailing slash, or empty.
  stores::archive::SourceFileSystem files_;
  source::Source source_;
  analysis::Analysis analyzed_;
  exporting::ProofLedger ledger_;
  std::optional<RecoveredSource> merged_;  // Set if there are several inputs.
  std::unique_ptr<stores::Store> store_;
  std::vector<std::string> channels_;
  exporting::ExportSummary summary_;
  std::vector<std::string> written_;  // Sentences for the report; the first sums up.
};

}  // namespace

Result<std::unique_ptr<exporting::Output>> LinesOutput(env::FileSystem& files,
                                                       const std::string& path) {
  if (path.empty()) return exporting::MakeStreamOutput(stdout);
  return exporting::MakeFileOutput(files, path);
}

Ending Export(ExportTask task, const Console& console) {
  if (rescue::IsLostAndFound(task.source.paths.front())) return ExportLostAndFound(task, console);
  task.options.has_keys = !task.source.keys.empty();
  return ExportRun(std::move(task), console).Run();
}

}  // namespace atrest::tasks
