#include "harness/stores/raftlog/bolt_file.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace atrest::stores {
namespace {

constexpr uint32_t kMagic = 0xED0CDAED;
constexpr uint32_t kVersion = 2;
constexpr size_t kPageHeaderBytes = 16;
constexpr size_t kMetaBytes = 64;
constexpr size_t kElementBytes = 16;
constexpr size_t kBucketHeaderBytes = 16;
constexpr uint32_t kPageSizeMin = 1 << 10;
constexpr uint32_t kPageSizeMax = 1 << 24;
constexpr uint16_t kBranch = 0x01;
constexpr uint16_t kLeaf = 0x02;
constexpr uint16_t kMeta = 0x04;
constexpr uint16_t kFreelist = 0x10;
constexpr uint32_t kIsBucket = 1;
constexpr int kDepthMax = 64;
constexpr uint64_t kOutlineCopyMax = 32 << 20;

uint16_t LoadLe16(const uint8_t* from) { return static_cast<uint16_t>(from[0] | from[1] << 8); }

uint64_t Fnv1a(ByteView bytes) {
  uint64_t value = 0xcbf29ce484222325;
  for (const uint8_t byte : bytes) value = (value ^ byte) * 0x100000001b3;
  return value;
}

BoltMeta MetaAt(ByteView file, uint64_t offset) {
  BoltMeta meta;
  if (offset + kPageHeaderBytes + kMetaBytes > file.size()) return meta;
  const ByteView body = file.subspan(offset + kPageHeaderBytes, kMetaBytes);
  const uint8_t* at = body.data();
  if (LoadLe32(at) != kMagic || LoadLe32(at + 4) != kVersion) return meta;
  if (LoadLe64(at + 56) != Fnv1a(body.first(56))) return meta;
  meta = {true,
          LoadLe32(at + 8),
          LoadLe64(at + 16),
          LoadLe64(at + 32),
          LoadLe64(at + 40),
          LoadLe64(at + 48)};
  const bool is_sane = std::has_single_bit(meta.page_size) && meta.page_size >= kPageSizeMin &&
                       meta.page_size <= kPageSizeMax;
  meta.is_whole = is_sane;
  return meta;
}

// A page with its overflow, or an inline one.
struct Page {
  uint64_t id = 0;
  uint64_t offset = 0;  // in the file
  ByteView bytes;
  uint16_t flags = 0;
  uint16_t count = 0;
};

struct Element {
  uint32_t flags = 0;
  uint64_t child = 0;
  BoltPair pair;
};

uint64_t RoomIn(ByteView file) { return file.size() / kElementBytes; }

// Each of these gives "", or why there is no such thing.

std::string ElementsOf(const Page& page, std::vector<Element>& elements) {
  const bool is_leaf = page.flags == kLeaf;
  if (!is_leaf && page.flags != kBranch) return "the page is neither branch nor leaf";
  const uint64_t room = page.bytes.size();
  for (size_t number = 0; number < page.count; ++number) {
    const uint64_t begin = kPageHeaderBytes + number * kElementBytes;
    const std::string name = "element " + std::to_string(number);
    if (begin + kElementBytes > room) return name + " is outside its page";
    const uint8_t* at = page.bytes.data() + begin;
    const uint64_t position = begin + LoadLe32(is_leaf ? at + 4 : at);
    const uint64_t key_size = LoadLe32(is_leaf ? at + 8 : at + 4);
    const uint64_t value_size = is_leaf ? LoadLe32(at + 12) : 0;
    if (position + key_size + value_size > room) return name + " is outside its page";
    if (key_size == 0) return name + " has no key";
    Element& element = elements.emplace_back();
    element.flags = is_leaf ? LoadLe32(at) : 0;
    element.child = is_leaf ? 0 : LoadLe64(at + 8);
    element.pair = {page.bytes.subspan(position, key_size),
                    page.bytes.subspan(position + key_size, value_size), page.id,
                    page.offset + position};
  }
  return "";
}

// The page in the value of a bucket that has no tree. Crafted buckets may share bytes, so ROOM
// bounds the elements of all of them.
std::string InlinePage(const BoltPair& bucket, uint64_t& room, Page& page) {
  if (bucket.value.size() < kBucketHeaderBytes) return "no bucket could be read";
  if (LoadLe64(bucket.value.data()) != 0) return "the bucket has no page of its own";
  const ByteView bytes = bucket.value.subspan(kBucketHeaderBytes);
  if (bytes.size() < kPageHeaderBytes || LoadLe16(bytes.data() + 8) != kLeaf) {
    return "the bucket has no page";
  }
  page = {bucket.page, bucket.offset + bucket.key.size() + kBucketHeaderBytes, bytes, kLeaf,
          LoadLe16(bytes.data() + 10)};
  if (page.count > room) return "the buckets have more elements than the file";
  room -= page.count;
  return "";
}

class Pages {
 public:
  Pages(ByteView file, const BoltMeta& meta) : file_(file), meta_(meta) {}

