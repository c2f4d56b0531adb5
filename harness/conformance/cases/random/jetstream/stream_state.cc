#include "harness/conformance/cases/random/jetstream/stream_state.h"

#include <algorithm>
#include <cctype>
#include <utility>
#include <vector>

#include "harness/conformance/cases/random/jetstream/features.h"
#include "harness/scenario/jetstream/buckets.h"

namespace atrest::generate::history {
namespace {

using scenario::MakeStream;

// The sizes by which the server counts a message against max_bytes.
constexpr uint64_t kFileRecordBytes = 30;
constexpr uint64_t kMemoryRecordBytes = 16;
constexpr uint64_t kHeaderLengthBytes = 4;
constexpr uint64_t kHeaderFrameBytes = 12;
constexpr uint64_t kHeaderLineBytes = 4;
constexpr uint64_t kAddedHeaderBytesMax = 250;

constexpr int64_t kSoonMs = 1000;

// The only wildcard that the generator's filters have is one "*" in the middle.
bool FilterMatches(const std::string& filter, const std::string& subject) {
  const size_t star = filter.find('*');
  if (star == std::string::npos) return filter.empty() || filter == subject;
  return subject.ends_with(filter.substr(star + 1));
}

}  // namespace

StreamState::StreamState(std::string in_account, const MakeStream& made)
    : account(std::move(in_account)), config(made), prefix(made.stream) {
  for (char& c : prefix) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  if (made.first_sequence != 0) last = made.first_sequence - 1;
  is_tracked = !copies() && !made.object_store && !expires_soon();
  was_compressed = made.compressed;
  has_removals = !is_tracked;
}

std::string StreamState::Subject(uint64_t number) const {
  if (!config.bucket) return prefix + ".item." + std::to_string(number);
  const std::string bucket = config.stream.substr(std::string(scenario::kBucketPrefix).size());
  return "$KV." + bucket + ".setting." + std::to_string(number);
}

std::string StreamState::Filter(uint64_t number) const {
  return config.transform ? WildcardFilter(number) : Subject(number);
}

std::string StreamState::WildcardFilter(uint64_t number) const {
  const std::string subject = Subject(number);
  const size_t last_dot = subject.rfind('.');
  return subject.substr(0, subject.rfind('.', last_dot - 1)) + ".*" + subject.substr(last_dot);
}

bool StreamState::is_old() const {
  return config.duplicate_window_ms == kOldStoreWindowMs && !config.memory;
}

bool StreamState::expires_soon() const {
  return config.max_age_ms != 0 && config.max_age_ms <= kSoonMs;
}

bool StreamState::is_writable() const {
  return !copies() && !config.object_store && !config.allow_counters && !config.sealed;
}

uint64_t StreamState::BytesOf(const scenario::Publish& publish, const std::string& payload) const {
  uint64_t size = publish.channel.size() + payload.size();
  size += config.memory ? kMemoryRecordBytes : kFileRecordBytes;
  if (!publish.headers.empty())
    size += kHeaderFrameBytes + (config.memory ? 0 : kHeaderLengthBytes);
  for (const auto& [name, value] : publish.headers)
    size += name.size() + value.size() + kHeaderLineBytes;
  return is_approximate ? size + kAddedHeaderBytesMax : size;
}

uint64_t StreamState::CountOf(const std::string& subject) const {
  const auto found = by_subject_.find(subject);
  return found == by_subject_.end() ? 0 : found->second.size();
}

uint64_t StreamState::LimitPerSubject() const {
  return std::max<uint64_t>(config.max_messages_per_subject, config.bucket ? 1 : 0);
}

bool StreamState::Accepts(const scenario::Publish& publish, const std::string& payload) const {
  if (config.discard == MakeStream::Discard::kOld && !config.bucket) return true;
  if (config.max_bytes != 0 && bytes + BytesOf(publish, payload) >= config.max_bytes) return false;
  if (config.max_messages != 0 && messages.size() >= config.max_messages) return false;
  return config.discard != MakeStream::Discard::kNewPerSubject ||
         CountOf(publish.channel) < config.max_messages_per_subject;
}

void StreamState::NoteWrite() {
  was_written = true;
  if (plain_index == PlainIndex::kYes) plain_index = PlainIndex::kUntilStop;
}

void StreamState::Store(const scenario::Publish& publish, const std::string& payload) {
  NoteWrite();
  ++last;
  if (!is_tracked) return;
  if (const auto rollup = publish.headers.find("Nats-Rollup"); rollup != publish.headers.end())
    Purge({config.stream, rollup->second == "sub" ? publish.channel : ""});
  const Message& message = messages[last] = {publish.channel, BytesOf(publish, payload)};
  bytes += message.bytes;
  by_subject_[message.subject].insert(last);
  const auto wants = [&](const auto& consumer) { return Matches(consumer.second, last); };
  if (config.retention == MakeStream::Retention::kInterest &&
      std::ranges::none_of(consumers, wants))
    return Remove(last);
  ApplyLimits();
}

void StreamState::Remove(uint64_t sequence) {
  const auto found = messages.find(sequence);
  if (found == messages.end()) return;
  has_removals = true;
  has_regained_room = was_limited;
  bytes -= found->second.bytes;
  by_subject_[found->second.subject].erase(sequence);
  messages.erase(found);
  for (auto& [name, consumer] : consumers) {
    consumer.pending.erase(sequence);
    consumer.fetched.erase(sequence);
    consumer.rejected.erase(sequence);
  }
}

void StreamState::Purge(const scenario::Purge& purge) {
  has_removals = true;
  std::vector<uint64_t> chosen;
  for (const auto& [sequence, message] : messages) {
    if (purge.before != 0 && sequence >= purge.before) break;
    if (FilterMatches(purge.subject, message.subject)) chosen.push_back(sequence);
  }
  chosen.resize(chosen.size() - std::min<size_t>(purge.keep, chosen.size()));
  for (const uint64_t sequence : chosen) Remove(sequence);
}

void StreamState::ApplyLimits() {
  const size_t count = messages.size();
  const bool had_room = has_regained_room;
  if (const uint64_t limit = LimitPerSubject(); limit != 0) {
    for (auto& [subject, sequences] : by_subject_) {
      while (sequences.size() > limit) {
        ++superseded;
        superseded_bytes += messages.at(*sequences.begin()).bytes;
        Remove(*sequences.begin());
      }
    }
  }
  while ((config.max_messages != 0 && messages.size() > config.max_messages) ||
         (config.max_bytes != 0 && bytes > config.max_bytes))
    Remove(messages.begin()->first);
  was_limited = was_limited || messages.size() < count;
  has_regained_room = had_room;
}

void StreamState::ApplyInterest() {
  if (config.retention != MakeStream::Retention::kInterest) return;
  std::vector<uint64_t> unwanted;
  for (const auto& message : messages) {
    const uint64_t sequence = message.first;
    const auto wants = [&](const auto& named) {
      const ConsumerState& consumer = named.second;
      return consumer.pending.contains(sequence) ||
             (sequence > consumer.delivered && Matches(consumer, sequence));
    };
    if (std::ranges::none_of(consumers, wants)) unwanted.push_back(sequence);
  }
  for (const uint64_t sequence : unwanted) Remove(sequence);
}

void StreamState::Forget() {
  Purge({config.stream});
  is_tracked = false;
}

bool StreamState::Matches(const ConsumerState& consumer, uint64_t sequence) const {
  const std::string& subject = messages.at(sequence).subject;
  const auto matches = [&](const std::string& filter) { return FilterMatches(filter, subject); };
  return consumer.config.filters.empty() || std::ranges::any_of(consumer.config.filters, matches);
}

}  // namespace atrest::generate::history
