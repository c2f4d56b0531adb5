#include "harness/tools/copies/jetstream/stream_copy.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/base/text.h"
#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/tools/analysis/finding_kinds.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

using analysis::Finding;
using stores::jetstream::BlockFile;
using stores::jetstream::KeyFile;
using stores::jetstream::StreamFiles;
using stores::jetstream::StreamFolder;

constexpr uint64_t kLargeStreamBytes = 8 << 20;
constexpr size_t kBlocksAheadMax = 4;

StreamFiles WithoutLargeTables(StreamFiles files) {
  if (files.index) files.index->subjects = decltype(files.index->subjects)();
  if (files.index) files.index->subject_starts = decltype(files.index->subject_starts)();
  for (auto& [path, entries] : files.side_files) entries = decltype(entries)();
  return files;
}

// The analysis opens key files with its own copy of the keys, which does not outlive it.
void ReferToKeys(const stores::NamedKeys& keys, StreamFiles& files) {
  const auto refer = [&](KeyFile& file) {
    if (!file.opened) return;
    file.opened->by = &*std::ranges::find_if(keys, [&](const stores::NamedKey& key) {
      return key.name == file.opened->by->name && key.key == file.opened->by->key;
    });
  };
  if (files.meta.key) refer(*files.meta.key);
  for (auto* of_blocks : {&files.block_keys, &files.retired_keys, &files.plaintext_block_keys}) {
    for (auto& [number, file] : *of_blocks) refer(file);
  }
  for (stores::jetstream::ConsumerFiles& consumer : files.consumers) {
    if (consumer.meta.key) refer(*consumer.meta.key);
  }
}

// Only the description of a cut backup shows which sequences the stream had used.
void AddBackupFacts(const stores::jetstream::BackupNote& backup, StreamCopy& copy) {
  copy.backup = &backup;
  StreamContents& contents = copy.contents;
  if (!backup.is_incomplete) return;
  // No server loads a damaged backup, so nothing brings back what its stream had removed.
  if (auto removed = contents.doubts.extract(stores::jetstream::Doubt::kRemoved))
    contents.Discard(stores::Proof::kIndex, removed.mapped());
  if (!backup.state) return;
  contents.unread_end.reset();
  for (StreamContents::Range& range : contents.unreadable)
    range.first = std::max(range.first, backup.state->first_sequence);
  if (backup.state->last_sequence <= contents.last.sequence) return;
  contents.unreadable.push_back(
      {std::max(contents.last.sequence + 1, backup.state->first_sequence), UINT64_MAX});
  contents.last.sequence = backup.state->last_sequence;
  contents.is_settled = false;
}

void AddConsumerGroups(const stores::jetstream::ClusterNode& node, StreamCopy& copy) {
  const std::string stream =
      stores::jetstream::QualifiedName(copy.folder.account, copy.folder.stream);
  for (const stores::jetstream::ConsumerFiles& consumer : copy.files.consumers) {
    const auto group = node.groups.find(stream + "/" + consumer.name);
    if (group != node.groups.end()) copy.consumer_groups[consumer.name] = group->second;
  }
}

// Returns the metadata of the nodes, which the copies share.
NodeMetadata AddClusterFacts(const stores::jetstream::ClusterNodes& nodes,
                             std::map<std::string, StreamCopy>& copies) {
  NodeMetadata all;
  for (const auto& [directory, node] : nodes.nodes()) {
    NodeMetadata::value_type metadata;
    if (!node.metadata.empty()) {
      metadata = std::make_shared<const stores::jetstream::MetaGroup>(node.metadata.front().group);
      all.push_back(metadata);
    }
    for (auto& [path, copy] : copies) {
      if (nodes.NodeOf(copy.folder) != &node) continue;
      copy.is_of_node = true;
      copy.metadata = metadata;
      if (const auto* assignment = nodes.AssignmentOf(copy.folder)) copy.assignment = *assignment;
      AddConsumerGroups(node, copy);
    }
  }
  return all;
}

}  // namespace

