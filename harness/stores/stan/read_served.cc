#include <map>
#include <optional>
#include <utility>

#include "harness/stores/file_source.h"
#include "harness/stores/stan/channel_reading.h"
#include "harness/stores/stan/served_messages.h"
#include "reference/base/assign.h"

namespace atrest::stores {
namespace {

// For each message, a server counts the record's header and its index entry against the size limit.
constexpr uint64_t kCountedOverhead = kFrameHeaderBytes + kIndexRecordBytes;

// The slices that CHANNEL has at this moment: the number of each, and whether it has an index.
Result<std::map<uint64_t, bool>> CurrentSlices(const StanDirectory& store,
                                               const std::string& channel) {
  ATREST_ASSIGN(const auto entries, store.options.files.List(store.path + "/" + channel));
  std::map<uint64_t, bool> slices;
  for (const env::DirectoryEntry& entry : entries) {
    const auto file = SliceFileOf(entry.name);
    if (file) slices[file->number] |= file->is_index;
  }
  return slices;
}

// The open data file of a slice, the messages that a server would find in it, and those that have
// been cut off its end.
struct OpenSlice {
  std::unique_ptr<inspect::FileSource> data;
  ServedSlice served;
};

Result<OpenSlice> OpenServedSlice(const StanDirectory& store, const std::string& channel,
                                  uint64_t number, bool has_index) {
  env::FileSystem& files = store.options.files;
  // The index is opened first, so that it names no record beyond the end of a growing data file.
  std::optional<inspect::FileSource> index;
  const std::string index_path = store.path + "/" + SliceName(channel, number, kIndexSuffix);
  if (has_index) index.emplace(files, index_path);
  OpenSlice slice;
  slice.data = std::make_unique<inspect::FileSource>(
      files, store.path + "/" + SliceName(channel, number, kDataSuffix));
  Source* usable_index = index && index->status().ok() ? &*index : nullptr;
  if (slice.data->status().code() == Code::kNotFound) {
    // A running server removes both files of a slice when all its messages have expired.
    if (usable_index != nullptr && files.Exists(index_path))
      AddCutOff(*usable_index, store.checksum, slice.served);
    return slice;
  }
  if (slice.data->status().ok()) {
    slice.served = FindServed(*slice.data, usable_index, store.checksum);
    if (usable_index != nullptr && !slice.served.follows_index)
      AddCutOff(*usable_index, store.checksum, slice.served);
  }
  if (!slice.data->status().ok()) return Status(Code::kCorrupt, slice.data->status().message());
  return slice;
}

// MESSAGE arrives with the members that are the same for the whole slice.
Status VisitServedMessage(const StanDirectory& store, inspect::FileSource& data,
                          const ServedMessage& served, PayloadDecrypter& decrypter,
                          FoundMessage& message, MessageVisitor& visitor) {
  auto record = data.status().code() == Code::kNotFound
                    ? Result<Message>(Status(Code::kCorrupt, "the file is missing"))
                    : ReadServed(data, served, store.checksum);
  if (!record.ok()) {
    Unread unread{message.stream, message.file, served.offset, served.size,
                  record.status().message()};
    unread.kind = UnreadKind::kMessage;
    unread.sequence = served.sequence;
    unread.timestamp_ns = served.timestamp_ns;
    return visitor.See(unread);
  }
  message.offset = served.offset;
  message.sequence = served.sequence;
  message.timestamp_ns = record.value().timestamp_ns;
  message.subject = std::move(record.value().subject);
  message.reply = std::move(record.value().reply);
  decrypter.SetPayload(record.value().data.value_or(ByteView()), message);
  return visitor.See(message);
}

}  // namespace

Status ReadServedChannel(const StanDirectory& store, const std::string& channel,
                         uint64_t first_sequence, MessageVisitor& visitor) {
  ATREST_ASSIGN(const auto slices, CurrentSlices(store, channel));
  PayloadDecrypter decrypter(store.options.keys, channel, store.may_be_of_node);
  FoundMessage message;
  message.stream = channel;
  message.is_right = true;
  for (const auto& [number, has_index] : slices) {
    ATREST_ASSIGN(const OpenSlice slice, OpenServedSlice(store, channel, number, has_index));
    const std::vector<ServedMessage>& messages = slice.served.messages;
    if (!messages.empty() && messages.back().sequence < first_sequence) continue;
    message.slice = number;
    message.file = SliceName(channel, number, kDataSuffix);
    for (const ServedMessage& served : messages) {
      if (served.sequence < first_sequence) continue;
      ATREST_TRY(VisitServedMessage(store, *slice.data, served, decrypter, message, visitor));
    }
    // Damaged bytes may have held any sequence, so they are reported after the slice's messages.
    for (const DamagedBytes& damage : slice.served.damage) {
      Unread unread = UnreadBytes(channel, message.file, damage);
      unread.is_tail =
          number == slices.rbegin()->first && damage.offset + damage.bytes == slice.data->size();
      ATREST_TRY(visitor.See(unread));
    }
  }
  return Status();
}

Status ListServedChannel(const StanDirectory& store, const std::string& channel,
                         const EntryVisitor& visit) {
  ATREST_ASSIGN(const auto slices, CurrentSlices(store, channel));
  for (auto at = slices.rbegin(); at != slices.rend(); ++at) {
    ATREST_ASSIGN(const OpenSlice slice, OpenServedSlice(store, channel, at->first, at->second));
    const std::vector<ServedMessage>& messages = slice.served.messages;
    for (auto message = messages.rbegin(); message != messages.rend(); ++message) {
      visit({message->sequence, message->timestamp_ns, message->size,
             message->size + kCountedOverhead});
    }
  }
  return Status();
}

}  // namespace atrest::stores
