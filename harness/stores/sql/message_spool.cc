#include "harness/stores/sql/message_spool.h"

#include <algorithm>
#include <optional>
#include <tuple>

#include "reference/base/assign.h"

namespace atrest::stores::sql {
namespace {

constexpr size_t kSpoolBlockBytes = 64 << 10;

// A spooled row is its sequence, timestamp and size, the length of its data, a byte with one bit
// for each of the last three that is not NULL, and the data.
constexpr size_t kSpooledHeaderBytes = 8 + 8 + 8 + 4 + 1;

void AppendSpooled(const MessageRow& row, Bytes& to) {
  const ByteView data = row.data.value_or(ByteView());
  uint8_t header[kSpooledHeaderBytes];
  StoreLe64(header, row.sequence);
  StoreLe64(header + 8, static_cast<uint64_t>(row.timestamp_ns.value_or(0)));
  StoreLe64(header + 16, static_cast<uint64_t>(row.size.value_or(0)));
  StoreLe32(header + 24, static_cast<uint32_t>(data.size()));
  header[28] =
      static_cast<uint8_t>((row.timestamp_ns ? 1 : 0) | (row.size ? 2 : 0) | (row.data ? 4 : 0));
  Append(to, header);
  Append(to, data);
}

std::vector<MessageRow> SpooledRows(int64_t channel, ByteView block) {
  std::vector<MessageRow> rows;
  for (size_t at = 0; at < block.size();) {
    const uint8_t* header = block.data() + at;
    const uint32_t length = LoadLe32(header + 24);
    MessageRow& row = rows.emplace_back(MessageRow{channel, LoadLe64(header)});
    if ((header[28] & 1) != 0) row.timestamp_ns = static_cast<int64_t>(LoadLe64(header + 8));
    if ((header[28] & 2) != 0) row.size = static_cast<int64_t>(LoadLe64(header + 16));
    if ((header[28] & 4) != 0) row.data = block.subspan(at + kSpooledHeaderBytes, length);
    at += kSpooledHeaderBytes + length;
  }
  return rows;
}

}  // namespace

// Merges the blocks of one channel. A block is loaded only when its first row is due.
class MessageSpool::Merge {
 public:
  Merge(const MessageSpool& spool, int64_t channel, bool is_ascending)
      : spool_(spool), channel_(channel), is_ascending_(is_ascending) {}

  Status Run(std::vector<Block> blocks, const MessageRowVisitor& visit) {
    const auto start_of = [&](const Block& it) {
      return RankOf(is_ascending_ ? it.first : it.last);
    };
    std::ranges::sort(blocks, {}, start_of);
    std::optional<uint64_t> previous;
    for (size_t next = 0; next < blocks.size() || !open_.empty();) {
      if (next < blocks.size() &&
          (open_.empty() || start_of(blocks[next]) <= open_.begin()->first)) {
        ATREST_TRY(Open(blocks[next++]));
        continue;
      }
      auto node = open_.extract(open_.begin());
      std::vector<MessageRow>& rows = node.mapped().rows;
      if (previous == rows.back().sequence) {
        return Status(Code::kCorrupt, "the dump has two rows for message " +
                                          std::to_string(*previous) + " of channel ID " +
                                          std::to_string(channel_));
      }
      previous = rows.back().sequence;
      ATREST_TRY(visit(rows.back()));
      rows.pop_back();
      if (rows.empty()) continue;
      node.key() = RankOf(rows.back().sequence);
      open_.insert(std::move(node));
    }
    return Status();
  }

 private:
  struct OpenBlock {
    Bytes bytes;
    std::vector<MessageRow> rows;  // They refer to `bytes`. The next one is last.
  };

  uint64_t RankOf(uint64_t sequence) const { return is_ascending_ ? sequence : ~sequence; }