std::vector<const KeyFile*> StreamCopy::KeyFiles() const {
  std::vector<const KeyFile*> keys;
  for (const auto& [number, key] : files.block_keys) keys.push_back(&key);
  if (files.meta.key) keys.push_back(&*files.meta.key);
  for (const auto& [number, key] : files.plaintext_block_keys) keys.push_back(&key);
  for (const auto& consumer : files.consumers) {
    if (consumer.meta.key) keys.push_back(&*consumer.meta.key);
  }
  return keys;
}

uint64_t StreamCopy::SizeOnDisk() const {
  uint64_t bytes = 0;
  for (const auto& [path, entry] : folder.files) bytes += entry.size;
  return bytes;
}

bool StreamCopy::LacksMessages() const {
  return std::ranges::any_of(findings, [](const Finding& finding) {
    return finding.effect == analysis::Effect::kMissing && finding.consumer.empty();
  });
}

bool StreamCopy::IsLeftover() const {
  return !folder.is_raft && files.meta.json.empty() && contents.last.sequence == 0 &&
         analysis::AnswerOf(findings) == analysis::Answer::kSafe;
}

stores::jetstream::Sequences HeldByAny(const std::vector<StreamCopy*>& copies) {
  stores::jetstream::Sequences held;
  for (const StreamCopy* copy : copies) held = held.With(copy->contents.held);
  return held;
}

stores::jetstream::Sequences RecordedByAny(const std::vector<StreamCopy*>& copies) {
  stores::jetstream::Sequences recorded;
  for (const StreamCopy* copy : copies) recorded = recorded.With(copy->contents.recorded);
  return recorded;
}

StreamCopy CopyOf(const stores::StoreToRead& store, const StreamFolder& folder,
                  const StreamFiles& files, const stores::jetstream::StreamScan& scan,
                  const std::optional<analysis::Releases>& releases) {
  StreamCopy copy{&store, "", folder, WithoutLargeTables(files)};
  copy.contents = analysis::jetstream::ExamineContents(folder, files, scan, releases);
  if (scan.log.tail.group != nullptr) copy.replayed = WithLogApplied(copy.contents, files, scan);
  return copy;
}

Result<ExaminedStore> ExamineStore(const stores::StoreToRead& store, const std::string& name,
                                   analysis::jetstream::Request request) {
  std::mutex mutex;
  std::map<std::string, StreamCopy> copies;
  request.observe = [&](const StreamFolder& folder, const StreamFiles& files,
                        const stores::jetstream::StreamScan& scan) {
    if (folder.is_raft) return;
    StreamCopy copy = CopyOf(store, folder, files, scan, request.question.releases);
    copy.store_name = name;
    ReferToKeys(store.keys, copy.files);
    const std::lock_guard lock(mutex);
    copies[folder.path] = std::move(copy);
  };
  ExaminedStore examined;
  const stores::jetstream::StoreLayout layout = stores::jetstream::LayoutOf(store);
  ATREST_ASSIGN(examined.analysis, analysis::jetstream::Analyze(store, layout, request));
  stores::jetstream::Keyring keys(store.keys);
  const std::vector<StreamFolder>& folders = layout.folders;
  const stores::jetstream::ClusterNodes nodes(store, folders, keys);
  examined.metadata = AddClusterFacts(nodes, copies);
  for (const auto& backup : stores::jetstream::NotesOf(store.tree).backups) {
    if (copies.contains(backup.folder)) AddBackupFacts(backup, copies.at(backup.folder));
  }
  for (const StreamFolder& folder : folders) {
    if (!folder.is_raft) continue;
    copies[folder.path] = {&store, name, folder, ReadStreamFiles(store.tree, folder, keys)};
  }
  for (const Finding& finding : examined.analysis.findings) {
    // The top directory is a stream's only if that stream was named by itself.
    const auto copy = copies.find(finding.folder);
    if (copy != copies.end()) copy->second.findings.push_back(finding);
  }
  for (auto& [path, copy] : copies) examined.copies.push_back(std::move(copy));
  return examined;
}

