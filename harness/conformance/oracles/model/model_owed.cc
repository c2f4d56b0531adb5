// Whether a read has lost data. The documentation lets a server with a key withhold plaintext, and
// all that follows a message which it cannot decrypt, but whoever reproduces a bug misses them.
#include <algorithm>
#include <set>
#include <string_view>

#include "harness/conformance/oracles/model/model.h"
#include "harness/scenario/partition.h"

namespace atrest::oracle {

void Model::NoteLimits(const scenario::Settings& settings) {
  const bool is_by_size =
      !settings.max_age_ms && !settings.max_inactivity_ms && settings.channels.empty();
  room_ = is_by_size ? settings.max_bytes.value_or(0) : 0;
  const auto is_limit = [](std::string_view argument) {
    return argument.starts_with("-m") || argument.starts_with("--m");
  };
  has_unknown_limits_ = has_unknown_limits_ || std::ranges::any_of(settings.arguments, is_limit) ||
                        settings.config.value_or("").contains("limits");
}

// A limit removes the oldest messages. Stores count a record differently, but none this generously.
void Model::NoteWhatFits(const std::string& channel, Messages& messages) const {
  constexpr uint64_t kOverheadMax = 256;
  if (!other_limits_ && max_messages_.value_or(0) == 0) return;
  const bool has_unknown_end = doubts_.contains(channel) || unclear_.contains(channel);
  uint64_t count = 0;
  uint64_t bytes = 0;
  for (auto message = messages.rbegin(); message != messages.rend(); ++message) {
    bytes += 2 * (message->second.payload.size() + channel.size()) + kOverheadMax;
    const bool is_too_many = max_messages_.value_or(0) > 0 && ++count > *max_messages_;
    if (has_unknown_end || is_too_many || (other_limits_ && bytes > room_))
      message->second.fits = false;
  }
}

// After a publish that has failed, later sequences are unknown, so a whole read is held against the
// payloads instead.
std::vector<Model::Missing> Model::MissingFrom(const scenario::Read& read,
                                               const verdict::Read& seen) const {
  using scenario::From;
  const auto channel = history_->find(read.channel);
  if (channel == history_->end() || read.from == From::kNew) return {};
  std::vector<Missing> missing;
  for (const auto& [sequence, entry] : channel->second) missing.push_back({sequence, &entry});
  const auto doubt = history_ == &on_disk_ ? doubts_.find(read.channel) : doubts_.end();
  if (doubt != doubts_.end()) {
    uint64_t sequence = doubt->second.from;
    for (const Entry& entry : doubt->second.sent) missing.push_back({sequence++, &entry});
  }
  const bool is_cut = seen.deliveries.size() >= read.max;
  const bool has_sequences = doubt == doubts_.end() && !unclear_.contains(read.channel);
  if (missing.empty() || (!has_sequences && (is_cut || read.from != From::kFirst))) return {};
  uint64_t first = read.from == From::kSequence ? read.sequence : 0;
  if (read.from == From::kLast) first = missing.back().sequence;
  std::set<uint64_t> sequences = {0};
  std::set<std::string_view> payloads;
  for (const verdict::Delivery& delivery : seen.deliveries) {
    sequences.insert(delivery.sequence);
    payloads.insert(delivery.payload);
  }
  std::erase_if(missing, [&](const Missing& one) {
    const bool is_known = doubt == doubts_.end() || one.sequence < doubt->second.from;
    if (!(is_known ? one.entry->fits : one.entry->certain) || one.entry->is_waived) return true;
    if (!has_sequences) return payloads.contains(one.entry->payload);
    return sequences.contains(one.sequence) || one.sequence < first ||
           (is_cut && one.sequence > *sequences.rbegin());
  });
  return missing;
}

// A store may convert its plaintext to the first key that it gets, so any other key may be wrong.
bool Model::ShouldOpen(const Entry& entry) const {
  const std::string& key = mode_.offered_key;
  if (entry.storage == Entry::Storage::kPlain) {
    if (key.empty()) return mode_.has_no_key && first_key_.empty();
    return key == first_key_ && entry.converted_key.value_or(key) == key;
  }
  const bool may_ignore_key = mode_.encryption != Mode::Encryption::kOn;
  return !key.empty() && entry.offered_key == key &&
         !(may_ignore_key && entry.storage == Entry::Storage::kSealed);
}

Shortfall Model::ShortfallOf(const scenario::Read& read, const verdict::Read& seen) const {
  Shortfall shortfall;
  if (tampered_ || is_of_others_ || !scenario::OwnsChannel(partition_, read.channel))
    return shortfall;
  const bool proves_loss = seen.error.empty() && !is_interrupted_ && !has_unknown_limits_;
  for (const auto& [sequence, entry] : MissingFrom(read, seen)) {
    if (!ShouldOpen(*entry)) {
      shortfall.is_open = shortfall.is_open || mode_.encryption == Mode::Encryption::kUnspecified ||
                          entry->storage == Entry::Storage::kUnspecified;
    } else if (!proves_loss) {
      shortfall.is_open = true;
    } else {
      if (shortfall.owed.empty()) shortfall.is_plaintext = entry->storage == Entry::Storage::kPlain;
      shortfall.owed.push_back(sequence);
    }
  }
  return shortfall;
}

// What the documentation lets a key hide is still owed to a server that needs no key for it.
void Model::Waive(const scenario::Read& read, const verdict::Read& seen) {
  for (const auto& [sequence, missing] : MissingFrom(read, seen)) {
    const auto entry = history_->at(read.channel).find(sequence);
    if (entry == history_->at(read.channel).end() || !ShouldOpen(*missing)) continue;
    entry->second.is_waived = true;
    if (DutyFor(*missing) == Duty::kMustDeliver) entry->second.certain = false;
  }
}

}  // namespace atrest::oracle
