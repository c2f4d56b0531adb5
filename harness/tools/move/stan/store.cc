#include "harness/tools/move/stan/store.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "harness/stores/file_source.h"
#include "harness/stores/raftlog/node_durables.h"
#include "harness/stores/stan/layout.h"
#include "harness/stores/stan/served_messages.h"
#include "harness/stores/stan/slice_messages.h"
#include "harness/tools/common/opener.h"
#include "reference/base/assign.h"

namespace atrest::moving {
namespace {

using inspect::FileSource;

std::string Damage(const std::string& file, const stores::DamagedBytes& damage) {
  return file + ": " + std::to_string(damage.bytes) + " bytes at " + std::to_string(damage.offset) +
         " cannot be read: " + damage.why;
}

}  // namespace

// The files of a slice, and what a server finds in them.
class StanStore::Slice {
 public:
  Slice(const StanStore& store, const std::string& channel, uint64_t number, bool has_index)
      : name_(stores::SliceName(channel, number, stores::kDataSuffix)) {
    const std::string folder = store.store_.directory + "/";
    if (has_index) {
      index_.emplace(*store.files_,
                     folder + stores::SliceName(channel, number, stores::kIndexSuffix));
    }
    data_.emplace(*store.files_, folder + name_);
    const bool has_good_index = index_ && index_->status().ok();
    if (data_->status().ok())
      served_ = stores::FindServed(*data_, has_good_index ? &*index_ : nullptr, store.checksum_);
  }

  // A running server removes slices whose messages have all expired.
  bool is_gone() const { return data_->status().code() == Code::kNotFound; }
  const Status& status() const { return data_->status(); }
  stores::Source& data() { return *data_; }
  const std::string& name() const { return name_; }
  const std::vector<stores::ServedMessage>& messages() const { return served_.messages; }
  // What stands at the end of the last slice may be in the middle of being written.
  std::string Damaged(bool is_last) const {
    for (const stores::DamagedBytes& damage : served_.damage) {
      if (!is_last || damage.offset + damage.bytes != data_->size()) return Damage(name_, damage);
    }
    return "";
  }

