#include "harness/conformance/oracles/disk/jetstream/history.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/disk/history.h"

namespace atrest::disktruth {
namespace {

using verdict::Effect;
using RecordFate = ExpectedRecord::Fate;

// A shorter payload that is overwritten with random bytes may stay the same by chance.
constexpr size_t kErasableMin = 8;

std::string ContentOf(std::string_view subject, ByteView payload) {
  return std::string(subject) + ' ' + Identified(payload);
}

// Clients send headers in any order, so the lines of a header block are sorted.
std::string HeaderIdOf(std::string_view block) {
  std::multiset<std::string_view> lines;
  while (!block.empty()) {
    const size_t end = std::min(block.find('\n'), block.size() - 1) + 1;
    lines.insert(block.substr(0, end));
    block.remove_prefix(end);
  }
  std::string sorted;
  for (const std::string_view line : lines) sorted += line;
  return Identified(AsBytes(sorted));
}

void ReportHistory(const char* requirement, const std::string& expected, const std::string& seen,
                   verdict::Impact impact, Findings& findings) {
  findings.push_back(
      {Check::kHistory, requirement, verdict::Level::kMust, "", 0, expected, seen, ""});
  findings.back().impact = std::move(impact);
}

}  // namespace

void JetstreamRecords::See(const stores::FoundMessage& message) {
  if (message.kind == stores::FoundKind::kTombstone) return;
  payloads_.emplace(message.sequence, Identified(message.payload));
  if (message.kind != stores::FoundKind::kMessage) return;
  Record& record = records_[{message.sequence, ContentOf(message.subject, message.payload)}];
  record.header = HeaderIdOf(AsText(message.header));
  record.is_live |= !message.is_deleted && message.is_right;
  record.is_plaintext |= message.opened_by == nullptr;
}

const JetstreamRecords::Record* JetstreamRecords::Find(uint64_t sequence,
                                                       const std::string& content) const {
  const auto found = records_.find({sequence, content});
  return found == records_.end() ? nullptr : &found->second;
}

std::string JetstreamHistory::NameOf(const std::string& account, const std::string& stream) {
  return account.empty() || account == "$G" ? stream : account + "/" + stream;
}

void JetstreamHistory::Expect(const std::string& stream, const ExpectedRecord& record) {
  Message message;
  message.subject = record.subject;
  message.content = ContentOf(record.subject, AsBytes(record.payload));
  if (record.fate == RecordFate::kErased && record.payload.size() >= kErasableMin)
    message.payload = Identified(AsBytes(record.payload));
  if (record.header) message.header = HeaderIdOf(*record.header);
  message.fate = record.fate;
  message.is_encrypted = record.is_encrypted;
  streams_[stream][record.sequence] = std::move(message);
}

std::vector<std::string> JetstreamHistory::Streams() const {
  std::vector<std::string> names;
  names.reserve(streams_.size());
  for (const auto& [name, messages] : streams_) names.push_back(name);
  return names;
}

void JetstreamHistory::Judge(const std::string& stream, const Copies& copies, Findings& findings) {
  if (!copies.empty()) {
    JudgeStored(stream, copies, findings);
    JudgeDeleted(stream, copies, findings);
  } else {
    if (IsNew(stream, 0))
      ReportHistory("J-acked-stored", "files of stream " + stream, "none",
                    {Effect::kStreamLost, stream}, findings);
    for (const auto& [sequence, message] : streams_.at(stream)) IsNew(stream, sequence);
  }
}

void JetstreamHistory::JudgeStored(const std::string& stream, const Copies& copies,
                                   Findings& findings) {
  const Message* first = nullptr;
  size_t stored = 0;
  std::vector<uint64_t> missing;
  std::vector<uint64_t> altered;
  bool is_plaintext = false;
  for (const auto& [sequence, message] : streams_.at(stream)) {
    bool is_live = false;
    bool has_header = false;
    for (const JetstreamRecords& copy : copies) {
      const auto* record = copy.Find(sequence, message.content);
      if (record == nullptr) continue;
      is_live |= record->is_live;
      has_header |= !message.header || *message.header == record->header;
      is_plaintext |= record->is_plaintext && message.is_encrypted;
    }
    if (message.fate != RecordFate::kStored) continue;
    ++stored;
    if ((is_live && has_header) || !IsNew(stream, sequence)) continue;
    (is_live ? altered : missing).push_back(sequence);
    if (!is_live && first == nullptr) first = &message;
  }
  if (is_plaintext) {
    findings.push_back({Check::kClear, "J-encrypted", verdict::Level::kMust, "", 0,
                        "messages of stream " + stream + " that were published under encryption",
                        "some of them in a block without a key", ""});
    findings.back().impact = {Effect::kNone, stream};
  }
  const std::string all = "the " + std::to_string(stored) + " acked messages of stream " + stream;
  if (!altered.empty()) {
    ReportHistory("J-acked-stored", all, std::to_string(altered.size()) + " with other headers",
                  {Effect::kMessagesAltered, stream, "", altered}, findings);
    findings.back().reported_as = verdict::Check::kJetstreamFiles;
  }
  if (first == nullptr) return;
  std::string seen =
      std::to_string(missing.size()) + " missing, the first of subject " + first->subject;
  const auto damaged = std::ranges::find_if(
      copies, [](const JetstreamRecords& copy) { return !copy.unread_.empty(); });
  if (damaged != copies.end()) seen += "; " + damaged->unread_.front();
  ReportHistory("J-acked-stored", all, seen, {Effect::kMessagesLost, stream, "", missing},
                findings);
}

void JetstreamHistory::JudgeDeleted(const std::string& stream, const Copies& copies,
                                    Findings& findings) {
  std::vector<uint64_t> unmarked;
  size_t readable = 0;
  for (const auto& entry : streams_.at(stream)) {
    const uint64_t sequence = entry.first;
    const Message& message = entry.second;
    if (message.fate != RecordFate::kDeleted && message.fate != RecordFate::kErased) continue;
    const bool is_live = std::ranges::all_of(copies, [&](const JetstreamRecords& copy) {
      const auto* record = copy.Find(sequence, message.content);
      return record != nullptr && record->is_live;
    });
    const bool is_readable =
        !message.payload.empty() && std::ranges::all_of(copies, [&](const JetstreamRecords& copy) {
          return copy.payloads_.contains({sequence, message.payload});
        });
    if ((!is_live && !is_readable) || !IsNew(stream, sequence)) continue;
    if (is_live) unmarked.push_back(sequence);
    readable += is_readable ? 1 : 0;
  }
  const std::string of = " messages of stream " + stream;
  if (!unmarked.empty()) {
    ReportHistory("J-deleted", "deleted" + of + " marked so",
                  std::to_string(unmarked.size()) + " that are not",
                  {Effect::kMessagesBack, stream, "", unmarked}, findings);
    findings.back().is_layout = true;  // The server may keep its marks elsewhere.
  }
  if (readable > 0) {
    ReportHistory("J-erased", "erased" + of + " written over",
                  std::to_string(readable) + " that the key still opens, or nobody sealed",
                  {Effect::kNone, stream}, findings);
    findings.back().count = readable;
  }
}

}  // namespace atrest::disktruth
