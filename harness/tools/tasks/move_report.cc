#include "harness/tools/tasks/move_report.h"

#include <algorithm>

#include "harness/base/paragraphs.h"
#include "harness/base/printable.h"
#include "harness/base/table.h"
#include "harness/base/text_parts.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/next_step.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/source/store_in_use.h"

namespace atrest::tasks {
namespace {

using inspect::Align;

constexpr char kNotMoved[] = "NOT MOVED";

std::string ChannelTable(const std::vector<moving::MovedChannel>& channels) {
  inspect::Table table({{"channel"},
                        {"stream"},
                        {"first", Align::kRight},
                        {"last", Align::kRight},
                        {"messages", Align::kRight},
                        {"new", Align::kRight}});
  for (const moving::MovedChannel& channel : channels) {
    table.Add({report::Printable(channel.name), report::Printable(channel.stream),
               std::to_string(channel.first), std::to_string(channel.last),
               std::to_string(channel.messages), std::to_string(channel.brought)});
  }
  return table.PrintFitted(2);
}

std::string DurableTable(const std::vector<moving::MovedDurable>& durables) {
  inspect::Table table({{"channel"},
                        {"durable"},
                        {"consumer"},
                        {"unacknowledged", Align::kRight},
                        {"continues at", Align::kRight}});
  for (const moving::MovedDurable& one : durables) {
    const std::string who =
        one.durable.name + (one.durable.group.empty() ? " of client " + one.durable.client
                                                      : " of group " + one.durable.group);
    table.Add({report::Printable(one.channel), report::Printable(who),
               report::Printable(one.consumer), one.is_in_use ? "in use" : std::to_string(one.owed),
               one.is_in_use ? "in use" : std::to_string(one.durable.last_sent + 1)});
  }
  return table.PrintFitted(2);
}

bool LacksData(const analysis::Findings& losses) {
  return std::ranges::any_of(losses, [](const analysis::Finding& it) {
    return it.id != analysis::ids::kStoreInUse && it.id != analysis::ids::kChangedWhileRead;
  });
}

// Whether the only doubts are due to a server that is using the source.
bool IsOnlyInDoubt(const MoveReport& it) {
  return it.is_finished && source::HasChangedWhileRead(it.losses) && !LacksData(it.losses);
}

bool HasAll(const MoveReport& it) {
  return it.is_finished && it.summary.is_complete() && !LacksData(it.losses) && !IsOnlyInDoubt(it);
}

std::string AnswerOfMove(const MoveReport& result) {
  if (!result.is_finished) return "INCOMPLETE. The move ended with the error below.";
  if (IsOnlyInDoubt(result))
    return "UNKNOWN. The store is in use, so JetStream may lack something.";
  if (!HasAll(result)) return "INCOMPLETE. JetStream does not have everything.";
  if (result.doubt) return "UNKNOWN. " + report::Printable(*result.doubt);
  const std::string verified = "COMPLETE. Verified that JetStream has every message from ";
  if (result.node.empty()) return verified + "the store.";
  return verified + "node " + report::Printable(result.node) +
         (result.raft_logs < 2
              ? "."
              : ", which was compared with " + Counted(result.raft_logs - 1, "other node") + ".");
}

void AddNotMoved(const moving::MovedChannel& channel, diagnosis::Paragraphs& text) {
  const std::string about = "Channel " + report::Printable(channel.name);
  if (!channel.stopped_why.empty()) {
    const std::string where = channel.stopped_at == 0
                                  ? "a damaged part of the store"
                                  : "message " + std::to_string(channel.stopped_at);
    text.Add(kNotMoved,
             about + " stopped at " + where + ": " + report::Printable(channel.stopped_why) + ".");
  } else if (channel.is_interrupted) {
    text.Add(kNotMoved, about + " is incomplete.");
  } else if (channel.missing > 0) {
    text.Add(kNotMoved, about + " is missing " + Counted(channel.missing, "message") +
                            " in JetStream: " + inspect::Joined(channel.first_missing) +
                            (channel.missing > channel.first_missing.size() ? ",..." : "."));
    text.Add(kNotMoved,
             channel.skipped > 0
                 ? "Messages that could not be read were skipped."
                 : "Either an earlier run skipped them, or they were deleted from stream " +
                       report::Printable(channel.stream) + ", for example by its limits.");
  }
}

std::string DetailsOfMove(const MoveReport& result) {
  const moving::MoveSummary& summary = result.summary;
  diagnosis::Paragraphs text;
  if (!result.node.empty() && result.raft_logs == 0) {
    text.Add("Note",
             "Without the Raft log, no durable subscription was moved, and no message that only "
             "the log held.");
  }
  for (const moving::MovedChannel& channel : summary.channels) {
    if (!channel.is_in_use) continue;
    text.Add("Note", "Stream " + report::Printable(channel.stream) +
                         " is in use: other clients publish to it, so nothing was added.");
  }
  for (const auto& [name, count] : summary.opened_by) {
    text.Add("Keys",
             "Decrypted " + Counted(count, "message") + " with " + report::Printable(name) + ".");
  }
  return text.text() + (summary.channels.empty() ? "" : "\n" + ChannelTable(summary.channels)) +
         (summary.durables.empty() ? "" : "\n" + DurableTable(summary.durables));
}

// Empty if nothing remains to be done.
analysis::NextStep StepAfterMove(const MoveReport& result) {
  bool has_stopped = false;
  for (const moving::MovedChannel& channel : result.summary.channels) {
    if (channel.stopped_why.empty()) continue;
    has_stopped = true;
    if (!channel.is_locked) continue;
    return {
        "Add the missing key with another --key-file and run the command again; the move resumes "
        "there. If the store was never encrypted, add --as-stored."};
  }
  if (has_stopped) {
    return {
        "Use `atrest rescue` to write a repaired copy of the store, or add --skip-unreadable to "
        "continue without the unreadable messages."};
  }
  return analysis::NextStepOf(result.losses).value_or(analysis::NextStep());
}

}  // namespace

Conclusion MoveReport::conclusion() const {
  Conclusion result{.words = kCopyWords};
  if (IsOnlyInDoubt(*this)) {
    result.doubts.emplace_back("the store is in use");
  } else if (!HasAll(*this)) {
    result.failures.emplace_back("JetStream does not have everything");
  }
  if (doubt) result.doubts.emplace_back("the node may be behind its cluster");
  return result;
}

std::string MoveReportText(const MoveReport& result) {
  diagnosis::Paragraphs head;
  head.Add("Answer", AnswerOfMove(result));
  for (const moving::MovedChannel& channel : result.summary.channels) AddNotMoved(channel, head);
  if (LacksData(result.losses)) head.Add(kNotMoved, "The source is incomplete.");
  const std::string next = analysis::NextStepText(StepAfterMove(result));
  return head.text() + analysis::FindingsText(result.losses, false) + DetailsOfMove(result) +
         (next.empty() ? "" : "\n" + next);
}

}  // namespace atrest::tasks
