#include "harness/conformance/oracles/stan/kept_state.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "harness/conformance/oracles/model/ideal_mode.h"
#include "harness/scenario/absence.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"
#include "reference/env/folders.h"

namespace atrest::judge {
namespace {

using scenario::As;
using scenario::Is;

bool HasOnlyModelledSettings(const scenario::Settings& settings) {
  scenario::Settings modelled;
  modelled.encrypt = settings.encrypt;
  modelled.cipher = settings.cipher;
  modelled.key_variable = settings.key_variable;
  modelled.key_option = settings.key_option;
  modelled.max_messages = settings.max_messages;
  modelled.max_inactivity_ms = settings.max_inactivity_ms;
  modelled.slice_max_messages = settings.slice_max_messages;
  modelled.slice_max_bytes = settings.slice_max_bytes;
  modelled.buffer_size = settings.buffer_size;
  modelled.read_buffer_size = settings.read_buffer_size;
  if (settings.partition == ">") modelled.partition = settings.partition;
  modelled.encryption_in = settings.encryption_in;
  modelled.external_nats = settings.external_nats;
  modelled.standby = settings.standby;
  modelled.parallel_recovery = settings.parallel_recovery;
  modelled.max_open_files = settings.max_open_files;
  modelled.trailing_logs = settings.trailing_logs;
  modelled.cluster_sync = settings.cluster_sync;
  modelled.cluster_peers = settings.cluster_peers;
  return settings == modelled && settings.max_messages.value_or(0) <= INT32_MAX;
}

// The documentation does not say what these mean, so a server may refuse them.
bool HasDoubtfulEncryption(const scenario::Settings& settings, const oracle::IdealMode& mode) {
  const std::string cipher = settings.cipher.value_or("");
  return mode.lacks_key || (!cipher.empty() && cipher != "AES" && cipher != "CHACHA") ||
         (!settings.encrypt.value_or(false) && !settings.config && settings.arguments.empty() &&
          (settings.key_option || settings.key_variable));
}

// Older scenarios empty a node by restoring an empty directory over its two folders.
bool WipesNode(const scenario::Action& action) {
  const auto& operations = std::get<scenario::Tamper>(action).operations;
  const auto restores = [&](const char* folder) {
    return std::ranges::any_of(operations, [&](const scenario::TamperOperation& operation) {
      const auto* restore = std::get_if<scenario::RestoreCopy>(&operation);
      return restore != nullptr && restore->file == folder;
    });
  };
  return scenario::EmptiesDisk(action) ||
         (restores("store") && restores("raft") &&
          std::holds_alternative<scenario::MakeDirectory>(operations.front()));
}

// A read would show the deletion too, but it creates the channel anew on every node.
bool LogsDeletion(const verdict::Observation& seen, const std::string& channel) {
  return std::ranges::contains(seen.log, "Channel \"" + channel + "\" has been deleted",
                               &verdict::LogLine::text);
}

}  // namespace

KeptState::KeptState(const scenario::Scenario& scenario, driver::Driver& target)
    : scenario_(scenario),
      target_(target),
      observables_(target.Info().observables()),
      has_raft_log_(scenario.cluster && !scenario.cluster->partitions && observables_.knows_layout),
      nodes_(scenario.cluster ? scenario.cluster->nodes : 0),
      durables_(has_raft_log_),
      is_silent_(scenario::IsOfSql(scenario) ||
                 scenario::HasNeeded(scenario, scenario::kNeedsNodeFaults) ||
                 (scenario.cluster && scenario.cluster->partitions)),
      cause_(scenario.cluster ? "A-kept-in-cluster" : "A-kept") {}

void KeptState::Adopt(const scenario::KnownStore& store) {
  // A captured store comes without a description of what it holds.
  is_silent_ = is_silent_ || store.messages.empty();
  for (const scenario::KnownMessage& known : store.messages) {
    const KeyId key = nodes_.IdOf(known.key.value_or(""));
    Message& message = channels_[known.channel].messages[known.sequence];
    message = {known.payload, {}, known.certain};
    message.keys.assign(nodes_.all().size(), key);
    has_lookalike_ = has_lookalike_ || (!known.key && LooksEncrypted(known.payload));
    for (NodeKey& node : nodes_.all()) {
      node.key = key;
      node.cipher = known.cipher;
      NoteWrite(node);
      node.first_key = node.right_key;
      node.lags = scenario_.cluster.has_value();
      latitude_.has_unreadable = latitude_.has_unreadable || node.is_mixed || has_lookalike_;
    }
  }
  for (const std::string& name : store.deleted_channels) channels_[name].was_deleted = true;
  if (!store.durables) return durables_.Forget();
  for (const scenario::KnownDurable& durable : *store.durables) {
    durables_.Adopt(durable);
    is_secret_name_[durable.name] = false;
  }
}

void KeptState::Observe(size_t index, const scenario::Step& step,
                        const std::vector<verdict::Observation>& seen,
                        oracle::ListedAnswer listed) {
  step_ = index;
  // The snapshot may precede this step's acknowledgements, or follow its deliveries.
  const bool has_new_snapshot = FindNewSnapshot();
  if (has_new_snapshot) durables_.NoteSnapshot();
  Follow(step, seen);
  if (has_new_snapshot) durables_.NoteSnapshot();
  if (listed == oracle::ListedAnswer::kNone || !harm_ || harm_->step != index) return;
  harm_.reset();
  if (listed != oracle::ListedAnswer::kDeliveries) return;
  const std::string name = ChannelOf(step.action);
  for (auto& [sequence, message] : channels_[name].messages) message.is_owed = false;
  durables_.Forget(name);
}

void KeptState::Follow(const scenario::Step& step, const std::vector<verdict::Observation>& seen) {
  const scenario::Action& action = step.action;
  const auto* kill = As<scenario::Kill>(action);
  const bool is_crash = Is<scenario::Interrupt>(action) || (kill != nullptr && kill->power);
  latitude_.has_unreadable = latitude_.has_unreadable || is_crash;
  is_silent_ = is_silent_ || is_crash || scenario::IsRaw(action) || Is<scenario::Overlap>(action);
  if (Is<scenario::Start, scenario::Stop, scenario::Kill, scenario::Elect>(action)) {
    durables_.NoteRecovery();
    leader_ = Is<scenario::Elect>(action) ? seen.front().node : "";
    latitude_.may_refuse_start = latitude_.must_start = false;
  }
  for (const verdict::Observation& one : seen) {
    if (const auto* start = As<scenario::Start>(action)) {
      Start(start->settings, one);
    } else if (Is<scenario::Stop, scenario::Kill>(action)) {
      End(one.node, kill == nullptr);
    } else if (Is<scenario::Tamper>(action)) {
      Tamper(action, one.node);
    } else if (const auto* publish = As<scenario::Publish>(action)) {
      Publish(*publish, std::get<verdict::Published>(one.outcome));
    } else if (const auto* read = As<scenario::Read>(action)) {
      if (scenario_.cluster) NoteWrite();
      CheckRead(*read, std::get<verdict::Read>(one.outcome));
    } else if (const auto* client = std::get_if<scenario::ClientStep>(&action)) {
      Act(*client, one.outcome);
    } else if (Is<scenario::Inspect>(action) && has_raft_log_) {
      if (const NodeKey* node = nodes_.Named(one.node))
        CheckFiles(*node, std::get<verdict::Disk>(one.outcome));
    }
  }
  if (Is<scenario::Start>(action)) CatchUp();
  if (!Is<scenario::Wait>(action)) return;
  for (auto& [name, channel] : channels_) {
    if (!channel.may_be_deleted || channel.was_deleted || !LogsDeletion(seen.front(), name))
      continue;
    channel = {.messages = {}, .was_deleted = true};
    durables_.DeleteChannel(name);
  }
}

bool KeptState::MissedDeletion() const {
  return std::ranges::any_of(channels_, [](const auto& it) { return it.second.may_be_deleted; }) &&
         std::ranges::none_of(channels_, [](const auto& it) { return it.second.was_deleted; });
}

// D-11 and D-14 allow the refusal of plaintext and of another key.
bool KeptState::MayRefuse(const NodeKey& node) const {
  const bool is_converted = node.right_key == kWithoutKey && node.first_key != kWithoutKey;
  return node.has_data && (node.key != node.right_key || is_converted || node.is_mixed ||
                           (has_lookalike_ && node.key != kWithoutKey));
}

void KeptState::NoteCause(const NodeKey& before, const NodeKey& after) {
  if (!before.has_data) return;
  if (after.key != kWithoutKey && (before.key != after.key || before.cipher != after.cipher))
    ++changes_;
  if (after.has_wrong_key() || before.has_wrong_key()) {
    cause_ = "A-kept-after-wrong-key";
    latitude_.has_unreadable = true;
  } else if (before.key != after.key) {
    cause_ = "A-kept-after-enabling";
  } else if (before.cipher != after.cipher && after.key != kWithoutKey) {
    cause_ = "D-13";
  }
}

void KeptState::Start(const scenario::Settings& settings, const verdict::Observation& seen) {
  const auto& started = std::get<verdict::Started>(seen.outcome);
  const oracle::IdealMode mode = oracle::ModeOf(settings, scenario_.keys);
  const bool is_unknown = mode.encryption == oracle::IdealMode::Encryption::kUnknown;
  is_silent_ = is_silent_ || is_unknown || !HasOnlyModelledSettings(settings);
  const auto& named = settings.key_variable ? settings.key_variable : settings.key_option;
  const KeyId key = nodes_.IdOf(is_unknown && named ? scenario_.keys.at(*named) : mode.key);
  bool may_refuse = latitude_.is_damaged || HasDoubtfulEncryption(settings, mode);
  bool has_data = true;
  for (NodeKey& node : nodes_.all()) {
    if (!seen.node.empty() && node.name != seen.node) continue;
    const NodeKey before = node;
    node.runs = started.ok;
    if (before.runs) continue;
    node.key = is_unknown && !named ? node.right_key : key;
    node.cipher = settings.cipher.value_or("");
    may_refuse = may_refuse || MayRefuse(node) || (node.lags && nodes_.RunsWithWrongKey());
    has_data = has_data && node.has_data;
    if (started.ok && node.first_key == kWithoutKey) node.first_key = node.key;
    if (node.has_wrong_key()) node.snapshots = SnapshotsOf(node);
    NoteCause(before, node);
  }
  latitude_.may_refuse_start = latitude_.may_refuse_start || may_refuse;
  const bool has_opened = std::ranges::contains(accepted_, settings);
  latitude_.must_start = !latitude_.may_refuse_start && has_data && has_opened;
  if (started.ok && !has_opened) accepted_.push_back(settings);
  // The model of the documentation knows what else a store with an opaque format may refuse.
  if (!started.ok && !may_refuse && has_data && observables_.knows_key_rules) {
    ReportLoss("no longer opens",
               (seen.node.empty() ? "the store" : "node " + seen.node) +
                   " no longer opens with the right settings: " + started.refusal,
               {verdict::Effect::kStreamUnavailable}, started.refusal);
  }
  const std::pair limits(mode.max_messages, settings.max_inactivity_ms.value_or(0) > 0);
  if (!seen.node.empty() && nodes_.Running() > 1)
    is_silent_ = is_silent_ || limits != std::pair(max_messages_, deletes_channels_);
  std::tie(max_messages_, deletes_channels_) = limits;
  for (auto& [name, channel] : channels_) ApplyLimits(channel);
}

void KeptState::End(const std::string& name, bool is_orderly) {
  for (NodeKey& node : nodes_.all()) {
    if (!name.empty() && node.name != name) continue;
    // A node without its key skips the encrypted entries (stan-13), so its snapshot lacks them.
    if (std::exchange(node.runs, false) && node.has_wrong_key() &&
        SnapshotsOf(node) != node.snapshots)
      is_silent_ = node.is_mixed = true;
  }
  was_killed_ = was_killed_ || !is_orderly;
  if (nodes_.Running() == 0) durables_.NoteEnd(!std::exchange(was_killed_, false));
}

void KeptState::Tamper(const scenario::Action& action, const std::string& name) {
  const auto has_all = [&](const NodeKey& node) { return node.name != name && !node.lags; };
  const auto others = static_cast<size_t>(std::ranges::count_if(nodes_.all(), has_all));
  const NodeKey* const node = nodes_.Named(name);
  if (node == nullptr || !WipesNode(action) || 2 * others <= nodes_.all().size()) {
    is_silent_ = latitude_.is_damaged = true;
    return;
  }
  const size_t index = nodes_.IndexOf(*node);
  nodes_.all()[index] = {.name = name, .lags = true};
  for (auto& [unused, channel] : channels_) {
    for (auto& [sequence, message] : channel.messages) message.keys[index].reset();
  }
}

void KeptState::CatchUp() {
  if (!nodes_.HasMajority()) return;
  for (NodeKey& node : nodes_.all()) {
    if (!node.runs || !std::exchange(node.lags, false)) continue;
    // A leader passes on what it cannot decrypt (stan-20).
    is_silent_ = is_silent_ || nodes_.RunsWithWrongKey();
    NoteWrite(node);
    for (auto& [name, is_secret] : is_secret_name_)
      is_secret = is_secret && node.key != kWithoutKey;
    for (auto& [name, channel] : channels_) {
      for (auto& [sequence, message] : channel.messages) {
        std::optional<KeyId>& key = message.keys[nodes_.IndexOf(node)];
        key = key.value_or(node.key);
      }
    }
  }
}

// A single server cannot tell a wrong key (stan-2), and neither can a node whose commands a
// snapshot covers (stan-18). Any other node has its Raft log to tell by.
void KeptState::NoteWrite(NodeKey& node) const {
  node.has_data = true;
  if (node.right_key == kWithoutKey) node.right_key = node.key;
  if (node.has_wrong_key() && (!has_raft_log_ || !node.snapshots.empty())) node.is_mixed = true;
}

void KeptState::NoteWrite() {
  if (!nodes_.HasMajority()) return;
  for (NodeKey& node : nodes_.all()) {
    node.lags = !node.runs;
    if (node.runs) NoteWrite(node);
  }
}

std::string KeptState::SnapshotsOf(const NodeKey& node) const {
  if (!has_raft_log_) return "";
  const std::string raft = target_.DirectoryOf(node.name) + "/raft";
  const auto clusters = target_.files().List(raft);
  if (!clusters.ok() || clusters.value().empty()) return "";
  const auto entries = target_.files().List(raft + "/" + clusters.value()[0].name + "/snapshots");
  std::string names;
  if (!entries.ok()) return names;
  for (const env::DirectoryEntry& entry : entries.value()) names += entry.name + '/';
  return names;
}

// Only the names are used, so that this works for any format.
bool KeptState::FindNewSnapshot() {
  constexpr int kListingsMax = 10;  // A listing fails if a node removes a folder meanwhile.
  if (!scenario_.cluster || is_silent_) return false;
  auto contents = env::ContentsOf(target_.files(), target_.directory());
  for (int i = 1; i < kListingsMax && !contents.ok(); ++i)
    contents = env::ContentsOf(target_.files(), target_.directory());
  if (!contents.ok()) return false;
  std::set<std::string> paths;
  for (const auto* found : {&contents.value().directories, &contents.value().files})
    std::ranges::copy_if(*found, std::inserter(paths, paths.end()), driver::NamesSnapshot);
  const bool has_new = !std::ranges::includes(snapshot_paths_, paths);
  snapshot_paths_ = std::move(paths);
  return has_new;
}

void KeptState::ApplyLimits(Channel& channel) const {
  channel.may_be_deleted = channel.may_be_deleted || (deletes_channels_ && channel.last() > 0);
  if (max_messages_ == 0) return;
  for (auto& [sequence, message] : channel.messages) {
    if (channel.has_unknown_end || channel.last() - sequence >= max_messages_)
      message.is_owed = false;
  }
}

void KeptState::Publish(const scenario::Publish& publish, const verdict::Published& published) {
  constexpr size_t kAlwaysAcceptedBytes = 60'000;
  if (published.acked > 0 || scenario_.cluster) NoteWrite();
  Channel& channel = channels_[publish.channel];
  // Nobody knows whether the sequences have begun again.
  if (channel.may_be_deleted) channel = {.messages = {}, .has_unknown_end = true};
  std::vector<std::optional<KeyId>> keys;
  for (const NodeKey& node : nodes_.all())
    keys.push_back(node.runs ? std::optional(node.key) : std::nullopt);
  const bool is_plaintext = std::ranges::contains(keys, std::optional(kWithoutKey));
  for (size_t i = 0; i < std::min<size_t>(published.acked, publish.payloads.size()); ++i) {
    const std::string& payload = publish.payloads[i];
    if (!channel.has_unknown_end)
      channel.messages[channel.last() + 1] = {payload, keys, true, changes_};
    has_lookalike_ = has_lookalike_ || (is_plaintext && LooksEncrypted(payload));
  }
  is_silent_ = is_silent_ || publish.explicit_empty;
  latitude_.has_unreadable = latitude_.has_unreadable || has_lookalike_ || publish.explicit_empty;
  if (published.acked < publish.payloads.size()) {
    channel.has_unknown_end = true;
    latitude_.has_refused_client = latitude_.has_refused_client || nodes_.RunsWithWrongKey();
    if (channel.last() > 0 && publish.client.empty() &&
        publish.payloads[published.acked].size() <= kAlwaysAcceptedBytes)
      CheckServed("a publish to " + publish.channel, published.error);
  }
  if (channel.messages.empty() && channel.has_unknown_end) durables_.Forget(publish.channel);
  durables_.NotePublished(publish.channel, channel.last());
  ApplyLimits(channel);
}

void KeptState::Act(const scenario::ClientStep& step, const verdict::Outcome& outcome) {
  if (scenario_.cluster) NoteWrite();
  if (const auto* receive = std::get_if<scenario::Receive>(&step))
    return CheckReceived(receive->subscription, std::get<verdict::Read>(outcome));
  const auto* answered = std::get_if<verdict::Answered>(&outcome);
  if (answered == nullptr) return;
  if (!answered->error.empty() && nodes_.RunsWithWrongKey()) latitude_.has_refused_client = true;
  if (const auto* request = std::get_if<scenario::Subscribe>(&step))
    return Subscribe(*request, answered->error);
  durables_.Follow(step, answered->error.empty());
}

void KeptState::Subscribe(const scenario::Subscribe& request, const std::string& error) {
  const auto has_key = [](const NodeKey& node) { return node.key != kWithoutKey; };
  bool& is_secret = is_secret_name_.try_emplace(request.durable, true).first->second;
  is_secret = is_secret && nodes_.AllRunning(has_key);
  if (!error.empty()) {
    if (durables_.CanResume(request) && request.max_in_flight > 0 && request.ack_wait_s > 0)
      CheckServed("the durable subscription " + request.durable, error);
    return;
  }
  subscribed_to_[request.name] = request.channel;
  if (!request.durable.empty()) durable_.insert(request.name);
  const Channel& channel = channels_[request.channel];
  // A node without its key does not know the subscription, and creates it again.
  const bool is_known =
      !channel.may_be_deleted && !deletes_channels_ &&
      (!channel.has_unknown_end || durables_.CanResume(request)) &&
      !((scenario_.cluster || !observables_.knows_key_rules) && nodes_.RunsWithWrongKey());
  durables_.Subscribe(request, is_known ? std::optional(channel.last()) : std::nullopt);
}

std::string KeptState::ChannelOf(const scenario::Action& action) const {
  if (const auto* read = As<scenario::Read>(action)) return read->channel;
  const auto* receive = As<scenario::Receive>(action);
  const auto found = subscribed_to_.find(receive == nullptr ? "" : receive->subscription);
  return found == subscribed_to_.end() ? "" : found->second;
}

}  // namespace atrest::judge
