#include "harness/conformance/oracles/disk/jetstream/file_check.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/block_file.h"
#include "harness/stores/jetstream/consumer_state.h"
#include "harness/stores/jetstream/index.h"
#include "harness/stores/jetstream/s2.h"
#include "harness/stores/source.h"

namespace atrest::disktruth {
namespace {

namespace js = stores::jetstream;

constexpr size_t kIndexChecksumBytes = 8;
constexpr size_t kRecordBytesMin = 30;
constexpr size_t kCompressionHeaderMax = 24;
constexpr size_t kKeystreamBytesKept = 32 << 10;
constexpr size_t kOtherKeysTriedMax = 256;
constexpr char kOwnKey[] = "data that is encrypted with the data key in its own key file";

bool IsCompressedBlock(ByteView bytes) {
  const std::string_view head = AsText(bytes).substr(0, kCompressionHeaderMax);
  return head.starts_with("cmp\x01") && head.contains("S2sTwO");
}

// The size that the record at the start of BYTES claims to have.
size_t ClaimedRecordSize(ByteView bytes) {
  return bytes.size() < kRecordBytesMin ? 0 : LoadLe32(bytes.data()) & 0x7FFFFFFF;
}

bool BeginsWithRecord(const StoreFile& file, ByteView bytes) {
  const size_t size = ClaimedRecordSize(bytes);
  if (size < kRecordBytesMin || size > bytes.size()) return false;
  stores::MemorySource source(bytes.first(size));
  js::BlockWalk walk(source, file.name, file.block.value_or(0));
  std::optional<stores::FoundMessage> message;
  std::optional<stores::Unread> unread;
  return walk.Next(message, unread) && message && message->is_right;
}

// Whether SEED decrypts the first record. Its checksum may be wrong, which is another finding.
bool DecryptsBlock(const FileVersion& version, const js::Seed& seed) {
  constexpr uint64_t kSequenceBits = (uint64_t{1} << 62) - 1;
  const ByteView part = version.bytes.first(std::min(version.bytes.size(), kRecordBytesMin));
  Bytes head(part.begin(), part.end());
  js::Decrypt(seed, version.offset, head);
  if (AsText(head).starts_with("cmp\x01")) return true;
  const size_t size = ClaimedRecordSize(head);
  if (size < kRecordBytesMin || size > version.bytes.size()) return false;
  return (LoadLe64(&head[4]) & kSequenceBits) >> 56 == 0;
}

ByteView WithoutChecksum(ByteView index) {
  return index.first(index.size() - std::min(index.size(), kIndexChecksumBytes));
}

bool Opens(const FileVersion& version, const js::Seed& seed) {
  switch (version.file.kind) {
    case FileKind::kBlock:
      return DecryptsBlock(version, seed);
    case FileKind::kBlockIndex:
      return js::OpenWithout(seed, version.bytes).has_value();
    case FileKind::kIndex:
      return js::OpenWithNonce(seed, WithoutChecksum(version.bytes)).has_value();
    default:
      return js::OpenWithNonce(seed, version.bytes).has_value();
  }
}

// The requirement that forbids plaintext in a file of this kind; null if the kind allows it.
const char* EncryptionRequirement(FileKind kind) {
  if (kind == FileKind::kBlock) return "J-encrypted";
  if (kind == FileKind::kConfiguration) return "J-metadata-encrypted";
  if (kind == FileKind::kConsumerState) return "J-state-encrypted";
  return kind == FileKind::kIndex || kind == FileKind::kBlockIndex ? "J-index-encrypted" : nullptr;
}

struct Rewrite {
  const char* symptom;
  const char* text;
};

Rewrite HowRewritten(const FileVersion& write, const DataKey& key) {
  if (write.file.kind == FileKind::kBlockIndex)
    return {"index rewritten", "a block index was written again"};
  if (!write.file.is_temporary) return {"overwritten", "a block was overwritten in place"};
  const ByteView part = write.bytes.first(std::min(write.bytes.size(), kCompressionHeaderMax));
  Bytes head(part.begin(), part.end());
  js::Decrypt(key.seed, write.offset, head);
  if (AsText(head).starts_with("cmp\x01"))
    return {"compressed", "a block was replaced with a compressed copy"};
  return {"compacted", "a block was replaced with a compacted copy"};
}

// Names the cause of the bytes at OFFSET of a block, which do not decrypt to a record.
Finding AboutBadRecord(const StoreFile& file, ByteView rest, uint64_t offset, const DataKey& key) {
  if (BeginsWithRecord(file, rest)) {
    return FindingAbout(file, Check::kClear, "J-encrypted", "encrypted data",
                        "a record in plaintext within " + file.Description());
  }
  if (offset > 0 && DecryptsBlock({file, rest}, key.seed)) {
    return FindingAbout(file, Check::kNonces, "J-file-keys", kOwnKey,
                        "the keystream begins again in the middle of " + file.Description());
  }
  return FindingAbout(file, Check::kCipher, "J-file-keys", kOwnKey,
                      "bytes that decrypt to no record within " + file.Description());
}

}  // namespace

bool IsPlaintext(const FileVersion& version) {
  const ByteView bytes = version.bytes;
  switch (version.file.kind) {
    case FileKind::kBlock:
      return IsCompressedBlock(bytes) || BeginsWithRecord(version.file, bytes);
    case FileKind::kConfiguration:
      return AsText(bytes).starts_with("{\"") && AsText(bytes).contains("\":\"");
    case FileKind::kConsumerState:
      return js::ReadConsumerState(bytes).has_value();
    case FileKind::kIndex:
      return js::ReadStreamIndex(WithoutChecksum(bytes)).has_value();
    case FileKind::kBlockIndex:
      return js::ReadBlockIndex(version.file.block.value_or(0), bytes).has_value();
    default:
      return false;
  }
}

const DataKey* OpeningKey(const FileVersion& version, const DataKeys& keys) {
  const std::vector<const DataKey*> own = keys.Of(version.file);
  const auto key = std::find_if(own.rbegin(), own.rend(),
                                [&](const DataKey* each) { return Opens(version, each->seed); });
  return key == own.rend() ? nullptr : *key;
}

const DataKey* FileCheck::CheckEncrypted(const FileVersion& version, Findings& findings) {
  const StoreFile& file = version.file;
  const char* requirement = EncryptionRequirement(file.kind);
  const bool is_block = file.kind == FileKind::kBlock;
  if (requirement == nullptr || version.bytes.empty() || (version.offset > 0 && !is_block)) {
    return nullptr;
  }
  // Decryption is tried first, because a random nonce can look like the start of a plaintext file.
  if (const DataKey* key = OpeningKey(version, keys_)) {
    const bool has_nonce = !is_block && file.kind != FileKind::kBlockIndex;
    if (has_nonce) keys_.AddNonce(file, key->seed.cipher, version.bytes, findings);
    return key;
  }
  if (IsPlaintext(version)) {
    findings.push_back(FindingAbout(file, Check::kClear, requirement, "encrypted data",
                                    file.Description() + " in plaintext"));
  } else if (version.is_settled && version.offset == 0) {
    ReportOtherKey(version, findings);
  }
  return nullptr;
}

void FileCheck::ReportOtherKey(const FileVersion& version, Findings& findings) const {
  const StoreFile& file = version.file;
  const char* symptom = keys_.Of(file).empty() ? "no key file" : "does not open";
  std::string why = keys_.Of(file).empty() ? " has no key file that opens"
                                           : " does not open with the data key in its key file";
  // Nothing else shows that payloads are encrypted, so a block must open.
  bool is_layout = file.kind != FileKind::kBlock;
  const auto& all = keys_.all();
  for (size_t i = 0; i < std::min(all.size(), kOtherKeysTriedMax); ++i) {
    if (!Opens(version, all[i].seed)) continue;
    why = std::string(" is encrypted with the ") +
          (file.kind == FileKind::kBlock ? "keystream" : "data key") + " that belongs to " +
          all[i].file.Description();
    symptom = "key of another file";
    is_layout = false;
    break;
  }
  findings.push_back(
      FindingAbout(file, Check::kCipher, "J-file-keys", kOwnKey, file.Description() + why));
  findings.back().symptom = symptom;
  findings.back().is_layout = is_layout;
  if (is_layout) findings.back().unparsed = verdict::Unparsed::kFile;
}

void FileCheck::CheckKeystream(const FileVersion& write, const DataKey& key, Findings& findings) {
  if (!write.file.block || write.offset >= kKeystreamBytesKept) return;
  Bytes& before = written_[{&key, write.file.kind}];
  const auto offset = static_cast<size_t>(write.offset);
  if (offset > before.size()) return;  // The write of the bytes before it was not recorded.
  const ByteView now =
      write.bytes.first(std::min(write.bytes.size(), kKeystreamBytesKept - offset));
  const size_t common = std::min(now.size(), before.size() - offset);
  if (!Equal(now.first(common), ByteView(before).subspan(offset, common))) {
    StoreFile file = write.file;
    file.shown.resize(file.shown.rfind('/'));
    const Rewrite how = HowRewritten(write, key);
    findings.push_back(FindingAbout(file, Check::kNonces, "H-js-keystream",
                                    "a new key or nonce for new contents",
                                    how.text + std::string(" under the same key and nonce")));
    findings.back().symptom = how.symptom;
  }
  before.resize(std::max(before.size(), offset + now.size()));
  std::ranges::copy(now, before.begin() + static_cast<std::ptrdiff_t>(offset));
}

void FileCheck::CheckWholeBlock(stores::Tree& tree, const stores::TreeEntry& entry,
                                const DataKey& key, bool may_be_torn, Findings& findings) {
  const StoreFile file = ClassifyFile(entry.path);
  js::BlockFile block(tree, entry, &key.seed);
  js::BlockWalk walk(block.records(), file.name, file.block.value_or(0));
  std::optional<stores::FoundMessage> message;
  std::optional<stores::Unread> unread;
  for (uint64_t at = 0; walk.Next(message, unread); at = walk.at()) {
    if (message && message->is_right) continue;
    if (message) {
      findings.push_back(FindingAbout(file, Check::kStructure, "H-js-checksums",
                                      "checksums that are keyed with the name of their owner",
                                      "a record with another checksum in " + file.Description()));
      return;
    }
    const auto rest = tree.Read(entry, std::min(at, entry.size));
    if (!rest.ok()) return;
    Finding finding = AboutBadRecord(file, rest.value(), at, key);
    const bool is_last = walk.at() >= block.records().size();
    if (may_be_torn && is_last && finding.check == Check::kCipher) return;
    findings.push_back(std::move(finding));
    return;
  }
}

}  // namespace atrest::disktruth
