#include "harness/tools/analysis/jetstream/stream_case.h"

#include <algorithm>
#include <utility>

#include "harness/stores/jetstream/config_check.h"
#include "harness/stores/jetstream/named_hash.h"
#include "harness/stores/tree_source.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;

// Empty if the file is missing, unreadable or larger than LIMIT.
Bytes ContentsOf(const StreamFacts& facts, const std::string& file, uint64_t limit) {
  const stores::TreeEntry* entry = facts.folder.Find(file);
  if (entry == nullptr || entry->size > limit) return {};
  auto bytes = facts.tree.Read(*entry, 0);
  return bytes.ok() ? std::move(bytes).value() : Bytes();
}

bool HasIndexChecksum(const StreamFacts& facts) {
  constexpr size_t kIndexBytesMin = 32;
  constexpr uint64_t kIndexBytesMax = 1 << 30;
  constexpr size_t kChecksumBytes = 8;
  if (facts.files.is_index_intact) return true;
  const stores::TreeEntry* entry = facts.folder.Find("msgs/index.db");
  if (entry == nullptr || entry->size < kIndexBytesMin || entry->size > kIndexBytesMax)
    return false;
  stores::TreeSource index(facts.tree, *entry);
  const uint64_t size = entry->size - kChecksumBytes;
  const uint64_t hash = js::NamedHash(facts.folder.stream)(index, size);
  return hash == LoadLe64(index.At(size, kChecksumBytes).data()) && index.status().ok();
}

}  // namespace

KeyFit AssumedServer::FitOf(const js::KeyFile& file) const {
  if (!file.cipher) return KeyFit::kDamaged;
  if (!file.opened) return KeyFit::kUnopened;
  const stores::Secret& opener = file.opened->by->key;
  if (has_key && opener == key) return file.cipher == cipher ? KeyFit::kFits : KeyFit::kOtherCipher;
  return has_key && opener == previous_key ? KeyFit::kPreviousKey : KeyFit::kOtherKey;
}

void StreamFacts::Complete() {
  constexpr uint64_t kMetafileBytesMax = 16 << 20;
  settings = StreamSettingsOf(files.meta.json);
  for (const js::ConsumerFiles& consumer : files.consumers) {
    consumer_settings.push_back(ConsumerSettingsOf(consumer.meta.json));
  }
  const Bytes metafile = ContentsOf(*this, "meta.inf", kMetafileBytesMax);
  const Bytes checksum = ContentsOf(*this, "meta.sum", kMetafileBytesMax);
  is_checksum_right = js::IsSumOf(metafile, checksum, folder.name);
  is_index_checksum_right = HasIndexChecksum(*this);
  if (!files.meta.key || !files.meta.key->opened) return;
  const stores::Secret key =
      js::KeyOfKeyFile(files.meta.key->opened->by->key, folder.account, folder.name);
  is_key_of_directories =
      js::OpenKeyFile(ContentsOf(*this, "meta.key", kMetafileBytesMax), key).has_value();
}

const std::string& StreamFacts::RefusalBy(int minor) const {
  const auto [refusal, is_new] = refusals.try_emplace(minor);
  if (is_new) refusal->second = js::WhyServerRefuses(files.meta.json, minor);
  return refusal->second;
}

uint64_t StreamFacts::SizeOf(const std::string& file) const {
  const stores::TreeEntry* entry = folder.Find(file);
  return entry == nullptr ? 0 : entry->size;
}

void Recommend(Step step, const Commands& commands, Finding& finding) {
  const auto set = [&](const char* advice, std::string command) {
    finding.advice = advice;
    finding.command = std::move(command);
    if (commands.is_of_node() && step != Step::kFindKey && step != Step::kExport)
      finding.advice += " The command is for one node. Run it separately for each affected node.";
  };
  switch (step) {
    case Step::kNone:
      return;
    case Step::kRescue:
      return set("Write a repaired copy, and start the server on that copy.", commands.Rescue());
    case Step::kRescueWithSettings:
      return set(
          "Write a repaired copy before a client creates the stream again. If you have saved the "
          "output of `nats stream info --json`, add --stream-config FILE; otherwise the stream's "
          "settings are guessed.",
          commands.Rescue());
    case Step::kRescueWithBothKeys:
      return set(
          "Write a repaired copy. Give every key that the server has had, and the one that it is "
          "to keep last.",
          commands.Rescue());
    case Step::kRescueWithOlderCopy:
      return set(
          "Save what is left in a repaired copy. If you have a backup or another node's store, "
          "name it after the store, and what is lost here is taken from it. Such a merged copy "
          "is a store for a single server; to fill a cluster from several copies, use `atrest "
          "restore`.",
          commands.Rescue());
    case Step::kReseal:
      return set("Change the encryption without a server, and start the server on the result.",
                 commands.Reseal("--new-key-file NEW_KEY_FILE --out NEW_DIR"));
    case Step::kFindKey:
      return set(
          "Find the missing key before any server opens this store. If the server's "
          "configuration has had a variable in quotes, the key is that text itself.",
          commands.Of("inspect", "--key-file KEY_FILE"));
    case Step::kExport:
      return set("If you need these messages, export them before a server opens the store.",
                 commands.Export());
  }
}

Finding& StreamCase::Add(const char* id, Effect effect, const std::string& file, std::string cause,
                         Step step) {
  Finding& finding = findings.emplace_back(Finding{id, effect, facts.folder.shown});
  if (!file.empty()) finding.file = facts.folder.PathOf(file);
  finding.folder = facts.folder.path;
  finding.cause = std::move(cause);
  Recommend(step, commands, finding);
  return finding;
}

Finding& StreamCase::Refuse(const char* id, Effect effect, const std::string& file,
                            std::string cause, Step step) {
  is_loaded = false;
  served_first = served_second = 0;
  if (effect == Effect::kNotUnderstood) served_first = served_second = std::nullopt;
  Finding& finding = Add(id, effect, file, std::move(cause), step);
  finding.messages = recovery.served.size();
  return finding;
}

bool StreamCase::IsRecreatedByCluster() const {
  if (facts.node == nullptr || facts.node->metadata.empty()) return false;
  if (server.config != nullptr && server.config->ClusteredBy().empty()) return false;
  const auto& key = facts.node->metadata.front().files->files.meta.key;
  const std::string name = js::QualifiedName(facts.folder.account, facts.folder.stream);
  // Servers encrypt Raft logs with ChaCha20, whichever cipher is configured.
  return (!key || server.FitOf(*key) >= KeyFit::kOtherCipher) &&
         facts.node->FindAssignment(name) != nullptr;
}

const char* StreamCase::DangerWithoutKey() const {
  if (IsRecreatedByCluster()) {
    return " The cluster then creates it again by itself, which DELETES its messages on this node.";
  }
  return " If a client then creates the stream or opens it as a bucket, most releases DELETE its "
         "messages.";
}

void StreamCase::Lose(uint64_t count, int start) {
  if (served_first && start == 1) *served_first -= std::min(count, *served_first);
  if (served_second) *served_second -= std::min(count, *served_second);
}

bool IsConverted(const js::StreamFiles& files, const AssumedServer& server) {
  if (!files.meta.key) return false;
  const KeyFit fit = server.FitOf(*files.meta.key);
  return fit == KeyFit::kPreviousKey || fit == KeyFit::kOtherCipher;
}

}  // namespace atrest::analysis::jetstream
