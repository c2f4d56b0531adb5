#include "harness/tools/analysis/stan/file_findings.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "harness/stores/stan/layout.h"
#include "harness/stores/stan/store.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/inner_layer_findings.h"
#include "reference/base/assign.h"

namespace atrest::analysis {
namespace {

constexpr char kRestoreOrRescue[] =
    "If you have another copy of the store, add it to this command. It writes a store with "
    "everything that can still be read:";

class StanFileCheck {
 public:
  StanFileCheck(const diagnosis::StoreSummary& summary, const Commands& commands)
      : summary_(summary), commands_(commands) {
    for (const inspect::Damage& damage : summary.found.damage)
      damage_[damage.file].push_back(&damage);
  }

  void CheckStore() {
    for (const char* file : {stores::kServerFile, stores::kClientsFile}) {
      if (damage_.contains(file))
        AddNote(ids::kDamagedJournal, "", file,
                "A file that holds no messages or positions is damaged.");
    }
    for (const std::string& file : summary_.missing_data) {
      lacks_data_.insert(file.substr(0, file.find('/')));
      AddLoss("missing-data-file", file.substr(0, file.find('/')), file,
              "A data file is missing, so the messages that its index lists are lost.");
    }
    for (const std::string& name : summary_.empty_channels) {
      if (name == "lost+found") continue;
      AddLoss("empty-channel", name, "",
              "A channel directory has no files. The store may have been copied incompletely.")
          .effect = Effect::kNotUnderstood;
    }
    for (const std::string& file : summary_.found.other_files) {
      if (!file.contains(std::string("/") + stores::kSlicePrefix) ||
          !file.ends_with(stores::kDataSuffix))
        continue;
      AddLoss("unread-slice", file.substr(0, file.find('/')), file,
              "A file that is named like a data file was not read, and may hold messages.")
          .effect = Effect::kNotUnderstood;
    }
  }

  void CheckMessages(const inspect::Channel& channel, const diagnosis::ChannelSummary& summary) {
    if (summary.lost > 0) {
      AddLoss("lost-messages", channel.name, "",
              "An index lists messages that its data file does not hold. The file was truncated or "
              "overwritten.")
          .messages = summary.lost;
    }
    const inspect::Slice* previous = nullptr;
    uint64_t last = 0;
    for (size_t i = 0; i < channel.slices.size(); ++i) {
      const inspect::Slice& slice = channel.slices[i];
      CheckSlice(channel.name, slice, channel.tallies[i]);
      const inspect::NumberRuns& runs = channel.tallies[i].sequences;
      if (runs.empty()) continue;
      // `atrest rescue` numbers its slices without a gap, and has reported the loss already.
      if (previous != nullptr && slice.number > previous->number + 1 &&
          runs.front().first > last + 1 && !lacks_data_.contains(channel.name)) {
        AddLoss("missing-slice", channel.name,
                stores::SliceName(channel.name, previous->number + 1, stores::kDataSuffix),
                "Data files between two others are missing or empty, so their messages are lost.")
            .messages = runs.front().first - last - 1;
      }
      previous = &slice;
      last = runs.back().last;
    }
  }

  void CheckInnerLayers(const inspect::Channel& channel) {
    if (summary_.found.server && summary_.found.server->node_id.empty()) return;
    uint64_t decrypted = 0;
    uint64_t locked = 0;
    for (const inspect::Tally& tally : channel.tallies) {
      decrypted += tally.inner_decrypted;
      locked += tally.inner_locked;
    }
    AddInnerLayerFindings(channel.name, decrypted, locked, commands_.Rescue(), findings_);
  }

