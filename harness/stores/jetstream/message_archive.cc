#include "harness/stores/jetstream/message_archive.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/cursor.h"
#include "reference/base/assign.h"

namespace atrest::stores::jetstream {
namespace {

constexpr uint64_t kEntryNameMax = 0xFFFF;
constexpr uint64_t kEntryHeadMax = 50 + kEntryNameMax;
constexpr uint64_t kEntryContentsMax = 64 << 20;
constexpr uint64_t kRunBytes = 1 << 20;
constexpr uint64_t kEndEntryBytes = 5;

struct EntryHead {
  Place place = {};
  uint64_t header_size = 0;
  uint64_t size = 0;  // Of the headers and the payload.
  std::string_view name = {};

  uint64_t record_size() const {
    return kRecordBytesMin + name.size() + (header_size > 0 ? 4 : 0) + size;
  }
};

std::optional<EntryHead> ReadEntryHead(Cursor& from) {
  EntryHead head;
  const uint64_t name_size = from.Uvarint();
  head.place.timestamp_ns = from.Varint();
  head.place.sequence = from.Uvarint();
  head.header_size = from.Uvarint();
  const uint64_t payload_size = from.Uvarint();
  if (name_size > kEntryNameMax || std::max(head.header_size, payload_size) > kEntryContentsMax ||
      head.place.sequence >> 62 != 0) {
    return std::nullopt;
  }
  head.size = head.header_size + payload_size;
  head.name = AsText(from.Take(name_size));
  return from.failed() ? std::nullopt : std::optional(head);
}

// SCRATCH is reused for its memory.
void AppendRecord(const EntryHead& head, ByteView contents, const NamedHash& hash, Bytes& scratch,
                  Bytes& to) {
  std::array<uint8_t, 22> fixed{};
  StoreLe32(fixed.data(),
            static_cast<uint32_t>(head.record_size()) | (head.header_size > 0 ? 1U << 31 : 0));
  StoreLe64(&fixed[4], head.place.sequence);
  StoreLe64(&fixed[12], static_cast<uint64_t>(head.place.timestamp_ns));
  fixed[20] = static_cast<uint8_t>(head.name.size());
  fixed[21] = static_cast<uint8_t>(head.name.size() >> 8);
  scratch.assign(fixed.begin() + 4, fixed.begin() + 20);
  Append(scratch, AsBytes(head.name));
  Append(scratch, contents);
  Append(to, fixed);
  Append(to, AsBytes(head.name));
  StoreLe32(fixed.data(), static_cast<uint32_t>(head.header_size));
  if (head.header_size > 0) Append(to, ByteView(fixed).first(4));
  Append(to, contents);
  StoreLe64(fixed.data(), hash(scratch));
  Append(to, ByteView(fixed).first(8));
}

bool IsLikelyMessageTime(int64_t time_ns) {
  constexpr int64_t kYear2020Ns = 1'577'836'800'000'000'000;
  constexpr int64_t kYear2100Ns = 4'102'444'800'000'000'000;
  return time_ns > kYear2020Ns && time_ns < kYear2100Ns;
}

struct ArchiveSuspicion {
  // Almost any text can be read as entries, but not with likely times.
  bool needs_likely_times = false;
  uint64_t doubtful_from = UINT64_MAX;
};

class MessageArchiveWalk {
 public:
  MessageArchiveWalk(archive::Expansion& contents, ArchiveSuspicion suspicion)
      : contents_(contents), suspicion_(suspicion) {}

  // The end of the last entry that no other followed; 0 if there is none.
  uint64_t last_break() const { return last_break_; }

  Result<MessageArchive> Run() {
    uint64_t at = kMessageArchiveMagic.size();
    std::optional<Entry> entry = EntryAt(at, 0);
    while (status_.ok() && (entry || !IsEnd(at))) {  // Each round takes at least one byte.
      if (!entry || View(entry->end - 1).empty() || IsOverrun(*entry)) {
        entry = Search(at);
        AddUnreadable(at, entry ? entry->begin : UINT64_MAX);
        if (!entry) break;
      }
      // Whole chunks may be missing exactly between two entries.
      const archive::Flaw* gap = contents_.FlawIn(entry->begin - 1, entry->begin + 1);
      if (at == entry->begin && gap != nullptr && gap->size == 0) AddUnreadable(at, at);
      const uint64_t sequence = entry->place.sequence;
      std::optional<Entry> next = EntryAt(entry->end, last_);
      // Only what follows an entry shows that no intact chunks were cut out of it.
      const bool is_followed = (next && (sequence == 0 || next->place.sequence > sequence)) ||
                               IsEnd(entry->end) || IsHeadLost(entry->end);
      if (!is_followed) last_break_ = entry->end;
      const bool is_doubtful = !is_followed || entry->end > suspicion_.doubtful_from ||
                               contents_.FlawIn(entry->begin, entry->end) != nullptr;
      if (sequence == 0) {
        ATREST_TRY(AddDocument(*entry, is_doubtful));
      } else {
        AddMessage(*entry, is_doubtful ? MessageRun::Kind::kDoubtful : MessageRun::Kind::kIntact);
      }
      at = entry->end;
      entry = next && next->place.sequence <= last_ && last_ > 0 ? std::nullopt : next;
    }
    ATREST_TRY(status_);
    archive_.has_end = IsEnd(at);
    ATREST_ASSIGN(const uint64_t size, contents_.Finish());
    if (!archive_.runs.empty()) ClampToEnd(size, archive_.runs.back());
    return std::move(archive_);
  }

