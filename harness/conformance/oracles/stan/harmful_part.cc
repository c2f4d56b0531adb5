#include "harness/conformance/oracles/stan/harmful_part.h"

#include <algorithm>

#include "harness/scenario/kinds.h"
#include "harness/scenario/overlap.h"
#include "reference/base/utf8.h"

namespace atrest::judge {
namespace {

using scenario::Expectation;

std::optional<bool> ExpectsStart(const Expectation& exact) {
  return exact.refusal || exact.exit_code ? std::optional(false) : exact.started;
}

bool AsksForImitation(const Course& course) {
  return course.scenario.suite == verdict::Suite::kCompatibility;
}

// Larger records fill such a limit sooner.
bool LimitsBytes(const scenario::Scenario& scenario) {
  return std::ranges::any_of(scenario.steps, [](const scenario::Step& step) {
    const auto* start = scenario::As<scenario::Start>(step.action);
    return start != nullptr &&
           (start->settings.max_bytes.value_or(0) > 0 || !start->settings.channels.empty());
  });
}

// Whether any step has sent these bytes, even in a request that the model does not read.
bool WasSent(const std::string& payload, const scenario::Scenario& scenario) {
  return std::ranges::any_of(scenario.steps, [&](const scenario::Step& step) {
    const auto* request = scenario::As<scenario::Request>(step.action);
    const auto* raw = scenario::As<scenario::Raw>(step.action);
    const auto has_it = [&](const auto& it) { return std::ranges::contains(it.payloads, payload); };
    return (request != nullptr && request->payload.contains(payload)) ||
           (raw != nullptr && raw->bytes.contains(payload)) ||
           std::ranges::any_of(scenario::PublishesOf(step.action), has_it);
  });
}

// Compares the deliveries of one step with those of 0.25.6.
class DeliveryHarm {
 public:
  DeliveryHarm(const std::vector<scenario::ExpectedDelivery>& expected,
               const scenario::Action& action, const verdict::Read& seen, const Course& course)
      : expected_(expected),
        seen_(seen),
        course_(course),
        state_(course.state),
        channel_(state_.ChannelOf(action)),
        receive_(scenario::As<scenario::Receive>(action)) {}

  bool IsDone() const {
    return std::ranges::any_of(seen_.deliveries, [&](const auto& it) { return IsWrong(it); }) ||
           std::ranges::any_of(expected_, [&](const auto& it) { return IsLost(it); });
  }

 private:
  // The model follows the positions of durable subscriptions for as long as it can.
  bool IsUnfollowedDurable() const {
    return receive_ != nullptr && state_.IsDurable(receive_->subscription) &&
           !state_.is_following();
  }

  bool WasPublished(uint64_t sequence, const std::string& payload) const {
    const auto is_raw = [](const scenario::Step& step) { return scenario::IsRaw(step.action); };
    return state_.WasPublished(channel_, sequence, payload) ||
           (std::ranges::any_of(course_.scenario.steps, is_raw) &&
            WasSent(payload, course_.scenario));
  }

  bool WasAcknowledged(uint64_t sequence) const {
    const auto steps = course_.scenario.steps.begin();
    return std::any_of(steps, steps + static_cast<std::ptrdiff_t>(course_.step),
                       [&](const auto& it) {
                         const auto* ack = scenario::As<scenario::Ack>(it.action);
                         return ack != nullptr && std::ranges::contains(ack->sequences, sequence);
                       });
  }

  // A message that is still pending may come again at any time.
  bool IsRewound(const verdict::Delivery& got) const {
    const auto is_later = [&](const auto& one) { return one.sequence > got.sequence; };
    return receive_ != nullptr && state_.IsDurable(receive_->subscription) &&
           (!got.redelivered || WasAcknowledged(got.sequence)) && !SharesMessages() &&
           !expected_.empty() && std::ranges::all_of(expected_, is_later);
  }

  bool IsWrong(const verdict::Delivery& got) const {
    const auto is_same = [&](const scenario::ExpectedDelivery& one) {
      const auto* bytes = std::get_if<std::string>(&one.payload);
      return one.sequence == got.sequence && (bytes == nullptr || *bytes == got.payload);
    };
    if (std::ranges::any_of(expected_, is_same)) return false;
    if (got.subject != channel_) return true;
    // After damage, the sequences may have begun again.
    if (state_.latitude().is_damaged) return !WasSent(got.payload, course_.scenario);
    if (!WasPublished(got.sequence, got.payload)) return true;
    // Such a server does not need the right key.
    if (state_.nodes().RunsWithWrongKey())
      return !state_.is_following() && !got.payload.empty() && !course_.scenario.cluster;
    return IsRewound(got) || (IsUnfollowedDurable() && !state_.latitude().has_unreadable);
  }

  bool IsLost(const scenario::ExpectedDelivery& one) const {
    const auto* bytes = std::get_if<std::string>(&one.payload);
    if (bytes == nullptr || !WasPublished(one.sequence, *bytes) ||
        std::ranges::contains(seen_.deliveries, one.sequence, &verdict::Delivery::sequence))
      return false;
    const bool is_reported = course_.has_warned || !seen_.error.empty();
    if (state_.nodes().RunsWithWrongKey() || (state_.latitude().is_damaged && is_reported) ||
        LimitsBytes(course_.scenario))
      return false;
    // An open subscription may get the message later, or another member of its group may get it.
    const auto is_later = [&](const verdict::Delivery& got) { return got.sequence > one.sequence; };
    return receive_ == nullptr || IsUnfollowedDurable() ||
           (!SharesMessages() && std::ranges::any_of(seen_.deliveries, is_later));
  }

