#include "harness/conformance/oracles/run/saved_secrets.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "harness/conformance/execute/condensed_file.h"
#include "harness/conformance/oracles/disk/jetstream/file_kinds.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/overlap.h"
#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/named_hash.h"
#include "harness/stores/jetstream/raft_group.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"

namespace atrest::runner {
namespace {

using ConsecutiveWrites = std::vector<verdict::FileCall*>;

constexpr size_t kHighwayHashBytes = 8;

std::string LittleEndianBytes(uint64_t value, size_t size) {
  uint8_t bytes[sizeof value];
  StoreLe64(bytes, value);
  return std::string(AsText(bytes).substr(0, size));
}

// Returns an S2 block that consists of a single literal. REQUIRES: `text` is not empty.
std::string UncompressedS2Block(const std::string& text) {
  constexpr char kLiteralWithLongSize = '\xfc';
  std::string block;
  for (size_t size = text.size(); size > 0; size >>= 7)
    block += static_cast<char>((size & 0x7F) | (size > 0x7F ? 0x80 : 0));
  return block + kLiteralWithLongSize + LittleEndianBytes(text.size() - 1, 4) + text;
}

// The snapshot of a cluster's metadata is compressed JSON that names the client of each stream.
std::optional<std::string> HiddenInSnapshot(const Redactor& secrets, const std::string& group,
                                            const std::string& bytes) {
  const auto snapshot = stores::jetstream::ReadSnapshot(group, AsBytes(bytes));
  if (!snapshot || !snapshot->is_right || snapshot->json.empty()) return std::nullopt;
  const std::string json = secrets.Overwritten(snapshot->json);
  if (json == snapshot->json) return bytes;
  const bool is_compressed = AsText(snapshot->data) != snapshot->json;
  const std::string content =
      bytes.substr(0, bytes.size() - kHighwayHashBytes - snapshot->data.size()) +
      (is_compressed ? UncompressedS2Block(json) : json);
  const uint64_t checksum = stores::jetstream::NamedHash(group)(AsBytes(content));
  return content + LittleEndianBytes(checksum, kHighwayHashBytes);
}

// Gives each record of a Raft log that was intact in `before` its checksum in `after`. Such records
// have no headers (stores/jetstream/block.h).
void RenewRaftChecksums(const std::string& owner, std::string_view before, std::string& after) {
  const stores::jetstream::NamedHash hash(owner);
  const auto checksum_of = [&](std::string_view record) {
    constexpr size_t kSequenceAt = 4;
    constexpr size_t kSubjectSizeAt = 20;
    record.remove_suffix(kHighwayHashBytes);
    std::string hashed(record.substr(kSequenceAt, kSubjectSizeAt - kSequenceAt));
    hashed += record.substr(kSubjectSizeAt + sizeof(uint16_t));
    return LittleEndianBytes(hash(AsBytes(hashed)), kHighwayHashBytes);
  };
  for (size_t at = 0; at + stores::jetstream::kRecordBytesMin <= before.size();) {
    const size_t size = LoadLe32(AsBytes(before).data() + at);
    if (size < stores::jetstream::kRecordBytesMin || size > before.size() - at) return;
    if (const auto record = before.substr(at, size); record.ends_with(checksum_of(record))) {
      after.replace(at + size - kHighwayHashBytes, kHighwayHashBytes,
                    checksum_of(std::string_view(after).substr(at, size)));
    }
    at += size;
  }
}

std::vector<ConsecutiveWrites> ConsecutiveWritesIn(verdict::Recording& recording) {
  std::vector<ConsecutiveWrites> runs;
  std::map<uint64_t, size_t> last_run;  // By the number of the file.
  for (verdict::FileCall& call : recording.calls) {
    if (call.data.empty()) continue;
    const auto [last, is_first] = last_run.try_emplace(call.file, 0);
    const verdict::FileCall* before = is_first ? nullptr : runs[last->second].back();
    if (before == nullptr || before->offset + before->data.size() != call.offset) {
      last->second = runs.size();
      runs.emplace_back();
    }
    runs[last->second].push_back(&call);
  }
  return runs;
}

}  // namespace

SavedSecrets::SavedSecrets(Redactor secrets, const scenario::Scenario& scenario)
    : secrets_(std::move(secrets)) {
  for (const auto& [name, key] : scenario.keys) secrets_.Preserve(key);
  // A short payload is not searched for, and could equal a short password.
  constexpr size_t kPreservedMin = 12;
  for (const scenario::Step& step : scenario.steps) {
    for (const scenario::Publish& publish : scenario::PublishesOf(step.action)) {
      for (const std::string& payload : publish.payloads) {
        if (payload.size() >= kPreservedMin) secrets_.Preserve(payload);
      }
    }
  }
}

std::string SavedSecrets::HiddenInFile(const std::string& path, std::string bytes) const {
  if (secrets_.empty()) return bytes;
  const disktruth::StoreFile file = disktruth::ClassifyFile(path);
  if (file.kind == disktruth::FileKind::kRaftSnapshot) {
    if (auto snapshot = HiddenInSnapshot(secrets_, file.name, bytes)) return *std::move(snapshot);
  }
  std::string hidden = secrets_.Overwritten(bytes);
  if (file.group == disktruth::StoreFile::Group::kRaft && file.block && hidden != bytes)
    RenewRaftChecksums(file.name + "-" + std::to_string(*file.block), bytes, hidden);
  return hidden;
}

verdict::Recording SavedSecrets::HiddenInCalls(verdict::Recording recording) {
  constexpr size_t kTailBytes = 256;
  if (secrets_.empty()) return recording;
  for (const ConsecutiveWrites& writes : ConsecutiveWritesIn(recording)) {
    const verdict::FileCall& first = *writes.front();
    Tail& tail = tails_[first.file];
    // The writes to a store begin with a record, whose checksum must be found.
    const bool continues = tail.end == first.offset && !verdict::IsInStore(first.path);
    std::string bytes = continues ? tail.bytes : "";
    size_t at = bytes.size();
    for (const verdict::FileCall* write : writes) bytes += write->data;
    tail = {bytes.substr(bytes.size() - std::min(bytes.size(), kTailBytes)),
            first.offset + bytes.size() - at};
    const std::string hidden = HiddenInFile(first.path, std::move(bytes));
    for (verdict::FileCall* write : writes) {
      const size_t size = write == writes.back() ? std::string::npos : write->data.size();
      write->data = hidden.substr(at, size);
      at += write->data.size();
    }
  }
  return recording;
}

Status SavedSecrets::HideInStore(env::FileSystem& files, const std::string& folder) const {
  constexpr uint64_t kStoreFileMax = uint64_t{1} << 30;
  if (secrets_.empty()) return {};
  ATREST_ASSIGN(const auto paths, env::ListFiles(files, folder));
  for (const std::string& path : paths) {
    ATREST_ASSIGN(const auto bytes,
                  judge::ReadCondensed(files, folder + "/" + path, kStoreFileMax));
    const std::string hidden = HiddenInFile(path, bytes);
    if (hidden != bytes) ATREST_TRY(judge::WriteExpanded(files, folder + "/" + path, hidden));
  }
  return {};
}

}  // namespace atrest::runner
