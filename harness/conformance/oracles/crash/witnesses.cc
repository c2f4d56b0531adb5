#include "harness/conformance/oracles/crash/witnesses.h"

#include <algorithm>
#include <string_view>

#include "harness/scenario/verdict/own_users.h"

namespace atrest::crash {
namespace {

std::string FolderOf(const Image& state, const OwedStream& stream) {
  if (stream.account.empty()) return stream.name + "/";
  const std::string tail = "/streams/" + stream.name + "/";
  const std::string named = "jetstream/" + stream.account + tail;
  // The account of a target's own login stands for the global account.
  std::string folder = named;
  for (const auto& [path, bytes] : state.files) {
    if (path.starts_with(named)) return path.substr(0, named.size());
    if (verdict::WithDefaultAccounts(path).starts_with(named))
      folder = path.substr(0, path.find(tail)) + tail;
  }
  return folder;
}

uint64_t KeyDigestOf(const Image& state, const std::string& block) {
  const auto key = state.files.find(block.substr(0, block.rfind('.')) + ".key");
  return key == state.files.end() || key->second.empty() ? 0 : PayloadDigest(key->second);
}

// 0 if the consumer has no folder of its own.
uint64_t ConsumerDigestOf(const Image& state, const OwedStream& stream, const std::string& name) {
  const std::string folder = FolderOf(state, stream) + "obs/" + name + "/";
  std::string all;
  for (const auto& [path, bytes] : state.files) {
    if (path.starts_with(folder) && !path.ends_with(".tmp"))
      all += path + '\0' + std::to_string(PayloadDigest(bytes)) + '\0';
  }
  return all.empty() ? 0 : PayloadDigest(all);
}

// A mirror or a source may have copied a message again since the start, so only messages that no
// other stream serves are certain to come from its own files.
Served ServedFromOwnFiles(const Recovery& recovery, const std::string& key) {
  Served own = recovery.first.at(key);
  const auto readings = recovery.readings.find(key);
  if (readings == recovery.readings.end() || !readings->second.front().works_alone) return own;
  std::set<uint64_t> elsewhere;
  for (const auto& [other, served] : recovery.first) {
    if (other != key) elsewhere.insert(served.digests.begin(), served.digests.end());
  }
  std::erase_if(own.messages,
                [&](const auto& one) { return elsewhere.contains(one.second.digest); });
  return own;
}

}  // namespace

Witnesses::Blocks Witnesses::BlocksOf(const Image& state, const OwedStream& stream) {
  const bool is_stan = stream.account.empty();
  const std::string prefix = FolderOf(state, stream) + (is_stan ? "msgs." : "msgs/");
  Blocks blocks;
  for (const auto& [path, bytes] : state.files) {
    if (path.starts_with(prefix) && path.ends_with(is_stan ? ".dat" : ".blk") && !bytes.empty())
      blocks[path] = {{bytes.size(), PayloadDigest(bytes), KeyDigestOf(state, path)}};
  }
  return blocks;
}

// A block that needed no key is in plaintext, whatever key file lies beside it.
bool Witnesses::Extends(const Image& state, const std::string& path, const Version& version) {
  const auto block = state.files.find(path);
  return block != state.files.end() && block->second.size() >= version.size &&
         (version.key_digest == 0 || version.key_digest == KeyDigestOf(state, path)) &&
         PayloadDigest(std::string_view(block->second).substr(0, version.size)) == version.digest;
}

void Witnesses::AddMessages(const std::string& key, const Served& served, const Blocks& blocks) {
  for (const auto& [sequence, message] : served.messages) {
    Blocks& known =
        messages_[key].try_emplace(Message(sequence, message.digest), blocks).first->second;
    std::erase_if(known, [&](const auto& block) { return !blocks.contains(block.first); });
    for (auto& [path, versions] : known) versions.insert(*blocks.at(path).begin());
  }
}

void Witnesses::Add(const Image& state, const Recovery& recovery, const Owed& candidates) {
  for (const auto& [key, served] : recovery.first)
    AddMessages(key, ServedFromOwnFiles(recovery, key), BlocksOf(state, candidates.at(key)));
  for (const auto& [key, consumers] : recovery.fetched) {
    for (const auto& [name, served] : consumers) {
      const uint64_t digest = ConsumerDigestOf(state, candidates.at(key), name);
      if (digest == 0 || !served.error.empty()) continue;
      std::set<uint64_t>& delivered = consumers_[digest];
      for (const auto& [sequence, message] : served.messages) {
        if (message.digest != PayloadDigest(kNewPayload)) delivered.insert(sequence);
      }
    }
  }
}

void Witnesses::FindMessages(const Image& state, const std::string& key, const OwedStream& wanted,
                             Owed& held) const {
  const auto stream = messages_.find(key);
  if (stream == messages_.end()) return;
  std::map<std::pair<std::string, Version>, bool> extended;  // Most messages ask the same.
  const auto is_intact = [&](const auto& block) {
    return std::ranges::any_of(block.second, [&](const Version& version) {
      const auto [entry, is_new] = extended.try_emplace({block.first, version});
      if (is_new) entry->second = Extends(state, block.first, version);
      return entry->second;
    });
  };
  for (const auto& [sequence, digest] : wanted.messages) {
    const auto blocks = stream->second.find({sequence, digest});
    if (blocks != stream->second.end() && !blocks->second.empty() &&
        std::ranges::all_of(blocks->second, is_intact))
      held[key].messages[sequence] = digest;
  }
}

Owed Witnesses::HeldIn(const Image& state, const Owed& wanted) const {
  Owed held;
  for (const auto& [key, stream] : wanted) {
    FindMessages(state, key, stream, held);
    for (const auto& [name, acknowledged] : stream.consumers) {
      const auto found = consumers_.find(ConsumerDigestOf(state, stream, name));
      if (found == consumers_.end()) continue;
      // If the witness delivered an acknowledged message, the files may lack all acknowledgements.
      const std::set<uint64_t>& due = acknowledged;
      const bool is_behind =
          std::ranges::any_of(found->second, [&](uint64_t one) { return due.contains(one); });
      held[key].consumers[name] = is_behind ? std::set<uint64_t>() : due;
    }
  }
  return held;
}

}  // namespace atrest::crash
