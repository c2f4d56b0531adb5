#include "harness/tools/reseal/reseal_report.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "harness/base/paragraphs.h"
#include "harness/base/print_json.h"
#include "harness/base/text_parts.h"
#include "harness/tools/analysis/brevity.h"

namespace atrest::reseal {
namespace {

constexpr size_t kChecksMax = analysis::kBriefRowsMax;  // JSON has all

uint64_t Total(const std::map<std::string, uint64_t>& counts) {
  uint64_t total = 0;
  for (const auto& [name, count] : counts) total += count;
  return total;
}

}  // namespace

Conclusion Summary::conclusion() const {
  Conclusion result{.words = kCopyWords, .scope = Counted(Total(messages), "message") + " copied"};
  result.words.bad = kNeedsChecking;
  if (needs_checking()) result.failures.emplace_back("see CHECK");
  if (doubt) result.doubts.emplace_back("the copy was not checked against the configuration");
  return result;
}

std::string PrintSummary(const Request& request, const Summary& summary, const std::string& out) {
  std::string what = Counted(Total(summary.messages), "message", "messages");
  if (!summary.log_entries.empty())
    what += " and " + Counted(Total(summary.log_entries), "Raft entry", "Raft entries");
  diagnosis::Paragraphs text;
  const std::string verdict = Conclude(summary.conclusion()).word + ". ";
  text.Add("Answer", verdict + "Copied " + what + " and verified the copy against the original.");
  text.Add("Answer", "New store: " + out);
  for (size_t i = 0; i < std::min(summary.to_check.size(), kChecksMax); ++i)
    text.Add("CHECK", analysis::WithShortLists(summary.to_check[i]));
  if (summary.to_check.size() > kChecksMax)
    text.Add("CHECK", std::to_string(summary.to_check.size() - kChecksMax) +
                          " more; use --json to list them all.");
  if (summary.doubt) text.Add("CHECK", *summary.doubt);
  const std::string head = text.text() + summary.judgement.Text();
  text = {};
  for (const std::string& key : summary.opened_by)
    text.Add("Before", "Encrypted with " + key + ".");
  if (summary.opened_by.empty()) text.Add("Before", "Not encrypted.");
  text.Add("After", request.key ? "Encrypted with " + request.key->name + "." : "Not encrypted.");
  if (summary.records) text.Add("Records", summary.records->Text());
  for (const std::string& note : summary.notes) text.Add("Note", note);
  if (!summary.next.empty()) {
    text.Add("Next", summary.next);
    return head + text.text();
  }
  if (summary.is_unsafe_to_start) {
    text.Add("Next",
             "Do not start a cluster on the copy or on the original store: it could delete "
             "streams. Run `atrest rescue` on the original store and follow its advice.");
    return head + text.text();
  }
  text.Add("Next",
           std::string(summary.judgement.IsOutputNotSafe()
                           ? "First resolve the findings about the new store. Then move"
                           : "Move") +
               " the copy to the store's location and make the server's user its owner. Start the "
               "server " +
               summary.start + (request.key ? ". Give it the new key." : ".") +
               " The original store is unchanged; " +
               (summary.is_complete() ? "delete it once the server works with the copy."
                                      : "keep it until you have dealt with CHECK above."));
  return head + text.text();
}

std::string SummaryJson(const Request& request, const Summary& summary, const std::string& out) {
  nlohmann::ordered_json json = {{"out", out}, {"messages", Total(summary.messages)}};
  json["streams"] = summary.messages;
  if (summary.records) summary.records->AddTo(json);
  json["raft_logs"] = summary.log_entries;
  json["opened_by"] = summary.opened_by;
  json["sealed_with"] = nullptr;
  if (request.key) json["sealed_with"] = request.key->name;
  json["to_check"] = summary.to_check;
  if (summary.doubt) json["to_check"].push_back(*summary.doubt);
  json["notes"] = summary.notes;
  summary.judgement.AddTo(json);
  return JsonText(json, 2) + "\n";
}

}  // namespace atrest::reseal
