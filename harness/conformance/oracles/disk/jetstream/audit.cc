#include "harness/conformance/oracles/disk/jetstream/audit.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "harness/stores/content_digest.h"
#include "harness/stores/jetstream/consumer_state.h"
#include "reference/base/assign.h"

namespace atrest::disktruth {
namespace {

using stores::TreeEntry;
using verdict::FileCall;

// A server takes no message above 64 MiB, so a block's first record lies within this limit.
constexpr uint64_t kFileBytesMax = 128 << 20;
// Larger blocks are not searched here, because CheckWholeBlock accounts for each of their bytes.
constexpr size_t kSearchedBlockBytesMax = 64 << 10;
constexpr size_t kSearchedOwnBytesMax = 256 << 10;
constexpr size_t kBlockIdentityBytes = 30;

// Consecutive writes to one file.
struct WriteRun {
  std::string path;
  uint64_t offset = 0;
  std::string data;
  bool is_whole = true;
  size_t certain_bytes = 0;  // A write that a kill has cut off may never have reached the file.
};

std::vector<WriteRun> WriteRunsOf(const verdict::Recording& recording) {
  std::vector<WriteRun> runs;
  std::map<uint64_t, size_t> last_of_file;
  for (const FileCall& call : recording.calls) {
    if (call.kind != FileCall::Kind::kWrite || call.error != 0) continue;
    const auto [last, is_first] = last_of_file.try_emplace(call.file, runs.size());
    if (is_first || runs[last->second].offset + runs[last->second].data.size() != call.offset) {
      last->second = runs.size();
      runs.push_back({call.path, call.offset, ""});
    }
    runs[last->second].data += call.data;
    if (call.is_cut_off) runs[last->second].is_whole = false;
    if (runs[last->second].is_whole) runs[last->second].certain_bytes += call.data.size();
  }
  // A log may hold subjects, and it is searched as a part of the output.
  std::erase_if(runs, [](const WriteRun& run) {
    return !verdict::IsInStore(run.path) && run.path.ends_with("log");
  });
  return runs;
}

// A block keeps its identity while it grows.
uint64_t IdentityOf(const FileVersion& version) {
  const size_t size = version.file.kind == FileKind::kBlock ? kBlockIdentityBytes : SIZE_MAX;
  return ContentDigest(version.bytes.first(std::min(size, version.bytes.size())));
}

bool IsSearched(const FileVersion& version) {
  return version.file.kind != FileKind::kBlock || version.bytes.size() <= kSearchedBlockBytesMax;
}

bool HoldsConfiguration(ByteView bytes) {
  const auto has = [&](std::string_view member) { return AsText(bytes).contains(member); };
  return (has("\"retention\"") && has("\"max_msgs\"")) ||
         (has("\"ack_policy\"") && has("\"deliver_policy\""));
}

void CheckUnknownFile(const FileVersion& version, Findings& findings) {
  const auto report = [&](const char* requirement, const std::string& what) -> Finding& {
    return findings.emplace_back(
        FindingAbout(version.file, Check::kClear, requirement, "only files of known kinds", what));
  };
  const auto state = stores::jetstream::ReadConsumerState(version.bytes);
  const bool is_state = state && state->delivered.stream > 0 &&
                        state->delivered.stream >> 32 == 0 &&
                        state->acknowledged.consumer <= state->delivered.consumer &&
                        state->acknowledged.stream <= state->delivered.stream;
  if (is_state) {
    report("J-state-encrypted", "another file with the state of a consumer in plaintext");
  } else if (HoldsConfiguration(version.bytes)) {
    report("J-metadata-encrypted", "another file with a configuration in plaintext");
  } else {
    report("J-file-keys", "another file").level = verdict::Level::kInfo;
  }
}

}  // namespace

void JetstreamAudit::Start(const JetstreamMode& mode, bool succeeded) {
  modes_.push_back(mode);
  have_all_started_ = have_all_started_ && succeeded;
  const bool fits = store_key_.empty() || mode.key == store_key_ ||
                    (mode.had_another && mode.previous_key == store_key_ && !mode.key.empty());
  is_disturbed_ = is_disturbed_ || (!fits && succeeded);
  if (fits && succeeded) store_key_ = mode.key;
}

void JetstreamAudit::Adopt() {
  is_adopting_ = true;
  is_disturbed_ = true;
}

bool JetstreamAudit::IsEncrypting() const {
  return !modes_.empty() && !is_adopting_ && modes_.back().is_judged && !modes_.back().key.empty();
}

void JetstreamAudit::CheckNewKey(const DataKey& key, Findings& findings) const {
  const auto has_key = [&](const JetstreamMode& mode) {
    return Equal(AsBytes(mode.key), key.by->key.view());
  };
  const auto has_cipher = [&](const JetstreamMode& mode) {
    return mode.cipher.value_or(key.seed.cipher) == key.seed.cipher;
  };
  if (std::ranges::none_of(modes_, has_key)) {
    findings.push_back(FindingAbout(key.file, Check::kCipher, "J-key-files",
                                    "new key files under the configured key",
                                    key.file.Description() + " was written under " + key.by->name));
  }
  // The cipher of Raft groups is the subject of H-js-raft-cipher.
  if (key.file.group != StoreFile::Group::kRaft && std::ranges::none_of(modes_, has_cipher)) {
    findings.push_back(FindingAbout(
        key.file, Check::kCipher, "J-cipher", "new key files with the configured cipher",
        key.file.Description() + " was written with " + stores::NameOf(key.seed.cipher)));
  }
}

// Permanent key files of a stopped server are checked in key_files.h; others MAY_BE_GONE by then.
void JetstreamAudit::SeeKeyFile(const FileVersion& version, bool may_be_gone, Findings& findings) {
  if (has_own_format_) return;
  if (version.file.kind != FileKind::kKey || version.offset > 0 || version.bytes.empty()) return;
  const size_t known = keys_.all().size();
  const DataKey* key = keys_.AddKeyFile(version.file, version.bytes, findings);
  const bool is_new = keys_.all().size() > known;
  if (is_new) search_.AddDataKey(*key);
  if (!IsEncrypting()) inherited_.insert(IdentityOf(version));
  if (!may_be_gone || inherited_.contains(IdentityOf(version))) return;
  if (is_new) CheckNewKey(*key, findings);
  if (key == nullptr && version.is_settled) {
    findings.push_back(FindingAbout(version.file, Check::kCipher, "J-key-files",
                                    "new key files under the configured key",
                                    "no configured key opens " + version.file.Description()));
  }
}

// Any file may hold messages, so only its beginning is searched here. ClearWatch reads all of it.
void JetstreamAudit::SearchOwnFormat(const FileVersion& version, Findings& findings) {
  const ByteView bytes = version.bytes.first(std::min(version.bytes.size(), kSearchedOwnBytesMax));
  search_.SearchForKeys(version.file, bytes, findings);
  if (!IsEncrypting() || is_restoring_) inherited_.insert(ContentDigest(bytes));
  if (inherited_.contains(ContentDigest(bytes))) return;
  search_.SearchForTexts(version.file, bytes, findings);
  // A file that has grown may still hold a configuration from the time without a key.
  if (inherited_.empty() && HoldsConfiguration(bytes)) {
    findings.push_back(FindingAbout(version.file, Check::kClear, "J-metadata-encrypted",
                                    "an encrypted configuration", "one in plaintext"));
  }
}

const DataKey* JetstreamAudit::SeeContents(const FileVersion& version, Findings& findings) {
  if (version.bytes.empty()) return nullptr;
  if (has_own_format_) {
    SearchOwnFormat(version, findings);
    return nullptr;
  }
  if (IsSearched(version)) search_.SearchForKeys(version.file, version.bytes, findings);
  const bool is_restored = is_restoring_ && IsPlaintext(version);
  if (!IsEncrypting() || is_restored || version.file.kind == FileKind::kRestoreStaging) {
    inherited_.insert(IdentityOf(version));
  }
  if (inherited_.contains(IdentityOf(version))) return nullptr;
  const DataKey* key = check_.CheckEncrypted(version, findings);
  // A text is known before it is sent, so bytes that were searched cannot come to hold one.
  if (IsSearched(version) &&
      searched_.emplace(version.file.shown, ContentDigest(version.bytes)).second)
    search_.SearchForTexts(version.file, version.bytes, findings);
  if (version.file.kind == FileKind::kUnknown) CheckUnknownFile(version, findings);
  return key;
}

Status JetstreamAudit::Look(stores::Tree& tree, const std::vector<TreeEntry>& files,
                            const verdict::Recording* recording, Target target,
                            Findings& findings) {
  const bool is_stopped = target == Target::kStopped;
  const std::vector<WriteRun> runs = recording ? WriteRunsOf(*recording) : std::vector<WriteRun>();
  std::vector<FileVersion> writes;
  for (const WriteRun& run : runs) {
    const bool is_settled = run.is_whole && recording->gaps.empty() && !is_disturbed_;
    writes.push_back({ClassifyFile(run.path), AsBytes(run.data), run.offset, is_settled});
  }
  StoppedStore changed;  // All files, if the server is stopped.
  for (TreeEntry entry : files) {
    const uint64_t before = std::exchange(stamps_[entry.path], entry.stamp);
    if (!is_stopped && !is_adopting_ && entry.stamp != 0 && entry.stamp == before) continue;
    entry.size = std::min(entry.size, kFileBytesMax);
    ATREST_ASSIGN(Bytes bytes, tree.Read(entry, 0));
    changed[entry.path] = {ClassifyFile(entry.path), std::move(bytes)};
  }
  const auto version_of = [&](const StoppedFile& read) {
    return FileVersion{read.file, read.bytes, 0, is_stopped && !is_disturbed_};
  };

  // All key files come first, so that the other files can be opened and searched for their keys.
  for (const FileVersion& write : writes) SeeKeyFile(write, true, findings);
  for (const auto& [path, read] : changed) {
    SeeKeyFile(version_of(read), !is_stopped || !read.file.IsPermanent(), findings);
  }
  for (size_t i = 0; i < writes.size(); ++i) {
    FileVersion& write = writes[i];
    const DataKey* key = SeeContents(write, findings);
    write.bytes = write.bytes.first(runs[i].certain_bytes);
    // Whether a Raft log is ever truncated and rewritten depends on the timing of elections.
    if (key != nullptr && !is_disturbed_ && write.file.group != StoreFile::Group::kRaft) {
      check_.CheckKeystream(write, *key, findings);
    }
  }
  for (const auto& [path, read] : changed) SeeContents(version_of(read), findings);

  if (is_stopped || is_adopting_) ForgetMissingKeys(changed);
  is_adopting_ = false;
  is_restoring_ = false;
  is_conversion_due_ = is_stopped && IsEncrypting() && have_all_started_ && !is_disturbed_;
  return is_stopped ? CheckStopped(tree, files, changed, findings) : Status();
}

void JetstreamAudit::ForgetMissingKeys(const StoppedStore& store) {
  std::set<const DataKey*> present;
  for (const auto& [path, read] : store) {
    if (read.file.kind == FileKind::kKey && !read.file.is_discarded) {
      present.insert(keys_.Find(read.file, read.bytes));
    }
  }
  keys_.KeepOnly(present);
}

Status JetstreamAudit::CheckStopped(stores::Tree& tree, const std::vector<TreeEntry>& files,
                                    const StoppedStore& store, Findings& findings) {
  const bool is_encrypting = IsEncrypting();
  const std::vector<JetstreamMode> modes = std::exchange(modes_, {});
  const bool have_all_started = std::exchange(have_all_started_, true);
  const bool was_killed = std::exchange(was_killed_, false);
  if (is_disturbed_ || has_own_format_ || modes.empty()) return {};
  CheckConsumers(store, consumers_, findings);
  if (!was_killed) CheckChecksums(store, findings);
  if (!is_encrypting) return {};

  for (const TreeEntry& entry : files) {
    const auto& [file, bytes] = store.at(entry.path);
    if (file.kind != FileKind::kBlock || !file.IsPermanent()) continue;
    if (std::exchange(stopped_stamps_[entry.path], entry.stamp) == entry.stamp) continue;
    const DataKey* key = OpeningKey({file, bytes}, keys_);
    if (key != nullptr) FileCheck::CheckWholeBlock(tree, entry, *key, was_killed, findings);
  }
  const JetstreamMode& mode = modes.back();
  const bool are_alike = std::ranges::all_of(modes, [&](const JetstreamMode& other) {
    return other.key == mode.key && other.cipher == mode.cipher;
  });
  if (!have_all_started || !are_alike || was_killed) return {};
  CheckConverted(store, keys_, mode, findings);
  CheckOldKeys(store, keys_, mode, findings);
  return {};
}

}  // namespace atrest::disktruth
