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
    Say(kStore, writer_.name.empty()
                    ? "Which version of nats-server wrote it cannot be told: there is no index."
                    : "Written by " + writer_.name + ".");
    if (writer_.was_older) {
      Say(kStore,
          "Version 2.9 or older has opened it after a later one, and takes the marks of deleted "
          "messages for messages.");
    }
  }

  void SayDamaged() {
    Say(kStore, to_string(damaged_) + (damaged_ == 1 ? " place is" : " places are") +
                    " DAMAGED beside its messages, each named below.");
    Say(kServer,
        "It may leave out a stream with a damaged file, and DELETES a block of messages whose key "
        "file is bad.");
    Say(kNext, "Keep a copy of the folder before a server opens it.");
  }

  void SayClear() {
    Say(kKeys, "It is not encrypted" + std::string(keys_.empty() ? "." : ": no key is needed."));
    if (damaged_ > 0) return;
    Say(kServer,
        "Started without a key, a server gives clients all of it, except for damage named below. "
        "Started with one, it encrypts "
        "it.");
    if (is_compressed_ && writer_.minor <= 11) {
      Say(kNext,
          "Do not start versions 2.10.0 to 2.11.6 with a key on it: they lose the compressed "
          "blocks "
          "of its streams. Update the server before.");
    }
  }

  void SayKeys() {
    Say(kKeys, "It is encrypted" + CiphersOf(store_) + ": " + to_string(count_.files) +
                   " key files, which a server's `key` opens.");
    if (!clear_.empty()) Say(kKeys, "NOT encrypted are " + Listed(clear_) + ".");
    if (keys_.empty()) {
      Say(kKeys, "None was given, so only names and sizes can be shown.");
      Say(kNext, "Give the key with --key-file FILE.");
      return;
    }
    for (const NamedKey& key : keys_) SayKey(key);
    if (count_.opened.empty()) return;
    if (count_.locked() > 0) {
      Say(kKeys, to_string(count_.locked()) +
                     " key files belong to ANOTHER KEY, which was not given, or are damaged.");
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
    Say(kKeys, name + (key.is_exact ? "" : ",") + " opens " + part + " of them.");
    if (count > 0 && !key.is_exact) {
      Say(kNext, "Give servers the key in this form: they take its bytes exactly as they are.");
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
            "Started with this key, it leaves out what the key does not open, or deletes it: a "
            "stream that a client creates again.");
        Say(kNext, "Keep a copy of the folder before a server opens it.");
      }
      Say(kNext, "Write out what can be read: `atrest export`.");
    } else if (lost_.empty() && damaged_ == 0) {
      SayRightKey();
    }
    if (open_indexes_.empty()) return;
    Say(kServer, "It has left the index IN CLEAR, with the subjects of all messages, of " +
                     Listed(open_indexes_) + ". The next message there encrypts it.");
  }

  void SayNeverWithout() {
    Say(kServer,
        "Started with another key, or with none, it does not show these streams. If a client then "
        "creates one of them, or opens its key-value bucket, most versions DELETE its messages.");
    if (!keys_.empty()) {
      Say(kNext,
          "Start no server on it until a key opens it here. Was a folder renamed or moved? Give it "
          "its old name, ACCOUNT/streams/STREAM: no key opens it under another.");
    }
  }

  void SayRightKey() {
    if (writer_.minor != 0 && writer_.minor < kFirstWithIndex) {
      Say(kServer,
          "Started with this key, a server of its own version gives clients all of it, except for "
          "damage named below.");
      Say(kServer, std::string(is_cluster_ ? "On a single server, v" : "V") +
                       "ersions 2.10.0 to 2.11.11 and 2.12.0 to 2.12.3 give it ONCE: from their "
                       "second start "
                       "on, the streams are absent.");
      Say(kNext, "Upgrade to 2.11.12, 2.12.4 or later at once, not by way of those.");
      return;
    }
    Say(kServer,
        "Started with this key, a server of this version or a later one gives clients all of it, "
        "except for damage named below. "
        "Versions up to 2.9 would give deleted messages too.");
    if (writer_.minor == kFirstWithIndex) {
      Say(kServer, "If its cipher is changed, version 2.10 brings purged messages back" +
                       std::string(is_compressed_ ? ", and loses compressed blocks." : "."));
    }
  }

  void SayLost() {
    Say(kServer,
        "It shows these streams no more, whatever its key: " + Listed(lost_) +
            ". Their configuration is sealed with a key that is LOST: versions 2.10.0 to 2.11.11 "
            "and "
            "2.12.0 to 2.12.3 replace it after an upgrade from 2.9, or a kill before the first "
            "index.");
    Say(kNext,
        "Their messages are whole: write them out with `atrest export` before a client creates "
        "such a stream again.");
  }

  // As after a time with a wrong key, in which clients created streams.
  void SayMixed() {
    for (const auto& [key, streams] : streams_) {
      Say(kKeys, "Under " + key->name + ": " + Listed(streams) + ".");
    }
    if (!locked_.empty()) Say(kKeys, "Opened by no given key: " + Listed(locked_) + ".");
    Say(kServer,
        "It shows only the streams that its own key opens. If a client creates one of the others "
        "again, most versions DELETE its messages.");
    if (!locked_.empty()) {
      Say(kNext,
          "Look for the other key, and give both: --key-file A --key-file B. A folder that was "
          "renamed needs its old name, ACCOUNT/streams/STREAM.");
    } else {
      Say(kNext, "Write out all messages with `atrest export` before a server opens the folder.");
    }
  }

  void SayRotated() {
    Say(kKeys, locked_consumers_ > 0
                   ? "Consumers are under another key than messages, as prev_key leaves them."
                   : "Parts of it are under different keys, as prev_key leaves them.");
    if (locked_consumers_ > 0) Say(kNext, "Give the previous key too, with a second --key-file.");
    if (is_cluster_) {
      Say(kServer,
          "With the new key, nodes of version 2.11.12, 2.12.4 or later do not start. With the old "
          "one "
          "alone, they DELETE the streams.");
      Say(kNext,
          "Start all nodes with the old key, and the new one as prev_key: that gives all back.");
      return;
    }
    Say(kServer,
        "Started with the new key, it gives the messages, but NOT these consumers. With the "
        "old one it shows no stream.");
    Say(kNext, "Create the consumers again where they were, which is listed below.");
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
