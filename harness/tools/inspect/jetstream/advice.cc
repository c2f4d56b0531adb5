#include "harness/tools/inspect/jetstream/advice.h"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>

namespace atrest::stores::jetstream {
namespace {

using std::to_string;
using SeeKey = std::function<void(const KeyFile&, bool is_of_consumer)>;

constexpr size_t kNamedMax = 5;
constexpr int kFirstWithIndex = 10;  // the first minor version that has index.db
constexpr char kStore[] = "Store";
constexpr char kKeys[] = "Keys";
constexpr char kServer[] = "Server";
constexpr char kNext[] = "Next";

void EachKey(const SurveyedStore& store, const SeeKey& see) {
  for (const Surveyed& stream : store) {
    if (stream.files.meta.key) see(*stream.files.meta.key, false);
    for (const auto& [number, key] : stream.files.block_keys) see(key, false);
    for (const ConsumerFiles& consumer : stream.files.consumers) {
      if (consumer.meta.key) see(*consumer.meta.key, true);
    }
  }
}

// "a, b and 3 more"
std::string Listed(const std::vector<std::string>& names) {
  std::string text;
  for (size_t i = 0; i < std::min(names.size(), kNamedMax); ++i)
    text += (i == 0 ? "" : ", ") + names[i];
  if (names.size() > kNamedMax) text += " and " + to_string(names.size() - kNamedMax) + " more";
  return text;
}

std::string CiphersOf(const SurveyedStore& store) {
  bool has_aes = false;
  bool has_chacha = false;
  for (const Surveyed& stream : store) {
    if (stream.raft || !stream.files.meta.key) continue;
    const auto cipher = stream.files.meta.key->cipher;
    has_aes |= cipher == Cipher::kAes;
    has_chacha |= cipher == Cipher::kChaCha;
  }
  if (has_aes && has_chacha) return " with AES-GCM and ChaCha20-Poly1305";
  return has_aes ? " with AES-GCM" : has_chacha ? " with ChaCha20-Poly1305" : "";
}

class Adviser {
 public:
  Adviser(const SurveyedStore& store, const Writer& writer, const NamedKeys& keys, size_t damaged)
      : store_(store), writer_(writer), keys_(keys), damaged_(damaged), count_(CountKeys(store)) {
    for (const Surveyed& stream : store) {
      if (stream.raft) {
        is_cluster_ = true;
        continue;
      }
      if (!stream.is_sealed()) clear_.push_back(stream.folder.shown);
      if (stream.files.meta.is_of_other_key) lost_.push_back(stream.folder.shown);
      if (stream.files.is_index_clear) open_indexes_.push_back(stream.folder.shown);
      if (!stream.compressed.empty()) is_compressed_ = true;
    }
    for (const Surveyed& stream : store) {
      if (stream.raft) continue;
      const std::optional<KeyFile>& key = stream.files.meta.key;
      const bool is_locked = key && key->cipher && !key->opened;
      if (is_locked) locked_.push_back(stream.folder.shown);
      if (key && key->opened) streams_[key->opened->by].push_back(stream.folder.shown);
      if (is_locked) continue;
      for (const ConsumerFiles& consumer : stream.files.consumers) {
        const auto& its = consumer.meta.key;
        if (its && its->cipher && !its->opened) ++locked_consumers_;
      }
    }
  }

  std::vector<Said> Advise() {
    SayWriter();
    if (damaged_ > 0) SayDamaged();
    if (count_.files == 0) {
      SayClear();
    } else {
      SayKeys();
      SayWhatServersDo();
    }
    return std::move(says_);
  }

 private:
  void Say(const char* about, std::string text) { says_.push_back({about, std::move(text)}); }

  void SayWriter() {
    Say(kStore,
        writer_.name.empty()
            ? "The version of nats-server that wrote it is unknown, because it has no index files."
            : "It was written by " + writer_.name + ".");
    if (writer_.was_older) {
      Say(kStore,
          "It was then opened by version 2.9 or older, which mistakes deletion markers for "
          "messages.");
    }
  }

  void SayDamaged() {
    Say(kStore, "Its files are DAMAGED in " + to_string(damaged_) +
                    (damaged_ == 1 ? " place" : " places") +
                    ", not counting damaged messages. The details are listed below.");
    Say(kServer,
        "A server may skip a stream that has a damaged file, and it DELETES any message block "
        "whose key file is damaged.");
    Say(kNext, "Back up the store before you start a server on it.");
  }

