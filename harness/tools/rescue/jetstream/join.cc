#include "harness/tools/rescue/jetstream/join.h"

#include <algorithm>
#include <set>
#include <string>

#include "harness/base/text.h"
#include "harness/nats/settings.h"
#include "harness/tools/copies/jetstream/accounting.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

void CompareConsumers(const stores::jetstream::StreamAssignment& assigned, Rescued& stream) {
  std::set<std::string> written;
  for (const stores::FoundConsumer& consumer : stream.consumers) written.insert(consumer.name);
  for (const auto& [name, consumer] : assigned.consumers) {
    if (written.contains(name) || !nats::ConsumerSettings(consumer.configuration).is_durable())
      continue;
    const std::string subject = "consumer " + name + ": ";
    const bool is_reported = std::ranges::any_of(
        stream.lost, [&](const std::string& line) { return line.starts_with(subject); });
    if (is_reported) continue;
    stream.lost.push_back(subject + "the cluster metadata lists it, but " +
                          (consumer.is_in_memory ? "it was kept in memory"
                                                 : "none of the given nodes has its files"));
  }
}

}  // namespace

void AddRemarks(const JoinedStream& joined, Rescued& outcome) {
  const MergeRemarks& remarks = joined.remarks;
  outcome.dropped = joined.dropped;
  if (outcome.is_written)
    outcome.mended.insert(outcome.mended.end(), remarks.mended.begin(), remarks.mended.end());
  outcome.to_check.insert(outcome.to_check.end(), remarks.to_check.begin(), remarks.to_check.end());
  outcome.notes.insert(outcome.notes.end(), remarks.notes.begin(), remarks.notes.end());
}

Status AddAccount(const JoinedStream& joined, const WrittenStream& written, Rescued& outcome) {
  ATREST_ASSIGN(const StreamAccount account, AccountFor(joined.copies, joined.unused, written));
  outcome.records = account.records;
  const SettledDoubts& doubts = joined.doubts;
  using stores::jetstream::Doubt;
  stores::jetstream::Doubts kept = DoubtsAbout(written.messages, doubts.kept);
  if (doubts.older.is_overruled) kept.erase(Doubt::kOnlyInOlderCopy);  // The merge has warned.
  const std::vector<std::string> warnings = KeptWarnings(kept, written.configuration);
  outcome.to_check.insert(
      kept.contains(Doubt::kOnlyInOlderCopy) ? outcome.to_check.begin() : outcome.to_check.end(),
      warnings.begin(), warnings.end());
  for (const auto& [doubt, messages] : doubts.set_aside) {
    // The merge has reported these.
    if (doubt == Doubt::kOnlyInOlderCopy || doubt == Doubt::kRemovedInOtherCopy ||
        doubt == Doubt::kPassedWithoutProof || doubt == Doubt::kDroppedMarker)
      continue;
    const bool has_no_place = doubt == Doubt::kOtherStream || doubt == Doubt::kTooLarge;
    (IsProven(doubt) ? outcome.mended : outcome.to_check)
        .push_back("set aside " + LostRangesText(messages.Ranges()) +
                   ". The reason for each: " + Explain(doubt) +
                   (IsProven(doubt) || has_no_place
                        ? ""
                        : ". `atrest reseal` and `atrest backup` keep such messages"));
  }
  if (account.other_versions == 0) return {};
  outcome.lost.push_back(
      "set aside " + Counted(account.other_versions, "record") +
      " that a stream cannot hold, because of a conflict over " +
      LostRangesText(account.contested.Ranges()) +
      ". The first version in the copy with the newest message was kept. `atrest export` of each "
      "store writes all versions");
  return {};
}

void CompareWithMetadata(const NodeMetadata& nodes, Report& report) {
  const stores::jetstream::MetaGroup* newest = NewestOf(nodes);
  if (newest == nullptr) return;
  std::set<std::string> written;
  for (Rescued& stream : report.streams) {
    written.insert(stream.name);
    const auto assigned = newest->assignments.find(stream.name);
    if (assigned != newest->assignments.end() && stream.is_written)
      CompareConsumers(assigned->second, stream);
  }
  for (const auto& [name, assigned] : newest->assignments) {
    if (written.contains(name)) continue;
    if (assigned.stream.is_in_memory) {
      report.notes.push_back("The stream " + name +
                             " was kept in memory, so the new store does not have it.");
      continue;
    }
    Rescued& stream = report.streams.emplace_back();
    stream.name = name;
    stream.lost.emplace_back(
        "the cluster metadata lists this stream, but none of the given nodes has its files");
  }
}

}  // namespace atrest::rescue
