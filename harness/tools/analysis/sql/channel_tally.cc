#include "harness/tools/analysis/sql/channel_tally.h"

#include <algorithm>
#include <utility>

#include "harness/stores/sql/message_record.h"
#include "harness/stores/sql/schema.h"
#include "reference/base/assign.h"

namespace atrest::analysis::sql {
namespace {

using stores::sql::Channel;
using stores::sql::MessageRecord;
using stores::sql::MessageRow;
using stores::sql::RecordState;

// The rows below each of these sequences are removed by the limits on count and bytes.
struct Floors {
  uint64_t at_start = 0;
  uint64_t at_publish = 0;
};

uint64_t NotNegative(int64_t value) { return static_cast<uint64_t>(std::max<int64_t>(value, 0)); }

forecast::ServerLimits LimitsFor(const Channel& channel, const Request& request) {
  if (!request.predicts_delivery) return {};
  if (request.limits) return request.limits(channel.row.name);
  if (request.server) return request.server->limits(channel.row.name);
  return {NotNegative(channel.row.max_messages), NotNegative(channel.row.max_bytes),
          channel.row.max_age_ns};
}

// A start applies such a limit only if it is lower than the stored one (N36).
Result<Floors> FloorsOf(stores::sql::Rows& rows, const Channel& channel,
                        const forecast::ServerLimits& limits) {
  Floors floors;
  if (limits.messages == 0 && limits.bytes == 0) return floors;
  uint64_t count = 0;
  uint64_t bytes = 0;
  ATREST_TRY(rows.ListMessages(channel.row.id, [&](const MessageRow& row, uint64_t) {
    bytes += NotNegative(row.size.value_or(0));
    if (++count == 1) return;
    const bool is_too_many = limits.messages > 0 && count > limits.messages;
    const bool is_too_large = limits.bytes > 0 && bytes > limits.bytes;
    if (is_too_many || is_too_large)
      floors.at_publish = std::max(floors.at_publish, row.sequence + 1);
    if ((is_too_many && limits.messages < NotNegative(channel.row.max_messages)) ||
        (is_too_large && limits.bytes < NotNegative(channel.row.max_bytes)))
      floors.at_start = std::max(floors.at_start, row.sequence + 1);
  }));
  return floors;
}

class RowCounter {
 public:
  RowCounter(const Channel& channel, const stores::NamedKeys& keys, const Request& request,
             uint64_t capacity, const Floors& floors)
      : channel_(channel),
        now_ns_(request.question.now_ns),
        age_ns_(LimitsFor(channel, request).age_ns),
        capacity_(capacity),
        floors_(floors),
        opener_(keys, channel.row.name, channel.may_be_of_node) {}

  void Add(const MessageRow& row) {
    if (tally_.rows++ > 0) tally_.missing += row.sequence - tally_.last_row - 1;
    tally_.last_row = row.sequence;
    tally_.bytes += row.data ? row.data->size() : 0;
    if (!row.timestamp_ns || !row.size) ++tally_.without_columns;
    const bool is_old = IsOlder(row, age_ns_);
    tally_.is_emptied_by_age = is_old && (tally_.rows == 1 || tally_.is_emptied_by_age);
    const MessageRecord record = stores::sql::DecodeRecord(row);
    if (record.state == RecordState::kPayloadCut) ++tally_.payloads_cut;
    if (record.state == RecordState::kTimestampCut) ++tally_.timestamps_cut;
    if (record.state == RecordState::kUndecodable) ++tally_.undecodable;
    if (record.state == RecordState::kOtherSequence) ++tally_.misplaced;
    if (!record.is_whole()) return;
    if (stores::sql::ContradictsColumns(row, record)) ++tally_.with_other_columns;
    if (!channel_.has_subject(record.subject) && !opener_.Open(record).needs_subject)
      ++tally_.with_other_subject;
    AddHeld(row, record);
    if (is_old) {
      ++(IsOlder(row, channel_.row.max_age_ns) ? tally_.outcome.expired : tally_.deleted_at_start);
    } else if (row.sequence < floors_.at_start) {
      ++tally_.deleted_at_start;
    } else {
      if (row.sequence < floors_.at_publish) ++tally_.deleted_at_publish;
      AddKept(row, record);
    }
  }

  ChannelTally Finish() {
    tally_.outcome.name = channel_.name;
    tally_.outcome.stored_bytes = tally_.bytes;
    tally_.outcome.last_sequence = std::max(tally_.last_row, channel_.known_sequence);
    return std::move(tally_);
  }

 private:
  bool IsOlder(const MessageRow& row, int64_t age_ns) const {
    return age_ns > 0 && row.timestamp_ns && *row.timestamp_ns <= now_ns_ - age_ns;
  }

  void AddHeld(const MessageRow& row, const MessageRecord& record) {
    StreamOutcome& outcome = tally_.outcome;
    if (outcome.held++ == 0) {
      outcome.first_sequence = row.sequence;
      outcome.first_ns = record.timestamp_ns;
    }
    outcome.last_held = row.sequence;
    outcome.last_ns = record.timestamp_ns;
  }

  void AddKept(const MessageRow& row, const MessageRecord& record) {
    ++tally_.kept;
    const stores::sql::OpenedPayload opened = opener_.Open(record);
    if (opened.is_encrypted) {
      ++tally_.encrypted;
      if (opened.inner_layer == stores::InnerLayer::kDecrypted) ++tally_.inner_decrypted;
      if (opened.inner_layer == stores::InnerLayer::kLocked) ++tally_.inner_locked;
      if (opened.needs_subject) ++tally_.under_other_name;
      if (opened.key != nullptr && !opened.needs_subject) ++tally_.decrypted[opened.key];
      if (opened.is_locked()) tally_.outcome.is_locked = true;
    } else if (!record.stored.empty()) {
      ++tally_.plaintext;
      if (stores::sql::HasCipherCode(record.stored)) ++tally_.plaintext_like_ciphertext;
      if (row.data->size() + stores::kOverheadBytes > capacity_) ++tally_.too_large_to_encrypt;
    }
  }

  const Channel& channel_;
  const int64_t now_ns_;
  const int64_t age_ns_;
  const uint64_t capacity_;
  const Floors floors_;
  stores::sql::RecordOpener opener_;
  ChannelTally tally_;
};

}  // namespace

Result<ChannelTally> TallyChannel(stores::sql::Rows& rows, const Channel& channel,
                                  const stores::NamedKeys& keys, const Request& request,
                                  const std::function<void()>& on_row) {
  ATREST_ASSIGN(const Floors floors, FloorsOf(rows, channel, LimitsFor(channel, request)));
  const uint64_t capacity = stores::sql::BlobCapacity(rows.tables(), stores::sql::Table::kMessages);
  RowCounter counter(channel, keys, request, capacity, floors);
  ATREST_TRY(rows.ReadMessages(channel.row.id, 0, [&](const MessageRow& row) {
    on_row();
    counter.Add(row);
    return Status();
  }));
  return counter.Finish();
}

}  // namespace atrest::analysis::sql
