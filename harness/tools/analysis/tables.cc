#include "harness/tools/analysis/tables.h"

#include <set>
#include <utility>

#include "harness/base/printable.h"
#include "harness/base/table.h"
#include "harness/base/text_parts.h"
#include "harness/tools/analysis/brevity.h"

namespace atrest::analysis {
namespace {

using inspect::Align;

// Such as "2026-11-21 19:09". --messages has the exact times.
std::string MinuteText(int64_t ns) {
  return ns == 0 ? "" : inspect::Utc(ns).substr(0, 16).replace(10, 1, " ");
}

std::string ServedText(const StreamOutcome& stream) {
  const auto text = [](const std::optional<uint64_t>& count) {
    return count ? std::to_string(*count) : "?";
  };
  const std::string first = text(stream.served_at_first_start);
  const std::string second = text(stream.served_at_second_start);
  return first == second ? first : first + ", then " + second;
}

}  // namespace

std::string StreamsTable(const Analysis& analysis, bool is_verbose) {
  using std::to_string;
  inspect::Table table({{"stream"},
                        {"messages", Align::kRight},
                        {"deleted", Align::kRight},
                        {"served", Align::kRight},
                        {"bytes", Align::kRight},
                        {"sequences"},
                        {"newest (UTC)"}});
  const std::set<std::string> listed = StreamsToList(analysis);
  for (const StreamOutcome& it : analysis.streams) {
    if (!is_verbose && !listed.contains(it.name)) continue;
    const bool has_any = it.held > 0;
    const bool is_unknown = it.is_locked && !has_any && it.removed == 0;
    table.Add({report::Printable(it.name), is_unknown ? "?" : to_string(it.held),
               is_unknown ? "?" : to_string(it.removed), ServedText(it), to_string(it.stored_bytes),
               has_any ? to_string(it.first_sequence) + " to " + to_string(it.last_held) : "",
               MinuteText(it.last_ns)});
  }
  if (is_verbose || analysis.streams.size() <= kBriefRowsMax) return table.PrintFitted(0);
  return (table.empty() ? "" : table.PrintFitted(0)) +
         UnlistedText(analysis.streams.size() - listed.size(), "stream") + "\n";
}

std::string ConsumersTable(const Analysis& analysis, bool is_verbose) {
  inspect::Table table({{"stream"},
                        {"consumer"},
                        {"acknowledged", Align::kRight},
                        {"delivered", Align::kRight},
                        {"pending", Align::kRight},
                        {""}});
  std::set<std::pair<std::string, std::string>> troubled;
  for (const Finding& it : analysis.findings) {
    if (!IsSafe(it.effect) && !it.consumer.empty() && troubled.size() < kBriefRowsMax)
      troubled.emplace(it.stream, it.consumer);
  }
  size_t unlisted = 0;
  for (const StreamOutcome& stream : analysis.streams) unlisted += stream.consumers.size();
  const bool lists_all = is_verbose || unlisted <= kBriefRowsMax;
  for (const StreamOutcome& stream : analysis.streams) {
    for (const stores::FoundConsumer& it : stream.consumers) {
      if (!lists_all && !troubled.contains({stream.name, it.name})) continue;
      --unlisted;
      const auto known = [&](uint64_t value) {
        return it.remark.empty() ? std::to_string(value) : "";
      };
      table.Add({report::Printable(it.stream), report::Printable(it.name), known(it.acknowledged),
                 known(it.delivered), known(it.pending), it.remark});
    }
  }
  return (table.empty() ? "" : "\nConsumers:\n" + table.PrintFitted(0)) +
         (unlisted == 0 ? "" : UnlistedText(unlisted, "consumer") + "\n");
}

}  // namespace atrest::analysis
