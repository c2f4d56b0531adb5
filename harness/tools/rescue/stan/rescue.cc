#include "harness/tools/rescue/stan/rescue.h"

#include <algorithm>
#include <deque>
#include <set>

#include "harness/base/text.h"
#include "harness/stores/stan/frames.h"
#include "harness/stores/stan/inspect.h"
#include "harness/stores/stan/store_files.h"
#include "harness/tools/common/stan/slice_writer.h"
#include "harness/tools/rescue/inner_layer_count.h"
#include "harness/tools/rescue/stan/durables.h"
#include "harness/tools/rescue/stan/journals.h"
#include "harness/tools/rescue/stan/one_key.h"
#include "harness/tools/rescue/stan/record_reader.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

using inspect::Channel;
using stores::Subscription;

constexpr uint64_t kNewSliceBytes = 64 << 20;  // The server's default.

std::string NameOf(const Subscription& subscription) {
  const stores::SubscriptionState& state = subscription.state;
  std::string name = state.durable_name.empty() ? state.queue_group : state.durable_name;
  if (name.empty()) name = std::to_string(state.id);
  return state.client_id.empty() ? name : name + " of " + state.client_id;
}

void AddConsumers(const std::vector<Subscription>& subscriptions, Rescued& outcome) {
  for (const Subscription& subscription : subscriptions) {
    stores::FoundConsumer& consumer = outcome.consumers.emplace_back();
    consumer.stream = outcome.name;
    consumer.name = NameOf(subscription);
    consumer.delivered = subscription.state.last_sent;
    consumer.pending = subscription.pending.size();
    consumer.acknowledged =
        subscription.pending.empty() ? consumer.delivered : *subscription.pending.begin() - 1;
  }
}

}  // namespace

RunCollector StanRescue::CollectorFor(const std::string& channel) const {
  const selection::MessageSelection& selection = request_.selection;
  const bool applies = selection.is_active() && selection.AppliesTo(channel);
  return {channel, applies ? &selection : nullptr, request_.cluster.has_value()};
}

std::vector<stores::Secret> StanRescue::Keys() const {
  std::vector<stores::Secret> keys;
  for (const stores::NamedKey& key : request_.keys) keys.push_back(key.key);
  return keys;
}

inspect::InspectOptions StanRescue::Options() const {
  inspect::InspectOptions options;
  options.crc_polynomial = request_.crc_polynomial;
  options.workers = request_.workers;
  options.keep_messages = false;
  return options;
}

Status StanRescue::ReadCopy(const std::string& directory) {
  std::deque<RunCollector> slices;
  inspect::InspectOptions options = Options();
  options.visitor_for = [&](const std::string& channel, uint64_t) -> inspect::VisitMessage {
    RunCollector* slice = &slices.emplace_back(CollectorFor(channel));
    return [slice](const stores::StoredMessage& message) { slice->Add(message); };
  };
  ATREST_ASSIGN(auto found, inspect::Inspect(given_, directory, Keys(), options));
  Copy& copy = copies_.emplace_back(Copy{directory, std::move(found), {}});
  for (RunCollector& slice : slices) {
    RunCollector& channel = copy.runs[slice.channel];
    channel.channel = slice.channel;
    channel.Append(std::move(slice));
  }
  ATREST_TRY(FindRenamed(copy));
  // In the store of a single server, a client has published the inner ciphertext.
  for (auto& [name, channel] : copy.runs) {
    if (!copy.is_of_single_server()) break;
    for (MessageRun& run : channel.runs) run.inner_layer = stores::InnerLayer::kNone;
  }
  if (!server_) server_ = copy.found.server;
  return ChooseKey(copy);
}

// The newest message may be the one that was stored under a wrong key, so the user has to choose.
Status StanRescue::ChooseKey(Copy& copy) {
  std::set<stores::KeyNumber> used;
  for (const auto& [name, channel] : copy.runs) {
    for (const MessageRun& run : channel.runs) {
      if (!run.opened_by.empty()) used.insert(run.opened_by.front());
    }
  }
  if (used.empty()) return {};
  copy.key = request_.configured_key.value_or(*used.begin());
  if (standing_ == 0) standing_ = copy.key;
  // Each node of a cluster keeps its own key.
  if (!writes_cluster()) used.insert(standing_);
  used.erase(copy.key);
  if (used.empty()) return {};
  return request_.configured_key ? CheckNewKey(request_.keys[copy.key - 1])
                                 : KeyMustBeChosen("several keys decrypt");
}

