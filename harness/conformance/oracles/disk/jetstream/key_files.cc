#include "harness/conformance/oracles/disk/jetstream/key_files.h"

#include <algorithm>

#include "reference/base/assign.h"

namespace atrest::disktruth {
namespace {

constexpr uint64_t kKeyFileMax = 4096;
constexpr std::string_view kSuffix = ".key";

// What a key file of PATH, within its folder, is for, as Keyring has it.
std::string PurposeOf(const std::string& path) {
  if (path == "meta.key") return "";
  const std::string name = path.substr(0, path.rfind('/'));
  if (name.starts_with("obs/")) return "." + name.substr(4);
  const size_t number = name.size() + 1;
  return ":" + path.substr(number, path.size() - number - kSuffix.size());
}

bool IsOneOf(const std::vector<JetstreamMode>& modes, const stores::Secret& key) {
  return std::ranges::any_of(
      modes, [&](const JetstreamMode& mode) { return Equal(AsBytes(mode.key), key.view()); });
}

}  // namespace

stores::NamedKeys NamedKeysOf(const std::map<std::string, std::string>& keys) {
  stores::NamedKeys named;
  for (const auto& [name, key] : keys) {
    if (!key.empty()) named.push_back({"key " + name, stores::Secret(AsBytes(key)), true});
  }
  return named;
}

stores::Digest32 JetstreamKeyFile::Keystream() const {
  return opened ? stores::Sha256({opened->seed.key.view(), opened->seed.nonce})
                : stores::Sha256({bytes});
}

Status JetstreamKeyFiles::Read(stores::Tree& tree,
                               const std::vector<stores::jetstream::StreamFolder>& folders) {
  stores::jetstream::Keyring keyring(keys_);
  std::map<std::string, JetstreamKeyFile> now;
  for (const auto& folder : folders) {
    for (const auto& [path, entry] : folder.files) {
      if (!path.ends_with(kSuffix)) continue;
      stores::TreeEntry begin = entry;
      begin.size = std::min(entry.size, kKeyFileMax);
      ATREST_ASSIGN(auto bytes, tree.Read(begin, 0));
      const auto before = files_.find(entry.path);
      const std::string block = path.substr(0, path.size() - kSuffix.size()) + ".blk";
      const bool is_orphan = path.starts_with("msgs/") && folder.Find(block) == nullptr;
      if (before != files_.end() && before->second.bytes == bytes) {
        before->second.is_orphan = is_orphan;
        now.insert(files_.extract(before));
        continue;
      }
      JetstreamKeyFile& file = now[entry.path];
      file.is_raft = folder.is_raft;
      file.is_orphan = is_orphan;
      file.opened = keyring.Open(folder, PurposeOf(path), bytes);
      file.bytes = std::move(bytes);
    }
  }
  files_ = std::move(now);
  return {};
}

const JetstreamKeyFile* JetstreamKeyFiles::Find(const std::string& path) const {
  const auto found = files_.find(path);
  return found == files_.end() ? nullptr : &found->second;
}

void JetstreamKeyFiles::Judge(const std::vector<JetstreamMode>& modes, bool has_changed,
                              Findings& findings) {
  for (auto& [path, file] : files_) {
    if (!file.is_given) JudgeOne(path, file, modes, has_changed, findings);
    file.is_new = false;
  }
}

void JetstreamKeyFiles::JudgeOne(const std::string& path, const JetstreamKeyFile& file,
                                 const std::vector<JetstreamMode>& modes, bool has_changed,
                                 Findings& findings) {
  const auto say = [&](const char* requirement, const char* symptom, const std::string& expected,
                       const std::string& seen) {
    findings.push_back(
        {Check::kCipher, requirement, verdict::Level::kMust, path, 0, expected, seen, ""});
    findings.back().symptom = symptom;
  };
  const auto cipher = stores::jetstream::CipherOfKeyFile(file.bytes.size());
  const std::string opens = "a key file that opens with the configured key";
  if (!cipher) {
    return say("J-key-files", "wrong size", opens,
               "a file of " + std::to_string(file.bytes.size()) + " bytes");
  }
  if (!file.opened) {
    return say("J-key-files", "unknown key", opens, "one that no key of the run opens");
  }
  const bool is_by_present = IsOneOf(modes, file.opened->by->key);
  if (!is_by_present && !modes.empty() && (file.is_new || has_changed)) {
    say("J-key-files", file.is_orphan ? "orphan of other key" : "other key", opens,
        "one that opens with " + file.opened->by->name +
            (file.is_orphan ? ", left behind by a deleted block" : ""));
  }
  if (!file.is_new || modes.empty()) return;
  const bool is_chosen = std::ranges::any_of(
      modes, [&](const JetstreamMode& mode) { return !mode.cipher || *mode.cipher == *cipher; });
  if (is_chosen) return;
  const std::string expected = std::string("a key for ") + stores::NameOf(*modes.back().cipher);
  const std::string seen = std::string("one for ") + stores::NameOf(*cipher);
  if (!file.is_raft) return say("J-cipher", "other cipher", expected, seen);
  if (has_said_raft_cipher_) return;
  has_said_raft_cipher_ = true;
  findings.push_back({Check::kCipher, "H-js-raft-cipher", verdict::Level::kShould, "", 0,
                      expected + " in each Raft group", seen, ""});
}

void JetstreamKeyFiles::Adopt() {
  for (auto& [path, file] : files_) file.is_given = true;
}

}  // namespace atrest::disktruth
