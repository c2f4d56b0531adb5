#include "harness/tools/restore/restore_report.h"

#include <algorithm>
#include <map>

#include "harness/base/paragraphs.h"
#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/base/table.h"
#include "harness/base/text.h"
#include "harness/tools/analysis/brevity.h"
#include "harness/tools/common/deletion_advice.h"

namespace atrest::restore {
namespace {

struct ResultWords {
  const char* text;
  const char* json;
};

ResultWords WordsFor(StreamOutcome::Result result) {
  switch (result) {
    case StreamOutcome::Result::kPending:
      return {"NOT RESTORED", "pending"};
    case StreamOutcome::Result::kRefused:
      return {"NOT RESTORED", "refused"};
    case StreamOutcome::Result::kUnverified:
      return {"NOT VERIFIED", "unverified"};
    case StreamOutcome::Result::kRestored:
      return {"restored", "restored"};
    case StreamOutcome::Result::kAlreadyThere:
      break;
  }
  return {"already there", "already_there"};
}

std::string OutcomeTable(const std::vector<StreamOutcome>& streams, bool is_verbose) {
  using inspect::Align;
  inspect::Table table({{"source"},
                        {"stream"},
                        {"messages", Align::kRight},
                        {"consumers", Align::kRight},
                        {"replicas", Align::kRight},
                        {"result"}});
  const bool lists_all = is_verbose || streams.size() <= analysis::kBriefRowsMax;
  size_t listed = 0;
  for (const StreamOutcome& stream : streams) {
    if (!lists_all && (stream.is_verified() || listed == analysis::kBriefRowsMax)) continue;
    ++listed;
    const auto cell = [&](uint64_t count) {
      return stream.replicas == 0 ? "-" : std::to_string(count);
    };
    table.Add({stream.source, stream.name, cell(stream.verified_messages),
               cell(stream.verified_consumers), cell(stream.replicas),
               WordsFor(stream.result).text});
  }
  return (table.empty() ? "" : "\n" + table.PrintFitted(2)) +
         (listed == streams.size()
              ? ""
              : analysis::UnlistedText(streams.size() - listed, "stream") + "\n");
}

// The table has all that there is to say about a stream without remarks.
rescue::Report OnlyRemarks(rescue::Report source) {
  // What a server would do with the source is of interest only as the reason for a loss.
  if (source.is_all()) source.causes.clear();
  source.next.clear();
  source.merge.first_step =
      "Before that, the stream must be gone from the server, because `restore` never changes one "
      "that exists: " +
      advice::SaveAndDelete("NAME") + ".";
  source.deleted_streams.clear();
  for (rescue::Rescued& stream : source.streams) {
    stream.consumers.clear();
    stream.records.reset();  // The sum must include the streams that are left out here.
  }
  std::erase_if(source.streams, [](const rescue::Rescued& stream) {
    return stream.mended.empty() && stream.to_check.empty() && stream.lost.empty() &&
           stream.notes.empty() && stream.dropped == 0;
  });
  return source;
}

void AddRemarksOfStreams(const RestoreReport& report, const char* label,
                         std::vector<std::string> StreamOutcome::* remarks, bool is_verbose,
                         diagnosis::Paragraphs& text) {
  size_t count = 0;
  for (const StreamOutcome& stream : report.streams) {
    for (const std::string& remark : stream.*remarks) {
      if (is_verbose || ++count <= analysis::kBriefRowsMax)
        text.Add(label, stream.name + ": " +
                            (is_verbose ? remark : analysis::WithShortLists(remark)) + ".");
    }
  }
  if (count > analysis::kBriefRowsMax)
    text.Add(label, analysis::UnlistedText(count - analysis::kBriefRowsMax, "more remark"));
}

std::string AnswerText(const RestoreReport& report) {
  if (report.streams.empty())
    return "FAILED. Nothing could be recovered, and the server was not changed.";
  uint64_t streams = 0;
  uint64_t messages = 0;
  uint64_t consumers = 0;
  uint64_t expired = 0;
  for (const StreamOutcome& stream : report.streams) {
    expired += stream.expired_messages;
    if (!stream.is_verified()) continue;
    ++streams;
    messages += stream.verified_messages;
    consumers += stream.verified_consumers;
  }
  std::string text = Conclude(report.conclusion()).word + ". ";
  if (streams > 0) {
    text += "Verified " + Counted(streams, "stream") + " with " + Counted(messages, "message") +
            " and " + Counted(consumers, "consumer") + " on " + report.server + ". ";
  }
  if (expired > 0) text += Counted(expired, "message") + " had expired. ";
  if (streams < report.streams.size())
    text +=
        Counted(report.streams.size() - streams, "stream") + " could not be restored or verified. ";
  if (!report.source.is_all())
    text += "The source had lost something or needs checking; see LOST and CHECK below. ";
  text.pop_back();
  return text;
}

}  // namespace

bool RestoreReport::is_complete() const {
  return error.empty() && !streams.empty() && source.is_all() &&
         std::ranges::all_of(streams, &StreamOutcome::is_verified);
}

Conclusion RestoreReport::conclusion() const {
  Conclusion result = ConclusionOf(source);
  result.scope.clear();
  if (streams.empty()) return {.words = result.words, .nothing = "nothing could be recovered"};
  size_t failed = 0;
  size_t unknown = 0;
  for (const StreamOutcome& stream : streams) {
    if (!stream.is_verified()) ++(stream.is_unknown() ? unknown : failed);
  }
  if (unknown > 0) result.doubts.push_back(Counted(unknown, "stream") + " could not be verified");
  if (failed > 0 || !error.empty()) {
    result.words.bad = kCopyWords.bad;
    result.failures.push_back(Counted(failed, "stream") + " not restored as in the source");
  }
  return result;
}

std::string RestoreReportText(const RestoreReport& report, bool is_verbose) {
  diagnosis::Paragraphs head;
  head.Add("Answer", AnswerText(report));
  diagnosis::Paragraphs notes;
  if (const auto records = report.source.records()) notes.Add("Records", records->Text());
  AddRemarksOfStreams(report, "CHECK", &StreamOutcome::problems, is_verbose, head);
  AddRemarksOfStreams(report, "Note", &StreamOutcome::notes, is_verbose, notes);
  diagnosis::Paragraphs next;
  for (const std::string& step : report.source.next) next.Add("Next", step);
  if (report.error.empty() && std::ranges::contains(report.streams, StreamOutcome::Result::kRefused,
                                                    &StreamOutcome::result)) {
    next.Add("Next",
             "The source is unchanged. Fix what CHECK names and run the command again; it skips "
             "finished streams.");
  }
  if (std::ranges::any_of(report.streams, &StreamOutcome::needs_merge)) {
    next.Add("Next", std::string("This command never changes a stream that exists. To get back "
                                 "what is missing from one, ") +
                         kHowToMerge + ".");
  }
  return head.text() + rescue::PrintDetails(OnlyRemarks(report.source), is_verbose) + notes.text() +
         OutcomeTable(report.streams, is_verbose) + (next.text().empty() ? "" : "\n") + next.text();
}

std::string RestoreReportJson(const RestoreReport& report) {
  using Json = nlohmann::ordered_json;
  Json json = {{"to", report.server}, {"complete", report.is_complete()}};
  json["error"] = report.error.empty() ? Json() : Json(report.error);
  json["streams"] = Json::array();
  for (const StreamOutcome& stream : report.streams) {
    json["streams"].push_back({{"source", stream.source},
                               {"name", stream.name},
                               {"result", WordsFor(stream.result).json},
                               {"messages", stream.verified_messages},
                               {"expired", stream.expired_messages},
                               {"consumers", stream.verified_consumers},
                               {"replicas", stream.replicas},
                               {"to_check", stream.problems},
                               {"notes", stream.notes}});
  }
  json["source"] = ParseOrderedJson(rescue::ReportJson(report.source, ""));
  json["source"].erase("out");
  return JsonText(json, 2) + "\n";
}

}  // namespace atrest::restore