  bool SharesMessages() const {
    return std::ranges::any_of(course_.scenario.steps, [&](const scenario::Step& step) {
      const auto* subscribe = scenario::As<scenario::Subscribe>(step.action);
      return subscribe != nullptr && subscribe->name == receive_->subscription &&
             !subscribe->queue.empty();
    });
  }

  const std::vector<scenario::ExpectedDelivery>& expected_;
  const verdict::Read& seen_;
  const Course& course_;
  const KeptState& state_;
  const std::string channel_;
  const scenario::Receive* const receive_;  // It is null for a read.
};

bool IsSecret(const std::string& text, const scenario::Scenario& scenario) {
  const auto shares = [&](const std::string& secret) {
    return !secret.empty() && (secret.find(text) != secret.npos || text.find(secret) != text.npos);
  };
  const auto publishes = [&](const scenario::Step& step) {
    return std::ranges::any_of(scenario::PublishesOf(step.action), [&](const auto& publish) {
      return std::ranges::any_of(publish.payloads,
                                 [&](const auto& it) { return it.find(text) != it.npos; });
    });
  };
  return std::ranges::any_of(scenario.keys, [&](const auto& key) { return shares(key.second); }) ||
         std::ranges::any_of(scenario.steps, publishes);
}

template <typename Expected>
bool IsEncrypted(const Expected& item) {
  return !item.cipher.value_or("").empty() || (item.opened_by && !item.opened_by->empty());
}

// What 0.25.6 encrypts must be stored, and encrypted under the same key. Only the documentation's
// own claims ask for a particular cipher or for none, and only until a conversion.
void AddMessages(const Expectation& exact, const verdict::Disk& disk, const Course& course,
                 HarmfulPart& part) {
  if (course.has_unparsed_records) return;
  for (scenario::ExpectedDiskMessage message : exact.messages) {
    const bool is_cipher_free =
        AsksForImitation(course) || course.state.MayBeConverted(message.channel, message.sequence);
    if (is_cipher_free && !IsEncrypted(message)) continue;
    message.data_size = message.nonce_counter = message.nonce_random_as = std::nullopt;
    const auto stored = std::ranges::find_if(disk.messages, [&](const verdict::DiskMessage& one) {
      return one.channel == message.channel && one.sequence == message.sequence;
    });
    const bool is_stored = stored != disk.messages.end();
    if (is_stored && !stored->cipher.empty() && is_cipher_free) message.cipher.reset();
    if (is_stored && stored->cipher.empty() && IsEncrypted(message) &&
        !WasSent(stored->payload.value_or(""), course.scenario)) {
      part.has_unparsed_records = true;
    } else {
      part.expectation.messages.push_back(message);
    }
  }
}

// A node need not keep an entry whose message is in its store.
void AddEntries(const Expectation& exact, const verdict::Disk& disk, const Course& course,
                HarmfulPart& part) {
  for (scenario::ExpectedLogEntry expected : exact.entries) {
    if (!expected.is_there || expected.is_freed || !IsEncrypted(expected)) continue;
    const auto entry = std::ranges::find_if(disk.entries, [&](const verdict::DiskLogEntry& one) {
      return !one.is_freed && one.channel == expected.channel &&
             std::ranges::contains(one.sequences, expected.sequence);
    });
    const auto is_closed = [](const verdict::DiskLogEntry& one) {
      return !one.is_freed && !one.cipher.empty() && one.opened_by.empty();
    };
    if (entry != disk.entries.end()) {
      if (AsksForImitation(course) && !entry->cipher.empty()) expected.cipher.reset();
      part.expectation.entries.push_back(expected);
    } else if (std::ranges::any_of(disk.entries, is_closed)) {
      part.has_unparsed_records = true;
    }
  }
}

void AddFiles(const Expectation& exact, const verdict::Disk& disk, const Course& course,
              HarmfulPart& part) {
  for (const auto& [text, is_found] : exact.texts) {
    if (!is_found && (!AsksForImitation(course) || IsSecret(text, course.scenario)))
      part.expectation.texts.emplace(text, false);
  }
  if (exact.nonces_unique == true) part.expectation.nonces_unique = true;
  const Latitude& latitude = course.state.latitude();
  if (course.has_diverged ||
      (AsksForImitation(course) && (latitude.is_damaged || latitude.has_refused_client)))
    return;
  AddMessages(exact, disk, course, part);
  AddEntries(exact, disk, course, part);
}

}  // namespace

HarmfulPart HarmfulPartOf(const Expectation& exact, const scenario::Action& action,
                          const verdict::Observation& seen, const Course& course) {
  HarmfulPart part;
  Expectation& owed = part.expectation;
  owed.step = exact.step;
  owed.requirement = exact.requirement;
  const Latitude& latitude = course.state.latitude();
  if (ExpectsStart(exact) == true && latitude.must_start) owed.started = true;
  if (const auto* disk = std::get_if<verdict::Disk>(&seen.outcome))
    AddFiles(WithRewrittenLog(exact, seen, course.state), *disk, course, part);
  const auto* read = std::get_if<verdict::Read>(&seen.outcome);
  if (read == nullptr || course.has_diverged || latitude.has_refused_client) return part;
  owed.tampering_detected = exact.tampering_detected;
  if (exact.receives && DeliveryHarm(*exact.receives, action, *read, course).IsDone())
    owed.receives = exact.receives;
  return part;
}

bool IsAccepted(const verdict::Outcome& outcome) {
  if (const auto* read = std::get_if<verdict::Read>(&outcome)) return read->error.empty();
  if (const auto* published = std::get_if<verdict::Published>(&outcome))
    return published->error.empty();
  const auto* answered = std::get_if<verdict::Answered>(&outcome);
  return answered == nullptr || answered->error.empty();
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
             std::ranges::contains(entry.sequences, expected.sequence);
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
