// The part of StanRescue that reports what a channel has lost, and what was repaired.
#include <algorithm>
#include <span>

#include "harness/base/text.h"
#include "harness/stores/file_source.h"
#include "harness/stores/stan/frames.h"
#include "harness/stores/stan/inspect.h"
#include "harness/stores/stan/store_files.h"
#include "harness/tools/rescue/stan/rescue.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

using inspect::Channel;
using inspect::NumberRuns;

constexpr size_t kRangesMax = 10;  // that are named

// The damage of the files whose paths begin with PREFIX.
std::span<const inspect::Damage> DamageUnder(const inspect::Inspection& found,
                                             const std::string& prefix) {
  const auto begin = std::ranges::lower_bound(found.damage, prefix, {}, &inspect::Damage::file);
  return {begin,
          std::partition_point(begin, found.damage.end(), [&](const inspect::Damage& damage) {
            return damage.file.starts_with(prefix);
          })};
}

// The files of FOLDER that are named like slices but were not read.
std::span<const std::string> UnreadSliceFiles(const inspect::Inspection& found,
                                              const std::string& folder) {
  const std::string prefix = folder + "/" + stores::kSlicePrefix;
  const auto begin = std::ranges::lower_bound(found.other_files, prefix);
  return {begin, std::partition_point(begin, found.other_files.end(), [&](const std::string& file) {
            return file.starts_with(prefix);
          })};
}

bool IsIndexPath(const std::string& path) {
  const auto file = stores::SliceFileOf(path.substr(path.rfind('/') + 1));
  return file && file->is_index;
}

std::string Ranges(const NumberRuns& runs) {
  std::string text;
  for (size_t i = 0; i < runs.size(); ++i) {
    if (i == kRangesMax) return text + " and more";
    text += (i == 0 ? "" : ", ") + std::to_string(runs[i].first);
    if (runs[i].last > runs[i].first) text += " to " + std::to_string(runs[i].last);
  }
  return text;
}

}  // namespace

// The sequences that the Raft logs count, without those that limits may have discarded since.
NumberRuns StanRescue::LoggedSequences(const std::string& name, const Selection& selection) const {
  const auto logged = history_.channels.find(name);
  if (logged == history_.channels.end()) return {};
  uint64_t first = std::max<uint64_t>(logged->second.first, 1);
  const bool has_stored_start = std::ranges::any_of(copies_, [&](const Copy& copy) {
    const auto runs = copy.runs.find(name);
    return !copy.is_of_logs && runs != copy.runs.end() && runs->second.last_sequence >= first;
  });
  if (has_stored_start && !selection.kept.empty())
    first = std::max(first, selection.kept.front().first);
  if (first > logged->second.last) return {};
  return {{0, first, logged->second.last}};
}

// The sequences that an index names although their records could not be read.
NumberRuns StanRescue::IndexedSequences(const std::string& name) const {
  NumberRuns runs;
  for (const Copy& copy : copies_) {
    const Channel* channel = copy.ChannelNamed(name);
    if (channel == nullptr) continue;
    for (const stores::Slice& slice : channel->slices) {
      for (const uint64_t sequence : slice.lost) inspect::AppendRun(runs, {0, sequence, sequence});
      for (const uint64_t sequence : slice.garbled) runs.push_back({0, sequence, sequence});
    }
    const std::string folder = copy.FolderOf(name);
    for (const std::string& file : UnreadSliceFiles(copy.found, folder)) {
      if (!IsIndexPath(file)) continue;
      inspect::FileSource source(given_, copy.directory + "/" + file);
      stores::IndexFile index;
      stores::ReadIndex(source, checksum_, index);
      for (const stores::IndexEntry& entry : index.entries)
        inspect::AppendRun(runs, {0, entry.sequence, entry.sequence});
    }
  }
  return runs;
}

