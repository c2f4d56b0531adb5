#include "harness/conformance/judge/stan/essentials.h"

#include <algorithm>

#include "harness/scenario/kinds.h"
#include "reference/base/utf8.h"

namespace atrest::judge {
namespace {

using scenario::Expectation;

std::optional<bool> ExpectsStart(const Expectation& exact) {
  return exact.refusal || exact.exit_code ? std::optional(false) : exact.started;
}

bool IsAccepted(const verdict::Outcome& outcome) {
  if (const auto* read = std::get_if<verdict::Read>(&outcome)) return read->error.empty();
  if (const auto* published = std::get_if<verdict::Published>(&outcome))
    return published->error.empty();
  const auto* answered = std::get_if<verdict::Answered>(&outcome);
  return answered == nullptr || answered->error.empty();
}

// The server delivers no other wrong data than 0.25.6, and with the right key, no fewer messages.
bool IsNoWorse(const std::vector<scenario::ExpectedDelivery>& expected, const std::string& channel,
               const verdict::Read& seen, const KeptState& state) {
  const auto is_allowed = [&](const verdict::Delivery& got) {
    if (got.subject == channel && state.WasPublished(channel, got.sequence, got.payload))
      return true;
    return std::ranges::any_of(expected, [&](const scenario::ExpectedDelivery& one) {
      const auto* bytes = std::get_if<std::string>(&one.payload);
      return one.sequence == got.sequence && (bytes == nullptr || *bytes == got.payload);
    });
  };
  const auto is_missed = [&](const scenario::ExpectedDelivery& one) {
    const auto* bytes = std::get_if<std::string>(&one.payload);
    return bytes != nullptr && state.WasPublished(channel, one.sequence, *bytes) &&
           std::ranges::count(seen.deliveries, one.sequence, &verdict::Delivery::sequence) == 0;
  };
  const bool may_withhold =
      state.nodes().RunsWithWrongKey() || (state.latitude().is_damaged && !seen.error.empty());
  return std::ranges::all_of(seen.deliveries, is_allowed) &&
         (may_withhold || std::ranges::none_of(expected, is_missed));
}

// What 0.25.6 encrypts must be encrypted under the same key. What it leaves readable need not be.
void AddEssentialsOnDisk(const Expectation& exact, Expectation& essential) {
  const auto is_encrypted = [](const auto& item) {
    return !item.cipher.value_or("").empty() || (item.opened_by && !item.opened_by->empty());
  };
  for (scenario::ExpectedDiskMessage message : exact.messages) {
    message.data_size = message.nonce_counter = message.nonce_random_as = std::nullopt;
    if (is_encrypted(message)) essential.messages.push_back(message);
  }
  for (const scenario::ExpectedLogEntry& entry : exact.entries) {
    if (entry.is_there && !entry.is_freed && is_encrypted(entry))
      essential.entries.push_back(entry);
  }
}

}  // namespace

Expectation EssentialsOf(const Expectation& exact, const scenario::Action& action,
                         const verdict::Observation& seen, const KeptState& state,
                         bool has_diverged) {
  Expectation essential;
  essential.step = exact.step;
  essential.requirement = exact.requirement;
  essential.texts = exact.texts;
  std::erase_if(essential.texts, [](const auto& text) { return text.second; });
  if (exact.nonces_unique == true) essential.nonces_unique = true;
  const Latitude& latitude = state.latitude();
  const bool is_troubled = latitude.is_damaged || latitude.has_unreadable;
  const std::optional<bool> starts = ExpectsStart(exact);
  if (starts == true ? !latitude.may_refuse_start : !is_troubled) essential.started = starts;
  if (has_diverged || latitude.has_refused_client) return essential;

  const bool may_decline = state.nodes().RunsWithWrongKey() || latitude.is_damaged;
  if (!may_decline) essential.published = exact.published;
  // Clients compare the texts of errors, so only those about unreadable data are free.
  if (!may_decline && (exact.answer == "" || !is_troubled || IsAccepted(seen.outcome)))
    essential.answer = exact.answer;
  essential.reply = exact.reply;
  essential.tampering_detected = exact.tampering_detected;
  essential.tampering_noticed = exact.tampering_noticed;
  // Only the model knows whether a subscription gets too much, or a wrong key anything.
  const bool is_judged = state.is_following() || (scenario::Is<scenario::Read>(action) &&
                                                  !state.nodes().RunsWithWrongKey());
  const auto* read = std::get_if<verdict::Read>(&seen.outcome);
  if (read != nullptr &&
      !(is_troubled && (is_judged || read->deliveries.empty()) && exact.receives &&
        IsNoWorse(*exact.receives, state.ChannelOf(action), *read, state))) {
    essential.receives = exact.receives;
    essential.redelivered = exact.redelivered;
  }
  if (!latitude.is_damaged) {
    essential.damage = exact.damage;
    AddEssentialsOnDisk(WithRewrittenLog(exact, seen, state), essential);
  }
  return essential;
}

bool Diverges(const Expectation& exact, const scenario::Action& action,
              const verdict::Outcome& outcome) {
  if (const auto* started = std::get_if<verdict::Started>(&outcome))
    return ExpectsStart(exact).value_or(true) != started->ok;
  if (scenario::Is<scenario::Read>(action)) return false;
  if (const auto* read = std::get_if<verdict::Read>(&outcome))
    return exact.receives && exact.receives->size() != read->deliveries.size();
  return exact.published.value_or(exact.answer.value_or("").empty()) != IsAccepted(outcome);
}

Expectation WithRewrittenLog(Expectation exact, const verdict::Observation& seen,
                             const KeptState& state) {
  const auto* disk = std::get_if<verdict::Disk>(&seen.outcome);
  const NodeKey* const node = state.nodes().Named(seen.node);
  if (disk == nullptr || node == nullptr) return exact;
  const auto find = [&](const scenario::ExpectedLogEntry& expected) {
    return std::ranges::find_if(disk->entries, [&](const verdict::DiskLogEntry& entry) {
      return entry.is_freed == expected.is_freed && entry.channel == expected.channel &&
             std::ranges::count(entry.sequences, expected.sequence) > 0;
    });
  };
  std::erase_if(exact.entries, [&](const scenario::ExpectedLogEntry& expected) {
    return disk->snapshots > 0 && find(expected) == disk->entries.end();
  });
  for (scenario::ExpectedLogEntry& expected : exact.entries) {
    const auto entry = find(expected);
    if (entry == disk->entries.end() || entry->cipher.empty() || entry->opened_by.empty() ||
        ToLower(entry->cipher) != ToLower(node->cipher))
      continue;
    // The store still shows with which cipher the node has received the message.
    const auto was_written_so = [&](const verdict::DiskMessage& stored) {
      return stored.channel == expected.channel && stored.sequence == expected.sequence &&
             stored.cipher == expected.cipher;
    };
    if (std::ranges::none_of(disk->messages, was_written_so)) continue;
    if (expected.cipher == "") expected.opened_by.reset();
    expected.cipher = entry->cipher;
  }
  return exact;
}

}  // namespace atrest::judge
