#include "harness/stores/archive/expansion.h"

#include <algorithm>
#include <atomic>
#include <list>
#include <map>
#include <mutex>
#include <utility>

#include "harness/stores/source.h"
#include "reference/base/assign.h"

namespace atrest::stores::archive {
namespace {

struct SharedPieces {
  using Key = std::pair<uint64_t, uint64_t>;  // The id of a PieceCache, and a number.
  using Order = std::list<std::pair<Key, PieceCache::Piece>>;

  std::mutex mutex;
  Order newest_first;
  std::map<Key, Order::iterator> by_key;
  uint64_t bytes = 0;
  std::atomic<uint64_t> last_id = 0;
};

SharedPieces& AllPieces() {
  static SharedPieces pieces;
  return pieces;
}

Result<Bytes> ReadPartOf(Tree& tree, TreeEntry file, uint64_t offset, uint64_t size) {
  if (offset >= file.size) return Bytes();
  file.size = offset + std::min(size, file.size - offset);
  ATREST_ASSIGN(Bytes bytes, tree.Read(file, offset));
  if (bytes.size() != file.size - offset) return Status(Code::kIo, kBecameShorter);
  return bytes;
}

class UncompressedFile : public Expansion {
 public:
  UncompressedFile(Tree& tree, TreeEntry file) : tree_(tree), file_(std::move(file)) {}

  Result<Bytes> Read(uint64_t offset, uint64_t size) override {
    return ReadPartOf(tree_, file_, offset, size);
  }
  Result<uint64_t> Finish() override { return file_.size; }

 private:
  Tree& tree_;
  const TreeEntry file_;
};

}  // namespace

ArchiveSettings& Settings() {
  static ArchiveSettings settings;
  return settings;
}

Status CheckExpandedSize(uint64_t file_size, uint64_t expanded) {
  constexpr uint64_t kRatioMax = 200;
  constexpr uint64_t kAlwaysAllowed = uint64_t{1} << 30;
  const std::optional<uint64_t>& given = Settings().expanded_max;
  const uint64_t limit = given.value_or(std::max(kAlwaysAllowed, kRatioMax * file_size));
  if (expanded <= limit) return {};
  return {Code::kInvalid, "it expands beyond the limit of " + std::to_string(limit) + " bytes" +
                              (given ? "" : " (200 times its size, but at least 1 GiB)") +
                              ". If you trust it, raise the limit with --max-expanded SIZE"};
}

PieceCache::PieceCache() : id_(++AllPieces().last_id) {}

PieceCache::Piece PieceCache::Find(uint64_t number) const {
  SharedPieces& all = AllPieces();
  const std::lock_guard lock(all.mutex);
  const auto found = all.by_key.find({id_, number});
  if (found == all.by_key.end()) return nullptr;
  all.newest_first.splice(all.newest_first.begin(), all.newest_first, found->second);
  return found->second->second;
}

PieceCache::Piece PieceCache::Put(uint64_t number, Bytes bytes) const {
  constexpr uint64_t kCachedBytesMax = 48 << 20;
  Piece piece = std::make_shared<const Bytes>(std::move(bytes));
  SharedPieces& all = AllPieces();
  const std::lock_guard lock(all.mutex);
  const SharedPieces::Key key = {id_, number};
  if (all.by_key.contains(key)) return piece;
  all.bytes += piece->capacity();
  while (all.bytes > kCachedBytesMax && !all.newest_first.empty()) {
    all.bytes -= all.newest_first.back().second->capacity();
    all.by_key.erase(all.newest_first.back().first);
    all.newest_first.pop_back();
  }
  all.newest_first.emplace_front(key, piece);
  all.by_key[key] = all.newest_first.begin();
  return piece;
}

const Flaw* Expansion::FlawIn(uint64_t begin, uint64_t end) const {
  auto flaw = std::ranges::partition_point(
      flaws_, [&](const Flaw& it) { return it.at + it.size <= begin; });
  while (flaw != flaws_.end() && flaw->at < end && flaw->is_corrected) ++flaw;
  return flaw != flaws_.end() && flaw->at < end ? &*flaw : nullptr;
}

Result<Bytes> PiecewiseExpansion::ReadFile(uint64_t offset, uint64_t size) const {
  return ReadPartOf(tree_, file_, offset, size);
}

Status PiecewiseExpansion::ExpandPast(uint64_t offset) {
  while (!is_at_end_ && expanded() <= offset) {
    if (expanded() == 0) Settings().on_progress(0, file_.size);
    uint64_t consumed = 0;
    ATREST_ASSIGN(Bytes piece, ExpandNext(consumed));
    is_at_end_ = piece.empty();
    Settings().on_progress(is_at_end_ ? file_.size : consumed, file_.size);
    if (is_at_end_) break;
    ATREST_TRY(CheckExpandedSize(file_.size, expanded() + piece.size()));
    bounds_.push_back(expanded() + piece.size());
    cache_.Put(bounds_.size() - 2, std::move(piece));
  }
  return {};
}

Result<Bytes> PiecewiseExpansion::Read(uint64_t offset, uint64_t size) {
  Bytes bytes;
  bytes.reserve(std::min(size, expanded() - std::min(offset, expanded())));
  while (bytes.size() < size) {
    const uint64_t at = offset + bytes.size();
    ATREST_TRY(ExpandPast(at));
    if (at >= expanded()) break;
    const auto number =
        static_cast<size_t>(std::ranges::upper_bound(bounds_, at) - bounds_.begin()) - 1;
    PieceCache::Piece piece = cache_.Find(number);
    if (piece == nullptr) {
      ATREST_ASSIGN(Bytes again, ExpandAgain(number));
      piece = cache_.Put(number, std::move(again));
    }
    if (piece->size() != bounds_[number + 1] - bounds_[number])
      return Status(Code::kIo, file_.path + " changed while it was being read");
    const ByteView rest = ByteView(*piece).subspan(at - bounds_[number]);
    Append(bytes, rest.first(std::min<uint64_t>(rest.size(), size - bytes.size())));
  }
  return bytes;
}

Result<uint64_t> PiecewiseExpansion::Finish() {
  ATREST_TRY(ExpandPast(UINT64_MAX));
  return expanded();
}

std::unique_ptr<Expansion> OpenUncompressed(Tree& tree, const TreeEntry& file) {
  return std::make_unique<UncompressedFile>(tree, file);
}

}  // namespace atrest::stores::archive
