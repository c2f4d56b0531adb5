#include "harness/tools/analysis/jetstream/key_use.h"

#include <algorithm>
#include <string>
#include <utility>

#include "harness/base/text.h"
#include "harness/stores/jetstream/meta_group.h"
#include "harness/tools/analysis/finding_ids.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;
using KeyCounts = std::map<const stores::NamedKey*, uint64_t>;

uint64_t CountOf(const KeyCounts& counts, const stores::NamedKey& key) {
  const auto found = counts.find(&key);
  return found == counts.end() ? 0 : found->second;
}

// Of equally good keys the last one wins, because the new key of a rotation is given last.
const stores::NamedKey* BestKey(const KeyCounts& counts, const stores::NamedKeys& keys) {
  const stores::NamedKey* best = nullptr;
  for (const stores::NamedKey& key : keys) {
    const uint64_t count = CountOf(counts, key);
    if (count > 0 && (best == nullptr || count >= CountOf(counts, *best))) best = &key;
  }
  return best;
}

stores::Secret SecretOf(const std::optional<std::string>& text) {
  return text ? stores::Secret(AsBytes(*text)) : stores::Secret();
}

void DescribeKey(const KeyUse& use, const stores::NamedKey& key, Analysis& analysis) {
  const uint64_t count = CountOf(use.opened, key);
  if (count == 0 && !key.is_exact) return;
  std::string name = key.name;
  if (name.starts_with("key of ")) name = "The " + name;
  if (name.starts_with('k')) name[0] = 'K';
  const std::string part = count == 0 ? "none" : count == use.files ? "all" : std::to_string(count);
  analysis.remarks.push_back(
      {"Keys", name + (key.is_exact ? "" : ",") + " decrypts " + part + " of the key files."});
  if (key.is_exact) return;
  const bool has_exact =
      std::ranges::any_of(use.opened, [](const auto& by) { return by.first->is_exact; });
  Finding finding{has_exact ? "key-form" : ids::kOnlyKeyForm, Effect::kHarmless};
  finding.cause = "A key works only in another form than it was given in.";
  finding.advice =
      "Give the server the key in the form that works, as described above. The server treats every "
      "byte as part of the key.";
  analysis.findings.push_back(std::move(finding));
}

// A server converts the streams of a rotation at once, and leaves no trace of the consumers that it
// deletes. The only sign is an earlier key that no file needs any longer.
void WarnOfDeletedConsumers(const KeyUse& use, const stores::NamedKeys& keys,
                            const Releases& writers, Analysis& analysis) {
  const stores::NamedKey* best = BestKey(use.opened_of_streams, keys);
  const auto exact = std::ranges::count_if(keys, &stores::NamedKey::is_exact);
  if (best == nullptr || exact < 2 || use.opened.size() > 1) return;
  if (!writers.Overlaps(release::kDeleteFailedConsumers)) return;
  Finding& finding = analysis.findings.emplace_back(Finding{"unused-key", Effect::kHarmless});
  finding.cause =
      "Only " + best->name +
      " is in use, so a server with another key serves nothing. If a server has changed to this "
      "key with prev_key and logged error 10104, check the consumers: releases 2.11 to 2.14 delete "
      "them then, and only an older copy of the store has them.";
}

// The worst of the key files that a server needs for the log of a Raft group.
KeyFit WorstFit(const js::StreamFiles& files, const AssumedServer& server) {
  KeyFit worst = KeyFit::kFits;
  const auto see = [&](const js::KeyFile& file) {
    if (file.cipher) worst = std::min(worst, server.FitOf(file));
  };
  if (files.meta.key) see(*files.meta.key);
  for (const auto& [number, file] : files.block_keys) see(file);
  return worst;
}

}  // namespace

void KeyUse::Add(const js::StreamFolder& folder, const js::StreamFiles& stream) {
  const auto count = [&](const js::KeyFile& file, bool is_of_stream) {
    ++files;
    if (!file.cipher) ++damaged;
    if (file.opened) ++opened[file.opened->by];
    if (file.opened && is_of_stream) ++opened_of_streams[file.opened->by];
    if (file.cipher && is_of_stream) ++ciphers[*file.cipher];
  };
  const uint64_t before = files;
  if (stream.meta.key) count(*stream.meta.key, !folder.is_raft);
  for (const auto& [number, file] : stream.block_keys) count(file, !folder.is_raft);
  for (const auto& [number, file] : stream.plaintext_block_keys) count(file, !folder.is_raft);
  for (const js::ConsumerFiles& consumer : stream.consumers) {
    if (consumer.meta.key) count(*consumer.meta.key, false);
  }
  if (files == before && !folder.is_raft && !stream.meta.json.empty()) ++plaintext_streams;
}

void KeyUse::AddNode(const KeyUse& node) {
  files += node.files;
  damaged += node.damaged;
  plaintext_streams += node.plaintext_streams;
  has_mixed_ciphers |= node.ciphers.size() > 1;
  for (const auto& [key, count] : node.opened) opened[key] += count;
  for (const auto& [key, count] : node.opened_of_streams) opened_of_streams[key] += count;
}