  // Page ID with its overflow, and what is in it.
  std::string Read(uint64_t id, Page& page, std::vector<Element>& elements) const {
    const uint64_t pages = std::min<uint64_t>(meta_.high_water, file_.size() / meta_.page_size);
    if (id < 2 || id >= pages) return "the page is outside the file";
    const uint64_t offset = id * meta_.page_size;
    const uint8_t* header = file_.data() + offset;
    const uint64_t overflow = LoadLe32(header + 12);
    if (LoadLe64(header) != id) return "the page has the id of another";
    if (overflow >= pages - id) return "the page overflows the file";
    page = {id, offset, file_.subspan(offset, (overflow + 1) * meta_.page_size),
            LoadLe16(header + 8), LoadLe16(header + 10)};
    return ElementsOf(page, elements);
  }

 private:
  ByteView file_;
  const BoltMeta& meta_;
};

class Reader {
 public:
  Reader(ByteView file, BoltFile& into, bool is_outline)
      : file_(file), into_(into), is_outline_(is_outline), room_(RoomIn(file)) {}

  void Read();

 private:
  void ReadMetas();
  void Fill();
  void Damage(uint64_t page, std::string what, bool is_odd = false) {
    into_.damages.push_back({page * page_size_, page, std::move(what), is_odd});
  }
  bool Reach(const Page& page);
  void ReadTree(uint64_t root, uint32_t flags, std::vector<BoltPair>& pairs,
                std::vector<uint64_t>* leaves = nullptr);
  void Add(const Page& page, const std::vector<Element>& elements, uint32_t flags,
           std::vector<BoltPair>& pairs);
  void ReadBucket(const BoltPair& bucket);
  void ReadFreelist();
  void CollectUnused();