  // A cluster node keeps no subscriptions in its store. LAST is the channel's highest sequence.
  void CheckSubscriptions(const inspect::Channel& channel, bool has_file, uint64_t last) {
    const std::string file = channel.name + "/" + stores::kSubscriptionsFile;
    if (summary_.found.server && !summary_.found.server->node_id.empty()) return;
    if (damage_.contains(file)) {
      AddLoss("damaged-subscriptions", channel.name, file,
              "The subscriptions file is damaged, so positions may be lost or outdated.");
    } else if (!has_file && !channel.slices.empty()) {
      AddLoss("missing-subscriptions", channel.name, file,
              "The subscriptions file is missing, so durable subscriptions lose their positions.");
    }
    uint64_t sent = 0;
    for (const stores::Subscription& it : channel.subscriptions)
      sent = std::max(sent, it.state.last_sent);
    if (sent <= last) return;
    AddLoss(ids::kConsumerAhead, channel.name, "",
            "A subscription has received messages beyond the end of its channel, so the end of the "
            "channel is lost. A server would use their sequence numbers again.")
        .messages = sent - last;
  }

  Findings Take() { return std::move(findings_); }

 private:
  void CheckSlice(const std::string& channel, const inspect::Slice& slice,
                  const inspect::Tally& tally) {
    const std::string index = stores::SliceName(channel, slice.number, stores::kIndexSuffix);
    const bool has_damaged_index = damage_.contains(index);
    if (has_damaged_index && slice.lost.empty())
      AddNote("damaged-index", channel, index, "An index is damaged. It holds no messages itself.");
    const std::string data = stores::SliceName(channel, slice.number, stores::kDataSuffix);
    const auto found = damage_.find(data);
    if (found == damage_.end()) return;
    // A server acknowledges a message only after it has written its index entry. If the index also
    // lacks complete records before the end of the file, both files may have been cut.
    const auto is_torn_write = [&](const inspect::Damage* damage) {
      return damage->kind == inspect::DamageKind::kTruncated &&
             (tally.unindexed == 0 || damage->offset + damage->bytes < slice.data_size);
    };
    if (!has_damaged_index && slice.index_records > 0 &&
        std::ranges::all_of(found->second, is_torn_write)) {
      AddNote("torn-write", channel, data,
              "A killed server left part of a message that it had not acknowledged.");
    } else {
      AddLoss("damaged-records", channel, data,
              "A data file has records that are damaged or truncated.");
    }
  }

  void AddNote(const char* id, const std::string& channel, const std::string& file,
               const char* cause) {
    findings_.push_back(
        {.id = id, .effect = Effect::kHarmless, .stream = channel, .file = file, .cause = cause});
  }

  Finding& AddLoss(const char* id, const std::string& channel, const std::string& file,
                   const char* cause) {
    return findings_.emplace_back(Finding{.id = id,
                                          .effect = Effect::kMissing,
                                          .stream = channel,
                                          .file = file,
                                          .cause = cause,
                                          .advice = kRestoreOrRescue,
                                          .command = commands_.Rescue()});
  }

  const diagnosis::StoreSummary& summary_;
  const Commands& commands_;
  std::map<std::string, std::vector<const inspect::Damage*>> damage_;  // By file.
  std::set<std::string> lacks_data_;  // The channels that have an index without its data file.
  Findings findings_;
};

}  // namespace

Result<Findings> StanFileFindings(env::FileSystem& files, const std::string& directory,
                                  const diagnosis::StoreSummary& summary,
                                  const inspect::InspectOptions& options,
                                  const Commands& commands) {
  ATREST_ASSIGN(auto layout, inspect::ReadLayout(files, directory));
  ATREST_ASSIGN(const auto store,
                stores::kStanFileFormat.open(directory, {files, {}, {}, options.crc_polynomial}));
  StanFileCheck check(summary, commands);
  check.CheckStore();
  for (size_t i = 0; i < summary.channels.size(); ++i) {
    const inspect::Channel& channel = summary.found.channels[i];
    check.CheckMessages(channel, summary.channels[i]);
    check.CheckInnerLayers(channel);
    uint64_t last = summary.channels[i].last;
    const auto is_ahead = [&](const stores::Subscription& it) { return it.state.last_sent > last; };
    // A running server may have stored and delivered more messages since its slices were read.
    if (std::ranges::any_of(channel.subscriptions, is_ahead)) {
      ATREST_TRY(store->ListMessages(channel.name, [&](const stores::MessageEntry& entry) {
        last = std::max(last, entry.sequence);
      }));
    }
    check.CheckSubscriptions(channel, layout.channels[channel.name].subscriptions, last);
  }
  return check.Take();
}

}  // namespace atrest::analysis