 private:
  struct Entry {
    Place place = {};
    uint64_t begin = 0;
    uint64_t contents_at = 0;
    uint64_t end = 0;
    uint64_t record_size = 0;
    std::string document = {};  // Its name, unless it is a message.
  };

  static void ClampToEnd(uint64_t size, MessageRun& run) {
    if (run.kind != MessageRun::Kind::kUnreadable) return;
    run.end = std::max(run.begin, std::min(run.end, size));
    run.record_bytes = kRecordBytesMin + run.end - run.begin;
  }

  // Returns more bytes than the head of an entry can have, unless the contents end before that.
  ByteView View(uint64_t at) {
    constexpr uint64_t kWindowBytes = 256 << 10;
    const uint64_t end = window_at_ + window_.size();
    const bool is_last = !window_.empty() && window_.size() < kWindowBytes;
    if (at < window_at_ || (at + kEntryHeadMax >= end && !is_last)) {
      auto read = contents_.Read(at, kWindowBytes);
      if (status_.ok()) status_ = read.status();
      window_ = read.ok() ? std::move(read).value() : Bytes();
      window_at_ = at;
    }
    return ByteView(window_).subspan(std::min<uint64_t>(at - window_at_, window_.size()));
  }

  bool IsEnd(uint64_t at) { return Equal(View(at), Bytes(kEndEntryBytes)); }

  // Whether a damaged chunk or the end of the contents explains that no entry can be read at AT.
  bool IsHeadLost(uint64_t at) {
    constexpr uint64_t kUsualHeadMax = 512;
    const archive::Flaw* flaw = contents_.FlawIn(at - 1, at + kUsualHeadMax);
    if (flaw != nullptr && flaw->unchecked == 0) return true;
    Cursor from(View(at));
    if (from.left() > kEntryHeadMax) return false;
    from.Uvarint();
    const int64_t time_ns = from.Varint();
    return from.failed() ? View(at).size() < 12 : IsLikelyMessageTime(time_ns);
  }

  // Returns the entry at AT if there can be one after the message with the sequence AFTER.
  std::optional<Entry> EntryAt(uint64_t at, uint64_t after) {
    Cursor from(View(at));
    const auto head = ReadEntryHead(from);
    if (!head || head->name.empty()) return std::nullopt;
    const bool is_document = head->place.sequence == 0;
    const bool is_possible = is_document ? after == 0 && (head->name == "state.json" ||
                                                          head->name.starts_with("consumers"))
                                         : head->place.sequence > after;
    if (!is_possible) return std::nullopt;
    if (!is_document && suspicion_.needs_likely_times &&
        !IsLikelyMessageTime(head->place.timestamp_ns)) {
      return std::nullopt;
    }
    return Entry{head->place,         at,
                 at + from.at(),      at + from.at() + head->size,
                 head->record_size(), std::string(is_document ? head->name : "")};
  }

  // Damage can make an entry seem to extend over later ones, which are intact.
  bool IsOverrun(const Entry& entry) {
    if (contents_.FlawIn(entry.begin, entry.end) == nullptr) return false;
    return !EntryAt(entry.end, last_) && !IsEnd(entry.end);
  }

  // Returns the first entry after AT that has a likely time and is followed by another.
  std::optional<Entry> Search(uint64_t at) {
    const auto is_likely = [](const std::optional<Entry>& entry) {
      return entry && IsLikelyMessageTime(entry->place.timestamp_ns);
    };
    // A cut archive has nothing after its last entry but the contents of that entry.
    if (const auto cut = EntryAt(at, last_);
        cut && View(cut->end - 1).empty() && !HasFlawWithSuccessor(at)) {
      return std::nullopt;
    }
    for (++at; !View(at).empty(); ++at) {
      // A time of nine bytes follows the size of the name.
      const ByteView head = View(at);
      if (head.size() < 12 || (head[2] & head[4] & head[6] & head[8] & 0x80) == 0) continue;
      auto entry = EntryAt(at, last_);
      if (!is_likely(entry) || IsWithinPayload(*entry)) continue;
      if (is_likely(EntryAt(entry->end, entry->place.sequence)) || IsEnd(entry->end)) return entry;
    }
    return std::nullopt;
  }

