#include "harness/tools/audit/raftlog/pages.h"

#include <algorithm>

#include "harness/stores/raftlog/buckets.h"
#include "harness/tools/audit/raftlog/fragments.h"
#include "harness/tools/audit/raftlog/remnants.h"
#include "harness/tools/audit/stan/plaintext.h"

namespace atrest::audit::raftlog {
namespace {

constexpr size_t kUsualPageBytes = 4096;
constexpr size_t kBoltHeaderBytes = 16;  // Of a page, an element, and a bucket.
constexpr size_t kBoltMetaBytes = 80;

enum PageFlags : uint32_t { kBranchPage = 1, kLeafPage = 2, kMetaPage = 4, kFreelistPage = 16 };

uint32_t FlagsOfPage(ByteView page) { return LoadLe32(&page[8]) & 0xFFFF; }

class PageAudit {
 public:
  PageAudit(const stores::RaftLogFile& log, stan::MessageLookup& messages, stan::RecordAudit& audit)
      : file_(log.bytes()),
        outline_(log.outline()),
        page_size_(outline_.meta != nullptr ? outline_.meta->page_size : kUsualPageBytes),
        page_count_(file_.size() / page_size_),
        audit_(audit),
        tally_(audit.tally()),
        is_leftover_(&audit.causes() == &stan::kInLeftover),
        fragments_(audit, messages, file_.size()) {}

  void Run() {
    SetFree(true);
    ForEachExtent(false, [&](size_t, ByteView pages) { AddHeadless(pages); });
    for (const stores::RaftEntry& entry : headless_entries_) AddData(entry);
    ForEachExtent(true, [&](size_t id, ByteView pages) { AddPage(id, pages); });
    SetFree(true);
    AddUnknown(file_.subspan(page_count_ * page_size_));
    if (audit_.is_rereading()) return;
    fragments_.Finish(is_leftover_                           ? kStrayFile
                      : audit_.settings().keys.has_current() ? stan::kLogFragment
                                                             : kLocked);
  }

 private:
  void SetFree(bool is_free) {
    if (!is_leftover_) audit_.set_causes(is_free ? stan::kInFreePage : stan::kInLog);
  }

  bool HasHeader(size_t id) const {
    const ByteView page = file_.subspan(id * page_size_);
    if (LoadLe64(page.data()) != id) return false;
    if (id < outline_.metas.size())
      return LoadLe64(&page[8]) == kMetaPage && outline_.metas.at(id).is_whole;
    const uint32_t flags = FlagsOfPage(page);
    return (flags == kBranchPage || flags == kLeafPage || flags == kFreelistPage) &&
           LoadLe32(&page[12]) < page_count_;
  }

  // Visits either the pages with a header, each with its overflow, or the runs between them.
  template <typename Visit>
  void ForEachExtent(bool with_header, const Visit& visit) {
    for (size_t id = 0, end = 0; id < page_count_; id = end) {
      const bool has_header = HasHeader(id);
      const size_t overflow = has_header ? LoadLe32(&file_[id * page_size_ + 12]) : page_count_;
      end = id + 1;
      while (end < page_count_ && end <= id + overflow && !HasHeader(end)) ++end;
      if (has_header == with_header)
        visit(id, file_.subspan(id * page_size_, (end - id) * page_size_));
    }
  }

  // Zeros are such a list, too.
  bool IsPageList(ByteView bytes) const {
    if (stan::IsAllZero(bytes)) return true;
    uint64_t previous = 0;
    for (size_t at = 0; at < bytes.size(); at += sizeof previous) {
      const uint64_t id = LoadLe64(&bytes[at]);
      if (id <= previous || id >= page_count_) return stan::IsAllZero(bytes.subspan(at));
      // A long list begins with its length.
      if (at > 0) previous = id;
    }
    return true;
  }

  void AddHeadless(ByteView pages) {
    while (!pages.empty()) {
      size_t size = page_size_;
      if (IsPageList(pages.first(size))) {
        tally_.AddStructure(size);
      } else if (const auto remnant = ReadRemnant(pages, page_size_)) {
        AddRemnant(*remnant);
        size = (remnant->size + page_size_ - 1) / page_size_ * page_size_;
        audit_.AddUnframed(pages.first(size).subspan(remnant->size), *audit_.causes().foreign);
      } else {
        return audit_.AddUnframed(pages, *audit_.causes().foreign);
      }
      pages = pages.subspan(size);
    }
  }

  void AddRemnant(const Remnant& remnant) {
    stores::RaftEntry first = remnant.cut;
    const std::vector<ByteView> candidates = WholeDataCandidates(first);
    const auto whole = std::ranges::find_if(candidates, [&](ByteView data) {
      return data.empty() || stores::ReadServers(data) || audit_.TryKeys("", data) != nullptr;
    });
    if (whole == candidates.end()) {
      fragments_.Add(first);
    } else {
      first.data = *whole;
      headless_entries_.push_back(first);
    }
    tally_.AddStructure(first.size - first.data.size());
    for (const stores::RaftEntry& entry : remnant.whole) {
      tally_.AddStructure(kLogKeyBytes + entry.size - entry.data.size());
      headless_entries_.push_back(entry);
    }
  }

  void AddPage(size_t id, ByteView page) {
    SetFree(outline_.IsUnused(id * page_size_));
    const uint32_t flags = FlagsOfPage(page);
    if (flags == kMetaPage) {
      tally_.AddStructure(kBoltMetaBytes);
      AddUnknown(page.subspan(kBoltMetaBytes));
    } else if (flags != kFreelistPage) {
      AddNode(page, "");
    } else if (IsPageList(page.subspan(kBoltHeaderBytes))) {
      tally_.AddStructure(page.size());
    } else {
      AddUnknown(page);
    }
  }

