#include "harness/reseal/stan_reseal.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "harness/rescue/stan/channel_writer.h"
#include "harness/reseal/envelopes.h"
#include "harness/reseal/raft_log_reseal.h"
#include "harness/stores/encode.h"
#include "harness/stores/field_walk.h"
#include "harness/stores/stan/contents.h"
#include "harness/stores/stan/served_messages.h"
#include "harness/stores/tree_source.h"
#include "reference/base/assign.h"

namespace atrest::reseal {
namespace {

using stores::TreeEntry;

constexpr char kRaftLogFile[] = "raft.log";
constexpr unsigned kDataField = 4;

struct SliceEntries {
  const TreeEntry* data = nullptr;
  const TreeEntry* index = nullptr;
};
using Slices = std::map<uint64_t, SliceEntries>;

std::string BaseName(const std::string& path) { return path.substr(path.rfind('/') + 1); }

// By the folder of the channel.
std::map<std::string, Slices> ChannelsIn(const std::vector<TreeEntry>& files) {
  std::map<std::string, Slices> channels;
  for (const TreeEntry& entry : files) {
    const size_t slash = entry.path.rfind('/');
    const auto file = stores::SliceFileOf(BaseName(entry.path));
    if (!file || slash == std::string::npos || entry.kind != TreeEntry::Kind::kStored) continue;
    SliceEntries& slice = channels[entry.path.substr(0, slash)][file->number];
    (file->is_index ? slice.index : slice.data) = &entry;
  }
  return channels;
}

// RECORD with DATA as its payload; without the field where that is empty.
Bytes WithData(ByteView record, ByteView data) {
  Bytes made;
  stores::FieldWalk walk(record);
  while (const auto field = walk.Next()) {
    if (field->number != kDataField) {
      Append(made, record.subspan(field->begin, field->end - field->begin));
    } else if (!data.empty()) {
      stores::AppendBytesField(made, kDataField, data);
    }
  }
  return made;
}

class ChannelReseal {
 public:
  ChannelReseal(Work& work, const std::string& folder, const stores::Checksum& checksum)
      : work_(work),
        folder_(folder),
        checksum_(checksum),
        envelopes_(work, stores::Derivation::kChannel, BaseName(folder)),
        writer_(work.out, folder, checksum) {}

  Status Write(const Slices& slices) {
    const Visit add = [&](const stores::Message& message, ByteView record) {
      return Add(message, record);
    };
    for (const auto& [number, slice] : slices) {
      if (slice.data == nullptr) return Damaged(slice.index->path, "its data file is missing");
      ATREST_TRY(Read(work_.request.store.tree, slice, add));
      ATREST_TRY(writer_.Finish());
      work_.known.insert(slice.data->path);
      if (slice.index != nullptr) work_.known.insert(slice.index->path);
    }
    work_.summary.messages[folder_] = count_;
    return {};
  }

  Status Verify(stores::Tree& copy, const Slices& slices) {
    Digest digest;
    const Visit add = [&](const stores::Message& message, ByteView record) -> Status {
      ATREST_ASSIGN(const Bytes plain, envelopes_.OpenWritten(message.data.value_or(ByteView())));
      digest.Add(WithData(record, {}), plain);
      return {};
    };
    for (const auto& [number, slice] : slices) {
      if (slice.data == nullptr || !Read(copy, slice, add).ok()) return NotAsWritten(folder_);
    }
    return digest == digest_ ? Status() : NotAsWritten(folder_);
  }

 private:
  using Visit = std::function<Status(const stores::Message& message, ByteView record)>;

  Status Read(stores::Tree& tree, const SliceEntries& slice, const Visit& visit) {
    const std::string& path = slice.data->path;
    std::optional<stores::TreeSource> index;
    if (slice.index != nullptr) index.emplace(tree, *slice.index);
    stores::TreeSource data(tree, *slice.data);
    const auto served = stores::FindServed(data, index ? &*index : nullptr, checksum_);
    ATREST_TRY(data.status());
    if (!served.damage.empty()) return Damaged(path, served.damage.front().why);
    uint64_t taken = stores::kFirstOffset;
    for (const stores::ServedMessage& place : served.messages) {
      const auto message = stores::ReadServed(data, place, checksum_);
      ATREST_TRY(data.status());
      if (!message.ok()) return Damaged(path, message.status().message());
      // The piece that was read just now.
      const ByteView record = data.At(place.offset + stores::kFrameHeaderBytes, place.size);
      ATREST_TRY(visit(message.value(), record));
      taken += stores::kFrameHeaderBytes + place.size;
    }
    if (const uint64_t end = stores::ZerosFrom(data); end > taken) {
      work_.summary.to_check.push_back(
          std::to_string(end - taken) + " bytes of " + path +
          " are not in the copy: no server reads them, as after a kill. `atrest export` shows "
          "whether they hold messages.");
    }
    return {};
  }

