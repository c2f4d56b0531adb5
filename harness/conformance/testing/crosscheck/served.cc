#include "harness/conformance/testing/crosscheck/served.h"

#include <algorithm>
#include <ctime>

#include "harness/base/text.h"
#include "reference/base/bytes.h"
#include "reference/base/crc32.h"

namespace atrest::crosscheck {
namespace {

void CompareConsumers(const std::string& name, const Stream& from, const Stream& to,
                      bool are_comparable, Changes& changes) {
  for (const auto& [consumer, position] : from.consumers) {
    const auto found = to.consumers.find(consumer);
    if (found == to.consumers.end()) {
      changes.push_back({Change::Kind::kLost, name, 0, "the consumer " + consumer + " is gone"});
    } else if (are_comparable && !position.empty() && !found->second.empty() &&
               found->second != position) {
      changes.push_back({Change::Kind::kMoved, name, 0,
                         "the consumer " + consumer + " has [" + found->second + "] instead of [" +
                             position + "]"});
    }
  }
}

// Returns whether expiry made the two readings differ.
bool CompareMessages(const std::string& name, const Served& from, const Served& to,
                     Changes& changes) {
  const Stream& stream = from.streams.at(name);
  const auto note = [&](Change::Kind kind, uint64_t sequence, const char* what) {
    changes.push_back({kind, name, sequence, "message " + std::to_string(sequence) + what});
  };
  bool has_expired = false;
  for (const auto& [sequence, message] : stream.messages) {
    const Message* const other = to.Find(name, sequence);
    if (other == nullptr && to.MayHaveExpired(message)) {
      has_expired = true;
    } else if (other == nullptr) {
      note(Change::Kind::kLost, sequence, " is gone");
    } else if (!message.IsSameAs(*other)) {
      const bool is_copied_again = stream.appends && message.time_ns != other->time_ns;
      note(is_copied_again ? Change::Kind::kUnclear : Change::Kind::kAltered, sequence, " differs");
    }
  }
  for (const auto& [sequence, message] : to.streams.at(name).messages) {
    if (stream.messages.contains(sequence)) continue;
    if (from.MayHaveExpired(message)) {
      has_expired = true;
    } else {
      note(Change::Kind::kAdded, sequence, " has appeared");
    }
  }
  return has_expired;
}

std::string FromFirstDifference(const std::vector<uint64_t>& seen,
                                const std::vector<uint64_t>& expected) {
  const auto [in_seen, in_expected] = std::ranges::mismatch(seen, expected);
  return (in_seen == seen.end() ? "nothing" : "sequence " + std::to_string(*in_seen)) +
         " instead of " +
         (in_expected == expected.end() ? "nothing" : std::to_string(*in_expected));
}

}  // namespace

std::string Digest(std::string_view bytes) {
  static const Crc32 kChecksum(Crc32::kIeee);
  return std::to_string(bytes.size()) + ":" + std::to_string(kChecksum.Of(AsBytes(bytes)));
}

int64_t ParseTime(const std::string& text) {
  constexpr int kFractionDigits = 9;
  constexpr time_t kSecondsMax = 9'000'000'000;  // A damaged record can have any time.
  std::tm parts = {};
  const char* rest = ::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  if (rest == nullptr) return 0;
  int64_t time = ::timegm(&parts);
  if (time < 0 || time > kSecondsMax) return 0;
  if (*rest == '.') ++rest;
  for (int digit = 0; digit < kFractionDigits; ++digit)
    time = time * 10 + (*rest >= '0' && *rest <= '9' ? *rest++ - '0' : 0);
  return time;
}

bool Message::IsSameAs(const Message& other) const {
  return payload == other.payload &&
         (envelope.empty() || other.envelope.empty() || envelope == other.envelope) &&
         (time_ns == 0 || other.time_ns == 0 || time_ns == other.time_ns);
}

std::string EnvelopeOf(const std::string& subject, std::string_view headers) {
  return subject + " " + Digest(headers);
}

bool Concerns(const Changes& changes, const std::string& stream) {
  return std::ranges::any_of(changes, [&](const Change& change) {
    return change.stream == stream || change.stream.empty();
  });
}

// The nodes of a cluster differ in whether they still count a message that was removed.
std::string Backlog::Text() const {
  return std::to_string(deliveries) + " deliveries, " +
         std::to_string(std::min<uint64_t>(pending, open.size())) + " unacknowledged, " +
         Counted(ahead.size(), "message") + " ahead";
}

void Stream::Remove(uint64_t sequence) {
  messages.erase(sequence);
  for (auto& [name, backlog] : backlogs) {
    backlog.open.erase(sequence);
    backlog.ahead.erase(sequence);
    if (!consumers[name].empty()) consumers[name] = backlog.Text();
  }
}

const Stream* Served::Find(const std::string& stream) const {
  const auto found = streams.find(stream);
  return found == streams.end() ? nullptr : &found->second;
}

const Message* Served::Find(const std::string& stream, uint64_t sequence) const {
  const Stream* const in = Find(stream);
  if (in == nullptr) return nullptr;
  const auto found = in->messages.find(sequence);
  return found == in->messages.end() ? nullptr : &found->second;
}

bool Served::MayHaveExpired(const Message& message) const {
  return message.expires_s != 0 && message.expires_s <= read_at_s;
}

std::vector<std::string> Served::AheadOfOrigin() const {
  std::vector<std::string> ahead;
  for (const auto& [name, stream] : streams) {
    const bool is_ahead = std::ranges::any_of(stream.copied, [&](const auto& copied) {
      // An origin that grows by itself may have been read before its copy.
      const Stream* const origin = Find(copied.first);
      return origin != nullptr && !origin->appends && copied.second > origin->last;
    });
    if (is_ahead) ahead.push_back(name);
  }
  return ahead;
}

std::string DifferenceInUse(const Use& original, const Use& copy) {
  if (copy.published != original.published)
    return "new messages get " + FromFirstDifference(copy.published, original.published);
  for (const auto& [consumer, sequences] : original.delivered) {
    const auto found = copy.delivered.find(consumer);
    if (found == copy.delivered.end()) return "the consumer " + consumer + " is gone";
    if (found->second != sequences)
      return "the consumer " + consumer + " delivers " +
             FromFirstDifference(found->second, sequences);
  }
  return "";
}

Changes ChangesBetween(const Served& from, const Served& to) {
  if (!to.refusal.empty() && from.refusal.empty())
    return {{Change::Kind::kLost, "", 0, "the server does not run: " + to.refusal}};
  Changes changes;
  for (const auto& [name, stream] : from.streams) {
    const Stream* const other = to.Find(name);
    if (other == nullptr) {
      changes.push_back({Change::Kind::kLost, name, 0, "the stream is gone"});
      continue;
    }
    // What the server appends also displaces older messages.
    bool are_comparable =
        !stream.is_moving && !other->is_moving && (!stream.appends || stream.last == other->last);
    if (are_comparable) are_comparable = !CompareMessages(name, from, to, changes);
    CompareConsumers(name, stream, *other, are_comparable, changes);
    if (other->last < stream.last) {
      changes.push_back({stream.appends ? Change::Kind::kUnclear : Change::Kind::kMoved, name, 0,
                         "the last sequence is " + std::to_string(other->last) + " instead of " +
                             std::to_string(stream.last)});
    }
    if (!stream.rules.empty() && !other->rules.empty() && stream.rules != other->rules) {
      changes.push_back({Change::Kind::kMoved, name, 0,
                         "the settings are " + other->rules + " instead of " + stream.rules});
    } else if (!stream.config.empty() && !other->config.empty() && stream.config != other->config) {
      changes.push_back({Change::Kind::kMoved, name, 0, "the configuration differs"});
    }
  }
  return changes;
}

}  // namespace atrest::crosscheck