stores::NamedKeys WithConfiguredKeys(stores::NamedKeys keys, const Request& request) {
  const auto add = [&](const std::string& name, const stores::Secret& secret) {
    const auto is_same = [&](const stores::NamedKey& key) { return key.key == secret; };
    if (!secret.empty() && std::ranges::none_of(keys, is_same)) keys.push_back({name, secret});
  };
  const auto add_both = [&](const std::string& name, const EncryptionConfig& config) {
    add(name, SecretOf(config.key));
    add(name + " (prev_key)", SecretOf(config.previous_key));
  };
  if (request.config) add_both("key of the configuration", request.config->encryption);
  for (const auto& [node, config] : request.node_configs)
    add_both("key of " + config.file, config.encryption);
  return keys;
}

AssumedServer AssumeServer(const KeyUse& use, const stores::NamedKeys& keys,
                           const ServerConfig* config) {
  AssumedServer server{config};
  server.knows_keys = !keys.empty();
  server.opens_own_node = !use.opened.empty();
  if (config != nullptr) {
    server.has_key = config->encryption.has_key();
    server.key = SecretOf(config->encryption.key);
    server.previous_key = SecretOf(config->encryption.previous_key);
    if (config->encryption.cipher == "aes") server.cipher = stores::Cipher::kAes;
    return server;
  }
  server.has_key = use.files > 0;
  const stores::NamedKey* best = BestKey(use.opened_of_streams, keys);
  if (best == nullptr) best = BestKey(use.opened, keys);
  if (best != nullptr) server.key = best->key;
  const auto commonest =
      std::ranges::max_element(use.ciphers, {}, [](const auto& it) { return it.second; });
  if (commonest != use.ciphers.end()) server.cipher = commonest->first;
  return server;
}

void DescribeKeys(const KeyUse& use, const stores::NamedKeys& keys, const Releases& writers,
                  Analysis& analysis) {
  const auto say = [&](std::string text) { analysis.remarks.push_back({"Keys", std::move(text)}); };
  if (use.files == 0) return;
  say("The store has " + Counted(use.files, "key file") +
      ", which a server decrypts with the `key` in its configuration.");
  if (use.has_mixed_ciphers)
    say("A server uses one cipher, so a change of the cipher was interrupted or is incomplete.");
  if (use.plaintext_streams > 0) {
    say("It also has " + Counted(use.plaintext_streams, "stream") +
        " in PLAINTEXT, which a server with a key encrypts.");
  }
  if (use.damaged > 0) {
    say("No key can decrypt " + Counted(use.damaged, "DAMAGED or missing key file") + ".");
  }
  if (use.damaged == use.files) return;
  if (keys.empty()) return say("No key was given, so only names and sizes can be shown.");
  for (const stores::NamedKey& key : keys) DescribeKey(use, key, analysis);
  WarnOfDeletedConsumers(use, keys, writers, analysis);
}

Findings GroupKeyFindings(const js::StreamFolder& group, const js::StreamFiles& files,
                          const AssumedServer& server, const Release& release,
                          const Commands& commands) {
  Finding finding{"group-of-other-key", Effect::kNotServed};
  finding.file = group.PathOf("meta.key");
  finding.folder = group.path;
  const bool opens_key_first = release >= release::kHasStreamIndex && !ReplacesStreamKey(release);
  const bool is_metadata = group.name == js::kMetaGroupName;
  const KeyFit fit = WorstFit(files, server);
  Step step = Step::kRescueWithBothKeys;
  if (files.meta.key && !files.meta.key->cipher && opens_key_first && server.has_key) {
    finding.id = "group-key-damaged";
    finding.effect = is_metadata ? Effect::kNoStart : Effect::kNotServed;
    finding.cause = "The key file of a Raft group is damaged. A node crashes or fails to load it.";
    step = Step::kRescue;
  } else if (fit == KeyFit::kUnopened) {
    finding.id = !server.knows_keys      ? "key-needed"
                 : server.opens_anything ? "locked-group"
                                         : ids::kNoKeyFits;
    finding.effect = Effect::kNotUnderstood;
    finding.cause = "No given key decrypts a Raft group of the cluster.";
    if (server.opens_own_node) {
      finding.cause +=
          " A key rotation with prev_key can leave it encrypted with the previous key.";
    } else if (server.opens_anything) {
      finding.cause += " Each node may have its own key, and that of this node is missing.";
    }
    step = Step::kFindKey;
  } else if (fit == KeyFit::kOtherKey || (fit == KeyFit::kPreviousKey && opens_key_first)) {
    const bool stops = is_metadata && (opens_key_first || release < release::kHasStreamIndex);
    finding.effect = stops ? Effect::kNoStart : Effect::kDeleted;
    finding.cause =
        "A Raft group is encrypted with another key than the server's, as a key rotation with "
        "prev_key leaves it. From 2.11.12 and 2.12.4 on, a node then fails to start; earlier "
        "releases discard the group's log. Going back to the old key alone DELETES rotated "
        "streams.";
  } else {
    return {};
  }
  Recommend(step, commands, finding);
  return {finding};
}

}  // namespace atrest::analysis::jetstream