  Status Add(const stores::Message& message, ByteView record) {
    if (message.sequence <= last_) return Damaged(folder_, "its sequences are out of order");
    last_ = message.sequence;
    ++count_;
    ATREST_ASSIGN(const Bytes plain, envelopes_.Open(last_, message.data.value_or(ByteView())));
    digest_.Add(WithData(record, {}), plain);
    return writer_.Add(last_, message.timestamp_ns,
                       WithData(record, envelopes_.Seal(last_, plain)));
  }

  Work& work_;
  const std::string folder_;
  const stores::Checksum& checksum_;
  Envelopes envelopes_;
  rescue::ChannelWriter writer_;
  Digest digest_;
  uint64_t last_ = 0;
  uint64_t count_ = 0;
};

class StanReseal {
 public:
  explicit StanReseal(Work& work)
      : work_(work),
        store_(work.request.store),
        checksum_(work.request.crc_polynomial),
        copy_(work.out.path()) {}

  Status Run() {
    for (const TreeEntry& entry : store_.files) {
      if (entry.kind == TreeEntry::Kind::kStored) ATREST_TRY(TakeFile(entry));
    }
    for (const auto& [folder, slices] : ChannelsIn(store_.files))
      ATREST_TRY(TakeChannel(folder, slices));
    SayNext();
    return {};
  }

 private:
  Status TakeChannel(const std::string& folder, const Slices& slices) {
    ChannelReseal channel(work_, folder, checksum_);
    ATREST_TRY(channel.Write(slices));
    const std::string path = work_.out.path() + "/" + folder;
    ATREST_TRY(work_.env.files.MakeDirectories(path));
    ATREST_ASSIGN(auto files, stores::PosixTree(path).List());
    for (TreeEntry& entry : files) entry.path = folder + "/" + entry.path;
    return channel.Verify(copy_, ChannelsIn(files)[folder]);
  }

  // Any but a slice.
  Status TakeFile(const TreeEntry& entry) {
    const std::string name = BaseName(entry.path);
    stores::TreeSource file(store_.tree, entry);
    stores::DamageList damage;
    if (name == stores::kServerFile) {
      const auto server = stores::ReadServer(file, checksum_, damage);
      has_store_ = true;
      is_node_ = is_node_ || (server && !server->node_id.empty());
    } else if (name == stores::kClientsFile) {
      stores::ReadClients(file, checksum_, damage);
    } else if (name == stores::kSubscriptionsFile) {
      stores::ReadSubscriptions(file, checksum_, damage);
    } else if (name != kRaftLogFile && name != "meta.json" && name != "state.bin") {
      return {};
    }
    ATREST_TRY(file.status());
    if (!damage.empty()) return Damaged(entry.path, damage.front().why);
    work_.known.insert(entry.path);
    return name == kRaftLogFile ? ResealRaftLog(work_, entry) : Copy(entry);
  }

  Status Copy(const TreeEntry& entry) {
    ATREST_ASSIGN(const Bytes bytes, store_.tree.Read(entry, 0));
    ATREST_TRY(work_.out.Put(entry.path, bytes));
    ATREST_ASSIGN(const Bytes written, copy_.Read(entry, 0));
    return written == bytes ? Status() : NotAsWritten(entry.path);
  }

  void SayNext() {
    Summary& summary = work_.summary;
    const Request& request = work_.request;
    summary.start = request.key ? "with -encrypt" : "without -encrypt";
    if (request.cipher)
      summary.start += std::string(" -encryption_cipher ") + NameOf(*request.cipher);
    if (!has_store_ || (is_node_ && summary.log_entries.empty())) {
      summary.notes.push_back(std::string("This is half of a cluster's node: reseal its ") +
                              (has_store_ ? "Raft log (-cluster_log_path)" : "store (-dir)") +
                              " in the same way before the node starts.");
    }
    const bool is_same_size = request.key.has_value() != summary.opened_by.empty();
    if (is_same_size || !has_store_) return;
    summary.notes.emplace_back(
        "A sealed message counts 29 bytes more towards max_bytes than one in clear. In a channel "
        "at "
        "that limit, encrypting pushes the oldest out, and decrypting can bring removed ones "
        "back.");
  }

  Work& work_;
  const stores::StoreToRead& store_;
  const stores::Checksum checksum_;
  stores::PosixTree copy_;
  bool has_store_ = false;
  bool is_node_ = false;
};

}  // namespace

bool HasStanFiles(const std::vector<TreeEntry>& files) {
  return std::ranges::any_of(files, [](const TreeEntry& entry) {
    const std::string name = BaseName(entry.path);
    return name == stores::kServerFile || name == kRaftLogFile;
  });
}

Status ResealStan(Work& work) { return StanReseal(work).Run(); }

}  // namespace atrest::reseal
