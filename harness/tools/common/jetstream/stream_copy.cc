#include "harness/tools/common/jetstream/stream_copy.h"

#include <algorithm>

#include "harness/stores/jetstream/streams.h"

namespace atrest::rescue {
namespace {

using stores::FoundKind;
using stores::FoundMessage;
using stores::Unread;
using stores::jetstream::BlockIndex;
using stores::jetstream::StreamIndex;

bool IsInIndex(const StreamIndex& index, uint64_t sequence) {
  if (sequence > index.last.sequence) return false;
  if (sequence < index.first.sequence) return true;
  const auto behind = std::ranges::upper_bound(
      index.blocks, sequence, {}, [](const BlockIndex& block) { return block.first.sequence; });
  if (behind == index.blocks.begin()) return false;
  const BlockIndex& block = *std::prev(behind);
  // What lies between two blocks was in one that was emptied.
  return sequence > block.last.sequence || block.deleted.Contains(sequence);
}

// Whether an index has this message, and not as a deleted one.
bool IsIndexed(const stores::jetstream::StreamFiles& files, uint64_t sequence) {
  if (files.index)
    return sequence <= files.index->last.sequence && !IsInIndex(*files.index, sequence);
  return std::ranges::any_of(files.block_indexes, [&](const auto& block) {
    const BlockIndex& index = block.second;
    return sequence >= index.first.sequence && sequence <= index.last.sequence &&
           !index.deleted.Contains(sequence);
  });
}

uint64_t IndexedMessages(const stores::jetstream::StreamFiles& files) {
  if (files.index) return files.index->messages;
  uint64_t sum = 0;
  for (const auto& [number, index] : files.block_indexes) sum += index.messages;
  return sum;
}

// Messages that the index has in blocks before the first one that is there.
struct Dropped {
  uint64_t messages = 0;
  uint64_t end = 0;  // the sequence behind them
};

Dropped DroppedOf(const StreamCopy& copy) {
  Dropped dropped;
  if (!copy.files.index || copy.folder.blocks.empty()) return dropped;
  for (const BlockIndex& block : copy.files.index->blocks) {
    if (block.number >= *copy.folder.blocks.begin()) break;
    if (block.last.sequence < block.first.sequence) continue;
    const auto deleted = block.deleted.First(block.deleted.size());
    const auto in_block = static_cast<uint64_t>(std::ranges::count_if(
        deleted, [&](uint64_t sequence) { return sequence >= block.first.sequence; }));
    const uint64_t span = block.last.sequence - block.first.sequence + 1;
    dropped.messages += span - std::min(span, in_block);
    dropped.end = block.last.sequence + 1;
  }
  return dropped;
}

class Looker : public stores::MessageVisitor {
 public:
  explicit Looker(StreamCopy& copy) : copy_(copy) {}

  Status See(const FoundMessage& message) override {
    if (!message.is_right) {
      copy_.wrong.push_back(message.sequence);
      return Status();
    }
    if (message.sequence > copy_.last.sequence)
      copy_.last = {message.sequence, message.timestamp_ns};
    if (message.is_deleted || message.kind != FoundKind::kMessage) {
      copy_.deleted.push_back(message.sequence);
    } else {
      copy_.live.Add(message);
      indexed_ += IsIndexed(copy_.files, message.sequence) ? 1 : 0;
    }
    return Status();
  }
  Status See(const Unread& unread) override {
    copy_.unread.push_back(unread);
    return Status();
  }
  // Live messages that an index has, too.
  uint64_t indexed() const { return indexed_; }