  Status Open(const Block& block) {
    OpenBlock opened;
    ATREST_ASSIGN(opened.bytes, spool_.Load(block));
    opened.rows = SpooledRows(channel_, opened.bytes);
    if (is_ascending_) std::ranges::reverse(opened.rows);
    const uint64_t rank = RankOf(opened.rows.back().sequence);
    open_.emplace(rank, std::move(opened));
    return Status();
  }

  const MessageSpool& spool_;
  const int64_t channel_;
  const bool is_ascending_;
  std::multimap<uint64_t, OpenBlock> open_;  // By the rank of the next row.
};

Status MessageSpool::Add(size_t store, const MessageRow& row) {
  const size_t offset = buffer_.size();
  AppendSpooled(row, buffer_);
  buffered_.push_back({{store, row.channel}, row.sequence, offset, buffer_.size() - offset});
  if (buffer_.size() + buffered_.size() * sizeof(Buffered) < buffer_bytes_) return Status();
  if (file_ == nullptr) {
    std::string path;
    ATREST_ASSIGN(file_, files_.CreateTemporary(directory_, "atrest-rows-", &path));
    ATREST_TRY(files_.Remove(path));
  }
  return WriteRun();
}

Status MessageSpool::Finish() {
  ATREST_TRY(WriteRun());
  buffer_.shrink_to_fit();
  buffered_.shrink_to_fit();
  return Status();
}

Status MessageSpool::WriteRun() {
  const auto is_before = [](const Buffered& a, const Buffered& b) {
    return a.key != b.key ? a.key < b.key : a.sequence < b.sequence;
  };
  if (!std::is_sorted(buffered_.begin(), buffered_.end(), is_before))
    std::sort(buffered_.begin(), buffered_.end(), is_before);
  Block block;
  Bytes bytes;
  for (size_t i = 0; i < buffered_.size(); ++i) {
    const Buffered& row = buffered_[i];
    if (bytes.empty()) block.first = row.sequence;
    block.last = row.sequence;
    Append(bytes, ByteView(buffer_).subspan(row.offset, row.bytes));
    const bool ends_channel = i + 1 == buffered_.size() || buffered_[i + 1].key != row.key;
    if (ends_channel || bytes.size() >= kSpoolBlockBytes)
      ATREST_TRY(WriteBlock(row.key, block, bytes));
  }
  buffer_.clear();
  buffered_.clear();
  return Status();
}

Status MessageSpool::WriteBlock(const Key& key, Block block, Bytes& bytes) {
  block.offset = size_;
  block.bytes = bytes.size();
  blocks_[key].push_back(block);
  size_ += bytes.size();
  if (file_ == nullptr) {
    Append(memory_, bytes);
  } else {
    ATREST_TRY(file_->Append(bytes).WithPrefix("cannot sort the dump's rows in TMPDIR: "));
  }
  bytes.clear();
  return Status();
}

Result<Bytes> MessageSpool::Load(const Block& block) const {
  if (file_ == nullptr) {
    const ByteView bytes = ByteView(memory_).subspan(block.offset, block.bytes);
    return Bytes(bytes.begin(), bytes.end());
  }
  Bytes bytes(block.bytes);
  ATREST_ASSIGN(const size_t read, file_->ReadAt(block.offset, bytes));
  if (read != bytes.size()) return Status(Code::kIo, "a temporary file became shorter");
  return bytes;
}

Status MessageSpool::ReadAscending(const Key& key, uint64_t first_sequence,
                                   const MessageRowVisitor& visit) {
  std::vector<Block> blocks = blocks_[key];
  std::erase_if(blocks, [&](const Block& block) { return block.last < first_sequence; });
  return Merge(*this, key.second, true).Run(std::move(blocks), [&](const MessageRow& row) {
    return row.sequence < first_sequence ? Status() : visit(row);
  });
}

Status MessageSpool::ReadDescending(const Key& key, const MessageRowVisitor& visit) {
  return Merge(*this, key.second, false).Run(blocks_[key], visit);
}

}  // namespace atrest::stores::sql
