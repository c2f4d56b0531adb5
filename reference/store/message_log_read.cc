// How a MessageLog finds and reads messages: specification, standalone.md 1.10.
//  - Reading ahead takes records to be adjacent. So where a dead record, whose sequence was given
//    again, has the size of the new one, it is what a lookup of an earlier sequence puts in the
//    cache in place of the new one.
//  - Reading ahead does not look at size words; reading a single record does. Any failure of
//    reading ahead falls back to a single read.
//  - An index record that could not be written (a full disk, no buffer) while the server goes on:
//    the message is refused and its record stays; the next message is stored after it, but its
//    index record has the offset of the one that failed, so that a lookup finds that one's bytes.
//    The nonce of the refused message is used up.
//  - A slice whose index has gaps in its sequences (old servers) is searched backwards from where a
//    record would be. Where no record can match any more, the real server's limits never end; here
//    the rest of the slice counts as removed.
#include <algorithm>

#include "reference/base/assign.h"
#include "reference/base/fault.h"
#include "reference/store/message_log.h"

namespace atrest::store {
namespace {

Status InvalidSeek(const std::string& path) {
  return Status(Code::kIo, "seek " + path + ": invalid argument");
}

// SIZE bytes at OFFSET of the data file; "EOF" or "unexpected EOF" if there are fewer.
Result<Bytes> ReadExactly(const Slice& slice, uint64_t offset, uint64_t size) {
  if (static_cast<int64_t>(offset) < 0) return InvalidSeek(slice.data_path);
  ATREST_ASSIGN(const uint64_t file_size, slice.data->Size());
  const uint64_t left = file_size - std::min(offset, file_size);
  if (left < size) return EofError(left);
  Bytes bytes(static_cast<size_t>(size));
  ATREST_ASSIGN(const size_t read, slice.data->ReadAt(offset, bytes));
  if (read < bytes.size()) return EofError(read);
  return bytes;
}

Status CheckPayload(const FileContext& context, uint32_t stored_crc, ByteView payload) {
  const bool checks = context.options.check_crc || fault::On(Fault::kChecksumAlwaysChecked);
  if (!checks) return Status();
  const uint32_t computed = context.crc.Of(payload);
  if (computed == stored_crc || fault::On(Fault::kChecksumNotChecked)) return Status();
  if (stored_crc == 0 && fault::On(Fault::kChecksumLeftOut)) return Status();
  if (fault::On(Fault::kChecksumsExchanged)) return ChecksumError(computed, stored_crc);
  return ChecksumError(stored_crc, computed);
}

Result<MessagePtr> Decode(ByteView payload) {
  ATREST_ASSIGN(Message message, wire::DecodeMessage(payload));
  return MessagePtr(std::make_shared<const Message>(std::move(message)));
}

// For a variant: a record that is not of this channel, or not what the index says.
Status CheckRecord(const std::string& channel, const IndexEntry& entry, const Message& message) {
  const bool fits = message.sequence == entry.sequence && message.subject == channel &&
                    message.timestamp_ns == entry.timestamp_ns;
  if (fits || !fault::On(Fault::kRecordsMatched)) return Status();
  return Status(Code::kCorrupt, "record is not that of the index");
}

}  // namespace

const MessageLog::Unflushed* MessageLog::FindUnflushed(uint64_t sequence) const {
  const auto found = std::ranges::lower_bound(unflushed_, sequence, {}, &Unflushed::sequence);
  return found != unflushed_.end() && found->sequence() == sequence ? &*found : nullptr;
}

Result<std::optional<IndexEntry>> MessageLog::IndexOf(Slice& slice, uint64_t sequence,
                                                      IndexCursor& cursor) {
  const Unflushed* unflushed = FindUnflushed(sequence);
  if (unflushed != nullptr) return std::optional<IndexEntry>(unflushed->entry);
  return cursor.Find(slice, sequence);
}

Result<IndexEntry> MessageLog::RequireIndexOf(Slice& slice, uint64_t sequence,
                                              IndexCursor& cursor) {
  ATREST_ASSIGN(const std::optional<IndexEntry> entry, IndexOf(slice, sequence, cursor));
  if (entry) return *entry;
  // The real server goes down here.
  return Status(Code::kCorrupt, "no index record for sequence " + std::to_string(sequence));
}

Slice* MessageLog::SliceOf(uint64_t sequence) const {
  if (slices_.empty()) return nullptr;
  Slice* last = write_slice();
  if (last->Holds(sequence)) return last;
  const auto end = slices_.end() - 1;
  const auto found =
      ascending_ ? std::partition_point(slices_.begin(), end,
                                        [&](const auto& slice) { return slice->last < sequence; })
                 : std::find_if(slices_.begin(), end,
                                [&](const auto& slice) { return slice->Holds(sequence); });
  return found != end && (*found)->Holds(sequence) ? found->get() : nullptr;
}

Result<MessagePtr> MessageLog::Lookup(uint64_t sequence) {
  if (sequence < first_ || sequence > last_) return MessagePtr();
  Result<MessagePtr> message = Fetch(sequence);
  cache_.Used(sequence);
  return message;
}

Result<MessagePtr> MessageLog::Fetch(uint64_t sequence) {
  MessagePtr message = cache_.Get(sequence, Now());
  if (message != nullptr) return message;
  const Unflushed* unflushed = FindUnflushed(sequence);
  if (unflushed != nullptr) {
    cache_.Add(sequence, unflushed->message, Now());
    return unflushed->message;
  }
  Slice* slice = SliceOf(sequence);
  if (slice == nullptr) return MessagePtr();
  ATREST_TRY(OpenFiles(*slice));
  return ReadFromDisk(*slice, sequence);
}

Result<MessagePtr> MessageLog::ReadFromDisk(Slice& slice, uint64_t sequence) {
  if (context_.options.read_buffer_size > 0 && sequence != slice.last &&
      !fault::On(Fault::kNoReadAhead)) {
    Result<MessagePtr> read = ReadAhead(slice, sequence);
    if (!read.ok() && fault::On(Fault::kReadAheadFailureIsFinal)) return read;
    // Whatever went wrong may concern a later message only.
    if (read.ok()) return read;
  }
  return ReadOne(slice, sequence);
}

// The index records of SEQUENCE and of those behind it whose messages fit the read buffer.
Result<std::vector<IndexEntry>> MessageLog::PlanReadAhead(Slice& slice, uint64_t sequence) {
  const uint64_t budget = context_.options.read_buffer_size;
  const uint64_t affordable = std::max<uint64_t>(budget / kIndexRecordSize, 1);
  const uint64_t most = std::min(affordable - 1, slice.last - sequence) + 1;
  const uint64_t position = IndexPosition(slice, sequence);
  ATREST_ASSIGN(const uint64_t index_size, slice.index->Size());
  const uint64_t records = (index_size - std::min(index_size, kFirstOffset)) / kIndexRecordSize;
  if (position > records || most > records - position) return EofError(1);

  std::vector<IndexEntry> plan;
  IndexCursor cursor(context_);
  uint64_t total = 0;
  for (uint64_t i = 0; i < most; ++i) {
    ATREST_ASSIGN(const std::optional<IndexEntry> entry, cursor.At(slice, position + i));
    if (!entry) return EofError(0);
    if (entry->sequence != sequence + i) {
      return Status(Code::kCorrupt, "wrong sequence, wanted " + std::to_string(sequence + i) +
                                        " got " + std::to_string(entry->sequence));
    }
    const uint64_t size = entry->size + uint64_t{kRecordHeaderSize};
    if (i > 0 && total + size > budget) break;
    const bool is_next =
        i == 0 || entry->offset == plan.back().offset + kRecordHeaderSize + plan.back().size;
    if (!is_next && !context_.options.assume_adjacent) break;
    total += size;
    plan.push_back(*entry);
  }
  return plan;
}

// Takes the records to lie one behind the other, and does not look at their size words: a wrong one
// goes unnoticed.
Result<MessagePtr> MessageLog::ReadAhead(Slice& slice, uint64_t sequence) {
  ATREST_ASSIGN(const std::vector<IndexEntry> plan, PlanReadAhead(slice, sequence));
  uint64_t total = 0;
  for (const IndexEntry& entry : plan) total += entry.size + uint64_t{kRecordHeaderSize};
  ATREST_ASSIGN(const Bytes bytes, ReadExactly(slice, plan.front().offset, total));

  MessagePtr first;
  ByteView rest = bytes;
  const int64_t now = Now();
  for (const IndexEntry& entry : plan) {
    const RecordHeader header = ParseHeader(Framing::kUntyped, rest.data());
    const ByteView payload = rest.subspan(kRecordHeaderSize, entry.size);
    ATREST_TRY(CheckPayload(context_, header.crc, payload));
    const Result<MessagePtr> message = Decode(payload);
    if (!message.ok()) return message;
    ATREST_TRY(CheckRecord(channel_, entry, *message.value()));
    if (first == nullptr) first = message.value();
    if (cache_.Get(entry.sequence, now) == nullptr && !fault::On(Fault::kNothingCached))
      cache_.Add(entry.sequence, message.value(), now);
    rest = rest.subspan(kRecordHeaderSize + entry.size);
  }
  return first;
}

Result<MessagePtr> MessageLog::ReadOne(Slice& slice, uint64_t sequence) {
  IndexCursor cursor(context_);
  ATREST_ASSIGN(const std::optional<IndexEntry> found, cursor.Find(slice, sequence));
  if (!found) return MessagePtr();
  const IndexEntry& entry = *found;
  ATREST_ASSIGN(const Bytes bytes,
                ReadExactly(slice, entry.offset, entry.size + uint64_t{kRecordHeaderSize}));
  const RecordHeader header = ParseHeader(Framing::kUntyped, bytes.data());
  if (header.size == 0 && header.crc == 0) return ZeroPaddingError();
  if (header.size != entry.size && !fault::On(Fault::kSizeWordIgnored)) {
    return Status(Code::kCorrupt, "expected size to be " + std::to_string(entry.size) + ", got " +
                                      std::to_string(header.size));
  }
  const ByteView payload = ByteView(bytes).subspan(kRecordHeaderSize);
  ATREST_TRY(CheckPayload(context_, header.crc, payload));
  const Result<MessagePtr> message = Decode(payload);
  if (message.ok()) ATREST_TRY(CheckRecord(channel_, entry, *message.value()));
  if (message.ok() && !fault::On(Fault::kNothingCached)) {
    cache_.Add(sequence, message.value(), Now());
  }
  return message;
}

Result<MessagePtr> MessageLog::FirstMessage() {
  if (first_message_ != nullptr) return first_message_;
  Result<MessagePtr> message = Lookup(first_);
  if (message.ok()) first_message_ = message.value();
  return message;
}

Result<MessagePtr> MessageLog::LastMessage() {
  if (last_message_ != nullptr) return last_message_;
  Result<MessagePtr> message = Lookup(last_);
  if (message.ok()) last_message_ = message.value();
  return message;
}

Result<uint64_t> MessageLog::SequenceFromTimestamp(int64_t timestamp_ns) {
  if (first_ == 0) return uint64_t{0};
  if (first_ > last_) return last_ + 1;
  if (first_message_ != nullptr && timestamp_ns <= first_message_->timestamp_ns) return first_;
  if (last_message_ != nullptr) {
    if (timestamp_ns == last_message_->timestamp_ns) return last_;
    if (timestamp_ns > last_message_->timestamp_ns) return last_ + 1;
  }
  for (const std::unique_ptr<Slice>& slice : slices_) {
    if (slice->exhausted()) continue;
    ATREST_TRY(OpenIndex(*slice));
    ATREST_ASSIGN(const std::optional<uint64_t> found, FindTimestamp(*slice, timestamp_ns));
    if (found) return *found;
  }
  return last_ + 1;
}

// The first sequence of SLICE at or behind TIMESTAMP_NS. One after the other, since timestamps need
// not ascend in a store that was tampered with, and the answer is then the real server's.
Result<std::optional<uint64_t>> MessageLog::FindTimestamp(Slice& slice, int64_t timestamp_ns) {
  IndexCursor cursor(context_);
  const Result<IndexEntry> first = RequireIndexOf(slice, slice.first, cursor);
  if (!first.ok()) return first.status();
  if (timestamp_ns <= first.value().timestamp_ns) return std::optional<uint64_t>(slice.first);
  IndexCursor far(context_);
  const Result<IndexEntry> last = RequireIndexOf(slice, slice.last, far);
  if (!last.ok()) return last.status();
  if (timestamp_ns > last.value().timestamp_ns) return std::optional<uint64_t>();
  if (timestamp_ns == last.value().timestamp_ns) return std::optional<uint64_t>(slice.last);
  for (uint64_t sequence = slice.first + 1; sequence < slice.last; ++sequence) {
    ATREST_ASSIGN(const IndexEntry entry, RequireIndexOf(slice, sequence, cursor));
    if (entry.timestamp_ns >= timestamp_ns) return std::optional<uint64_t>(sequence);
  }
  return std::optional<uint64_t>(slice.last);
}

}  // namespace atrest::store
