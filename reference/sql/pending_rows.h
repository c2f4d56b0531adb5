// The write cache of one subscription's deliveries and acknowledgements (sql.md 2 and 3). It tracks
// what has not been saved yet and which rows of SubsPending are still needed. It does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "reference/base/status.h"

namespace atrest::sql {

// A row of SubsPending in the cached form.
struct PendingRow {
  uint64_t id = 0;
  uint64_t last_sent = 0;
  std::vector<uint64_t> sent = {};
  std::vector<uint64_t> acked = {};
};

// Converts between sequences and their JSON array. No sequences are the empty text.
std::string EncodeSequences(const std::vector<uint64_t>& sequences);
Result<std::vector<uint64_t>> DecodeSequences(std::string_view json);

class PendingRows {
 public:
  // Takes in a stored row and applies it to `pending`. An acknowledgement that is read before its
  // delivery is ignored (N37). Returns the rows that have become obsolete.
  std::vector<uint64_t> Recover(const PendingRow& row, std::set<uint64_t>& pending);

  void Send(uint64_t sequence);
  // Returns the rows that have become obsolete.
  std::vector<uint64_t> Acknowledge(uint64_t sequence);

  bool HasUnsaved() const { return !unsaved_sent_.empty() || !unsaved_acked_.empty(); }
  bool IsFull() const;
  // Returns everything unsaved as a new row.
  PendingRow TakeRow(uint64_t id);
  // Returns the last sequence sent, if it has changed since the last call.
  std::optional<uint64_t> TakeLastSent();

 private:
  struct SavedRow {
    std::vector<uint64_t> sent = {};
    int64_t unacked = 0;
    int64_t needed_acks = 0;
  };

  void AddSent(const PendingRow& row);
  void DropIfObsolete(uint64_t id, std::vector<uint64_t>& obsolete);

  uint64_t last_sent_ = 0;
  uint64_t saved_last_sent_ = 0;
  std::set<uint64_t> unsaved_sent_;
  std::set<uint64_t> unsaved_acked_;
  std::map<uint64_t, SavedRow> rows_;
  // These two map a sequence to the id of the row that lists it.
  std::map<uint64_t, uint64_t> row_of_sent_;
  std::map<uint64_t, uint64_t> row_of_ack_;
};

}  // namespace atrest::sql
