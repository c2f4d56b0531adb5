#include "harness/tools/reseal/stan/slice_reseal.h"

#include "harness/stores/encode.h"
#include "harness/stores/field_walk.h"
#include "harness/stores/stan/contents.h"
#include "harness/stores/stan/served_messages.h"
#include "harness/stores/tree_source.h"
#include "harness/tools/common/stan/slice_writer.h"
#include "harness/tools/reseal/envelopes.h"
#include "harness/tools/reseal/stan/cleaning.h"
#include "reference/base/assign.h"

namespace atrest::reseal {
namespace {

using stores::ServedMessage;

constexpr unsigned kDataField = 4;

// The fields of a message before and after its payload.
struct AroundData {
  ByteView before;
  ByteView after;

  // Builds the record with DATA as its payload in BUFFER. An empty payload has no field.
  ByteView With(ByteView data, Bytes& buffer) const {
    buffer.assign(before.begin(), before.end());
    if (!data.empty()) stores::AppendBytesField(buffer, kDataField, data);
    Append(buffer, after);
    return buffer;
  }
};

AroundData SplitAtData(ByteView record) {
  stores::FieldWalk walk(record);
  while (const auto field = walk.Next()) {
    if (field->number == kDataField)
      return {record.first(field->begin), record.subspan(field->end)};
  }
  return {record, {}};
}

// PLACES as the slices of the copy have them.
std::vector<std::span<const ServedMessage>> PartsOf(std::span<const ServedMessage> places) {
  std::vector<std::span<const ServedMessage>> parts;
  rescue::SliceCutter cutter;
  for (const ServedMessage& place : places) {
    if (cutter.Begins(place.sequence, place.size)) parts.emplace_back(&place, size_t{0});
    parts.back() = {parts.back().data(), parts.back().size() + 1};
  }
  return parts;
}

uint64_t BytesAt(std::span<const ServedMessage> places) {
  uint64_t bytes = 0;
  for (const ServedMessage& place : places) bytes += stores::kFrameHeaderBytes + place.size;
  return bytes;
}

// REQUIRES: its message was read just now.
ByteView RecordAt(stores::Source& data, const ServedMessage& place) {
  return data.At(place.offset + stores::kFrameHeaderBytes, place.size);
}

}  // namespace

SliceReseal::SliceReseal(const Work& work, std::string folder, SliceEntries files,
                         const stores::Checksum& checksum)
    : work_{work.request, work.env, work.out},
      folder_(std::move(folder)),
      files_(files),
      checksum_(checksum) {}

Result<std::vector<ServedMessage>> SliceReseal::PlacesIn(stores::Tree& tree,
                                                         SliceEntries files) const {
  std::optional<stores::TreeSource> index;
  if (files.index != nullptr) index.emplace(tree, *files.index);
  stores::TreeSource data(tree, *files.data);
  auto served = stores::FindServed(data, index ? &*index : nullptr, checksum_);
  ATREST_TRY(data.status());
  if (!served.damage.empty()) return Damaged(files.data->path, served.damage.front().why);
  return std::move(served.messages);
}

Status SliceReseal::Follow(ChannelEnd& end) {
  ATREST_ASSIGN(const auto places, PlacesIn(work_.request.store.tree, files_));
  messages_ = places.size();
  slices_before_ = end.slice;
  if (places.empty()) return {};
  if (places.front().sequence <= end.sequence)
    return Damaged(folder_, "its sequences are out of order");
  end = {places.back().sequence, end.slice + PartsOf(places).size()};
  return {};
}

Status SliceReseal::Write() {
  // Found again: those of all slices would not fit the memory.
  ATREST_ASSIGN(const auto places, PlacesIn(work_.request.store.tree, files_));
  if (places.size() != messages_)
    return Damaged(files_.data->path, "two passes over it found different messages");
  stores::TreeSource data(work_.request.store.tree, *files_.data);
  Envelopes envelopes(work_, stores::Derivation::kChannel, folder_.substr(folder_.rfind('/') + 1));
  uint64_t number = slices_before_;
  for (const Places part : PartsOf(places)) ATREST_TRY(WritePart(data, part, ++number, envelopes));
  const uint64_t taken = stores::kFirstOffset + BytesAt(places);
  if (const uint64_t end = stores::ZerosFrom(data); end > taken) {
    work_.summary.to_check.push_back(
        std::to_string(end - taken) + " bytes of " + files_.data->path +
        " were not copied because a server would not read them. A killed server can leave such "
        "bytes behind. Use `atrest export` to see whether they contain messages.");
  }
  return data.status();
}

Status SliceReseal::WritePart(stores::TreeSource& data, Places places, uint64_t number,
                              Envelopes& envelopes) {
  rescue::SliceWriter writer(checksum_, work_.out, folder_, number);
  Digest digest;
  RecordCleaner cleaner;
  Bytes buffer;
  for (const ServedMessage& place : places) {
    const auto message = stores::ReadServed(data, place, checksum_);
    ATREST_TRY(data.status());
    if (!message.ok()) return Damaged(files_.data->path, message.status().message());
    ATREST_ASSIGN(const ByteView plain,
                  envelopes.Open(place.sequence, message.value().data.value_or(ByteView())));
    const AroundData fields =
        SplitAtData(cleaner.Clean(RecordAt(data, place), stores::kMessageSchema));
    digest.Add(fields.With({}, buffer), plain);
    writer.Add(place.sequence, message.value().timestamp_ns,
               fields.With(envelopes.Seal(place.sequence, plain), buffer));
  }
  if (cleaner.has_removed()) NoteCleaned(work_, files_.data->path);
  ATREST_ASSIGN(const auto files, writer.Finish());
  const Result<Digest> read = ReadBack({&files.data, &files.index}, envelopes);
  return read.ok() && read.value() == digest ? Status() : NotAsWritten(folder_);
}

Result<Digest> SliceReseal::ReadBack(SliceEntries files, Envelopes& envelopes) const {
  stores::PosixTree copy(work_.out.path());
  ATREST_ASSIGN(const auto places, PlacesIn(copy, files));
  stores::TreeSource data(copy, *files.data);
  Digest digest;
  Bytes buffer;
  for (const ServedMessage& place : places) {
    ATREST_ASSIGN(const auto message, stores::ReadServed(data, place, checksum_));
    ATREST_ASSIGN(const ByteView plain, envelopes.OpenWritten(message.data.value_or(ByteView())));
    digest.Add(SplitAtData(RecordAt(data, place)).With({}, buffer), plain);
  }
  return digest;
}

void SliceReseal::AddTo(Summary& summary) const {
  const Summary& own = work_.summary;
  summary.messages[folder_] += messages_;
  summary.opened_by.insert(own.opened_by.begin(), own.opened_by.end());
  summary.notes.insert(summary.notes.end(), own.notes.begin(), own.notes.end());
  summary.to_check.insert(summary.to_check.end(), own.to_check.begin(), own.to_check.end());
}

}  // namespace atrest::reseal
