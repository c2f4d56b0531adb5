#include "harness/conformance/oracles/disk/jetstream/stopped_check.h"

#include <algorithm>
#include <set>

#include "harness/conformance/oracles/disk/jetstream/file_check.h"
#include "harness/conformance/oracles/disk/jetstream/history.h"
#include "harness/stores/jetstream/named_hash.h"
#include "harness/stores/jetstream/raft_group.h"

namespace atrest::disktruth {
namespace {

namespace js = stores::jetstream;

constexpr size_t kChecksumBytes = 8;

// The file whose path is PATH with its extension of three letters replaced; null if it is empty.
const StoppedFile* Sibling(const StoppedStore& store, const std::string& path, const char* suffix) {
  const auto found = store.find(path.substr(0, path.size() - 3) + suffix);
  return found == store.end() || found->second.bytes.empty() ? nullptr : &found->second;
}

bool HasRightChecksum(const StoppedStore& store, const std::string& path) {
  const auto& [file, bytes] = store.at(path);
  if (file.kind == FileKind::kChecksum) {
    const StoppedFile* configuration = Sibling(store, path, "inf");
    const std::string owner = file.consumer.empty() ? file.name : file.name + "/" + file.consumer;
    return configuration == nullptr || js::IsSumOf(configuration->bytes, bytes, owner);
  }
  if (file.kind != FileKind::kIndex && file.kind != FileKind::kRaftSnapshot) return true;
  if (bytes.size() < kChecksumBytes) return false;
  const ByteView contents = ByteView(bytes).first(bytes.size() - kChecksumBytes);
  return js::NamedHash(file.name)(contents) == LoadLe64(&bytes[contents.size()]);
}

bool IsByKeyOf(const JetstreamMode& mode, const DataKey& key) {
  return Equal(key.by->key.view(), AsBytes(mode.key));
}

// Whether BYTES contain the key file of KEY, or are another key file that its wrapping key opens.
bool HoldsKeyFile(ByteView bytes, const DataKey& key) {
  return AsText(bytes).contains(AsText(key.stored)) ||
         js::OpenKeyFile(bytes, key.wrapping_key).has_value();
}

// Such a file may hold whatever is missing from the others.
bool HasUnknownFile(const StoppedStore& store, const std::string& stream) {
  return std::ranges::any_of(store, [&](const auto& stored) {
    return stored.second.file.kind == FileKind::kUnknown && !stored.second.bytes.empty() &&
           stored.first.contains("/streams/" + stream + "/");
  });
}

}  // namespace

void CheckChecksums(const StoppedStore& store, Findings& findings) {
  for (const auto& [path, stopped] : store) {
    const StoreFile& file = stopped.file;
    if (!file.IsPermanent() || stopped.bytes.empty() || HasRightChecksum(store, path)) continue;
    findings.push_back(FindingAbout(file, Check::kStructure, "H-js-checksums",
                                    "checksums that are keyed with the name of their owner",
                                    "another checksum in " + file.Description()));
    findings.back().is_layout = true;
  }
}

void CheckConsumers(const StoppedStore& store, const ExpectedConsumers& consumers,
                    Findings& findings) {
  // A state file is not required: a server that is stopped may not wait until it is written.
  std::set<ConsumerId> configured;
  for (const auto& [path, stopped] : store) {
    const StoreFile& file = stopped.file;
    if (file.IsPermanent() && file.kind == FileKind::kConfiguration) {
      configured.emplace(file.account, file.name, file.consumer);
    }
  }
  // The account of a target's own login stands for the global account.
  if (std::ranges::none_of(configured, [](const auto& id) { return std::get<0>(id) == "$G"; })) {
    for (const auto& [account, stream, name] : std::set(configured))
      configured.emplace("$G", stream, name);
  }
  for (const ConsumerId& id : consumers) {
    const auto& [account, stream, name] = id;
    if (!configured.contains({account, stream, ""}) || configured.contains(id)) continue;
    StoreFile directory;
    directory.shown = "jetstream/" + account + "/streams/" + stream + "/obs/" + name;
    Finding& finding = findings.emplace_back(
        FindingAbout(directory, Check::kHistory, "J-consumer-stored",
                     "the files of a durable consumer", "that they have vanished"));
    finding.impact = {verdict::Effect::kConsumerLost, JetstreamHistory::NameOf(account, stream),
                      name};
    if (!HasUnknownFile(store, stream)) continue;
    finding.is_layout = true;
    finding.unparsed = verdict::Unparsed::kFile;
  }
}

void CheckConverted(const StoppedStore& store, const DataKeys& keys, const JetstreamMode& mode,
                    Findings& findings) {
  for (const auto& [path, stopped] : store) {
    const StoreFile& file = stopped.file;
    // A node opens its Raft groups in the background, so it may be stopped before it has. An index
    // that stays in plaintext is a finding of H-js-names.
    const bool is_exempt = file.group == StoreFile::Group::kRaft || file.kind == FileKind::kIndex;
    if (!file.IsPermanent() || is_exempt) continue;
    const auto report = [&](const std::string& seen) {
      findings.push_back(FindingAbout(file, Check::kCipher, "H-js-converted",
                                      "old files encrypted as the present settings say",
                                      file.Description() + seen));
    };
    if (file.kind != FileKind::kKey) {
      if (IsPlaintext({file, stopped.bytes}) &&
          OpeningKey({file, stopped.bytes}, keys) == nullptr) {
        report(" is still in plaintext");
      }
      continue;
    }
    const DataKey* key = keys.Find(file, stopped.bytes);
    const bool is_orphan = file.block && Sibling(store, path, "blk") == nullptr;
    if (key == nullptr || is_orphan || !IsByKeyOf(mode, *key)) continue;
    if (!mode.cipher || *mode.cipher == key->seed.cipher) continue;
    // The documentation promises the new cipher only for new data, which J-cipher checks.
    report(" still has the previous cipher");
    findings.back().is_layout = findings.back().is_harmless = true;
  }
}

void CheckOldKeys(const StoppedStore& store, const DataKeys& keys, const JetstreamMode& mode,
                  Findings& findings) {
  for (const auto& [path, stopped] : store) {
    const StoreFile& file = stopped.file;
    if (file.IsPermanent() && (file.kind == FileKind::kKey || file.kind == FileKind::kBlock)) {
      continue;
    }
    const ByteView bytes = stopped.bytes;
    const bool holds_old_key = std::ranges::any_of(keys.all(), [&](const DataKey& key) {
      return !IsByKeyOf(mode, key) && HoldsKeyFile(bytes, key);
    });
    if (!holds_old_key) continue;
    findings.push_back(FindingAbout(file, Check::kCipher, "H-js-old-key",
                                    "nothing that the previous key opens after a change of keys",
                                    file.Description() + " holds a data key that it opens"));
  }
}

}  // namespace atrest::disktruth