// A channel's name is in its messages, and in the keys that open them. The folder may have another.
Status StanRescue::FindRenamed(Copy& copy) const {
  std::set<std::string> names;
  for (const Channel& channel : copy.found.channels) names.insert(channel.name);
  for (Channel& channel : copy.found.channels) {
    const RunCollector& runs = copy.runs[channel.name];
    const std::string name = runs.first_subject;
    const bool is_valid =
        !name.empty() && name != "." && name != ".." && name.find('/') == std::string::npos;
    if (!runs.has_one_subject || !is_valid || !names.insert(name).second) continue;
    RunCollector renamed = CollectorFor(name);
    ATREST_TRY(inspect::ListerOf(given_, copy.directory, Keys(), Options(), name)(
        channel, [&](const stores::StoredMessage& message) { renamed.Add(message); }));
    copy.runs.erase(channel.name);
    copy.runs[name] = std::move(renamed);
    copy.folders[name] = channel.name;
    channel.name = name;
  }
  std::ranges::sort(copy.found.channels, {}, &Channel::name);
  return Status();
}

Status StanRescue::WriteJournals(const Target& target) {
  std::map<std::string, stores::ClientInfo> clients;
  for (const Copy& copy : copies_) {
    if (request_.cluster) break;  // Their subscriptions are not kept.
    for (const stores::ClientInfo& client : copy.found.clients) clients.emplace(client.id, client);
  }
  std::vector<stores::ClientInfo> all;
  for (const auto& [id, client] : clients) all.push_back(client);
  ATREST_TRY(out_.Put(target.prefix + stores::kClientsFile, ClientsFile(all, checksum_)));
  if (!server_) return Status();
  stores::ServerInfo server = *server_;
  server.node_id = target.node;
  return out_.Put(target.prefix + stores::kServerFile, ServerFile(server, checksum_));
}

std::vector<Subscription> StanRescue::MergeSubscriptions(const std::string& name,
                                                         Rescued& outcome) const {
  std::vector<const std::vector<Subscription>*> copies;
  for (const Copy& copy : copies_) {
    if (const Channel* channel = copy.ChannelNamed(name)) copies.push_back(&channel->subscriptions);
  }
  if (!request_.cluster || std::ranges::any_of(copies_, &Copy::is_of_single_server))
    SayOfSubscriptions(name, outcome);
  if (request_.cluster) {
    if (history_.durables.contains(name)) copies.push_back(&history_.durables.at(name));
    return OfflineDurables(copies);
  }
  std::map<uint64_t, const Subscription*> best;
  for (const std::vector<Subscription>* copy : copies) {
    for (const Subscription& subscription : *copy) {
      const Subscription*& known = best[subscription.state.id];
      if (known == nullptr || IsFurther(subscription, *known)) known = &subscription;
    }
  }
  std::vector<Subscription> all;
  for (const auto& [id, subscription] : best) all.push_back(*subscription);
  return all;
}

Status StanRescue::WriteSlice(const Target& target, NewSlice& slice) const {
  OneKey one_key(Keys(), target.key, slice.channel);
  std::deque<RecordReader> readers;
  for (const Copy& copy : copies_)
    readers.emplace_back(given_, copy.directory + "/" + copy.FolderOf(slice.channel));
  const std::string folder = target.prefix + slice.channel;
  SliceWriter writer(checksum_, out_, folder, slice.number);
  stores::Digest32 sum = {};
  int64_t last_ns = 0;
  uint64_t next = slice.parts.empty() ? 0 : slice.parts.front().first;
  Bytes record;
  const auto add = [&](int64_t timestamp_ns) {
    writer.Add(next++, last_ns = timestamp_ns, record);
    sum = stores::Sha256({sum, record});
  };
  for (const ChosenRun& part : slice.parts) {
    ATREST_TRY(readers[part.copy].Read(
        part, [&](const stores::Message& message, ByteView stored) -> Status {
          while (next < message.sequence) {
            record = EmptyRecord(next, message.timestamp_ns, slice.channel);
            add(message.timestamp_ns);
          }
          record.assign(stored.begin(), stored.end());
          ATREST_ASSIGN(const bool is_anew, one_key.Bring(*part.run, record));
          slice.is_sealed_anew |= is_anew;
          add(message.timestamp_ns);
          return Status();
        }));
  }
  if (!slice.parts.empty()) {
    ATREST_ASSIGN(const auto written, writer.Finish());
    ATREST_TRY(VerifySlice(written.data.path, sum));
  }
  if (slice.placeholder == 0) return Status();
  SliceWriter end(checksum_, out_, folder, slice.number + 1);
  end.AddEmpty(slice.placeholder, last_ns, slice.channel);
  return end.Finish().status();
}

