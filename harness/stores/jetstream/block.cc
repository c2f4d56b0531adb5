#include "harness/stores/jetstream/block.h"

#include <algorithm>
#include <cstring>

namespace atrest::stores::jetstream {
namespace {

constexpr uint64_t kErased = uint64_t{1} << 63;
constexpr uint64_t kTombstone = uint64_t{1} << 62;
constexpr uint32_t kHasHeaders = uint32_t{1} << 31;
constexpr size_t kHeadBytes = 22;  // up to the subject
constexpr size_t kHashBytes = 8;
constexpr size_t kHeadersSizeBytes = 4;
constexpr uint64_t kTriesMax = 64;
// No server takes a message above 64 MiB.
constexpr uint32_t kRecordMax = 128 << 20;

uint16_t LoadLe16(const uint8_t* from) { return static_cast<uint16_t>(from[0] | from[1] << 8); }

bool IsZero(ByteView bytes) {
  return bytes[0] == 0 && std::memcmp(bytes.data(), bytes.data() + 1, bytes.size() - 1) == 0;
}

// The hash does not cover where the headers end. A server stores any header block, so one without a
// line end is damaged only if DATA, the headers and the payload, has a proper end elsewhere.
bool HasWrongHeaderSize(ByteView header, ByteView data) {
  return !header.empty() && !AsText(header).ends_with("\r\n") &&
         AsText(data).starts_with("NATS/1.0") &&
         AsText(data).find("\r\n\r\n") != std::string_view::npos;
}

}  // namespace

uint64_t RecordSizeOf(ByteView bytes) {
  constexpr int64_t kYear2020Ns = 1'577'836'800'000'000'000;
  if (bytes.size() < kHeadBytes) return 0;
  const uint32_t size = LoadLe32(bytes.data()) & ~kHasHeaders;
  const uint64_t sequence = LoadLe64(&bytes[4]) & ~(kErased | kTombstone);
  const auto time = static_cast<int64_t>(LoadLe64(&bytes[12]));
  const bool may_be = size >= kRecordBytesMin && size <= kRecordMax && sequence >> 48 == 0 &&
                      (time == 0 || time > kYear2020Ns);
  return may_be ? size : 0;
}

bool BeginsLikeRecord(Source& file) {
  return file.size() >= kHeadBytes && RecordSizeOf(file.At(0, kHeadBytes)) > 0;
}

BlockWalk::BlockWalk(Source& file, const std::string& stream, uint64_t number)
    : file_(file),
      hash_(stream + "-" + std::to_string(number)),
      // Where bytes only look like records, each try costs a hash of them.
      tries_left_(kTriesMax * file.size()) {}

BlockWalk::BlockWalk(RecordSource& file, const std::string& stream, uint64_t number)
    : BlockWalk(static_cast<Source&>(file), stream, number) {
  decoder_ = &file;
}

std::optional<FoundMessage> BlockWalk::RecordAt(uint64_t offset, std::string& why) {
  const uint64_t left = file_.size() - offset;
  if (left < kHeadBytes + kHashBytes) {
    why = std::to_string(left) + " bytes are too few for a record";
    return std::nullopt;
  }
  const uint32_t word = LoadLe32(file_.At(offset, 4).data());
  const uint32_t size = word & ~kHasHeaders;
  if (size < kHeadBytes + kHashBytes || size > left || size > kRecordMax) {
    why = "a record cannot have " + std::to_string(size) + " bytes where " + std::to_string(left) +
          " are left";
    return std::nullopt;
  }
  const ByteView record = file_.At(offset, size);
  ByteView rest = record.subspan(kHeadBytes, size - kHeadBytes - kHashBytes);
  const size_t subject = LoadLe16(&record[kHeadBytes - 2]);
  if (subject > rest.size()) {
    why = "its subject extends past the end of the record";
    return std::nullopt;
  }
  FoundMessage message;
  message.offset = offset;
  message.subject = AsText(rest.first(subject));
  rest = rest.subspan(subject);
  if ((word & kHasHeaders) != 0) {
    const uint64_t headers = rest.size() < kHeadersSizeBytes ? UINT64_MAX : LoadLe32(rest.data());
    if (headers > rest.size() - std::min(rest.size(), kHeadersSizeBytes)) {
      why = "its headers extend past the end of the record";
      return std::nullopt;
    }
    rest = rest.subspan(kHeadersSizeBytes);
    message.header = rest.first(static_cast<size_t>(headers));
  }
  message.payload = rest.subspan(message.header.size());
  const uint64_t sequence = LoadLe64(&record[4]);
  message.kind = (sequence & kErased) != 0      ? FoundKind::kErased
                 : (sequence & kTombstone) != 0 ? FoundKind::kTombstone
                                                : FoundKind::kMessage;
  message.sequence = sequence & ~(kErased | kTombstone);
  message.timestamp_ns = static_cast<int64_t>(LoadLe64(&record[12]));
  end_of_record_ = offset + size;
  message.is_right = is_trusted_;
  if (is_trusted_) return message;
  hashed_.assign(record.begin() + 4, record.begin() + kHeadBytes - 2);
  Append(hashed_, AsBytes(message.subject));
  Append(hashed_, rest);
  message.is_right = hash_(hashed_) == LoadLe64(&record[size - kHashBytes]) &&
                     !HasWrongHeaderSize(message.header, rest);
  return message;
}

// The size of the record that could begin at OFFSET with HEAD, judged by its sequence; 0 if none
// could.
uint64_t BlockWalk::SizeIfAny(const uint8_t* head, uint64_t offset) const {
  constexpr uint64_t kGapMax = 1 << 24;
  constexpr uint64_t kSequenceMax = uint64_t{1} << 48;
  const uint32_t size = LoadLe32(head) & ~kHasHeaders;
  if (size < kHeadBytes + kHashBytes || size > kRecordMax) return 0;
  const uint64_t sequence = LoadLe64(head + 4) & ~(kErased | kTombstone);
  const uint64_t most = last_ == 0 ? kSequenceMax : last_ + kGapMax;
  return size <= file_.size() - offset && sequence > 0 && sequence <= most ? size : 0;
}

bool BlockWalk::Next(std::optional<FoundMessage>& message, std::optional<Unread>& unread) {
  message.reset();
  unread.reset();
  if (at_ >= file_.size()) return false;
  const uint64_t begin = at_;
  std::string why;
  message = RecordAt(begin, why);
  const uint64_t end = message ? end_of_record_ : file_.size();
  if (!message || !message->is_right) {
    // Its size may be what is wrong.
    at_ = NextRight(begin + 1, end);
    if (at_ == end && decoder_ != nullptr && decoder_->DecodeAgainFrom(begin)) {
      message = RecordAt(begin, why);
      if (message) {
        at_ = end_of_record_;
        return true;
      }
    }
    if (!message || at_ < end) {
      message.reset();
      if (why.empty()) why = "the checksum is wrong, and another record begins within it";
      unread = Unread{"", "", begin, at_ - begin, why};
      return true;
    }
    message = RecordAt(begin, why);  // what it views is gone
    if (!message) {
      at_ = end;
      unread = Unread{"", "", begin, end - begin, "the file changed while it was read"};
      return true;
    }
  }
  at_ = end;
  if (message->is_right) last_ = std::max(last_, message->sequence);
  return true;
}

// The first place from FROM on, before END, at which a right record begins; END if there is none.
uint64_t BlockWalk::NextRight(uint64_t from, uint64_t end) {
  constexpr uint64_t kPiece = 1 << 12;  // far less than a PieceSource reads at once
  uint64_t at = from;
  while (at < end && file_.size() - at >= kHeadBytes + kHashBytes && tries_left_ > 0) {
    // Most places are passed over by their head alone, without a call for each.
    const ByteView piece = file_.At(at, static_cast<size_t>(std::min(kPiece, file_.size() - at)));
    const uint8_t* const heads = piece.data();
    const uint64_t stop = std::min(end, at + piece.size() - kHeadBytes + 1);
    const uint64_t begin = at;
    if (IsZero(piece)) {  // as in a file with holes, which can be any size
      at = stop;
      continue;
    }
    uint64_t size = 0;
    while (at < stop && (size = SizeIfAny(heads + (at - begin), at)) == 0) ++at;
    if (size == 0) continue;
    std::string ignored;
    const auto next = RecordAt(at, ignored);
    if (next && next->is_right) return at;
    tries_left_ -= std::min(tries_left_, size);
    ++at;
  }
  return end;
}

}  // namespace atrest::stores::jetstream
