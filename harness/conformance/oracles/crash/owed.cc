#include "harness/conformance/oracles/crash/owed.h"

#include <algorithm>

namespace atrest::crash {
namespace {

uint64_t Tighter(uint64_t a, uint64_t b) {
  return a == 0 || b == 0 ? std::max(a, b) : std::min(a, b);
}

// Makes STREAM allow for whatever OTHER allows.
void Loosen(const OwedStream& other, OwedStream& stream) {
  stream.max_messages = Tighter(stream.max_messages, other.max_messages);
  stream.max_bytes = Tighter(stream.max_bytes, other.max_bytes);
  stream.max_per_subject = Tighter(stream.max_per_subject, other.max_per_subject);
  stream.may_drop_new = stream.may_drop_new || other.may_drop_new;
  stream.is_closed = stream.is_closed && other.is_closed;
  for (const auto& [owner, settings] : other.settings)
    stream.settings[owner].insert(settings.begin(), settings.end());
  for (const auto& [sequence, digests] : other.published)
    stream.published[sequence].insert(digests.begin(), digests.end());
}

void KeepCommon(const OwedStream& other, OwedStream& stream) {
  Loosen(other, stream);
  if (stream.open_subject != other.open_subject) stream.open_subject.clear();
  stream.last_sequence = std::min(stream.last_sequence, other.last_sequence);
  std::erase_if(stream.messages, [&](const auto& message) {
    const auto found = other.messages.find(message.first);
    return found == other.messages.end() || found->second != message.second;
  });
  std::erase_if(stream.subjects, [&](const auto& name) { return !other.subjects.contains(name); });
  std::erase_if(stream.consumers,
                [&](const auto& consumer) { return !other.consumers.contains(consumer.first); });
  for (auto& consumer : stream.consumers) {
    const std::set<uint64_t>& acknowledged = other.consumers.at(consumer.first);
    std::erase_if(consumer.second, [&](uint64_t one) { return !acknowledged.contains(one); });
  }
}

}  // namespace

Owed OwedInBoth(const Owed& a, const Owed& b) {
  Owed both;
  for (const auto& [key, stream] : a) {
    if (const auto other = b.find(key); other != b.end())
      KeepCommon(other->second, both[key] = stream);
  }
  return both;
}

void AddCandidates(const Owed& more, Owed& all) {
  for (const auto& [key, stream] : more) {
    OwedStream& known = all.try_emplace(key, stream).first->second;
    Loosen(stream, known);
    if (known.open_subject.empty()) known.open_subject = stream.open_subject;
    known.consumers.insert(stream.consumers.begin(), stream.consumers.end());
  }
}

std::string SequenceRanges(const std::vector<uint64_t>& sequences) {
  constexpr size_t kRangesMax = 8;
  std::string text;
  for (size_t first = 0, ranges = 0; first < sequences.size(); ++ranges) {
    if (ranges == kRangesMax) return text + ", ...";
    size_t last = first;
    while (last + 1 < sequences.size() && sequences[last + 1] == sequences[last] + 1) ++last;
    text += (first == 0 ? "" : ", ") + std::to_string(sequences[first]);
    if (last > first) text += "-" + std::to_string(sequences[last]);
    first = last + 1;
  }
  return text.empty() ? "none" : text;
}

std::vector<std::string> DescribeOwed(const Owed& owed) {
  std::vector<std::string> lines;
  for (const auto& [key, stream] : owed) {
    std::vector<uint64_t> sequences;
    sequences.reserve(stream.messages.size());
    for (const auto& [sequence, digest] : stream.messages) sequences.push_back(sequence);
    std::string line = key + ": messages " + SequenceRanges(sequences) + "; last sequence " +
                       std::to_string(stream.last_sequence);
    for (const auto& [name, done] : stream.consumers)
      line += "; consumer " + name + ", acknowledged " + SequenceRanges({done.begin(), done.end()});
    lines.push_back(line);
  }
  return lines;
}

}  // namespace atrest::crash
