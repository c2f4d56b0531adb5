// Compares what clients get, and what the files of a node hold, with the state that must be kept.
#include <algorithm>

#include "harness/conformance/oracles/stan/kept_state.h"

namespace atrest::judge {
namespace {

using verdict::Effect;

std::string MessageName(const std::string& channel, uint64_t sequence) {
  return channel + ":" + std::to_string(sequence);
}

}  // namespace

bool KeptState::LooksEncrypted(const std::string& payload) {
  return payload.starts_with('\1') || payload.starts_with('\2');
}

bool KeptState::WasPublished(const std::string& channel, uint64_t sequence,
                             const std::string& payload) const {
  const auto found = channels_.find(channel);
  if (found == channels_.end()) return false;
  const auto message = found->second.messages.find(sequence);
  return message != found->second.messages.end() && message->second.payload == payload;
}

bool KeptState::MayBeConverted(const std::string& channel, uint64_t sequence) const {
  const auto found = channels_.find(channel);
  if (found == channels_.end()) return false;
  const auto message = found->second.messages.find(sequence);
  return message != found->second.messages.end() && message->second.changes < changes_;
}

bool KeptState::CanRead(const NodeKey& node, const Message& message) const {
  const KeyId stored = message.keys[nodes_.IndexOf(node)].value_or(node.key);
  if (stored != kWithoutKey) return stored == node.key || !node.is_mixed;
  if (node.key != node.first_key) return false;
  return node.key == kWithoutKey || owes_plaintext_ ||
         (observables_.knows_envelope && !LooksEncrypted(message.payload));
}

// The register of defects knows a missing message that looks encrypted by its bound.
verdict::Impact KeptState::WithCause(verdict::Impact missing) const {
  const Message& message = channels_.at(missing.stream).messages.at(missing.sequences.front());
  const auto can_tell = [&](const NodeKey& node) {
    return node.key == kWithoutKey || message.keys[nodes_.IndexOf(node)] != kWithoutKey;
  };
  if (!LooksEncrypted(message.payload) || nodes_.AllRunning(can_tell)) return missing;
  missing.effect = Effect::kMessagesUndelivered;
  missing.bounds.insert(verdict::Bound::kLooksEncrypted);
  return missing;
}

Owed KeptState::DutyFor(const Channel& channel, uint64_t sequence) const {
  const auto found = channel.messages.find(sequence);
  const auto can_read = [&](const NodeKey& node) { return CanRead(node, found->second); };
  if (found == channel.messages.end() || channel.may_be_deleted || !MustServe() ||
      !nodes_.AllRunning(can_read))
    return Owed::kNothingMore;
  return found->second.is_owed ? Owed::kYes : Owed::kNo;
}

// The model of the documentation judges the refusals of a single server.
void KeptState::CheckServed(const std::string& request, const std::string& error) {
  if (!has_raft_log_ || !MustServe() || has_lookalike_ || deletes_channels_ ||
      !nodes_.AllRunning([](const NodeKey& node) { return !node.is_mixed; }))
    return;
  ReportLoss("is refused", request + " is refused: " + error,
             {.effect = Effect::kStreamUnavailable, .may_be_late = true}, error);
}

void KeptState::CheckDeliveries(const std::string& name, const verdict::Read& seen) {
  const Channel& channel = channels_[name];
  for (const verdict::Delivery& delivery : seen.deliveries) {
    const uint64_t sequence = delivery.sequence;
    const auto found = channel.messages.find(sequence);
    if (found == channel.messages.end()) {
      if (channel.has_unknown_end) continue;
      const char* const why =
          channel.was_deleted ? "its channel was deleted" : "it was never published";
      return ReportLoss(why, MessageName(name, sequence) + " is delivered although " + why,
                        {Effect::kMessagesBack, name, "", {sequence}});
    }
    const Message& message = found->second;
    // Without a key, 0.25.6 delivers the stored bytes (stan-13).
    const auto decodes = [&](const NodeKey& node) {
      if (node.key == kWithoutKey) return node.first_key == kWithoutKey;
      return message.keys[nodes_.IndexOf(node)] != kWithoutKey || !LooksEncrypted(message.payload);
    };
    const auto lacks_key = [&](const NodeKey& node) {
      const KeyId stored = message.keys[nodes_.IndexOf(node)].value_or(kWithoutKey);
      return node.has_wrong_key() && stored == node.right_key;
    };
    if (delivery.payload != message.payload) {
      if (!nodes_.AllRunning(decodes)) continue;
      ReportLoss("not as it was published",
                 MessageName(name, sequence) + " is delivered, but not as it was published",
                 {Effect::kMessagesAltered, name, "", {sequence}});
    } else if (!message.payload.empty() && !scenario_.cluster && nodes_.AllRunning(lacks_key)) {
      ReportExposure(verdict::Oracle::kModel, "D-14",
                     MessageName(name, sequence) + " is delivered without its key");
    }
  }
}

void KeptState::CheckRead(const scenario::Read& read, const verdict::Read& seen) {
  Channel& channel = channels_[read.channel];
  const bool is_whole = read.from == scenario::From::kFirst && read.max > 0;
  if (!seen.error.empty()) {
    if (is_whole && channel.last() > 0) CheckServed("a read of " + read.channel, seen.error);
    return;
  }
  if (channel.may_be_deleted && is_whole && seen.deliveries.empty() && !latitude_.has_unreadable) {
    channel = {.messages = {}, .was_deleted = true};
    return durables_.DeleteChannel(read.channel);
  }
  CheckDeliveries(read.channel, seen);
  const bool is_of_last = read.from == scenario::From::kLast;
  if (read.from == scenario::From::kNew || (is_of_last && channel.has_unknown_end)) return;
  std::set<uint64_t> delivered = {0};
  for (const verdict::Delivery& delivery : seen.deliveries) delivered.insert(delivery.sequence);
  const uint64_t last = seen.deliveries.size() >= read.max ? *delivered.rbegin() : channel.last();
  const uint64_t first = is_of_last ? channel.last() : is_whole ? 1 : read.sequence;
  for (uint64_t sequence = first; sequence <= std::min(last, channel.last()); ++sequence) {
    const Owed duty = delivered.contains(sequence) ? Owed::kNo : DutyFor(channel, sequence);
    if (duty == Owed::kNothingMore) return;
    if (duty == Owed::kNo) continue;
    return ReportLoss(
        "is not delivered",
        MessageName(read.channel, sequence) + " was acknowledged, but is not delivered",
        WithCause({Effect::kMessagesLost, read.channel, "", {sequence}}));
  }
}

void KeptState::CheckReceived(const std::string& subscription, const verdict::Read& seen) {
  const auto name = subscribed_to_.find(subscription);
  if (name == subscribed_to_.end()) return;
  CheckDeliveries(name->second, seen);
  const Channel& channel = channels_[name->second];
  const auto impact = durables_.Receive(
      subscription, seen, [&](uint64_t sequence) { return DutyFor(channel, sequence); });
  if (!impact) return;
  const std::string who = "the durable subscription " + impact->consumer;
  const std::string message = MessageName(impact->stream, impact->sequences.front());
  if (impact->effect == Effect::kConsumerRewound) {
    ReportLoss("has lost its position", who + " has lost its position, and gets " + message,
               *impact);
  } else {
    ReportLoss("skips", who + " skips " + message + ", which it has not acknowledged",
               WithCause(*impact));
  }
}

// What a node has received while it had a key must be encrypted there, even if its peers have it
// in plaintext.
void KeptState::CheckFiles(const NodeKey& node, const verdict::Disk& disk) {
  constexpr size_t kSearchedBytesMin = 12;
  std::set<std::string> secret;  // The names of messages.
  std::map<std::string_view, bool> is_secret_payload;
  for (const auto& [name, channel] : channels_) {
    for (const auto& [sequence, message] : channel.messages) {
      const bool is_secret =
          message.keys[nodes_.IndexOf(node)].value_or(kWithoutKey) != kWithoutKey;
      if (is_secret && !message.payload.empty() && !channel.was_deleted)
        secret.insert(MessageName(name, sequence));
      is_secret_payload.try_emplace(message.payload, true).first->second &= is_secret;
    }
  }
  const auto report = [&](const char* requirement, const std::string& what, const char* where) {
    ReportExposure(verdict::Oracle::kDisk, requirement,
                   "node " + node.name + " holds " + what + " in plaintext in " + where +
                       ", although it had a key when it received that");
  };
  for (const verdict::DiskMessage& stored : disk.messages) {
    const std::string name = MessageName(stored.channel, stored.sequence);
    if (stored.cipher.empty() && stored.data_size > 0 && secret.contains(name))
      report("D-01", name, "its store");
  }
  for (const verdict::DiskLogEntry& entry : disk.entries) {
    for (const uint64_t sequence : entry.sequences) {
      const std::string name = MessageName(entry.channel, sequence);
      if (entry.cipher.empty() && secret.contains(name)) report("D-10", name, "its Raft log");
    }
  }
  const auto is_in_log = [](const std::string& place) {
    return place.find("raft.log") != place.npos;
  };
  for (const verdict::ScanHit& hit : disk.hits) {
    if (hit.contents.empty() || hit.text.size() < kSearchedBytesMin) continue;
    const auto name = is_secret_name_.find(hit.text);
    if (is_secret_payload[hit.text]) report("D-10", "a payload", hit.contents.front().c_str());
    if (name != is_secret_name_.end() && name->second &&
        std::ranges::any_of(hit.contents, is_in_log))
      report("D-10", "a subscription", "its Raft log");
  }
}

void KeptState::ReportLoss(const char* symptom, const std::string& text,
                           const verdict::Impact& impact, const std::string& evidence) {
  if (is_silent_ || harm_) return;
  harm_ = {.oracle = verdict::Oracle::kModel,
           .check = verdict::Check::kKeptState,
           .requirement = cause_,
           .message = (leader_.empty() ? "" : "through node " + leader_ + ", ") + text,
           .symptom = symptom,
           .evidence = evidence,
           .harm = impact.may_be_late ? verdict::Harm::kNone : verdict::Harm::kLoss,
           .impacts = {impact},
           .step = step_,
           .suite = verdict::Suite::kConformance};
}

void KeptState::ReportExposure(verdict::Oracle oracle, const char* requirement,
                               const std::string& text) {
  if (is_silent_ || harm_) return;
  harm_ = {.oracle = oracle,
           .check = verdict::Check::kKeptState,
           .requirement = requirement,
           .message = text,
           .symptom = "is readable",
           .harm = verdict::Harm::kExposure,
           .step = step_,
           .suite = verdict::Suite::kConformance};
}

}  // namespace atrest::judge
