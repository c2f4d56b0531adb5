#include "harness/conformance/oracles/disk/jetstream/data_keys.h"

#include <algorithm>
#include <utility>

#include "harness/stores/content_digest.h"

namespace atrest::disktruth {
namespace {

using stores::Secret;
using stores::jetstream::KeyOfKeyFile;
using stores::jetstream::OpenKeyFile;

constexpr size_t kKeyPrefixMax = 256;
constexpr char kUniqueKeys[] = "a data key of its own in each key file";

struct WrongDerivation {
  std::string flaw;
  Secret key;
};

// The keys that a server with a typical mistake would derive for FILE.
std::vector<WrongDerivation> WrongDerivations(const StoreFile& file, const Secret& key) {
  const std::string context = file.Context();
  const std::string no_account = "does not depend on the account or Raft group";
  const std::string no_name = "does not depend on the name";
  std::vector<WrongDerivation> wrong = {
      {no_account, KeyOfKeyFile(key, "", context)},
      {no_account, KeyOfKeyFile(key, "$G", context)},
      {no_name, KeyOfKeyFile(key, file.account, "")},
      {no_name, KeyOfKeyFile(key, "", "")},
      {no_name, Secret(stores::Sha256({key.view()}))},
      {"does not depend on the block or consumer", KeyOfKeyFile(key, file.account, file.name)},
      {"is all zero", Secret(Bytes(32))},
      {"does not depend on the configured key",
       KeyOfKeyFile(Secret(Bytes(1)), file.account, context)},
  };
  for (size_t size = 1; size < std::min(key.view().size(), kKeyPrefixMax); ++size) {
    wrong.push_back({"depends only on a prefix of the configured key",
                     KeyOfKeyFile(Secret(key.view().first(size)), file.account, context)});
  }
  Bytes lower(key.view().begin(), key.view().end());
  for (uint8_t& byte : lower) {
    if (byte >= 'A' && byte <= 'Z') byte = static_cast<uint8_t>(byte - 'A' + 'a');
  }
  wrong.push_back({"ignores the letter case of the configured key",
                   KeyOfKeyFile(Secret(lower), file.account, context)});
  return wrong;
}

// What the data key of KEY was computed from; empty if it is none of the obvious candidates.
std::string OriginOf(const DataKey& key) {
  const ByteView seed = key.seed.key.view();
  const auto is_hash_of = [&](ByteView bytes) { return Equal(seed, stores::Sha256({bytes})); };
  const ByteView configured = key.by->key.view();
  if (Equal(seed, key.wrapping_key.view()) || is_hash_of(key.wrapping_key.view()) ||
      Equal(seed, configured) || is_hash_of(configured)) {
    return "is derived from the configured key";
  }
  const std::string context = key.file.Context();
  if (is_hash_of(AsBytes(context)) || is_hash_of(AsBytes(key.file.name)) ||
      is_hash_of(AsBytes(key.file.account + context))) {
    return "is derived from the name";
  }
  const bool holds_nonce = AsText(seed).contains(AsText(key.seed.nonce).substr(0, 8));
  return holds_nonce || is_hash_of(key.seed.nonce) ? "is derived from its public nonce" : "";
}

// Describes EARLIER from the point of view of FILE.
std::string EarlierFile(const StoreFile& file, const StoreFile& earlier) {
  if (file.node != earlier.node) return "a file on another node";
  if (file.Owner() == earlier.Owner() && file.kind == earlier.kind) {
    return "an earlier version of this file";
  }
  return earlier.Description();
}

}  // namespace

std::vector<const DataKey*> DataKeys::Of(const StoreFile& file) const {
  std::vector<const DataKey*> keys;
  const auto [begin, end] = by_owner_.equal_range(file.Owner());
  for (auto entry = begin; entry != end; ++entry) keys.push_back(entry->second);
  return keys;
}

const DataKey* DataKeys::Find(const StoreFile& file, ByteView bytes) const {
  for (const DataKey* key : Of(file)) {
    if (Equal(key->stored, bytes)) return key;
  }
  return nullptr;
}

std::optional<DataKey> DataKeys::Open(const StoreFile& file, ByteView bytes,
                                      Findings& findings) const {
  const auto open = [&](const stores::NamedKey& by, const Secret& key) -> std::optional<DataKey> {
    auto seed = OpenKeyFile(bytes, key);
    if (!seed) return std::nullopt;
    return DataKey{std::move(*seed), key, &by, file, Bytes(bytes.begin(), bytes.end())};
  };
  if (!stores::jetstream::CipherOfKeyFile(bytes.size())) return std::nullopt;
  for (const stores::NamedKey& by : keys_) {
    if (auto key = open(by, KeyOfKeyFile(by.key, file.account, file.Context()))) return key;
  }
  for (const stores::NamedKey& by : keys_) {
    for (const WrongDerivation& wrong : WrongDerivations(file, by.key)) {
      auto key = open(by, wrong.key);
      if (!key) continue;
      findings.push_back(
          FindingAbout(file, Check::kCipher, "J-key-derivation",
                       "a key derived from the configured key, account and name",
                       "that the key which encrypts " + file.Description() + " " + wrong.flaw));
      return key;
    }
  }
  return std::nullopt;
}

const DataKey* DataKeys::AddKeyFile(const StoreFile& file, ByteView bytes, Findings& findings) {
  if (const DataKey* known = Find(file, bytes)) {
    if (known->is_gone && !file.is_discarded) {
      findings.push_back(FindingAbout(
          file, Check::kNonces, "H-js-unique-keys", kUniqueKeys,
          file.Description() + " repeats one that was deleted in an earlier run of the server"));
    }
    return known;
  }
  auto opened = Open(file, bytes, findings);
  if (!opened) return nullptr;
  DataKey& key = all_.emplace_back(std::move(*opened));
  by_owner_.emplace(file.Owner(), &key);
  CheckSeed(key, findings);
  AddNonce(file, key.seed.cipher, bytes, findings);
  return &key;
}

void DataKeys::CheckSeed(const DataKey& key, Findings& findings) {
  const ByteView seed = key.seed.key.view();
  const std::string subject = "the data key in " + key.file.Description();
  const auto [first, is_new] = by_seed_.try_emplace(Bytes(seed.begin(), seed.end()), &key);
  if (!is_new) {
    findings.push_back(
        FindingAbout(key.file, Check::kNonces, "H-js-unique-keys", kUniqueKeys,
                     subject + " is also in " + EarlierFile(key.file, first->second->file)));
    return;
  }
  std::string why = random_.Add(key.file.block ? "key of a block" : "key", seed);
  if (why.empty()) why = OriginOf(key);
  if (why.empty()) return;
  findings.push_back(FindingAbout(key.file, Check::kNonces, "H-js-random-keys", "random data keys",
                                  subject + " " + why));
}

void DataKeys::AddNonce(const StoreFile& file, stores::Cipher cipher, ByteView bytes,
                        Findings& findings) {
  const ByteView nonce = bytes.first(stores::jetstream::NonceSize(cipher));
  const uint64_t digest = ContentDigest(bytes);
  const std::string subject = "the nonce of " + file.Description();
  const auto [first, is_new] =
      nonces_.try_emplace(Bytes(nonce.begin(), nonce.end()), NonceUse{digest, file});
  if (!is_new) {
    if (first->second.digest == digest) return;
    findings.push_back(
        FindingAbout(file, Check::kNonces, "H-js-unique-nonces", "a new nonce for each encryption",
                     subject + " was already used for " + EarlierFile(file, first->second.file)));
    return;
  }
  const std::string series = std::to_string(static_cast<int>(file.kind)) +
                             (file.block ? " of a block" : "") +
                             (file.consumer.empty() ? "" : " of a consumer");
  const std::string why = random_.Add(series, nonce);
  if (why.empty()) return;
  findings.push_back(FindingAbout(file, Check::kNonces, "H-js-random-nonces", "random nonces",
                                  subject + " " + why));
}

void DataKeys::KeepOnly(const std::set<const DataKey*>& present) {
  for (DataKey& key : all_) key.is_gone = !present.contains(&key);
}

}  // namespace atrest::disktruth