  ByteView file_;
  BoltFile& into_;
  const bool is_outline_;
  uint64_t page_size_ = 0;
  std::vector<bool> reached_;  // by page
  uint64_t room_;              // for elements of inline buckets
};

void Reader::ReadMetas() {
  into_.metas[0] = MetaAt(file_, 0);
  // Without the first one nothing says how large pages are: the sizes there are, are tried.
  if (into_.metas[0].is_whole) {
    into_.metas[1] = MetaAt(file_, into_.metas[0].page_size);
  } else {
    for (uint64_t size = kPageSizeMin; size <= kPageSizeMax; size *= 2) {
      into_.metas[1] = MetaAt(file_, size);
      if (into_.metas[1].is_whole) break;
    }
  }
  for (size_t number = 0; number < into_.metas.size(); ++number) {
    const BoltMeta& meta = into_.metas[number];
    if (!meta.is_whole) {
      Damage(0, "meta " + std::to_string(number) + " is not whole", true);
    } else if (into_.meta == nullptr || meta.transaction > into_.meta->transaction) {
      into_.meta = &meta;
    }
  }
}

// What lies after the end of the file is taken for zeros.
void Reader::Fill() {
  const uint64_t cut = file_.size() % page_size_;
  if (cut == 0 || file_.size() / page_size_ >= into_.meta->high_water) return;
  if (is_outline_ && file_.size() > kOutlineCopyMax) return;
  into_.filled.assign(file_.begin(), file_.end());
  into_.filled.resize(file_.size() + page_size_ - cut);
  file_ = into_.filled;
}

bool Reader::Reach(const Page& page) {
  const uint64_t end = page.id + page.bytes.size() / page_size_;
  for (uint64_t id = page.id; id < end; ++id) {
    if (reached_[id]) return false;
  }
  std::fill(reached_.begin() + static_cast<std::ptrdiff_t>(page.id),
            reached_.begin() + static_cast<std::ptrdiff_t>(end), true);
  return true;
}

// What is in the leaves below ROOT, whose elements have FLAGS. Depth first by a stack of pages, so
// that pairs come in the order of their keys. With LEAVES, PAIRS keeps only the last pair.
void Reader::ReadTree(uint64_t root, uint32_t flags, std::vector<BoltPair>& pairs,
                      std::vector<uint64_t>* leaves) {
  std::vector<std::pair<uint64_t, int>> pending = {{root, 1}};
  while (!pending.empty()) {
    const auto [id, depth] = pending.back();
    pending.pop_back();
    Page page;
    std::vector<Element> elements;
    std::string why = Pages(file_, *into_.meta).Read(id, page, elements);
    if (why.empty() && depth > kDepthMax) why = "the page is too deep";
    if (why.empty() && !Reach(page)) why = "the page is reached twice";
    if (!why.empty()) {
      Damage(id, std::move(why));
    } else if (page.flags == kLeaf) {
      Add(page, elements, flags, pairs);
      if (leaves == nullptr) continue;
      leaves->push_back(id);
      if (!pairs.empty()) pairs.erase(pairs.begin(), pairs.end() - 1);
    } else {
      for (size_t left = elements.size(); left > 0; --left) {
        pending.emplace_back(elements[left - 1].child, depth + 1);
      }
    }
  }
}

void Reader::Add(const Page& page, const std::vector<Element>& elements, uint32_t flags,
                 std::vector<BoltPair>& pairs) {
  for (size_t number = 0; number < elements.size(); ++number) {
    const Element& element = elements[number];
    const std::string name = "element " + std::to_string(number);
    if (element.flags != flags) Damage(page.id, name + " is of a wrong kind", true);
    if ((element.flags & kIsBucket) != (flags & kIsBucket)) continue;
    if (flags == 0 && element.flags != 0) continue;
    const bool ascends =
        pairs.empty() || std::ranges::lexicographical_compare(pairs.back().key, element.pair.key);
    if (!ascends) Damage(page.id, name + " is out of order", true);
    pairs.push_back(element.pair);
  }
}

void Reader::ReadBucket(const BoltPair& bucket) {
  std::vector<BoltPair>& pairs = into_.buckets[std::string(AsText(bucket.key))];
  pairs.clear();
  if (bucket.value.size() >= kBucketHeaderBytes && LoadLe64(bucket.value.data()) != 0) {
    const uint64_t root = LoadLe64(bucket.value.data());
    if (!is_outline_) return ReadTree(root, 0, pairs);
    ReadTree(root, 0, pairs, &into_.leaves[std::string(AsText(bucket.key))]);
    return pairs.clear();
  }
  Page page;
  std::vector<Element> elements;
  std::string why = InlinePage(bucket, room_, page);
  if (why.empty()) why = ElementsOf(page, elements);
  if (!why.empty()) return Damage(bucket.page, std::move(why));
  Add(page, elements, 0, pairs);
  const BoltPair* last = pairs.empty() ? nullptr : &pairs.back();
  const uint64_t end = last == nullptr ? page.offset + kPageHeaderBytes
                                       : last->offset + last->key.size() + last->value.size();
  if (end != page.offset + page.bytes.size()) {
    Damage(bucket.page, "the bucket is larger than what it holds", true);
  }
}

// A stored freelist takes pages of its own; what it says is not needed, as what nothing reaches is
// free.
void Reader::ReadFreelist() {
  const uint64_t id = into_.meta->freelist;
  if (id == kNoFreelist) return;
  if (id < 2 || id >= reached_.size()) {
    return Damage(id, "the page is outside the file", true);
  }
  const uint8_t* header = file_.data() + id * page_size_;
  if (reached_[id]) Damage(id, "the page is reached twice", true);
  if (LoadLe64(header) != id || LoadLe16(header + 8) != kFreelist) {
    Damage(id, "the freelist's page is none", true);
  }
  const uint64_t end = std::min<uint64_t>(reached_.size(), id + LoadLe32(header + 12) + 1);
  for (uint64_t page = id; page < end; ++page) reached_[page] = true;
}

void Reader::CollectUnused() {
  const uint64_t all = file_.size() / page_size_;
  for (uint64_t id = 2; id < all; ++id) {
    if (id < reached_.size() && reached_[id]) continue;
    const uint64_t offset = id * page_size_;
    if (!into_.unused.empty() && into_.unused.back().offset + into_.unused.back().size == offset) {
      into_.unused.back().size += page_size_;
    } else {
      into_.unused.push_back({offset, page_size_});
    }
  }
}

void Reader::Read() {
  ReadMetas();
  if (into_.meta == nullptr) return;
  page_size_ = into_.meta->page_size;
  const uint64_t whole = file_.size() / page_size_;
  if (into_.meta->high_water > whole) {
    Damage(whole, "the file ends before its high-water mark", true);
  }
  Fill();
  reached_.assign(std::min<uint64_t>(into_.meta->high_water, file_.size() / page_size_), false);
  for (uint64_t id = 0; id < 2 && id < reached_.size(); ++id) {
    const uint8_t* header = file_.data() + id * page_size_;
    if (into_.metas[id].is_whole && (LoadLe64(header) != id || LoadLe64(header + 8) != kMeta)) {
      Damage(id, "the meta's page is none", true);
    }
  }
  std::vector<BoltPair> buckets;
  ReadTree(into_.meta->root, kIsBucket, buckets);
  for (const BoltPair& bucket : buckets) ReadBucket(bucket);
  ReadFreelist();
  CollectUnused();
}

}  // namespace

