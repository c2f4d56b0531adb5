#include "harness/conformance/tasks/capture/rewrite.h"

#include <algorithm>
#include <functional>
#include <optional>

#include "harness/stores/encode.h"
#include "harness/stores/field_walk.h"
#include "harness/stores/stan/contents.h"
#include "reference/base/assign.h"

namespace atrest::capture {
namespace {

constexpr size_t kCrcAt = 4;  // within a header
constexpr uint64_t kSubject = 2;
constexpr uint64_t kReply = 3;
constexpr uint64_t kData = 4;
// A tag that no protobuf has, so that what could not be decoded still cannot.
constexpr uint8_t kUndecodable = 0x07;

// One length-delimited field of a protobuf message: where its bytes are.
struct Blob {
  uint64_t number = 0;
  size_t offset = 0;
  size_t size = 0;
};

// Those of MESSAGE, also in groups; nullopt if it is no protobuf, or groups in it are too deep.
std::optional<std::vector<Blob>> BlobsOf(ByteView message, int depth = 0) {
  constexpr int kDepthMax = 16;
  std::vector<Blob> blobs;
  stores::FieldWalk walk(message);
  while (const auto field = walk.Next()) {
    if (field->is_bytes()) {
      blobs.push_back({field->number, field->bytes_begin, field->end - field->bytes_begin});
    } else if (field->wire == stores::Wire::kGroup) {
      const auto inner = depth < kDepthMax ? BlobsOf(field->In(message), depth + 1) : std::nullopt;
      if (!inner) return std::nullopt;
      for (const Blob& blob : *inner) {
        blobs.push_back({blob.number, field->bytes_begin + blob.offset, blob.size});
      }
    }
  }
  // What is in a group goes on to the tag that ends it.
  if (walk.failed() && depth == 0) return std::nullopt;
  return blobs;
}

// REQUIRES: TEXT has the size of what is there.
void Put(Bytes& file, size_t at, const std::string& text) {
  std::ranges::copy(text, file.begin() + static_cast<ptrdiff_t>(at));
}
std::string TextAt(const Bytes& file, size_t at, size_t size) {
  return std::string(AsText(ByteView(file).subspan(at, size)));
}

// What a record's payload becomes: changes FILE, whose payload begins at AT.
using ChangeBlobs =
    std::function<Status(Bytes& file, size_t at, size_t record, const std::vector<Blob>& blobs)>;

// Every record in turn, and the bytes around them.
Result<Bytes> Rewrite(Bytes file, stores::Framing framing, const std::vector<uint64_t>& resume_at,
                      const stores::Checksum& checksum, const ChangeBlobs& change) {
  const Bytes original = file;
  stores::MemorySource source(original);
  stores::DamageList damages;
  stores::RecordWalk walk(source, framing, checksum, damages, resume_at);
  std::vector<bool> is_covered(file.size());
  const auto cover = [&](size_t begin, size_t size) {
    const size_t end = std::min(file.size(), begin + size);
    for (size_t at = begin; at < end; ++at) is_covered[at] = true;
  };
  cover(0, stores::kFirstOffset);
  while (const auto record = walk.Next()) {
    cover(record->offset, record->end() - record->offset);
    const size_t at = record->offset + stores::kFrameHeaderBytes;
    if (const auto blobs = BlobsOf(record->payload)) {
      ATREST_TRY(change(file, at, record->offset, *blobs));
    } else {
      std::fill_n(file.begin() + static_cast<ptrdiff_t>(at), record->payload.size(), kUndecodable);
    }
    if (record->is_right()) {
      StoreLe32(&file[record->offset + kCrcAt],
                checksum(ByteView(file).subspan(at, record->payload.size())));
    }
  }
  for (const auto& damage : damages) cover(damage.offset, stores::kFrameHeaderBytes);
  for (size_t at = 0; at < file.size(); ++at) {
    if (!is_covered[at] && file[at] != 0) file[at] = kUndecodable;
  }
  return file;
}

Status PutName(Bytes& file, size_t at, size_t size, Disguise& disguise) {
  ATREST_ASSIGN(const auto name, disguise.Name(TextAt(file, at, size)));
  Put(file, at, name);
  return {};
}

// PLAINTEXT sealed as STORED was, under the stand-in of a key.
std::string Sealed(const inspect::StoredMessage& stored, const std::string& key,
                   const std::string& channel, const std::string& plaintext) {
  const auto derived = stores::Derive(stores::Derivation::kChannel, key, channel);
  return std::string(
      AsText(stores::Sealed(*stored.cipher, derived, stored.nonce, AsBytes(plaintext))));
}

// The stand-in of the data of one message; CHANNEL is its channel's stand-in.
std::string DataFor(const inspect::StoredMessage& stored, const std::string& data,
                    const std::string& channel, Disguise& disguise) {
  if (!stored.cipher) return disguise.Payload(data);
  if (!stored.opened_by.empty() && stored.payload) {
    const std::string plaintext(AsText(*stored.payload));
    return Sealed(stored, disguise.Key(stored.opened_by.front()), channel,
                  disguise.Payload(plaintext));
  }
  // Sealed with a key that nobody gave, damaged, or something that looks so.
  const std::string plaintext = disguise.Payload(data.substr(stores::kOverheadBytes));
  return Sealed(stored, disguise.unknown_key(), channel, plaintext);
}

// A text of server.dat, a name or a subject: what is not the same for every server has a stand-in.
Result<std::string> ServerText(std::string_view text, const std::string& cluster_id,
                               Disguise& disguise) {
  constexpr std::string_view kUsual[] = {
      "_STAN", "discover", "pub", "sub", "unsub", "close", "subclose", "ack", kDefaultClusterId};
  const bool has_id = text == cluster_id || text.ends_with("." + cluster_id);
  std::string made;
  const auto add = [&](std::string_view part) -> Status {
    auto name = std::ranges::count(kUsual, part) > 0 ? Result<std::string>(std::string(part))
                                                     : disguise.Name(std::string(part));
    if (name.ok()) made += name.value();
    return name.status();
  };
  const std::string_view rest = text.substr(0, text.size() - (has_id ? cluster_id.size() : 0));
  size_t begin = 0;
  for (size_t dot = rest.find('.'); dot != std::string_view::npos; dot = rest.find('.', begin)) {
    ATREST_TRY(add(rest.substr(begin, dot - begin)));
    made += '.';
    begin = dot + 1;
  }
  ATREST_TRY(add(has_id ? std::string_view(cluster_id) : rest.substr(begin)));
  return made;
}

// FILE with the subject on which clients look for a server that is not told another: that of the
// outcome's scenario does.
Bytes WithUsualDiscovery(Bytes file, const stores::Checksum& checksum) {
  constexpr uint64_t kDiscovery = 2;
  stores::MemorySource source(file);
  stores::DamageList damage;
  const auto server = stores::ReadServer(source, checksum, damage);
  const std::string usual = "_STAN.discover." + (server ? server->cluster_id : "");
  if (!server || server->discovery == usual) return file;
  const auto record =
      stores::FrameAt(source, stores::kFirstOffset, stores::Framing::kUntyped, checksum);
  Bytes payload;
  stores::FieldWalk walk(record->payload);
  Bytes behind;
  while (const auto field = walk.Next()) {
    if (field->number == kDiscovery) continue;
    Append(field->number < kDiscovery ? payload : behind,
           record->payload.subspan(field->begin, field->end - field->begin));
  }
  stores::AppendBytesField(payload, kDiscovery, AsBytes(usual));
  Append(payload, behind);
  Bytes made(file.begin(), file.begin() + stores::kFirstOffset);
  Append(made, stores::Framed(payload, 0, checksum));
  Append(made, ByteView(file).subspan(record->end()));
  return made;
}

}  // namespace

Result<Bytes> RewriteMessages(Bytes file, const std::string& channel, const SliceMessages& messages,
                              const std::vector<uint64_t>& resume_at,
                              const stores::Checksum& checksum, Disguise& disguise) {
  ATREST_ASSIGN(const auto renamed, disguise.Name(channel));
  const auto change = [&](Bytes& changed, size_t at, size_t record,
                          const std::vector<Blob>& blobs) -> Status {
    const auto known = messages.find(record);
    const Blob* last_data = nullptr;  // the one that counts
    for (const Blob& blob : blobs) {
      if (blob.number == kData) last_data = &blob;
    }
    for (const Blob& blob : blobs) {
      const size_t place = at + blob.offset;
      if (blob.number == kSubject || blob.number == kReply) {
        ATREST_TRY(PutName(changed, place, blob.size, disguise));
        continue;
      }
      const std::string data = TextAt(changed, place, blob.size);
      const bool counts = &blob == last_data && known != messages.end();
      Put(changed, place,
          counts ? DataFor(*known->second, data, renamed, disguise) : disguise.Payload(data));
    }
    return {};
  };
  return Rewrite(std::move(file), stores::Framing::kUntyped, resume_at, checksum, change);
}

Result<Bytes> RewriteJournal(Bytes file, const stores::Checksum& checksum, Disguise& disguise) {
  const auto change = [&](Bytes& changed, size_t at, size_t,
                          const std::vector<Blob>& blobs) -> Status {
    for (const Blob& blob : blobs)
      ATREST_TRY(PutName(changed, at + blob.offset, blob.size, disguise));
    return {};
  };
  return Rewrite(std::move(file), stores::Framing::kTyped, {}, checksum, change);
}

Result<Bytes> RewriteServer(Bytes file, const std::string& cluster_id,
                            const stores::Checksum& checksum, Disguise& disguise) {
  const auto change = [&](Bytes& changed, size_t at, size_t,
                          const std::vector<Blob>& blobs) -> Status {
    for (const Blob& blob : blobs) {
      const size_t place = at + blob.offset;
      ATREST_ASSIGN(const auto text,
                    ServerText(TextAt(changed, place, blob.size), cluster_id, disguise));
      Put(changed, place, text);
    }
    return {};
  };
  return Rewrite(WithUsualDiscovery(std::move(file), checksum), stores::Framing::kUntyped, {},
                 checksum, change);
}

}  // namespace atrest::capture