  void SayClear() {
    Say(kKeys,
        "The store is not encrypted" + std::string(keys_.empty() ? "." : ", so no key is needed."));
    if (damaged_ > 0) return;
    Say(kServer,
        "A server without a key would deliver all messages, apart from any damage listed below. A "
        "server with a key would encrypt the store.");
    if (is_compressed_ && writer_.minor <= 11) {
      Say(kNext,
          "Upgrade the server before you enable encryption. Versions 2.10.0 to 2.11.6 lose "
          "compressed message blocks when they encrypt a store.");
    }
  }

  void SayKeys() {
    Say(kKeys, "The store is encrypted" + CiphersOf(store_) + ". It has " +
                   to_string(count_.files) +
                   " key files, which a server decrypts with the `key` in its configuration.");
    if (!clear_.empty()) Say(kKeys, "These streams are NOT encrypted: " + Listed(clear_) + ".");
    if (keys_.empty()) {
      Say(kKeys, "No key was given, so only names and sizes can be shown.");
      Say(kNext, "Run this command again with the server's key, using --key-file FILE.");
      return;
    }
    for (const NamedKey& key : keys_) SayKey(key);
    if (count_.opened.empty()) return;
    if (count_.locked() > 0) {
      Say(kKeys, "The given keys fail to decrypt " + to_string(count_.locked()) +
                     " of the key files. Those files need ANOTHER KEY or are damaged.");
    }
    if (count_.damaged == 1) Say(kKeys, "One key file is DAMAGED.");
    if (count_.damaged > 1) Say(kKeys, to_string(count_.damaged) + " key files are DAMAGED.");
  }

  void SayKey(const NamedKey& key) {
    const auto opened = count_.opened.find(&key);
    const uint64_t count = opened == count_.opened.end() ? 0 : opened->second;
    if (count == 0 && !key.is_exact) return;
    std::string name = key.name;
    name[0] = 'K';
    const std::string part = count == 0 ? "none" : count == count_.files ? "all" : to_string(count);
    Say(kKeys, name + (key.is_exact ? "" : ",") + " decrypts " + part + " of the key files.");
    if (count > 0 && !key.is_exact) {
      Say(kNext,
          "Give the server the key in the form that works, as described above. The server treats "
          "every byte as part of the key.");
    }
  }

  void SayWhatServersDo() {
    if (count_.opened.empty()) return SayNeverWithout();
    if (!lost_.empty()) SayLost();
    if (!locked_.empty() || streams_.size() > 1) {
      SayMixed();
    } else if (count_.opened.size() > 1 || locked_consumers_ > 0) {
      SayRotated();
    } else if (count_.locked() + count_.damaged > 0) {
      if (damaged_ == 0) {
        Say(kServer,
            "A server with this key would skip whatever the key does not decrypt. If a client then "
            "recreates a skipped stream, its messages may be deleted.");
        Say(kNext, "Back up the store before you start a server on it.");
      }
      Say(kNext, "Save the readable messages with `atrest export`.");
    } else if (lost_.empty() && damaged_ == 0) {
      SayRightKey();
    }
    if (open_indexes_.empty()) return;
    Say(kServer,
        "The server left the index of these streams in PLAINTEXT: " + Listed(open_indexes_) +
            ". An index reveals the subjects of all messages. It is encrypted when the stream "
            "receives its next message.");
  }

  void SayNeverWithout() {
    Say(kServer,
        "A server with the wrong key or no key would not load the encrypted streams. If a client "
        "then creates one of these streams, or opens it as a key-value bucket, most versions "
        "DELETE the stream's messages.");
    if (!keys_.empty()) {
      Say(kNext,
          "Do not start a server on this store until you have found a key that works. Was a folder "
          "renamed or moved? If so, restore its original path, ACCOUNT/streams/STREAM, because "
          "decryption depends on these names.");
    }
  }

  void SayRightKey() {
    if (writer_.minor != 0 && writer_.minor < kFirstWithIndex) {
      Say(kServer,
          "With this key, the server version that wrote the store would deliver all messages, "
          "apart from any damage listed below.");
      Say(kServer, std::string(is_cluster_ ? "On a single server, v" : "V") +
                       "ersions 2.10.0 to 2.11.11 and 2.12.0 to 2.12.3 load this store only ONCE. "
                       "From their second start on, the streams are missing.");
      Say(kNext,
          "When you upgrade, skip those versions and go directly to 2.11.12, 2.12.4 or later.");
      return;
    }
    Say(kServer,
        "With this key, a server of the same or a later version would deliver all messages, apart "
        "from any damage listed below. Version 2.9 or older would also deliver deleted messages.");
    if (writer_.minor == kFirstWithIndex) {
      Say(kServer, "If you change the cipher, version 2.10 brings back purged messages" +
                       std::string(is_compressed_ ? " and loses compressed blocks." : "."));
    }
  }