bool BoltFile::IsUnused(uint64_t offset) const {
  const auto behind = std::ranges::upper_bound(unused, offset, {}, &UnusedPages::offset);
  if (behind == unused.begin()) return false;
  const UnusedPages& before = *(behind - 1);
  return offset - before.offset < before.size;
}

void ReadBoltFile(ByteView file, BoltFile& into) { Reader(file, into, false).Read(); }

void ReadBoltOutline(ByteView file, BoltFile& into) { Reader(file, into, true).Read(); }

std::optional<std::vector<BoltPair>> LeafPairs(ByteView file, const BoltFile& bolt, uint64_t page) {
  const Pages pages(bolt.filled.empty() ? file : ByteView(bolt.filled), *bolt.meta);
  Page leaf;
  std::vector<Element> elements;
  if (!pages.Read(page, leaf, elements).empty() || leaf.flags != kLeaf) return std::nullopt;
  std::vector<BoltPair> pairs;
  pairs.reserve(elements.size());
  for (const Element& element : elements) {
    if (element.flags == 0) pairs.push_back(element.pair);
  }
  return pairs;
}

void ForEachFreeLeaf(ByteView file, const BoltFile& bolt,
                     const std::function<void(const BoltLeaf&)>& visit) {
  uint64_t room = RoomIn(file);
  if (bolt.meta == nullptr) return;
  const Pages pages(bolt.filled.empty() ? file : ByteView(bolt.filled), *bolt.meta);
  for (const UnusedPages& unused : bolt.unused) {
    const uint64_t begin = unused.offset / bolt.meta->page_size;
    const uint64_t end = begin + unused.size / bolt.meta->page_size;
    for (uint64_t id = begin; id < std::min(end, bolt.meta->high_water); ++id) {
      Page page;
      std::vector<Element> elements;
      if (!pages.Read(id, page, elements).empty() || page.flags != kLeaf) continue;
      BoltLeaf leaf{id, {}};
      for (const Element& element : elements) {
        if (element.flags != kIsBucket) {
          leaf.pairs.push_back(element.pair);
          continue;
        }
        Page inner;
        std::vector<Element> inside;
        if (!InlinePage(element.pair, room, inner).empty() || inner.count == 0) continue;
        if (!ElementsOf(inner, inside).empty()) continue;
        for (const Element& one : inside) leaf.pairs.push_back(one.pair);
      }
      visit(leaf);
    }
  }
}

}  // namespace atrest::stores
