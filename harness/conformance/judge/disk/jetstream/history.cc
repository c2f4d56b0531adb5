#include "harness/conformance/judge/disk/jetstream/history.h"

#include <algorithm>

#include "harness/conformance/judge/disk/history.h"

namespace atrest::disktruth {
namespace {

// Shorter payloads, written over with random bytes, can be as they were.
constexpr size_t kErasableMin = 8;
// Of a record, beside subject and payload; headers that a client adds come on top.
constexpr uint64_t kRecordBytes = 30;

std::string ContentOf(std::string_view subject, ByteView payload) {
  Bytes content = ToBytes(subject);
  content.push_back('\0');
  Append(content, payload);
  return Identified(content);
}

std::string ErasedOf(uint64_t sequence, const std::string& payload) {
  return std::to_string(sequence) + " " + payload;
}

}  // namespace

void JetstreamRecords::See(const stores::FoundMessage& message) {
  last_ = std::max(last_, message.sequence);
  if (message.kind == stores::FoundKind::kTombstone) return;
  payloads_.insert(ErasedOf(message.sequence, Identified(message.payload)));
  if (message.kind != stores::FoundKind::kMessage) return;
  Record& record = records_[ContentOf(message.subject, message.payload)][message.sequence];
  record.is_live |= !message.is_deleted && message.is_right;
  record.is_clear |= message.opened_by == nullptr;
}

void JetstreamHistory::Make(const JetstreamStream& stream) {
  const auto [found, is_new] = streams_.try_emplace(stream.name);
  if (is_new) found->second.made = stream;
}

void JetstreamHistory::Publish(const std::string& subject, std::string_view payload, bool acked,
                               bool is_sealed) {
  for (auto& [name, stream] : streams_) {
    const bool fits = std::ranges::any_of(stream.made.subjects, [&](const std::string& pattern) {
      return FitsSubject(pattern, subject);
    });
    if (!fits || stream.made.in_memory) continue;
    if (stream.made.one_each) {
      for (Message& message : stream.messages) {
        if (message.subject == subject && message.fate == Fate::kKept) message.fate = Fate::kFree;
      }
    }
    Message& message = stream.messages.emplace_back();
    message.sequence = ++stream.last;
    message.subject = subject;
    message.content = ContentOf(subject, AsBytes(payload));
    if (payload.size() >= kErasableMin) message.payload = Identified(AsBytes(payload));
    message.is_sealed = is_sealed;
    message.fate = acked && !stream.made.may_lose ? Fate::kKept : Fate::kFree;
    if (message.fate == Fate::kKept) stream.is_excused = false;
    if (!acked) stream.sure_below = std::min(stream.sure_below, message.sequence);
    message.size = kRecordBytes + subject.size() + payload.size();
    stream.bytes += message.size;
    ApplyLimits(stream);
  }
}

void JetstreamHistory::ApplyLimits(Stream& stream) {
  const auto is_above = [](uint64_t amount, uint64_t max) { return max != 0 && amount > max; };
  while (is_above(stream.messages.size() - stream.limited, stream.made.max_messages) ||
         is_above(stream.bytes, stream.made.max_bytes)) {
    Message& oldest = stream.messages[stream.limited++];
    stream.bytes -= oldest.size;
    if (oldest.fate == Fate::kKept) oldest.fate = Fate::kFree;
  }
}

void JetstreamHistory::Delete(const std::string& name, uint64_t sequence, bool erase) {
  const auto stream = streams_.find(name);
  if (stream == streams_.end()) return;
  const bool is_sure = sequence < stream->second.sure_below;
  for (Message& message : stream->second.messages) {
    if (is_sure && message.sequence == sequence) {
      message.fate = erase ? Fate::kErased : Fate::kRemoved;
    } else if (!is_sure && message.sequence >= stream->second.sure_below) {
      message.fate = Fate::kFree;  // any of them may have this sequence
    }
  }
}

void JetstreamHistory::Purge(const std::string& name, const std::string& subject, uint64_t keep) {
  const auto stream = streams_.find(name);
  if (stream == streams_.end()) return;
  auto& messages = stream->second.messages;
  const auto fits = [&](const Message& message) {
    return subject.empty() || FitsSubject(subject, message.subject);
  };
  // One that may be there or not may be among the last ones.
  const bool is_open = keep > 0 && std::ranges::any_of(messages, [&](const Message& message) {
                         return message.fate == Fate::kFree && fits(message);
                       });
  for (auto message = messages.rbegin(); message != messages.rend(); ++message) {
    const bool is_there = message->fate == Fate::kKept || message->fate == Fate::kFree;
    if (!is_there || !fits(*message)) continue;
    if (is_open) {
      message->fate = Fate::kFree;
    } else if (keep > 0) {
      --keep;
    } else {
      message->fate = Fate::kRemoved;
    }
  }
}

void JetstreamHistory::Release(const std::string& name, uint64_t sequence) {
  const auto stream = streams_.find(name);
  if (stream == streams_.end()) return;
  for (Message& message : stream->second.messages) {
    const bool is_it = message.sequence == sequence || sequence >= stream->second.sure_below;
    if (is_it && message.fate == Fate::kKept) message.fate = Fate::kFree;
  }
}

void JetstreamHistory::Excuse() {
  for (auto& [name, stream] : streams_) {
    Forget(stream);
    stream.sure_below = 0;
  }
}

void JetstreamHistory::Forget(Stream& stream) {
  stream.messages.clear();
  stream.limited = 0;
  stream.bytes = 0;
  stream.is_excused = true;
}

std::vector<std::string> JetstreamHistory::Streams() const {
  std::vector<std::string> names;
  for (const auto& [name, stream] : streams_) {
    if (!stream.made.in_memory) names.push_back(name);
  }
  return names;
}

void JetstreamHistory::Judge(const std::string& name, const std::vector<JetstreamRecords>& copies,
                             Findings& findings) {
  Stream& stream = streams_.at(name);
  if (copies.empty()) {
    if (!stream.is_excused) {
      findings.push_back({Check::kHistory, "J-acked-stored", verdict::Level::kMust, "", 0,
                          "files of stream " + name, "none", ""});
    }
    Forget(stream);
    return;
  }
  Follow(stream, copies);
  JudgeKept(stream, copies, findings);
  JudgeRemoved(stream, copies, findings);
}

const JetstreamRecords::Record* JetstreamRecords::Find(const std::string& content,
                                                       uint64_t sequence) const {
  const auto records = records_.find(content);
  if (records == records_.end()) return nullptr;
  const auto record = records->second.find(sequence);
  return record == records->second.end() ? nullptr : &record->second;
}

// Whoever is not under the sequence that he should have gets the first one with his content that
// nobody else has.
void JetstreamHistory::Follow(Stream& stream, const std::vector<JetstreamRecords>& copies) {
  const auto is_at = [&](const Message& message) {
    return std::ranges::any_of(copies, [&](const JetstreamRecords& copy) {
      return copy.Find(message.content, message.sequence) != nullptr;
    });
  };
  std::set<uint64_t> taken;
  std::vector<Message*> lost;
  for (Message& message : stream.messages) {
    if (is_at(message)) {
      taken.insert(message.sequence);
    } else if (message.fate == Fate::kKept || message.fate == Fate::kFree) {
      lost.push_back(&message);
    }
  }
  uint64_t last = 0;
  for (const JetstreamRecords& copy : copies) {
    last = std::max(last, copy.last_);
    std::erase_if(lost, [&](Message* message) {
      const auto records = copy.records_.find(message->content);
      if (records == copy.records_.end()) return false;
      for (const auto& [sequence, record] : records->second) {
        if (!record.is_live || !taken.insert(sequence).second) continue;
        message->sequence = sequence;
        return true;
      }
      return false;
    });
  }
  if (last > 0) stream.last = last;
  stream.sure_below = UINT64_MAX;
}

void JetstreamHistory::JudgeKept(Stream& stream, const std::vector<JetstreamRecords>& copies,
                                 Findings& findings) {
  const Message* first = nullptr;
  size_t kept = 0;
  size_t missing = 0;
  bool is_clear = false;
  for (Message& message : stream.messages) {
    bool is_live = false;
    for (const JetstreamRecords& copy : copies) {
      const auto* record = copy.Find(message.content, message.sequence);
      is_live |= record != nullptr && record->is_live;
      is_clear |= record != nullptr && record->is_clear && message.is_sealed;
    }
    if (message.fate != Fate::kKept) continue;
    ++kept;
    if (is_live) continue;
    message.fate = Fate::kFree;  // said once
    if (++missing == 1) first = &message;
  }
  const std::string& name = stream.made.name;
  if (is_clear) {
    findings.push_back({Check::kClear, "J-encrypted", verdict::Level::kMust, "", 0,
                        "messages of stream " + name + " that were published under encryption",
                        "some of them in a block without a key", ""});
  }
  if (missing == 0) return;
  std::string seen = std::to_string(missing) + " missing, the first of subject " + first->subject;
  for (const JetstreamRecords& copy : copies) {
    if (!copy.unread_.empty()) {
      seen += "; " + copy.unread_.front();
      break;
    }
  }
  findings.push_back({Check::kHistory, "J-acked-stored", verdict::Level::kMust, "", 0,
                      "the " + std::to_string(kept) + " acked messages of stream " + name, seen,
                      ""});
}

void JetstreamHistory::JudgeRemoved(Stream& stream, const std::vector<JetstreamRecords>& copies,
                                    Findings& findings) {
  size_t back = 0;
  size_t readable = 0;
  for (Message& message : stream.messages) {
    if (message.fate != Fate::kRemoved && message.fate != Fate::kErased) continue;
    const bool is_back = std::ranges::all_of(copies, [&](const JetstreamRecords& copy) {
      const auto* record = copy.Find(message.content, message.sequence);
      return record != nullptr && record->is_live;
    });
    const std::string erased = ErasedOf(message.sequence, message.payload);
    const bool is_readable = message.fate == Fate::kErased && !message.payload.empty() &&
                             std::ranges::all_of(copies, [&](const JetstreamRecords& copy) {
                               return copy.payloads_.contains(erased);
                             });
    back += is_back ? 1 : 0;
    readable += is_readable ? 1 : 0;
    if (is_back || is_readable) message.fate = Fate::kFree;  // said once
  }
  const std::string of = " messages of stream " + stream.made.name;
  if (back > 0) {
    findings.push_back({Check::kHistory, "J-deleted", verdict::Level::kMust, "", 0,
                        "deleted" + of + " marked so", std::to_string(back) + " that are not", ""});
  }
  if (readable > 0) {
    findings.push_back(
        {Check::kHistory, "J-erased", verdict::Level::kMust, "", 0, "erased" + of + " written over",
         std::to_string(readable) + " that the key still opens, or nobody sealed", ""});
  }
}

bool FitsSubject(std::string_view pattern, std::string_view subject) {
  const auto next = [](std::string_view& text) {
    const std::string_view part = text.substr(0, text.find('.'));
    text.remove_prefix(std::min(text.size(), part.size() + 1));
    return part;
  };
  while (!pattern.empty() && !subject.empty()) {
    const std::string_view wanted = next(pattern);
    if (wanted == ">") return true;
    const std::string_view part = next(subject);
    if (wanted != "*" && wanted != part) return false;
  }
  return pattern.empty() && subject.empty();
}

}  // namespace atrest::disktruth
