#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>

#include "harness/base/parse_json.h"
#include "harness/stores/jetstream/index.h"
#include "harness/stores/jetstream/named_hash.h"
#include "harness/stores/jetstream/raft_group.h"
#include "harness/stores/jetstream/side_files.h"
#include "harness/tools/audit/jetstream/causes.h"
#include "harness/tools/audit/jetstream/file_audit.h"
#include "harness/tools/audit/jetstream/plaintext_search.h"

namespace atrest::audit::jetstream {
namespace {

constexpr uint64_t kChecksumBytes = 8;
constexpr uint64_t kWholeMetadataMax = 128 << 20;  // A larger file stays unknown.
constexpr size_t kPeerIdBytes = 8;

constexpr Cause kOnlyStructure{"structure", ByteClass::kStructure};

bool EndsWithChecksum(stores::Source& file, uint64_t end, const std::string& name) {
  if (end < kChecksumBytes) return false;
  const uint64_t expected = js::NamedHash(name)(file, end - kChecksumBytes);
  return expected == LoadLe64(file.At(end - kChecksumBytes, kChecksumBytes).data());
}

// The readers ignore trailing bytes, as a server does. There are none if the last byte is needed.
template <typename Parser>
bool ParsesExactly(ByteView bytes, const Parser& parse) {
  return !bytes.empty() && parse(bytes) && !parse(bytes.first(bytes.size() - 1));
}

// This can only refute that BYTES are ciphertext. It never proves that they are.
bool HasLegibleContent(ByteView bytes) {
  constexpr size_t kTextBytesMin = 24;
  size_t run = 0;
  for (const uint8_t byte : bytes) {
    run = std::isprint(byte) != 0 ? run + 1 : 0;
    if (run == kTextBytesMin) return true;
  }
  return SearchPlaintext(bytes).bytes > 0;
}

// For a file that has its right checksum.
const Cause* IfSeedIsReplaced(const FileAudit& audit, ByteView bytes) {
  return !audit.seeds.empty() && !HasLegibleContent(bytes) ? &kOfReplacedSeed : nullptr;
}

// Whether BYTES and another file are a configuration and its checksum, in either order.
bool HasMatchingMetafile(const FileAudit& audit, ByteView bytes) {
  const std::string& consumer = audit.file.consumer;
  const std::string name = audit.owner.folder.stream + (consumer.empty() ? "" : "/" + consumer);
  const auto [begin, end] = audit.owner.metafiles.equal_range(consumer);
  return std::any_of(begin, end, [&](const auto& it) {
    if (it.second.path == audit.file.entry.path || it.second.size > kWholeMetadataMax) return false;
    const auto other = audit.tree.Read(it.second, 0);
    return other.ok() &&
           (js::IsSumOf(bytes, other.value(), name) || js::IsSumOf(other.value(), bytes, name));
  });
}

const Cause* OfConfiguration(FileAudit& audit, ByteView bytes) {
  if (!HasMatchingMetafile(audit, bytes)) return nullptr;
  const auto json = ParseJsonMessage(AsText(bytes));
  if (!json.ok()) return IfSeedIsReplaced(audit, bytes);
  return json.value().contains("Created") ? &kUnencryptedMetadata : nullptr;
}

// Sixteen digits could also be a payload, so they count only as the checksum of the configuration.
const Cause* OfSumFile(FileAudit& audit, ByteView bytes) {
  const bool is_sum = bytes.size() == 2 * kChecksumBytes && HasMatchingMetafile(audit, bytes);
  return is_sum ? &kOnlyStructure : nullptr;
}

const Cause* OfConsumerState(FileAudit& /*audit*/, ByteView bytes) {
  return ParsesExactly(bytes, js::ReadConsumerState) ? &kUnencryptedMetadata : nullptr;
}

const Cause* OfStreamIndex(FileAudit& audit, ByteView bytes) {
  stores::MemorySource file(bytes);
  if (!EndsWithChecksum(file, bytes.size(), audit.owner.folder.stream)) return nullptr;
  if (!ParsesExactly(bytes.first(bytes.size() - kChecksumBytes), js::ReadStreamIndex))
    return IfSeedIsReplaced(audit, bytes);
  return audit.owner.has_key_file ? &kUnconvertedIndex : &kUnencryptedMetadata;
}

const Cause* OfBlockIndex(FileAudit& /*audit*/, ByteView bytes) {
  const auto parse = [](ByteView file) { return js::ReadBlockIndex(0, file); };
  return ParsesExactly(bytes, parse) ? &kOnlyStructure : nullptr;
}

bool IsExactSideFile(const std::string& name, ByteView bytes) {
  // A copy or a temporary file has a further suffix.
  const std::string original = name.substr(0, name.find('.', name.find('.') + 1));
  return js::IsSideFile(original) && ParsesExactly(bytes, [&](ByteView part) {
           stores::MemorySource file(part);
           return js::ReadSideFile(original, file, 1);
         });
}

const Cause* OfSideFile(FileAudit& audit, ByteView bytes) {
  return IsExactSideFile(audit.file.name, bytes) ? &kSideFile : nullptr;
}

// The file ends with its own checksum and that of the block's last record.
const Cause* OfBlockSubjects(FileAudit& audit, ByteView bytes) {
  if (bytes.size() < 2 * kChecksumBytes || !audit.file.number) return nullptr;
  stores::MemorySource file(bytes);
  const std::string block = audit.owner.folder.stream + "-" + std::to_string(*audit.file.number);
  const bool is_intact =
      EndsWithChecksum(file, bytes.size() - kChecksumBytes, block) &&
      IsExactSideFile(audit.file.name, bytes.first(bytes.size() - 2 * kChecksumBytes));
  return is_intact ? &kBlockSubjects : nullptr;
}

// The files that hold such IDs have no checksum. A missing ID is stored as zeros.
bool ArePeerIds(ByteView bytes) {
  return std::ranges::all_of(bytes, [](uint8_t it) { return it == 0 || std::isalnum(it) != 0; });
}

const Cause* OfPeers(FileAudit& /*audit*/, ByteView bytes) {
  constexpr size_t kCountBytes = 4 + 4;
  constexpr size_t kExtensionBytes = 2;
  const auto peers = js::ReadPeers(bytes);
  if (!peers) return nullptr;
  const ByteView ids = bytes.subspan(kCountBytes, kPeerIdBytes * peers->ids.size());
  return bytes.size() <= kCountBytes + ids.size() + kExtensionBytes && ArePeerIds(ids)
             ? &kGroupMembers
             : nullptr;
}

const Cause* OfVote(FileAudit& /*audit*/, ByteView bytes) {
  constexpr size_t kTermBytes = 8;
  const bool has_size = bytes.size() == kTermBytes || bytes.size() == kTermBytes + kPeerIdBytes;
  return has_size && LoadLe64(bytes.data()) <= UINT32_MAX && ArePeerIds(bytes.subspan(kTermBytes))
             ? &kGroupMembers
             : nullptr;
}

const Cause* OfCommitIndex(FileAudit& audit, ByteView bytes) {
  stores::MemorySource file(bytes);
  const bool is_intact = bytes.size() == 2 * kChecksumBytes &&
                         EndsWithChecksum(file, bytes.size(), audit.owner.folder.name);
  return is_intact ? &kOnlyStructure : nullptr;
}

const Cause* OfSnapshot(FileAudit& audit, ByteView bytes) {
  const auto snapshot = js::ReadSnapshot(audit.owner.folder.name, bytes);
  if (!snapshot || !snapshot->is_right) return nullptr;
  const bool is_known = snapshot->data.empty() || snapshot->stream || !snapshot->json.empty() ||
                        ParsesExactly(snapshot->data, js::ReadConsumerState);
  return is_known ? &kGroupSnapshot : nullptr;
}

struct MetadataFormat {
  std::string_view name;  // A part of the file's name.
  const Cause* (*cause_of)(FileAudit& audit, ByteView bytes);
};

// The first row that matches decides.
constexpr MetadataFormat kMetadataFormats[] = {
    {"meta.inf", OfConfiguration}, {"meta.sum", OfSumFile}, {"o.dat", OfConsumerState},
    {"index.db", OfStreamIndex},   {".db", OfSideFile},     {".fss", OfBlockSubjects},
    {"peers.idx", OfPeers},        {"tav.idx", OfVote},     {"commit.idx", OfCommitIndex},
    {".idx", OfBlockIndex},        {"snap.", OfSnapshot}};

bool NameHas(const FileAudit& audit, std::string_view part) {
  return audit.file.name.contains(part);
}

}  // namespace

bool AuditEncryptedMetadata(FileAudit& audit) {
  stores::Source& file = audit.stored;
  const bool is_index = NameHas(audit, "index.db") && file.size() > kChecksumBytes;
  if (!is_index && file.size() > kWholeMetadataMax) return false;
  const uint64_t size = file.size() - (is_index ? kChecksumBytes : 0);
  for (const FoundSeed* found : audit.seeds) {
    const js::Seed& seed = found->seed;
    if (found->block) {
      if (!NameHas(audit, ".idx") || !js::OpenWithout(seed, file.At(0, size))) continue;
      audit.AddDecrypted(*found, seed.nonce, {size});
      return true;
    }
    if (!js::OpenInPieces(seed, file, size, [](ByteView) {})) continue;
    audit.AddDecrypted(*found, file.At(0, js::NonceSize(seed.cipher)), {size});
    if (is_index && EndsWithChecksum(file, file.size(), audit.owner.folder.stream))
      audit.tally.AddStructure(kChecksumBytes);
    return true;
  }
  return false;
}

bool AuditOtherMetadata(FileAudit& audit) {
  const uint64_t size = audit.stored.size();
  const auto* format = std::ranges::find_if(
      kMetadataFormats, [&](const MetadataFormat& it) { return NameHas(audit, it.name); });
  if (format == std::end(kMetadataFormats) || size > kWholeMetadataMax) return false;
  const Cause* cause = format->cause_of(audit, audit.stored.At(0, size));
  if (cause == &kOnlyStructure) {
    audit.tally.AddStructure(size);
  } else if (cause != nullptr) {
    audit.tally.Add(*cause, {size});
  }
  return cause != nullptr;
}

}  // namespace atrest::audit::jetstream
