#include "harness/conformance/oracles/stan/durable_ledger.h"

#include <algorithm>

#include "harness/scenario/kinds.h"

namespace atrest::judge {
namespace {

uint64_t FirstSequenceFor(const scenario::Subscribe& request, uint64_t last) {
  if (request.from == scenario::From::kNew) return last + 1;
  if (request.from == scenario::From::kLast) return std::max<uint64_t>(last, 1);
  if (request.from != scenario::From::kSequence) return 1;
  return std::clamp<uint64_t>(request.sequence, 1, last + 1);
}

}  // namespace

DurableLedger::Id DurableLedger::IdOf(const scenario::Subscribe& request) {
  const bool is_group = !request.queue.empty();
  return {request.channel, is_group ? request.queue : request.client, request.durable, is_group};
}

void DurableLedger::Adopt(const scenario::KnownDurable& known) {
  Durable& durable = durables_[{known.channel, known.owner, known.name, known.is_group}];
  durable.exists = durable.is_saved = true;
  for (uint64_t sequence = 1; sequence <= known.last_sent; ++sequence) {
    if (!std::ranges::contains(known.pending, sequence)) durable.saved.insert(sequence);
  }
  durable.sent = durable.saved;
}

void DurableLedger::Forget(const std::string& channel) {
  for (auto& [id, durable] : durables_) {
    if (id.channel == channel) durable.is_known = false;
  }
}

void DurableLedger::DeleteChannel(const std::string& channel) {
  std::erase_if(durables_, [&](const auto& it) { return it.first.channel == channel; });
  std::erase_if(members_, [&](const auto& it) { return it.second.request.channel == channel; });
}

bool DurableLedger::HasMember(const Id& id) const {
  return std::ranges::any_of(members_,
                             [&](const auto& it) { return IdOf(it.second.request) == id; });
}

bool DurableLedger::CanResume(const scenario::Subscribe& request) const {
  const auto found = durables_.find(IdOf(request));
  return !is_silent_ && found != durables_.end() && found->second.exists &&
         found->second.is_known && !HasMember(found->first);
}

void DurableLedger::Subscribe(const scenario::Subscribe& request, std::optional<uint64_t> last) {
  // The server still has a member of an earlier run whose name the scenario uses again.
  Leave(request.name, /*is_orderly=*/false, /*unsubscribes=*/false);
  if (request.durable.empty()) return;
  const Id id = IdOf(request);
  Durable& durable = durables_[id];
  if (!durable.exists) {
    durable = {.exists = true,
               .is_known = durable.is_known && request.from != scenario::From::kTimeDelta,
               .is_saved = is_replicated_,
               .first = FirstSequenceFor(request, last.value_or(0))};
  }
  durable.is_known = durable.is_known && last.has_value();
  const bool is_alone = !HasMember(id);
  members_[request.name] = {.request = request, .unseen = last.value_or(0)};
  for (auto& [name, member] : members_) {
    if (IdOf(member.request) == id) member.is_steady = is_alone;
  }
}

void DurableLedger::NotePublished(const std::string& channel, uint64_t last) {
  for (auto& [name, member] : members_) {
    if (member.request.channel == channel) member.unseen = last;
  }
}

void DurableLedger::Follow(const scenario::ClientStep& step, bool is_accepted) {
  using scenario::Is;
  if (const auto* ack = std::get_if<scenario::Ack>(&step)) return Acknowledge(*ack, is_accepted);
  if (Is<scenario::CloseSubscription, scenario::Unsubscribe>(step))
    return Leave(*scenario::SubscriptionOf(step), is_accepted, Is<scenario::Unsubscribe>(step));
  const std::string* const client = scenario::ClientOf(step);
  if (client == nullptr || Is<scenario::Subscribe>(step)) return;
  // A connection replaces a dead one of the same client. Until then, that keeps its subscriptions.
  std::vector<std::string> closed;
  for (auto& [name, member] : members_) {
    if (member.request.client != *client) continue;
    member.is_steady = member.is_steady && is_accepted && Is<scenario::Disconnect>(step);
    if (is_accepted && !Is<scenario::Vanish>(step)) closed.push_back(name);
  }
  for (const std::string& name : closed) Leave(name, /*is_orderly=*/true, /*unsubscribes=*/false);
}

void DurableLedger::Acknowledge(const scenario::Ack& ack, bool is_accepted) {
  const auto member = members_.find(ack.subscription);
  if (member == members_.end()) return;
  Durable& durable = durables_[IdOf(member->second.request)];
  durable.sent.insert(ack.sequences.begin(), ack.sequences.end());
  if (is_accepted && member->second.is_steady)
    durable.confirmed.insert(ack.sequences.begin(), ack.sequences.end());
}

void DurableLedger::Leave(const std::string& subscription, bool is_orderly, bool unsubscribes) {
  const auto entry = members_.extract(subscription);
  if (entry.empty()) return;
  const Member& member = entry.mapped();
  const Id id = IdOf(member.request);
  Durable& durable = durables_[id];
  if (!member.request.manual_acks) durable.unseen = std::max(durable.unseen, member.unseen);
  if (is_replicated_) durable.saved.merge(durable.confirmed);
  // Whether a group ends depends on its other members, which the server may have dropped.
  if (!is_orderly || (unsubscribes && HasMember(id))) durable.is_known = false;
  if (unsubscribes) durable = {.is_known = durable.is_known, .is_saved = is_replicated_};
}

void DurableLedger::NoteRecovery() {
  for (auto& [name, member] : members_) {
    member.is_steady = false;
    if (is_replicated_) durables_[IdOf(member.request)].confirmed.clear();
  }
}

void DurableLedger::NoteSnapshot() {
  for (const auto& [name, member] : members_) {
    Durable& durable = durables_[IdOf(member.request)];
    for (uint64_t sequence = durable.first; sequence <= member.unseen; ++sequence) {
      if (!durable.saved.contains(sequence) && !durable.confirmed.contains(sequence))
        durable.in_snapshot.insert(sequence);
    }
  }
}

void DurableLedger::NoteEnd(bool is_orderly) {
  for (auto& [id, durable] : durables_) {
    if (is_orderly) durable.saved.merge(durable.confirmed);
    durable.confirmed.clear();
    durable.is_saved = durable.is_saved || is_orderly;
    durable.is_known = durable.is_known && durable.is_saved;
  }
}

std::optional<uint64_t> DurableLedger::FirstMissing(const Durable& durable, const Member& member,
                                                    const std::function<Owed(uint64_t)>& owed) {
  // Any message whose acknowledgement the server may lack can take a place in the window.
  uint64_t in_flight = 0;
  for (uint64_t sequence = durable.first; sequence <= member.unseen; ++sequence) {
    if (durable.saved.contains(sequence) || durable.confirmed.contains(sequence)) {
      if (durable.in_snapshot.contains(sequence) && member.received.contains(sequence)) ++in_flight;
      continue;
    }
    const bool is_stalled =
        member.request.manual_acks && ++in_flight > member.request.max_in_flight;
    if (member.received.contains(sequence)) continue;
    const Owed duty = owed(sequence);
    if (is_stalled || duty == Owed::kNothingMore) break;
    if (duty == Owed::kYes && sequence > durable.unseen && !durable.sent.contains(sequence))
      return sequence;
  }
  return std::nullopt;
}

std::optional<verdict::Impact> DurableLedger::Receive(const std::string& subscription,
                                                      const verdict::Read& seen,
                                                      const std::function<Owed(uint64_t)>& owed) {
  const auto found = members_.find(subscription);
  if (found == members_.end() || !seen.error.empty()) return std::nullopt;
  Member& member = found->second;
  const Id id = IdOf(member.request);
  Durable& durable = durables_[id];
  std::set<uint64_t> again;
  for (const verdict::Delivery& delivery : seen.deliveries) {
    const uint64_t sequence = delivery.sequence;
    const bool may_return = delivery.redelivered && durable.in_snapshot.contains(sequence);
    if (sequence < durable.first || (durable.saved.contains(sequence) && !may_return))
      again.insert(sequence);
    member.received.insert(sequence);
    if (member.request.manual_acks) continue;
    durable.sent.insert(sequence);
    if (member.is_steady) durable.confirmed.insert(sequence);
  }
  if (is_silent_ || !durable.is_known || !member.is_steady) return std::nullopt;
  const std::optional<uint64_t> missing = FirstMissing(durable, member, owed);
  if (!member.request.manual_acks) member.unseen = 0;
  const std::string name = id.owner + "/" + id.name;
  if (!again.empty())
    return {{verdict::Effect::kConsumerRewound, id.channel, name, {again.begin(), again.end()}}};
  if (!missing) return std::nullopt;
  return {{verdict::Effect::kMessagesUndelivered, id.channel, name, {*missing}}};
}

}  // namespace atrest::judge