// A server reads past a gap in the sequences only between two slices, so each gap begins one. But a
// node that copies a channel from its leader discards everything before a gap, so a cluster gets
// empty messages instead.
void StanRescue::PlanSlices(const std::string& name, const Selection& selection, Rescued& outcome) {
  uint64_t number = 0;
  uint64_t filled = 0;
  for (const ChosenRun& part : selection.chosen) {
    const uint64_t gap = number == 0 ? 0 : part.first - slices_.back().parts.back().last - 1;
    if (writes_cluster() && gap > 0 && filled + gap <= kCountedGapMax) {
      filled += gap;
    } else if (number == 0 || gap > 0 || slices_.back().bytes >= kNewSliceBytes) {
      slices_.push_back({name, ++number});
      if (writes_cluster() && gap > 0) {
        outcome.to_check.push_back("a node that later joins with an empty store will not copy the "
                                   "messages before the gap at " + std::to_string(part.first));
      }
    }
    slices_.back().parts.push_back(part);
    slices_.back().bytes +=
        part.run->bytes + (part.last - part.first + 1) * stores::kIndexRecordBytes;
  }
  if (filled > 0) {
    outcome.notes.push_back("a cluster needs consecutive sequences, so the gaps were filled with " +
                            Counted(filled, "empty message"));
  }
}

Status StanRescue::WriteTarget(const Target& target) {
  std::vector<uint64_t> sizes;
  sizes.reserve(slices_.size() + subscription_files_.size());
  for (const NewSlice& slice : slices_) sizes.push_back(slice.bytes);
  for (const auto& [path, bytes] : subscription_files_) sizes.push_back(bytes.size());
  ATREST_TRY(request_.workers.ForEachFile(sizes, [&](size_t i) {
    if (i < slices_.size()) return WriteSlice(target, slices_[i]);
    const auto& [path, bytes] = subscription_files_[i - slices_.size()];
    return out_.Put(target.prefix + path, bytes);
  }));
  ATREST_TRY(WriteJournals(target));
  if (!writes_cluster()) return Status();
  std::optional<stores::Secret> key;
  if (target.key != 0) key = request_.keys[target.key - 1].key;
  return WriteRaftDirectory(files_, out_, RaftOfNode(target.node), cluster_, key);
}

// Decides how the channel continues if it has used more sequences than the new store has. A
// subscription that is ahead of its channel would never receive the next messages.
void StanRescue::PlanEnd(const std::string& name, const Selection& selection,
                         std::vector<Subscription>& subscriptions, Rescued& outcome) {
  const uint64_t last = selection.kept.empty() ? 0 : selection.kept.back().last;
  const auto logged = history_.channels.find(name);
  // The loss of the messages up to here is reported already, or is none.
  uint64_t explained = std::max(last, logged == history_.channels.end() ? 0 : logged->second.last);
  if (!selection.dropped.empty()) explained = std::max(explained, selection.dropped.back().last);
  uint64_t used = explained;
  for (const Subscription& it : subscriptions) used = std::max(used, it.state.last_sent);
  std::string remedy;
  if (writes_cluster()) {
    // A snapshot can continue the sequences only of a channel without messages.
    const uint64_t end = last == 0 ? used : last;
    const uint64_t first = last == 0 ? used + (used == 0 ? 0 : 1) : selection.kept.front().first;
    for (Subscription& it : subscriptions) {
      it.state.last_sent = std::min(it.state.last_sent, end);
      std::erase_if(it.pending, [&](uint64_t number) { return number < first || number > end; });
    }
    cluster_.channels.push_back({name, first, end, 0, subscriptions.size() + 1, subscriptions});
    remedy = "the next message gets the sequence number " + std::to_string(end + 1) +
             ", and no subscription skips it";
  } else if (used > last) {
    if (last == 0) slices_.push_back({name});
    slices_.back().placeholder = used;
    remedy = "an empty message with the sequence number " + std::to_string(used) +
             " was added so that the server does not reuse the numbers";
  }
  if (used > explained)
    outcome.lost.push_back("the end of the channel, up to message " + std::to_string(used));
  if (used > last) outcome.notes.push_back(remedy);
}

