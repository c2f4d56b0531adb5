#include "reference/sql/pending_rows.h"

#include <algorithm>
#include <utility>

#include "reference/base/assign.h"
#include "reference/base/json.h"
#include "reference/database/connection.h"

namespace atrest::sql {

std::string EncodeSequences(const std::vector<uint64_t>& sequences) {
  std::string json;
  for (const uint64_t sequence : sequences) {
    json += json.empty() ? '[' : ',';
    json += std::to_string(sequence);
  }
  return json.empty() ? json : json + "]";
}

Result<std::vector<uint64_t>> DecodeSequences(std::string_view json) {
  std::vector<uint64_t> sequences;
  if (json.empty()) return sequences;
  ATREST_ASSIGN(const Json array, ReadJson(json));
  bool is_valid = array.kind == Json::Kind::kArray || array.kind == Json::Kind::kNull;
  for (const Json& item : array.items) {
    const auto sequence = database::Row{{item.text}}.Uint(0);
    is_valid = is_valid && item.kind == Json::Kind::kNumber && sequence.has_value();
    sequences.push_back(sequence.value_or(0));
  }
  if (is_valid) return sequences;
  return Status(Code::kCorrupt, "json: cannot unmarshal value into Go value of type []uint64");
}

void PendingRows::AddSent(const PendingRow& row) {
  rows_[row.id] = {.sent = row.sent, .unacked = static_cast<int64_t>(row.sent.size())};
  for (const uint64_t sequence : row.sent) row_of_sent_[sequence] = row.id;
}

void PendingRows::DropIfObsolete(uint64_t id, std::vector<uint64_t>& obsolete) {
  const auto row = rows_.find(id);
  if (row == rows_.end() || row->second.unacked != 0 || row->second.needed_acks != 0) return;
  rows_.erase(row);
  obsolete.push_back(id);
}

std::vector<uint64_t> PendingRows::Recover(const PendingRow& row, std::set<uint64_t>& pending) {
  last_sent_ = saved_last_sent_ = row.last_sent;
  AddSent(row);
  pending.insert(row.sent.begin(), row.sent.end());
  std::vector<uint64_t> obsolete;
  for (const uint64_t sequence : row.acked) {
    if (pending.erase(sequence) == 0) continue;
    ++rows_[row.id].needed_acks;
    row_of_ack_[sequence] = row.id;
    if (const auto sent = row_of_sent_.extract(sequence)) {
      --rows_[sent.mapped()].unacked;
      DropIfObsolete(sent.mapped(), obsolete);
    }
  }
  return obsolete;
}

void PendingRows::Send(uint64_t sequence) {
  last_sent_ = std::max(last_sent_, sequence);
  unsaved_sent_.insert(unsaved_sent_.end(), sequence);
}

std::vector<uint64_t> PendingRows::Acknowledge(uint64_t sequence) {
  last_sent_ = std::max(last_sent_, sequence);
  std::vector<uint64_t> obsolete;
  if (unsaved_sent_.erase(sequence) > 0) return obsolete;
  // A delivery that was stored without caching has no row here, and stays pending (N38).
  const auto sent = row_of_sent_.extract(sequence);
  if (!sent) return obsolete;
  unsaved_acked_.insert(sequence);
  SavedRow& row = rows_[sent.mapped()];
  if (--row.unacked != 0) return obsolete;
  // All deliveries of the row are acknowledged, so their acknowledgements are dropped. The real
  // server does so even if the row itself stays because it holds acknowledgements for another.
  const std::vector<uint64_t> finished = std::exchange(row.sent, {});
  DropIfObsolete(sent.mapped(), obsolete);
  for (const uint64_t acked : finished) {
    unsaved_acked_.erase(acked);
    if (const auto ack = row_of_ack_.extract(acked)) {
      --rows_[ack.mapped()].needed_acks;
      DropIfObsolete(ack.mapped(), obsolete);
    }
  }
  return obsolete;
}

bool PendingRows::IsFull() const {
  constexpr size_t kUnsavedMax = 2000;
  return unsaved_sent_.size() >= kUnsavedMax || unsaved_acked_.size() >= kUnsavedMax;
}

PendingRow PendingRows::TakeRow(uint64_t id) {
  PendingRow row{id,
                 last_sent_,
                 {unsaved_sent_.begin(), unsaved_sent_.end()},
                 {unsaved_acked_.begin(), unsaved_acked_.end()}};
  unsaved_sent_.clear();
  unsaved_acked_.clear();
  AddSent(row);
  rows_[id].needed_acks = static_cast<int64_t>(row.acked.size());
  for (const uint64_t sequence : row.acked) row_of_ack_[sequence] = id;
  return row;
}

std::optional<uint64_t> PendingRows::TakeLastSent() {
  if (std::exchange(saved_last_sent_, last_sent_) == last_sent_) return std::nullopt;
  return last_sent_;
}

}  // namespace atrest::sql