// A meta.inf has the members of the configuration, after the time of creation and, for a consumer,
// its NAME.
std::string MetafileOf(const stores::jetstream::Assignment& assigned, const std::string& name) {
  if (!assigned.configuration.starts_with("{\"")) return "";
  nlohmann::json head = nlohmann::json::object();
  if (!assigned.created.empty()) head["Created"] = assigned.created;
  if (!name.empty()) head["Name"] = name;
  if (head.empty()) return assigned.configuration;
  std::string text = head.dump();
  text.back() = ',';
  return text + assigned.configuration.substr(1);
}

std::vector<std::string> MetadataProblems(const analysis::Findings& findings) {
  constexpr size_t kPlacesShownMax = 10;
  std::map<std::string, std::vector<std::string>> places;
  for (const Finding& finding : findings) {
    if (!Has(finding, analysis::kClusterMetadata) || analysis::IsSafe(finding.effect)) continue;
    std::vector<std::string>& own = places[finding.cause];
    if (finding.stream.empty()) continue;
    own.push_back(finding.stream + (finding.consumer.empty() ? "" : "/" + finding.consumer));
  }
  std::vector<std::string> problems;
  for (auto& [cause, own] : places) {
    const size_t more = own.size() - std::min(own.size(), kPlacesShownMax);
    own.resize(own.size() - more);
    problems.push_back(own.empty() ? cause.substr(0, cause.size() - 1)
                                   : cause + " This concerns " + Join(own));
    if (more > 0) problems.back() += " and " + std::to_string(more) + " more";
  }
  return problems;
}

Result<FilesBeside> CopyFilesBeside(const stores::StoreToRead& store, OutFolder* out) {
  FilesBeside beside;
  for (const stores::jetstream::OtherFile& file : stores::jetstream::LayoutOf(store).unknown) {
    const stores::TreeEntry& entry = file.entry;
    if (entry.kind != stores::TreeEntry::Kind::kStored || entry.size == 0) continue;
    const bool is_of_resolver =
        entry.path.ends_with(".jwt") || entry.path.ends_with(".jwt.deleted");
    const bool is_copied = out != nullptr && !file.folder && is_of_resolver;
    if (is_copied) ATREST_TRY(out->Copy(store.tree, entry, entry.path));
    (is_copied ? beside.copied : beside.left_out).push_back(entry.path);
  }
  return beside;
}

Status ForEachStream(const stores::Workers& workers, const std::vector<uint64_t>& sizes,
                     const std::function<Status(size_t, const stores::Workers&)>& work) {
  std::vector<size_t> small;
  std::vector<uint64_t> small_sizes;
  uint64_t total = 0;
  for (size_t i = 0; i < sizes.size(); ++i) {
    total += sizes[i];
    if (sizes[i] >= kLargeStreamBytes) continue;
    small.push_back(i);
    small_sizes.push_back(sizes[i]);
  }
  const stores::Workers alone;
  ATREST_TRY(workers.ForEachFile(small_sizes, [&](size_t i) { return work(small[i], alone); }));
  // Progress is counted in pieces of the size of a block, across all large streams.
  const auto pieces = [](uint64_t bytes) { return static_cast<size_t>(bytes / kLargeStreamBytes); };
  for (const uint64_t size : small_sizes) total -= size;
  uint64_t done = 0;
  stores::Workers all = workers;
  all.on_progress = [&](size_t, size_t, uint64_t bytes) {
    const size_t finished = std::min(pieces(done + bytes), pieces(total));
    workers.on_progress(finished, pieces(total), done + bytes);
  };
  for (size_t i = 0; i < sizes.size(); ++i) {
    if (sizes[i] < kLargeStreamBytes) continue;
    ATREST_TRY(work(i, all));
    done += sizes[i];
  }
  workers.on_progress(pieces(total), pieces(total), total);
  return {};
}

