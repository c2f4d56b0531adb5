#include "harness/tools/restore/comparison.h"

#include <array>
#include <cstring>
#include <utility>

#include "harness/base/print_json.h"

namespace atrest::restore {
namespace {

using stores::FoundMessage;
using stores::jetstream::ConsumerFiles;
using stores::jetstream::StreamRules;

std::vector<ConsumerFiles> ConsumerFilesOf(const backup::StreamImage& image) {
  std::vector<ConsumerFiles> consumers;
  for (const backup::ConsumerImage& consumer : image.consumers) {
    ConsumerFiles& files = consumers.emplace_back();
    files.name = consumer.name;
    files.meta.json = JsonText(consumer.config);
    files.state = stores::jetstream::ReadConsumerState(consumer.state);
  }
  return consumers;
}

bool AreIdentical(const FoundMessage& a, const FoundMessage& b) {
  return a.timestamp_ns == b.timestamp_ns && a.subject == b.subject && Equal(a.header, b.header) &&
         Equal(a.payload, b.payload);
}

// Returns kNeverExpires if the stream's rules keep MESSAGE.
int64_t ExpiryOf(const FoundMessage& message, const StreamRules& rules) {
  constexpr int64_t kNsPerSecond = 1'000'000'000;
  const int64_t ttl = rules.allows_ttl ? stores::jetstream::TimeToLive(message.header) : 0;
  if (ttl == stores::jetstream::kLivesForever) return stores::kNeverExpires;
  int64_t seconds = ttl > 0 ? ttl : INT64_MAX;
  if (rules.max_age_ns > 0) seconds = std::min(seconds, rules.max_age_ns / kNsPerSecond);
  return seconds == INT64_MAX ? stores::kNeverExpires
                              : stores::jetstream::SecondsAfter(message.timestamp_ns, seconds);
}

}  // namespace

void MessageDigest::Add(const FoundMessage& message) {
  // Copying a small payload is cheaper than hashing it separately.
  constexpr size_t kCopiedBytesMax = 1024;
  const bool is_copied = message.payload.size() <= kCopiedBytesMax;
  const std::array<uint64_t, 6> numbers = {
      sum_,
      message.sequence,
      static_cast<uint64_t>(message.timestamp_ns),
      message.subject.size(),
      message.header.size(),
      is_copied ? message.payload.size() : hash_(message.payload)};
  covered_.resize(sizeof numbers);
  std::memcpy(covered_.data(), numbers.data(), sizeof numbers);
  Append(covered_, AsBytes(message.subject));
  Append(covered_, message.header);
  if (is_copied) Append(covered_, message.payload);
  sum_ = hash_(covered_);
  ++messages_;
}

MessageComparison::MessageComparison(const backup::StreamImage& image,
                                     const stores::Workers& workers,
                                     std::function<int64_t()> now_ns)
    : image_(image),
      now_ns_(std::move(now_ns)),
      rules_(stores::jetstream::RulesOf(JsonText(image.config))),
      consumers_(ConsumerFilesOf(image)),
      acknowledgements_(consumers_),
      source_(image, workers),
      has_source_message_(source_.Next()) {}

void MessageComparison::PassSourceMessage() {
  // This covers the time until the server is asked what it has deleted.
  constexpr int64_t kSlackNs = 10'000'000'000;
  const FoundMessage& message = source_.message();
  const int64_t expiry = ExpiryOf(message, rules_);
  if (expiry != stores::kNeverExpires && expiry <= now_ns_() + kSlackNs) {
    found_.expired.Add(message.sequence);
  } else if (rules_.retention != stores::jetstream::Retention::kLimits &&
             acknowledgements_.Of(message.sequence, message.subject) !=
                 stores::jetstream::Acknowledged::kNo) {
    found_.acknowledged.Add(message.sequence);
  }
  has_source_message_ = source_.Next();
}

void MessageComparison::Take(const FoundMessage& record) {
  const uint64_t sequence = record.sequence;
  if (sequence <= last_record_ || sequence < state_.first || sequence > state_.last) return;
  last_record_ = sequence;
  ++records_;
  if (sequence > image_.source->contents.last_sequence) return newer_.Add(sequence);
  while (has_source_message_ && source_.message().sequence < sequence) PassSourceMessage();
  if (!has_source_message_ || source_.message().sequence != sequence)
    return found_.foreign.Add(sequence);
  const bool is_identical = AreIdentical(source_.message(), record);
  (is_identical ? found_.identical : found_.foreign).Add(sequence);
  has_conflict_ = has_conflict_ || !is_identical;
  PassSourceMessage();
}

Result<MessageDifferences> MessageComparison::Finish(const Sequences& deleted) {
  while (has_source_message_) PassSourceMessage();
  ATREST_TRY(source_.status());
  MessageDifferences differences;
  differences.identical = found_.identical.Without(deleted);
  differences.foreign = found_.foreign.Without(deleted);
  differences.newer = newer_.Without(deleted).size();
  const uint64_t seen =
      differences.identical.size() + differences.foreign.size() + differences.newer;
  if (seen > state_.messages) {
    return Status(Code::kInvalid, "the server counts fewer messages than its snapshot holds");
  }
  differences.unseen = state_.messages - seen;
  const Sequences absent =
      image_.source->contents.messages.Without(differences.identical).Without(differences.foreign);
  differences.expired = absent.SharedWith(found_.expired);
  differences.acknowledged = absent.SharedWith(found_.acknowledged);
  differences.missing = absent.Without(found_.expired).Without(found_.acknowledged);
  return differences;
}

}  // namespace atrest::restore