 private:
  std::string name_;
  std::optional<FileSource> index_;
  std::optional<FileSource> data_;
  stores::ServedSlice served_;
};

StanStore::StanStore(env::FileSystem& files, const StoreToMove& store)
    : files_(&files), store_(store), keys_(exporting::AllReadings(store.keys)) {
  for (const stores::NamedKey& named : keys_) secrets_.push_back(named.key);
}

Result<StanStore> StanStore::Open(env::FileSystem& files, const StoreToMove& store) {
  StanStore opened(files, store);
  ATREST_ASSIGN(const inspect::Layout layout, inspect::ReadLayout(files, store.directory));
  for (const auto& [name, channel] : layout.channels) opened.channels_.push_back(name);
  stores::DamageList damage;
  FileSource server(files, store.directory + "/" + stores::kServerFile);
  const auto info = stores::ReadServer(server, opened.checksum_, damage);
  if (info && !info->node_id.empty() && store.raft_log.empty()) {
    return Status(Code::kInvalid,
                  store.directory + " is of node " + info->node_id +
                      " of a cluster, whose durable subscriptions are in its Raft log alone: give "
                      "the folder that has its raft.log by --raft-log");
  }
  return opened;
}

Result<std::map<uint64_t, bool>> StanStore::SlicesOf(const std::string& channel) const {
  ATREST_ASSIGN(const auto entries, files_->List(store_.directory + "/" + channel));
  std::map<uint64_t, bool> slices;
  for (const env::DirectoryEntry& entry : entries) {
    const auto file = stores::SliceFileOf(entry.name);
    if (file && !file->is_index) slices.try_emplace(file->number, false);
  }
  for (const env::DirectoryEntry& entry : entries) {
    const auto file = stores::SliceFileOf(entry.name);
    if (file && file->is_index && slices.contains(file->number)) slices[file->number] = true;
  }
  return slices;
}

// The sequence from which on a server that opens the store would have the messages.
Result<uint64_t> StanStore::FirstKept(const std::string& channel, int64_t now_ns) const {
  // What a server adds to the size of a record.
  constexpr uint64_t kRecordOverhead = 40;
  if (!store_.limits) return uint64_t{0};
  const ChannelLimits limits = store_.limits(channel);
  ATREST_ASSIGN(const auto slices, SlicesOf(channel));
  uint64_t first = UINT64_MAX;
  uint64_t messages = 0;
  uint64_t bytes = 0;
  for (auto slice = slices.rbegin(); slice != slices.rend(); ++slice) {
    const Slice files(*this, channel, slice->first, slice->second);
    for (auto at = files.messages().rbegin(); at != files.messages().rend(); ++at) {
      bytes += at->size + kRecordOverhead;
      ++messages;
      const bool is_too_old = limits.age_ns > 0 && at->timestamp_ns + limits.age_ns <= now_ns;
      const bool is_too_many = limits.messages > 0 && messages > limits.messages;
      // The last one stays, however large it is.
      const bool is_too_much = limits.bytes > 0 && bytes > limits.bytes && messages > 1;
      if (is_too_old || is_too_many || is_too_much) return first;
      first = at->sequence;
    }
  }
  return first;
}

Result<Overview> StanStore::Look(const std::string& channel, int64_t now_ns) {
  ATREST_ASSIGN(const uint64_t first, FirstKept(channel, now_ns));
  first_kept_[channel] = first;
  ATREST_ASSIGN(const auto slices, SlicesOf(channel));
  Overview overview;
  for (const auto& [number, has_index] : slices) {
    Slice slice(*this, channel, number, has_index);
    if (slice.is_gone()) continue;
    if (!slice.status().ok()) return Status(Code::kCorrupt, slice.status().message());
    for (const stores::ServedMessage& message : slice.messages()) {
      overview.next = std::max(overview.next, message.sequence + 1);
      if (message.sequence < first) continue;
      overview.sequences.Add(message.sequence);
      overview.stored_bytes += message.size;
      if (message.size <= overview.largest_bytes) continue;
      overview.largest_bytes = message.size;
      overview.largest = message.sequence;
    }
  }
  return overview;
}

Status StanStore::Read(const std::string& channel, uint64_t from, const TakeMessage& take) {
  from = std::max(from, first_kept_[channel]);
  ATREST_ASSIGN(const auto slices, SlicesOf(channel));
  stores::ChannelKeys opener(secrets_, channel);
  for (const auto& [number, has_index] : slices) {
    Slice slice(*this, channel, number, has_index);
    if (slice.is_gone()) continue;
    if (!slice.status().ok()) return Status(Code::kCorrupt, slice.status().message());
    for (const stores::ServedMessage& served : slice.messages()) {
      if (served.sequence < from) continue;
      MessageToMove message;
      message.sequence = served.sequence;
      const auto record = stores::ReadServed(slice.data(), served, checksum_);
      std::optional<Bytes> opened;
      if (!record.ok()) {
        message.why = slice.name() + ": " + record.status().message();
      } else {
        message.timestamp_ns = record.value().timestamp_ns;
        message.reply = record.value().reply;
        message.payload = record.value().data.value_or(ByteView());
        size_t by = 0;
        if (stores::LooksSealed(message.payload)) opened = opener.Open(message.payload, by);
        if (opened) {
          ++opened_by_[keys_[by].name];
          message.payload = *opened;
        } else if (stores::LooksSealed(message.payload) && !store_.as_stored) {
          message.is_locked = true;
          message.why = keys_.empty() ? "it is sealed, and no key was given"
                                      : "it is sealed, and no given key opens it";
        }
      }
      ATREST_TRY(take(message));
    }
    // What cannot be read may have been any message, so it stands behind those of its slice.
    MessageToMove damaged;
    damaged.why = slice.Damaged(number == slices.rbegin()->first);
    const uint64_t last = slice.messages().empty() ? from : slice.messages().back().sequence;
    if (!damaged.why.empty() && last >= from) ATREST_TRY(take(damaged));
  }
  return Status();
}

Result<std::map<std::string, std::vector<Durable>>> StanStore::Durables() const {
  if (!store_.raft_log.empty()) return DurablesOfNode();
  std::map<std::string, std::vector<Durable>> durables;
  for (const std::string& channel : channels_) {
    FileSource file(*files_, store_.directory + "/" + channel + "/" + stores::kSubscriptionsFile);
    stores::DamageList damage;
    const auto subscriptions = stores::ReadSubscriptions(file, checksum_, damage);
    for (const stores::DamagedBytes& bytes : damage) {
      // What stands at the end may be in the middle of being written.
      if (bytes.offset + bytes.bytes == file.size() && file.size() > stores::kFirstOffset) continue;
      return Status(Code::kCorrupt, Damage(channel + "/" + stores::kSubscriptionsFile, bytes));
    }
    durables[channel] = DurablesOf(subscriptions);
  }
  return durables;
}

Result<std::map<std::string, std::vector<Durable>>> StanStore::DurablesOfNode() const {
  const auto found = inspect::ReadNodeDurables(*files_, store_.raft_log, secrets_);
  ATREST_TRY(found.status().WithPrefix(store_.raft_log + ": "));
  std::map<std::string, std::vector<Durable>> durables;
  for (const auto& [channel, subscriptions] : found.value()) {
    durables[channel] = DurablesOf(subscriptions);
  }
  return durables;
}

}  // namespace atrest::moving