 private:
  StreamCopy& copy_;
  uint64_t indexed_ = 0;
};

}  // namespace

void ContentSum::Add(const FoundMessage& message) {
  Bytes head(3 * 8);
  StoreLe64(head.data(), message.sequence);
  StoreLe64(head.data() + 8, static_cast<uint64_t>(message.timestamp_ns));
  StoreLe64(head.data() + 16, message.subject.size() << 32 | message.header.size());
  sum_ = stores::Sha256({sum_, head, AsBytes(message.subject), message.header, message.payload});
  ++count_;
}

bool StreamCopy::IsWhole() const {
  const bool has_keys = std::ranges::all_of(
      files.block_keys, [](const auto& key) { return key.second.opened.has_value(); });
  // Blocks in clear would be encrypted by the server, which not every version does without loss.
  const bool is_uniform = !is_sealed() || files.block_keys.size() == folder.blocks.size();
  const bool has_index = files.index.has_value() && !files.is_index_clear;
  const bool has_meta = !is_sealed() || (files.meta.key && files.meta.key->opened);
  const bool is_index_right = std::ranges::none_of(files.damage, [](const Unread& damage) {
    return damage.file.find("/msgs/") != std::string::npos || damage.file.starts_with("msgs/");
  });
  return unread.empty() && wrong.empty() && lacking == 0 && has_keys && is_uniform && has_index &&
         has_meta && is_index_right;
}

bool StreamCopy::IsDeleted(uint64_t sequence) const {
  if (std::ranges::binary_search(deleted, sequence)) return true;
  if (files.index) return IsInIndex(*files.index, sequence);
  return std::ranges::any_of(files.block_indexes, [&](const auto& block) {
    const BlockIndex& index = block.second;
    return sequence >= index.first.sequence && sequence <= index.last.sequence &&
           index.deleted.Contains(sequence);
  });
}

namespace {

// What an index has and no block: a block that is empty, or ends between two records, looks right
// by itself. INDEXED: live messages that both have.
void Compare(StreamCopy& copy, uint64_t indexed) {
  const Dropped dropped = DroppedOf(copy);
  uint64_t before = 0;
  for (const uint64_t sequence : copy.deleted) {
    if (IsIndexed(copy.files, sequence)) ++(sequence < dropped.end ? before : indexed);
  }
  const uint64_t wanted = IndexedMessages(copy.files);
  const uint64_t kept = wanted - std::min(wanted, dropped.messages);
  copy.lacking = kept - std::min(kept, indexed);
  copy.dropped = dropped.messages - std::min(dropped.messages, before);
  // Until 2.9 a block has an index of its own, which goes with it.
  for (const auto& [path, entry] : copy.folder.files) {
    if (!path.starts_with("msgs/") || !path.ends_with(".idx")) continue;
    const std::string block = path.substr(0, path.size() - 4) + ".blk";
    const std::string file = copy.folder.path + block;
    const bool is_known = std::ranges::find(copy.unread, file, &Unread::file) != copy.unread.end();
    if (copy.folder.Find(block) != nullptr || is_known) continue;
    Unread& unread = copy.unread.emplace_back();
    unread.stream = copy.folder.shown;
    unread.file = file;
    unread.why = "the file is missing, so its messages are lost";
  }
}

}  // namespace

Status Look(StreamCopy& copy) {
  Looker looker(copy);
  ATREST_TRY(stores::jetstream::ReadFolder(*copy.store, copy.folder, copy.files, looker));
  std::ranges::sort(copy.deleted);
  copy.deleted.erase(std::unique(copy.deleted.begin(), copy.deleted.end()), copy.deleted.end());
  Compare(copy, looker.indexed());
  if (copy.files.index && copy.files.index->last.sequence > copy.last.sequence)
    copy.last = copy.files.index->last;
  for (const auto& [number, index] : copy.files.block_indexes) {
    if (index.last.sequence > copy.last.sequence) copy.last = index.last;
  }
  return Status();
}

bool CopyCursor::NextBlock() {
  for (; block_ != copy_.folder.blocks.end(); ++block_) {
    const uint64_t number = *block_;
    const auto key = copy_.files.block_keys.find(number);
    const bool is_sealed = key != copy_.files.block_keys.end();
    if (is_sealed && !key->second.opened) continue;
    const auto& entry = *copy_.folder.Find("msgs/" + std::to_string(number) + ".blk");
    file_ = std::make_unique<stores::jetstream::BlockFile>(
        copy_.store->tree, entry, is_sealed ? &key->second.opened->seed : nullptr);
    walk_ = std::make_unique<stores::jetstream::BlockWalk>(file_->records(), copy_.folder.stream,
                                                           number);
    ++block_;
    return true;
  }
  return false;
}

bool CopyCursor::Next() {
  std::optional<Unread> unread;
  while (walk_ || NextBlock()) {
    if (!walk_->Next(message_, unread)) {
      walk_.reset();
      continue;
    }
    if (!message_ || !message_->is_right || message_->kind != FoundKind::kMessage) continue;
    if (message_->sequence <= last_) {
      ++passed_over_;
      continue;
    }
    last_ = message_->sequence;
    return true;
  }
  message_.reset();
  return false;
}

}  // namespace atrest::rescue
