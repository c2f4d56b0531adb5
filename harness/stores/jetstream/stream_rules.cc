#include "harness/stores/jetstream/stream_rules.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/nats/headers.h"
#include "harness/nats/settings.h"
#include "harness/nats/subjects.h"
#include "reference/base/utf8.h"

namespace atrest::stores::jetstream {
namespace {

constexpr int64_t kSecondNs = 1'000'000'000;

// Removes the digits at the start of TEXT, and returns their value, which is at most INT64_MAX.
std::optional<int64_t> TakeDigits(std::string_view& text) {
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  if (digits.empty()) return std::nullopt;
  int64_t value = 0;
  for (const char digit : digits)
    value = value > (INT64_MAX - 9) / 10 ? INT64_MAX : value * 10 + (digit - '0');
  return value;
}

// Reads a positive duration in Go's notation, such as "1h30m" or "1.5s", as nanoseconds.
std::optional<int64_t> DurationNs(std::string_view text) {
  constexpr std::pair<std::string_view, int64_t> kUnits[] = {
      {"ns", 1},         {"us", 1000},     {"\xC2\xB5s", 1000},   {"\xCE\xBCs", 1000},
      {"ms", 1'000'000}, {"s", kSecondNs}, {"m", 60 * kSecondNs}, {"h", 3600 * kSecondNs}};
  if (text.starts_with('+')) text.remove_prefix(1);
  int64_t total = 0;
  while (!text.empty()) {
    const auto whole = TakeDigits(text);
    std::string_view fraction;
    if (text.starts_with('.')) {
      fraction = text.substr(1, text.find_first_not_of("0123456789", 1) - 1);
      text.remove_prefix(1 + fraction.size());
    }
    const std::string_view name = text.substr(0, text.find_first_of(".0123456789"));
    text.remove_prefix(name.size());
    const auto* unit = std::ranges::find(kUnits, name, [](const auto& it) { return it.first; });
    if (unit == std::end(kUnits) || (!whole && fraction.empty())) return std::nullopt;
    if (whole.value_or(0) >= (INT64_MAX - total) / unit->second) return std::nullopt;
    total += whole.value_or(0) * unit->second;
    int64_t scale = unit->second;
    for (const char digit : fraction) {
      scale /= 10;
      total += (digit - '0') * scale;
    }
  }
  return total;
}

}  // namespace

StreamRules RulesOf(const std::string& configuration) {
  const nats::StreamSettings stream(configuration);
  StreamRules rules;
  rules.max_messages = stream.max_messages();
  rules.max_bytes = stream.max_bytes();
  rules.max_messages_per_subject = stream.max_messages_per_subject();
  rules.max_age_ns = static_cast<int64_t>(std::min<uint64_t>(stream.max_age_ns(), INT64_MAX));
  rules.first_sequence = stream.first_sequence();
  rules.retention = stream.retention();
  rules.discards_new = stream.discards_new();
  rules.discards_new_per_subject = stream.discards_new_per_subject();
  rules.allows_ttl = stream.allows_ttl();
  rules.allows_rollup = stream.allows_rollup();
  rules.has_delete_markers = stream.has_delete_markers();
  rules.is_mirror = stream.is_mirror();
  rules.is_bucket = stream.name().starts_with("KV_");
  return rules;
}

int64_t TimeToLive(ByteView headers) {
  std::string_view value = nats::HeaderValue(headers, "Nats-TTL");
  if (value.empty()) return 0;
  if (ToLower(value) == "never") return kLivesForever;
  if (const auto duration = DurationNs(value)) return *duration / kSecondNs;
  const auto seconds = TakeDigits(value);
  return value.empty() ? seconds.value_or(0) : 0;
}

int64_t SecondsAfter(int64_t timestamp_ns, int64_t seconds) {
  const bool fits = seconds < (kNeverExpires - std::max<int64_t>(timestamp_ns, 0)) / kSecondNs;
  return fits ? timestamp_ns + seconds * kSecondNs : kNeverExpires;
}

bool IsImpossiblePosition(uint64_t position, uint64_t last) {
  constexpr uint64_t kAheadMax = uint64_t{1} << 40;
  return position > last && position - last > kAheadMax;
}

Acknowledgements::Acknowledgements(const std::vector<ConsumerFiles>& consumers) {
  std::vector<const ConsumerFiles*> ordered;
  ordered.reserve(consumers.size());
  for (const ConsumerFiles& consumer : consumers) ordered.push_back(&consumer);
  // The slowest consumer is the most likely to need a message, which ends the search.
  std::ranges::stable_sort(ordered, {}, [](const ConsumerFiles* it) {
    return it->state ? it->state->acknowledged.stream : 0;
  });
  for (const ConsumerFiles* consumer : ordered) {
    const nats::ConsumerSettings settings(consumer->meta.json);
    const ConsumerState* const state = consumer->state ? &*consumer->state : nullptr;
    if (state != nullptr) {
      last_delivered_ =
          std::max({last_delivered_, state->delivered.stream, state->acknowledged.stream});
    }
    const std::vector<std::string> filters = settings.filters();
    if (filters.empty()) filters_.Add(">", readers_.size());
    for (const std::string& filter : filters) filters_.Add(filter, readers_.size());
    readers_.push_back({state, settings.ack_policy() == nats::AckPolicy::kExplicit});
  }
}

bool Acknowledgements::Reader::Needs(uint64_t sequence) const {
  if (state == nullptr || state->redelivered.contains(sequence)) return true;
  if (sequence <= state->acknowledged.stream) return false;
  return !acknowledges_each || sequence > state->delivered.stream ||
         state->pending.contains(sequence);
}

Acknowledged Acknowledgements::Of(uint64_t sequence, std::string_view subject) const {
  return Judge(sequence, subject, false);
}

bool Acknowledgements::IsDeadLetter(uint64_t sequence, std::string_view subject) const {
  return Judge(sequence, subject, true) == Acknowledged::kBelowFloor &&
         Of(sequence, subject) == Acknowledged::kNo;
}

Acknowledged Acknowledgements::Judge(uint64_t sequence, std::string_view subject,
                                     bool trusts_floors) const {
  Acknowledged outcome = Acknowledged::kNo;
  if (sequence > last_delivered_) return outcome;
  const auto is_needed_by = [&](size_t i) {
    const Reader& reader = readers_[i];
    const bool is_below = reader.state != nullptr && sequence <= reader.state->acknowledged.stream;
    if (!(is_below && trusts_floors) && reader.Needs(sequence)) return true;
    outcome = std::max(outcome, is_below ? Acknowledged::kBelowFloor : Acknowledged::kAboveFloor);
    return false;
  };
  // A consumer without a filter also reads a message whose subject is empty or unknown.
  const bool is_needed =
      filters_.AnyMatch(subject.empty() ? "." : subject, std::cref(is_needed_by));
  return is_needed ? Acknowledged::kNo : outcome;
}

bool Acknowledgements::MayBeAcknowledged(uint64_t sequence) const {
  return std::ranges::any_of(readers_, [&](const Reader& it) { return !it.Needs(sequence); });
}

}  // namespace atrest::stores::jetstream