  // Whether some damage from AT on is followed by more contents.
  bool HasFlawWithSuccessor(uint64_t at) {
    const archive::Flaw* flaw = contents_.FlawIn(at, UINT64_MAX);
    return flaw != nullptr && !View(flaw->at).empty();
  }

  // A payload may itself be an archive of this kind, whose entries are older than the message.
  bool IsWithinPayload(const Entry& entry) const {
    constexpr int64_t kClockStepMaxNs = 1'000'000'000;
    return entry.place.timestamp_ns + kClockStepMaxNs < last_time_ns_;
  }

  Status AddDocument(const Entry& entry, bool is_doubtful) {
    constexpr uint64_t kDocumentBytesMax = 128 << 20;
    document_bytes_ += sizeof(Entry) + entry.end - entry.begin;
    if (document_bytes_ > kDocumentBytesMax)
      return {Code::kInvalid, "the states of its consumers are too large"};
    ATREST_ASSIGN(const Bytes json,
                  contents_.Read(entry.contents_at, entry.end - entry.contents_at));
    archive_.documents.push_back({entry.document, std::string(AsText(json)), is_doubtful});
    return {};
  }

  void AddMessage(const Entry& entry, MessageRun::Kind kind) {
    std::vector<MessageRun>& runs = archive_.runs;
    if (runs.empty() || runs.back().kind != kind || runs.back().end != entry.begin ||
        runs.back().record_bytes >= kRunBytes) {
      runs.push_back({kind, entry.begin, 0, 0, entry.place.sequence});
    }
    runs.back().end = entry.end;
    runs.back().record_bytes += entry.record_size;
    runs.back().last = entry.place;
    if (kind != MessageRun::Kind::kIntact) return;
    last_ = entry.place.sequence;
    last_time_ns_ = entry.place.timestamp_ns;
  }

  void AddUnreadable(uint64_t begin, uint64_t end) {
    constexpr size_t kRunsMax = 1'000'000;
    MessageRun run{MessageRun::Kind::kUnreadable, begin,
                   begin + std::min(end - begin, kEntryContentsMax)};
    ClampToEnd(UINT64_MAX, run);
    archive_.runs.push_back(run);
    if (archive_.runs.size() > kRunsMax && status_.ok())
      status_ = Status(Code::kInvalid, "it is damaged in too many places");
  }

  archive::Expansion& contents_;
  const ArchiveSuspicion suspicion_;
  uint64_t last_break_ = 0;
  Bytes window_;
  uint64_t window_at_ = 0;
  Status status_;
  MessageArchive archive_;
  uint64_t last_ = 0;  // The sequence of the last intact message.
  int64_t last_time_ns_ = 0;
  uint64_t document_bytes_ = 0;
};

}  // namespace

Result<MessageArchive> ListMessageArchive(archive::Expansion& contents) {
  ATREST_ASSIGN(MessageArchive listing, MessageArchiveWalk(contents, {}).Run());
  const auto is_intact = [](const MessageRun& run) {
    return run.kind == MessageRun::Kind::kIntact;
  };
  if (listing.has_end && contents.FlawIn(0, UINT64_MAX) == nullptr &&
      std::ranges::all_of(listing.runs, is_intact)) {
    return listing;
  }
  MessageArchiveWalk careful(contents, {true});
  ATREST_ASSIGN(listing, careful.Run());
  if (contents.flaws().empty() || contents.flaws().back().unchecked == 0) return listing;
  // The entries of a chunk that was merely cut follow each other up to the cut, and have no end.
  const uint64_t unchecked_from = contents.flaws().back().at - contents.flaws().back().unchecked;
  if (!listing.has_end && careful.last_break() <= unchecked_from) return listing;
  return MessageArchiveWalk(contents, {true, unchecked_from}).Run();
}

void AppendRecords(const MessageRun& run, ByteView bytes, const NamedHash& hash, Bytes& to) {
  if (run.kind == MessageRun::Kind::kUnreadable) {
    // The zeros show the damage even if no bytes are left.
    to.resize(to.size() + kRecordBytesMin);
    return Append(to, bytes);
  }
  Bytes scratch;
  Cursor from(bytes);
  while (const auto head = ReadEntryHead(from)) {  // Each round takes bytes.
    AppendRecord(*head, from.Take(head->size), hash, scratch, to);
    if (run.kind == MessageRun::Kind::kDoubtful) to.back() ^= 1;
  }
}

void AppendMarkRecord(const Place& at, const NamedHash& hash, Bytes& to) {
  Bytes scratch;
  AppendRecord({at}, {}, hash, scratch, to);
}

}  // namespace atrest::stores::jetstream