CopyCursor::CopyCursor(const StreamCopy& copy, const stores::Workers& workers)
    : copy_(copy),
      workers_(workers),
      blocks_(copy.folder.blocks.begin(), copy.folder.blocks.end()) {
  if (copy.contents.only_in_history.empty()) return;
  history_.emplace(copy.contents.history->log);
  AdvanceHistory();
}

void CopyCursor::AdvanceHistory() {
  while (history_ && history_->Next()) {
    if (copy_.contents.only_in_history.Contains(history_->message().sequence)) return;
  }
  history_.reset();
}

bool CopyCursor::NextBlock() {
  const auto open = [&](uint64_t number) -> std::unique_ptr<BlockFile> {
    const KeyFile* key = copy_.files.KeyOfBlock(number);
    if (key != nullptr && !key->opened) return nullptr;
    return std::make_unique<BlockFile>(copy_.store->tree, copy_.folder, copy_.files, number);
  };
  for (file_.reset(); file_ == nullptr && next_block_ < blocks_.size(); ++next_block_) {
    if (ahead_.empty()) {
      ahead_.resize(std::min({workers_.threads, kBlocksAheadMax, blocks_.size() - next_block_}));
      workers_.ForEach(ahead_.size(), [&](size_t i) {
        ahead_[i] = open(blocks_[next_block_ + i]);
        // After a read error, the block is read piece by piece up to that place.
        if (ahead_[i] != nullptr && ahead_.size() > 1 && !ahead_[i]->ReadAhead())
          ahead_[i] = open(blocks_[next_block_ + i]);
      });
    }
    file_ = std::move(ahead_.front());
    ahead_.erase(ahead_.begin());
    bytes_read_ += copy_.folder.BlockEntry(blocks_[next_block_]).size;
    workers_.on_progress(next_block_ + 1, blocks_.size(), bytes_read_);
  }
  if (file_ == nullptr) return false;
  walk_ = std::make_unique<stores::jetstream::BlockWalk>(file_->records(), copy_.folder.stream,
                                                         blocks_[next_block_ - 1]);
  return true;
}

bool CopyCursor::Next() {
  while (NextRecord()) {
    if (is_repeat() || !copy_.contents.held.Contains(message().sequence)) continue;
    ++delivered_;
    return true;
  }
  return false;
}

bool CopyCursor::NextRecord() {
  if (is_from_history_) AdvanceHistory();
  const bool has_own = is_from_history_ ? message_.has_value() : NextOwn();
  is_from_history_ = history_ && (!message_ || history_->message().sequence < message_->sequence);
  return is_from_history_ || has_own;
}

bool CopyCursor::NextOwn() {
  std::optional<stores::Unread> unread;
  while (walk_ != nullptr || NextBlock()) {
    if (!walk_->Next(message_, unread) || !file_->status().ok()) {
      walk_.reset();
      continue;
    }
    if (!message_ || !message_->is_right) continue;
    if (watch_ && message_->kind == stores::FoundKind::kTombstone) watch_(message_->sequence);
    if (message_->kind != stores::FoundKind::kMessage) continue;
    message_->sequence += copy_.offset;
    is_repeat_ = message_->sequence <= last_;
    last_ = std::max(last_, message_->sequence);
    return true;
  }
  return NextLogged();
}

bool CopyCursor::NextLogged() {
  if (!logged_ && copy_.contents.tail != nullptr) logged_.emplace(*copy_.contents.tail);
  is_repeat_ = false;
  message_.reset();
  if (logged_ && logged_->Next()) message_ = logged_->message();
  if (message_) message_->sequence += copy_.offset;
  return message_.has_value();
}

}  // namespace atrest::rescue
