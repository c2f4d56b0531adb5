// Follows a channel that is deleted for inactivity and created again. No client is told of that, so
// the model infers it from the sequences under which messages are delivered or stored. What is left
// must be all that was published after the deletion, in order and numbered from 1.
#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/model/model.h"

namespace atrest::oracle {
namespace {

Messages RenumberedAfter(const Messages& messages, uint64_t deleted) {
  Messages left;
  for (auto it = messages.upper_bound(deleted); it != messages.end(); ++it)
    left.emplace_hint(left.end(), it->first - deleted, it->second);
  return left;
}

}  // namespace

void Model::NoteInactivity() {
  if (!inactivity_.MayDeleteChannels()) return;
  for (auto& [channel, messages] : *history_) {
    if (!messages.empty()) messages.rbegin()->second.may_precede_deletion = true;
  }
}

// If equal payloads leave a choice, the earliest deletion is assumed, so that the next observation
// can still show a later one.
void Model::InferDeletion(History& history, const std::string& channel, uint64_t highest,
                          const Judgement& judge) {
  const auto found = history.find(channel);
  const auto is_candidate = [](const auto& it) { return it.second.may_precede_deletion; };
  if (found == history.end() || std::ranges::none_of(found->second, is_candidate)) return;
  const auto count_findings = [&] {
    Findings findings;
    judge(findings);
    return findings.size();
  };
  size_t fewest = count_findings();
  if (fewest == 0) return;

  const Messages all = found->second;
  const auto doubt = &history == &on_disk_ ? doubts_.find(channel) : doubts_.end();
  const bool has_doubt = doubt != doubts_.end();
  const uint64_t doubt_from = has_doubt ? doubt->second.from : 0;
  const auto assume = [&](uint64_t deleted) {
    found->second = RenumberedAfter(all, deleted);
    if (has_doubt) doubt->second.from = doubt_from - deleted;
  };
  uint64_t best = 0;
  for (const auto& [sequence, entry] : all) {
    const bool leaves_enough = has_doubt || all.rbegin()->first - sequence >= highest;
    if (fewest == 0 || !leaves_enough) break;
    if (!entry.may_precede_deletion) continue;
    assume(sequence);
    if (const size_t count = count_findings(); count < fewest) {
      fewest = count;
      best = sequence;
    }
  }
  assume(best);
}

void Model::InferDeletion(const std::string& channel, const verdict::Read& seen,
                          const Judgement& judge) {
  uint64_t highest = 0;
  for (const verdict::Delivery& delivery : seen.deliveries)
    highest = std::max(highest, delivery.sequence);
  InferDeletion(*history_, channel, highest, judge);
}

void Model::InferDeletions(const scenario::Inspect& inspect, const verdict::Disk& disk) {
  std::map<std::string, uint64_t> highest;
  for (const verdict::DiskMessage& stored : disk.messages)
    highest[stored.channel] = std::max(highest[stored.channel], stored.sequence);
  for (const auto& channel : highest) {
    InferDeletion(on_disk_, channel.first, channel.second,
                  [&](Findings& findings) { JudgeStored(channel.first, inspect, disk, findings); });
  }
}

// An empty read shows that the channel is gone, even if nothing has been published since.
void Model::FollowDeletion(const scenario::Read& read, const verdict::Read& seen) {
  if (deletes_channels_ && read.from == scenario::From::kFirst && seen.error.empty() &&
      seen.deliveries.empty() && !may_refuse_ && !was_interrupted_ && !SomethingCannotBeRead())
    history_->erase(read.channel);
}

}  // namespace atrest::oracle