  void SayLost() {
    Say(kServer, "A server can no longer load these streams with any key: " + Listed(lost_) +
                     ". The internal key that encrypts their configuration is LOST. Versions "
                     "2.10.0 to 2.11.11 and 2.12.0 to 2.12.3 overwrite that key after an upgrade "
                     "from 2.9, or if the server is killed before it first writes an index.");
    Say(kNext,
        "The messages of these streams are intact. Recover them with `atrest rescue` or `atrest "
        "export` before a client recreates the streams.");
  }

  // As after a time with a wrong key, in which clients created streams.
  void SayMixed() {
    for (const auto& [key, streams] : streams_) {
      Say(kKeys, "Streams encrypted with " + key->name + ": " + Listed(streams) + ".");
    }
    if (!locked_.empty())
      Say(kKeys, "Streams that no given key decrypts: " + Listed(locked_) + ".");
    Say(kServer,
        "A server would load only the streams that its key decrypts. If a client recreates one of "
        "the others, most versions DELETE that stream's messages.");
    if (!locked_.empty()) {
      Say(kNext,
          "Find the other key and supply both with --key-file A --key-file B. If a directory was "
          "renamed, restore its original path, ACCOUNT/streams/STREAM.");
    } else {
      Say(kNext, "Save all messages with `atrest export` before you start a server on this store.");
    }
  }

  void SayRotated() {
    Say(kKeys, locked_consumers_ > 0 ? "The consumers are encrypted with a different key than the "
                                       "messages. This happens after a key change with prev_key."
                                     : "Parts of the store are encrypted with different keys. This "
                                       "happens after a key change with prev_key.");
    if (locked_consumers_ > 0)
      Say(kNext, "Run this command again, and add the previous key with a second --key-file.");
    if (is_cluster_) {
      Say(kServer,
          "With the new key, nodes of version 2.11.12, 2.12.4 or later would fail to start. With "
          "only the old key, they would DELETE the streams.");
      Say(kNext,
          "To restore everything, start all nodes with `key` set to the old key and `prev_key` set "
          "to the new key.");
      return;
    }
    Say(kServer,
        "A server with the new key would deliver the messages, but would NOT load these consumers. "
        "With the old key, it would load no streams.");
    Say(kNext, "Recreate the consumers at the positions listed below.");
  }

  const SurveyedStore& store_;
  const Writer& writer_;
  const NamedKeys& keys_;
  const size_t damaged_;
  const KeyCount count_;
  bool is_cluster_ = false;
  bool is_compressed_ = false;
  uint64_t locked_consumers_ = 0;
  std::vector<std::string> clear_;
  std::vector<std::string> lost_;
  std::vector<std::string> locked_;                              // streams that no key opens
  std::map<const NamedKey*, std::vector<std::string>> streams_;  // by the key that opens them
  std::vector<std::string> open_indexes_;
  std::vector<Said> says_;
};

}  // namespace

uint64_t KeyCount::locked() const {
  uint64_t left = files - damaged;
  for (const auto& [key, count] : opened) left -= count;
  return left;
}

KeyCount CountKeys(const SurveyedStore& store) {
  KeyCount count;
  EachKey(store, [&](const KeyFile& key, bool) {
    ++count.files;
    if (!key.cipher) ++count.damaged;
    if (key.opened) ++count.opened[key.opened->by];
  });
  return count;
}

bool IsServed(const SurveyedStore& store) {
  const KeyCount count = CountKeys(store);
  const bool is_lost = std::ranges::any_of(
      store, [](const Surveyed& stream) { return stream.files.meta.is_of_other_key; });
  if (count.files == 0) return true;
  return !is_lost && count.locked() + count.damaged == 0 && count.opened.size() == 1 &&
         count.opened.begin()->first->is_exact;
}

std::vector<Said> Advise(const SurveyedStore& store, const Writer& writer, const NamedKeys& keys,
                         size_t damaged) {
  return Adviser(store, writer, keys, damaged).Advise();
}

}  // namespace atrest::stores::jetstream
