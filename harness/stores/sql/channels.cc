#include "harness/stores/sql/channels.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <utility>

#include "harness/stores/sql/message_record.h"
#include "reference/base/assign.h"

namespace atrest::stores::sql {
namespace {

// How many rows of a channel are tried for one whose subject can be read.
constexpr int kSubjectRowsMax = 4;
// No name column is taken to be narrower than this.
constexpr size_t kCutNameBytesMin = 255;

// Appends the numbers of a JSON array. Returns false if TEXT is none, after the numbers that were
// whole.
bool ParseSequenceArray(ByteView bytes, std::vector<uint64_t>& sequences) {
  std::string text(AsText(bytes));
  std::erase_if(text, [](char byte) { return byte == ' ' || byte == '\n'; });
  if (bytes.empty() || text == "[]" || text == "null") return true;
  if (!text.starts_with('[')) return false;
  const char* const end = text.data() + text.size();
  for (const char* at = text.data(); at != end;) {
    uint64_t sequence = 0;
    const auto parsed = std::from_chars(at + 1, end, sequence);
    at = parsed.ptr;
    if (parsed.ec != std::errc() || at == end || (*at != ',' && *at != ']')) return false;
    sequences.push_back(sequence);
    if (*at == ']') return at + 1 == end;
  }
  return false;
}

void AddPendingRows(const std::vector<const PendingRow*>& rows, StoredSubscription& stored) {
  uint64_t& last_sent = stored.subscription.state.last_sent;
  std::set<uint64_t> in_row_order;
  std::set<uint64_t> acknowledged;
  for (const PendingRow* row : rows) {
    (row->sequence > 0 ? stored.has_uncached_rows : stored.has_cached_rows) = true;
    last_sent = std::max({last_sent, row->sequence, row->last_sent});
    std::vector<uint64_t> pending;
    std::vector<uint64_t> acks;
    if (row->sequence > 0) pending.push_back(row->sequence);
    if (!ParseSequenceArray(row->pending, pending)) stored.has_damaged_pending = true;
    if (!ParseSequenceArray(row->acks, acks)) stored.has_damaged_pending = true;
    in_row_order.insert(pending.begin(), pending.end());
    acknowledged.insert(acks.begin(), acks.end());
    for (const uint64_t sequence : acks) in_row_order.erase(sequence);
  }
  stored.repeated =
      std::erase_if(in_row_order, [&](uint64_t it) { return acknowledged.contains(it); });
  stored.subscription.pending = std::move(in_row_order);
}

void AddSubscriptions(const Tables& tables, std::map<int64_t, Channel>& channels) {
  std::map<uint64_t, std::vector<const PendingRow*>> pending;
  for (const PendingRow& row : tables.pending) pending[row.subscription].push_back(&row);
  for (const SubscriptionRow& row : tables.subscriptions) {
    const auto found = channels.find(row.channel);
    if (row.is_deleted || found == channels.end()) continue;
    Channel& channel = found->second;
    channel.known_sequence = std::max(channel.known_sequence, row.last_sent);
    if (!row.proto) continue;
    StoredSubscription& stored = channel.subscriptions.emplace_back();
    SubscriptionState& state = stored.subscription.state;
    auto decoded = DecodeSubscription(*row.proto);
    stored.is_undecodable = !decoded.ok() || decoded.value().id != row.id;
    state.id = row.id;
    if (stored.is_undecodable) continue;
    stored.proto = *row.proto;
    state = std::move(decoded).value();
    state.last_sent = std::max(state.last_sent, row.last_sent);
    AddPendingRows(pending[row.id], stored);
    channel.known_sequence = std::max(channel.known_sequence, state.last_sent);
  }
}

// Whether MySQL can have made STORED of SUBJECT, by replacing characters or by cutting it.
bool IsAlteredName(const std::string& stored, const std::string& subject) {
  const auto is_replaceable = [](char byte) { return byte == '?' || (byte & 0x80) != 0; };
  std::string stored_rest = stored;
  std::string subject_rest = subject;
  std::erase_if(stored_rest, is_replaceable);
  const bool has_replaceable = std::erase_if(subject_rest, is_replaceable) > 0;
  if (stored.size() >= kCutNameBytesMin) return subject_rest.starts_with(stored_rest);
  if (stored.contains('?')) return has_replaceable && stored_rest == subject_rest;
  return subject.starts_with(stored) && (subject[stored.size()] & 0x80) != 0;
}

// Returns the subject of the channel's first readable message, or an empty string.
Result<std::string> FirstSubjectOf(Rows& rows, int64_t channel) {
  std::string subject;
  int count = 0;
  bool is_stopped = false;
  const Status status = rows.ReadMessages(channel, 0, [&](const MessageRow& row) {
    subject = DecodeRecord(row).subject;
    is_stopped = !subject.empty() || ++count == kSubjectRowsMax;
    return is_stopped ? Status(Code::kUnsupported, "stopped") : Status();
  });
  if (!is_stopped) ATREST_TRY(status);
  return subject;
}

Status FindTrueName(Rows& rows, Channel& channel) {
  channel.true_name = channel.row.name;
  ATREST_ASSIGN(const std::string subject, FirstSubjectOf(rows, channel.row.id));
  if (!channel.has_row) {
    channel.true_name = subject.empty() ? "unknown" : subject;
  } else if (!subject.empty() && IsAlteredName(channel.row.name, subject)) {
    channel.true_name = subject;
  }
  return Status();
}

}  // namespace

Result<std::vector<Channel>> ListChannels(Rows& rows) {
  const Tables& tables = rows.tables();
  std::map<int64_t, Channel> by_id;
  for (const int64_t id : tables.message_channels) by_id[id] = {.row = {id}, .has_row = false};
  for (const ChannelRow& row : tables.channels) {
    by_id[row.id] = {.row = row, .known_sequence = row.max_sequence};
    if (row.is_deleted) by_id.erase(row.id);
  }
  AddSubscriptions(tables, by_id);
  std::vector<Channel> channels;
  channels.reserve(by_id.size());
  for (auto at = by_id.rbegin(); at != by_id.rend(); ++at)
    channels.push_back(std::move(at->second));
  // The newest channel that has a row gets the plain name.
  std::stable_partition(channels.begin(), channels.end(), [](auto& it) { return it.has_row; });
  std::set<std::string> row_names;
  std::set<std::string> names;
  const std::optional<ServerInfo> server = ServerInfoOf(tables);
  for (Channel& channel : channels) {
    channel.may_be_of_node = !server || !server->node_id.empty();
    ATREST_TRY(FindTrueName(rows, channel));
    channel.is_shadowed = channel.has_row && !row_names.insert(channel.row.name).second;
    channel.name = channel.true_name;
    while (!names.insert(channel.name).second) channel.name += "#" + std::to_string(channel.row.id);
  }
  std::ranges::sort(channels, {}, &Channel::name);
  return channels;
}

const ServerRow* ServerRowOf(const Tables& tables) {
  const auto found = std::ranges::find(tables.servers, 1, &ServerRow::unique_row);
  return found == tables.servers.end() ? nullptr : &*found;
}

std::optional<ServerInfo> ServerInfoOf(const Tables& tables) {
  const ServerRow* row = ServerRowOf(tables);
  if (row == nullptr) return std::nullopt;
  auto decoded = DecodeServer(row->proto);
  return decoded.ok() ? std::optional(std::move(decoded).value()) : std::nullopt;
}

}  // namespace atrest::stores::sql