  // BUCKET is known only for an inline page. The elements must not overlap, or else bytes that are
  // counted twice could make up for others that are not counted.
  void AddNode(ByteView page, std::string_view bucket) {
    const bool is_leaf = FlagsOfPage(page) == kLeafPage;
    const size_t table_end = kBoltHeaderBytes * (1 + (LoadLe32(&page[8]) >> 16));
    if (table_end > page.size()) return AddUnknown(page);
    size_t done = table_end;
    size_t at = kBoltHeaderBytes;
    for (; at < table_end; at += kBoltHeaderBytes) {
      const uint8_t* element = &page[at];
      const size_t begin = at + LoadLe32(element + (is_leaf ? 4 : 0));
      const size_t key_size = LoadLe32(element + (is_leaf ? 8 : 4));
      const size_t end = begin + key_size + (is_leaf ? LoadLe32(element + 12) : 0);
      const bool is_valid = is_leaf ? LoadLe32(element) <= (bucket.empty() ? 1 : 0)
                                    : LoadLe64(element + 8) < page_count_;
      if (!is_valid || begin < done || end > page.size()) break;
      AddUnknown(page.first(begin).subspan(done));
      const ByteView pair = page.first(end).subspan(begin);
      if (!is_leaf) {
        AddBranchKey(pair);
      } else if (LoadLe32(element) == 0) {
        AddPair(pair, key_size, bucket);
      } else {
        AddBucket(pair, key_size);
      }
      done = end;
    }
    tally_.AddStructure(at);
    AddUnknown(page.first(table_end).subspan(at));
    AddUnknown(page.subspan(done));
  }

  void AddBranchKey(ByteView key) {
    if (stores::IsRaftNumber(key)) return tally_.AddStructure(key.size());
    if (stan::IsName(key)) return tally_.Add(stan::kNames, {key.size()});
    AddUnknown(key);
  }

  void AddBucket(ByteView pair, size_t key_size) {
    const std::string_view name = AsText(pair.first(key_size));
    const ByteView value = pair.subspan(key_size);
    if (!stores::IsServerBucket(name) || value.size() < kBoltHeaderBytes ||
        LoadLe64(value.data()) >= page_count_ || LoadLe64(&value[8]) != 0)
      return AddUnknown(pair);
    tally_.AddStructure(key_size + kBoltHeaderBytes);
    const ByteView page = value.subspan(kBoltHeaderBytes);
    if (page.size() < kBoltHeaderBytes || LoadLe64(page.data()) != 0 ||
        FlagsOfPage(page) != kLeafPage || LoadLe32(&page[12]) != 0)
      return AddUnknown(page);
    AddNode(page, name);
  }

  void AddPair(ByteView pair, size_t key_size, std::string_view bucket) {
    if (const auto entry = ReadKeyedEntry(pair)) {
      tally_.AddStructure(kLogKeyBytes + entry->size - entry->data.size());
      AddData(*entry);
      return AddUnknown(pair.subspan(kLogKeyBytes + entry->size));
    }
    const auto fits = [&](std::string_view name) {
      return stores::IsServerPair(name, AsText(pair.first(key_size)), pair.subspan(key_size));
    };
    if (bucket.empty() ? fits("conf") || fits("channels") : fits(bucket))
      return tally_.Add(stan::kNames, {pair.size()});
    AddUnknown(pair);
  }

  void AddData(const stores::RaftEntry& entry) {
    const ByteView data = entry.data;
    if (data.empty()) return;
    if (const auto cipher = stores::SealedWith(data)) {
      const stores::NamedKey* key = audit_.Decrypt("", data);
      if (key == nullptr) return tally_.Add(kLocked, {data.size()});
      const auto operation = stores::ReadOperation(audit_.plaintext());
      audit_.AddDecrypted(*key, *cipher, {data.size(), operation ? operation->messages.size() : 0});
      fragments_.NoteIntact(entry, key);
    } else if (entry.type == stores::EntryType::kCommand) {
      audit_.AddRecord(data, stores::kOperationSchema);
    } else if (entry.type == stores::EntryType::kConfiguration && stores::ReadServers(data)) {
      tally_.Add(stan::kNames, {data.size()});
      fragments_.NoteIntact(entry, nullptr);
    } else {
      audit_.AddUnframed(data, *audit_.causes().foreign);
    }
  }

  // Entries are searched for even here, because a retired key may decrypt them.
  void AddUnknown(ByteView bytes) {
    if (stan::IsAllZero(bytes)) return tally_.AddStructure(bytes.size());
    size_t done = 0;
    for (const stores::FoundEntry& found : stores::FindRaftEntries(bytes)) {
      const ByteView data = found.entry.data;
      if (data.empty()) continue;
      const auto begin = static_cast<size_t>(data.data() - bytes.data());
      audit_.AddUnframed(bytes.first(begin).subspan(done), *audit_.causes().foreign);
      AddData(found.entry);
      done = begin + data.size();
    }
    audit_.AddUnframed(bytes.subspan(done), *audit_.causes().foreign);
  }

  const ByteView file_;
  const stores::BoltFile& outline_;
  const size_t page_size_;
  const size_t page_count_;
  stan::RecordAudit& audit_;
  Tally& tally_;
  const bool is_leftover_;
  Fragments fragments_;
  // They may prove fragments that lie later in the file, so they wait until all of those are known.
  std::vector<stores::RaftEntry> headless_entries_;
};

}  // namespace

void AuditPages(const stores::RaftLogFile& log, stan::MessageLookup& messages,
                stan::RecordAudit& audit) {
  PageAudit(log, messages, audit).Run();
}

}  // namespace atrest::audit::raftlog