void StanRescue::ReportMessages(const std::string& name, const Selection& selection,
                                Rescued& outcome) {
  const NumberRuns& kept = selection.kept;
  outcome.messages = inspect::CountOf(kept);
  NumberRuns known = IndexedSequences(name);
  known.insert(known.end(), selection.seen.begin(), selection.seen.end());
  for (const inspect::NumberRun& run : LoggedSequences(name, selection)) known.push_back(run);
  outcome.dropped = inspect::CountOf(selection.dropped);
  // Servers leave no gap, so the sequences between two messages did exist.
  for (size_t i = 1; i < kept.size(); ++i) {
    const uint64_t before = kept[i - 1].last;
    known.push_back({0, before, before + std::min(kept[i].first - before, kCountedGapMax)});
  }
  NumberRuns missing = inspect::UnionOf(std::move(known));
  for (const NumberRuns& present : {kept, selection.dropped, NumberRuns{{0, 0, 0}}})
    missing = inspect::DifferenceOf(missing, present);
  if (const uint64_t count = inspect::CountOf(missing); count > 0) {
    outcome.lost.push_back(std::to_string(count) + (count == 1 ? " message" : " messages") +
                           ", sequence " + Ranges(missing));
  }
  uint64_t locked = 0;
  uint64_t logged = 0;
  for (const ChosenRun& part : selection.chosen) {
    const uint64_t count = part.last - part.first + 1;
    if (part.run->state == RecordState::kLocked) locked += count;
    if (copies_[part.copy].is_of_logs) logged += count;
    for (const auto by : part.run->opened_by) opened_[request_.keys[by - 1].name] += count;
  }
  if (logged > 0) {
    outcome.mended.push_back("took " + Counted(logged, "message") + " from the Raft logs");
    if (doubtful_.contains(name))
      outcome.to_check.emplace_back("some come from a damaged log, which has no checksums");
  }
  if (!selection.left_locked.empty()) {
    outcome.lost.push_back(
        std::to_string(inspect::CountOf(selection.left_locked)) +
        " of these are intact but were left out, because none of the given keys decrypts them and "
        "a server would stop delivering there. Run the command again with their key as well, or "
        "read them with `atrest export --as-stored`");
  }
  if (selection.unverified > 0) {
    outcome.to_check.push_back(
        "the checksum of " + Counted(selection.unverified, "record") +
        " is wrong, and there is no index entry. Its message may be missing, or have a wrong "
        "sequence or time");
  }
  if (locked > 0) {
    outcome.to_check.push_back("none of the given keys decrypts " + std::to_string(locked) +
                               " of the messages; they were copied unchanged");
  }
}

void StanRescue::SetAsideEarlierChannel(const Copy& copy, RunCollector runs) {
  const RunCollector& own = earlier_channels_.emplace_back(std::move(runs));
  for (const MessageRun& run : own.runs) {
    if (run.state == RecordState::kDamaged || run.state == RecordState::kDropped) continue;
    set_aside_.push_back({own.channel,
                          {static_cast<size_t>(&copy - copies_.data()), &run, run.first, run.last},
                          "it belongs to an earlier channel of the same name"});
  }
}

Status StanRescue::AccountFor(const ChannelCopies& copies, const Selection& selection,
                              Rescued& outcome) {
  ATREST_ASSIGN(const ChannelAccount account, AccountForChannel(given_, copies, selection));
  RecordAccount& records = outcome.records.emplace(account.records);
  for (const RunCollector& earlier : earlier_channels_) {
    for (const MessageRun& run : earlier.runs) {
      if (earlier.channel != copies.name || run.state == RecordState::kDamaged) continue;
      const uint64_t count = run.last - run.first + 1;
      records.read += count;
      (run.state == RecordState::kDropped ? records.dropped : records.set_aside) += count;
    }
  }
  for (const ChosenRun& part : account.unproven)
    set_aside_.push_back(
        {copies.name, part, "a limit has discarded it, or a node has lost its file"});
  if (!account.unproven.empty()) {
    outcome.to_check.push_back(
        "set aside the messages before sequence " + std::to_string(copies.first) +
        ". Either a limit has discarded them, or a node has lost their files");
  }
  NumberRuns contested;
  for (const ChosenRun& part : account.conflicting) {
    set_aside_.push_back({copies.name, part, "another copy has another message with its sequence"});
    contested.push_back({0, part.first, part.last});
  }
  if (contested.empty()) return Status();
  const uint64_t count = inspect::CountOf(contested);
  outcome.lost.push_back("set aside " + Counted(count, "record") +
                         ", because the copies have different messages with the sequences " +
                         Ranges(inspect::UnionOf(std::move(contested))) +
                         ". The version in the store that was listed first was kept");
  return Status();
}