Status StanRescue::PlanChannel(const std::string& name) {
  Rescued& outcome = report_.streams.emplace_back();
  outcome.name = name;
  ChannelCopies copies{name};
  for (const Copy& copy : copies_) {
    const auto found = copy.runs.find(name);
    copies.runs.push_back(found == copy.runs.end() ? nullptr : &found->second);
    copies.folders.push_back(copy.directory + "/" + copy.FolderOf(name));
    if (!copy.is_of_logs) ++copies.stores;
  }
  Selection selection = SelectMessages(copies.runs);
  // A node that was down still has messages that the cluster's limits have discarded since.
  if (history_.channels.contains(name)) {
    copies.first = history_.channels[name].first;
    selection.DiscardBefore(copies.first);
  }
  ReportMessages(name, selection, outcome);
  ATREST_TRY(AccountFor(copies, selection, outcome));
  InnerLayerCount inner_layers;
  for (const ChosenRun& part : selection.chosen)
    inner_layers.Add(part.run->inner_layer, part.last - part.first + 1);
  inner_layers.Report(outcome);
  PlanSlices(name, selection, outcome);
  std::vector<Subscription> subscriptions = MergeSubscriptions(name, outcome);
  PlanEnd(name, selection, subscriptions, outcome);
  AddConsumers(subscriptions, outcome);
  if (writes_cluster()) subscriptions.clear();  // A node keeps them in its Raft directory.
  subscription_files_.emplace_back(name + "/" + stores::kSubscriptionsFile,
                                   SubscriptionsFile(subscriptions, checksum_));
  outcome.is_written = true;
  SayDamage(name, outcome);
  if (!history_.channels.contains(name))
    ReportUnindexedDamage(name, selection.kept.empty() ? 0 : selection.kept.back().last, outcome);
  return Status();
}

Status StanRescue::VerifySlice(const std::string& file, const stores::Digest32& expected) const {
  inspect::FileSource data(files_, out_.path() + "/" + file);
  stores::DamageList damage;
  stores::RecordWalk walk(data, stores::Framing::kUntyped, checksum_, damage);
  stores::Digest32 sum = {};
  while (const auto record = walk.Next()) sum = stores::Sha256({sum, record->payload});
  ATREST_TRY(data.status());
  if (sum == expected) return Status();
  return {Code::kCorrupt, "verification of the new copy of " + file + " failed"};
}

void StanRescue::AddAdvice() {
  if (request_.cluster) {
    AddClusterAdvice();
  } else {
    if (!server_) {
      report_.next.emplace_back(
          "server.dat could not be read, so the server will create a new one. Start it with its "
          "previous cluster ID (-cluster_id), or clients will not find it.");
    } else if (!server_->node_id.empty()) {
      report_.next.emplace_back(
          "This is the store of a cluster node, which needs its old Raft directory as well. Before "
          "you start the node, check both with `atrest inspect NEW_STORE --raft-log DIRECTORY`. To "
          "get new Raft directories too, run rescue with --raft-log, or with --nodes if none is "
          "left.");
    }
    report_.next.emplace_back(
        "Start the server with `-store file`, and set -dir to the new directory. Keep the same "
        "key and options.");
  }
  if (!std::ranges::any_of(slices_, &NewSlice::is_sealed_anew)) return;
  for (const Target& target : targets_) {
    const std::string& key = request_.keys[target.key - 1].name;
    report_.next.push_back(writes_cluster()
                               ? "The key of node " + target.node + " is " + key + "."
                               : "The key to use is " + key +
                                     ". Messages that had other keys were re-encrypted with it.");
  }
}

Result<Report> StanRescue::Run() {
  const size_t count = request_.directories.size();
  report_.what = count == 1 ? "a NATS Streaming file store"
                            : std::to_string(count) + " NATS Streaming file stores";
  if (request_.cluster && !request_.cluster->raft_logs.empty()) {
    report_.what +=
        " and " + Counted(request_.cluster->raft_logs.size(), "Raft directory", "Raft directories");
  }
  report_.opened = "message";
  for (const std::string& directory : request_.directories) ATREST_TRY(ReadCopy(directory));
  if (request_.cluster) ATREST_TRY(ReadHistory());
  std::set<std::string> channels;
  for (Copy& copy : copies_) {
    LeaveOutDeletedChannels(copy);
    for (const Channel& channel : copy.found.channels) channels.insert(channel.name);
  }
  for (const auto& [name, channel] : history_.channels) channels.insert(name);
  const Status fits = CheckStreams(request_.selection, {channels.begin(), channels.end()});
  if (!fits.ok()) return Status(Code::kUnsupported, fits.message());
  for (const std::string& name : channels) ATREST_TRY(PlanChannel(name));
  report_.keys = UsesOf(request_.keys, opened_);
  if (!report_.has_any()) return std::move(report_);
  if (request_.cluster) JudgeHistory();
  ATREST_TRY(PlanTargets());
  for (const Target& target : targets_) ATREST_TRY(WriteTarget(target));
  if (scratch_) ATREST_TRY(files_.RemoveAll(scratch_->path()));
  AddAdvice();
  return std::move(report_);
}

}  // namespace atrest::rescue