void StanRescue::SayDamage(const std::string& name, Rescued& outcome) const {
  constexpr size_t kPlacesMax = 50;
  for (const Copy& copy : copies_) {
    const std::string folder = copy.FolderOf(name) + "/";
    if (folder != name + "/" && copy.ChannelNamed(name) != nullptr)
      outcome.mended.push_back("restored the name of the channel directory, which was " +
                               copy.FolderOf(name));
    for (const std::string& file : given_.wrong()) {
      if (file.starts_with(copy.directory + "/" + folder))
        outcome.mended.push_back("corrected the invalid format version in " + file);
    }
    for (const auto& [taken_for, file] : given_.renamed()) {
      if (file.starts_with(copy.directory + "/" + folder))
        outcome.mended.push_back("read " + file + " as " + taken_for);
    }
    const std::string directory = copy.FolderOf(name);
    for (const std::string& other : UnreadSliceFiles(copy.found, directory)) {
      if (IsIndexPath(other)) {
        outcome.mended.push_back("left out " + other + ", whose data file is missing");
      } else {
        outcome.lost.push_back(other +
                               " was skipped because a server never uses such a file name. If it "
                               "holds messages, rename it to msgs.NUMBER.dat and try again");
      }
    }
    for (const inspect::Damage& damage : DamageUnder(copy.found, folder)) {
      if (outcome.mended.size() >= kPlacesMax) break;
      outcome.mended.push_back((copies_.size() > 1 ? copy.directory + "/" : "") + damage.file +
                               " at byte " + std::to_string(damage.offset) + ": " + damage.why);
    }
  }
}

// Only the index knows whether a cut or garbled record had been acked, and a start that fails
// removes it.
void StanRescue::ReportUnindexedDamage(const std::string& name, uint64_t last,
                                       Rescued& outcome) const {
  for (const Copy& copy : copies_) {
    const Channel* channel = copy.ChannelNamed(name);
    if (channel == nullptr || channel->slices.empty()) continue;
    const auto has_unknown_loss = [](const stores::Slice& it) {
      return it.garbled_without_index > 0 && it.index_records == 0;
    };
    if (copies_.size() == 1 && std::ranges::any_of(channel->slices, has_unknown_loss))
      outcome.lost.emplace_back("a record that cannot be decoded, and that no index names");
    const stores::Slice& slice = channel->slices.back();
    const std::vector<MessageRun>& runs = copy.runs.at(name).runs;
    const uint64_t own = runs.empty() ? 0 : runs.back().last;
    const std::string file =
        stores::SliceName(copy.FolderOf(name), slice.number, stores::kDataSuffix);
    const bool is_cut =
        std::ranges::any_of(DamageUnder(copy.found, file), [](const inspect::Damage& damage) {
          return damage.kind == stores::DamageKind::kTruncated;
        });
    if (!is_cut || slice.index_records > 0 || own < last) continue;
    outcome.to_check.push_back("the file is truncated after message " + std::to_string(last) +
                               ", and there is no index to show how many messages are missing");
    return;
  }
}

// Where no copy has a whole journal, a position may be older than the last one.
void StanRescue::SayOfSubscriptions(const std::string& name, Rescued& outcome) const {
  std::string why;
  for (const Copy& copy : copies_) {
    const std::string file = copy.FolderOf(name) + "/" + stores::kSubscriptionsFile;
    const Channel* channel = copy.ChannelNamed(name);
    if (channel == nullptr) continue;
    const auto damage = DamageUnder(copy.found, file);
    const bool is_void =  // as after a loss of power: zeros alone
        channel->subscriptions.empty() && given_.wrong().contains(copy.directory + "/" + file);
    if (!damage.empty()) {
      why = file + " is damaged (" + damage.front().why + ")";
    } else if (is_void) {
      why = file + " is damaged (nothing in it can be read)";
    } else if (given_.Exists(copy.directory + "/" + file)) {
      return;
    } else if (why.empty()) {
      why = file + " is missing";
    }
  }
  if (!why.empty()) {
    outcome.lost.push_back("subscriptions may be missing or have outdated positions, because " +
                           why);
  }
}

}  // namespace atrest::rescue
