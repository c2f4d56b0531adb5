// For tests: a store of fixtures/jetstream in memory, and what its server was asked to do, told to
// a JetstreamTruth.
#pragma once

#include <algorithm>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/disk/jetstream/truth.h"
#include "harness/stores/base64.h"

namespace atrest::disktruth {

inline constexpr char kJetstreamStores[] = "fixtures/jetstream/";

class GoldenRun {
 public:
  // STORE: "VERSION/NAME".
  explicit GoldenRun(const std::string& store) : store_(store) {
    stores::PosixTree disk(kJetstreamStores + store + "/store");
    const auto listed = disk.List();
    for (const stores::TreeEntry& entry : listed.value()) {
      if (entry.kind == stores::TreeEntry::Kind::kStored)
        tree.Put(entry.path, disk.Read(entry, 0).value());
    }
    expect_ = Json("expect.json");
    disk_ = Json("disk.json");
    setting = ModeOf(expect_.at("setting"));
  }

  // Says of all streams what is in them. The messages ERASED must be overwritten, and those that
  // were PUBLISHED_ENCRYPTED must be stored so.
  void Tell(JetstreamTruth& truth, const std::set<uint64_t>& erased = {},
            bool published_encrypted = false) const {
    for (const auto& [account, streams] : expect_.at("accounts").items()) {
      for (const auto& [name, stream] : streams.items()) {
        TellStream(truth, account, stream, erased, published_encrypted || !setting.key.empty());
      }
    }
  }

  static JetstreamMode ModeOf(const nlohmann::json& setting) {
    JetstreamMode mode;
    mode.key = setting.value("key", "");
    mode.had_another = setting.contains("prev_key");
    mode.previous_key = setting.value("prev_key", "");
    const std::string cipher = setting.value("cipher", "");
    if (cipher == "aes") mode.cipher = stores::Cipher::kAes;
    if (cipher == "chacha") mode.cipher = stores::Cipher::kChaCha;
    return mode;
  }

  stores::MemoryTree tree;
  JetstreamMode setting;  // that it was last written with

 private:
  struct Message {
    std::string subject;
    std::string payload;
    bool is_live = false;
  };

  nlohmann::json Json(const std::string& file) const {
    std::ifstream in(kJetstreamStores + store_ + "/" + file);
    return nlohmann::json::parse(in);
  }

  static Message MessageOf(const nlohmann::json& it, bool is_live) {
    const Bytes payload = stores::FromBase64(it.at("data").get<std::string>()).value();
    return {it.at("subject").get<std::string>(), std::string(AsText(payload)), is_live};
  }

  void TellStream(JetstreamTruth& truth, const std::string& account, const nlohmann::json& stream,
                  const std::set<uint64_t>& erased, bool is_encrypted) const {
    const nlohmann::json& config = stream.at("config");
    if (!config.contains("subjects")) return;  // it has copies of other streams' messages
    const std::string own = config.at("name").get<std::string>();
    const std::string path = account + "/" + own;
    const std::string name = JetstreamHistory::NameOf(account, own);
    truth.history().Expect(name);
    std::map<uint64_t, Message> messages;
    if (disk_.contains(path)) {
      for (const auto& [number, block] : disk_.at(path).at("blocks").items()) {
        for (const nlohmann::json& it : block.at("records")) {
          if (it.at("kind") == "message") messages[it.at("seq")] = MessageOf(it, false);
        }
      }
    }
    for (const nlohmann::json& it : stream.at("messages"))
      messages[it.at("seq")] = MessageOf(it, true);
    for (const auto& [sequence, message] : messages) {
      using Fate = ExpectedRecord::Fate;
      const Fate removed = erased.contains(sequence) ? Fate::kErased : Fate::kDeleted;
      truth.Publish(message.subject, message.payload);
      truth.history().Expect(name, {sequence, message.subject, message.payload,
                                    message.is_live ? Fate::kStored : removed, is_encrypted});
    }
  }

  const std::string store_;
  nlohmann::json expect_;
  nlohmann::json disk_;
};

// "REQUIREMENT FILE", without those that only tell.
inline std::vector<std::string> Shown(const Result<Findings>& found) {
  std::vector<std::string> lines;
  for (const Finding& finding : found.value()) {
    if (finding.level == verdict::Level::kInfo) continue;
    lines.push_back(finding.requirement + " " +
                    (finding.file.empty() ? finding.seen : finding.file));
  }
  std::ranges::sort(lines);
  return lines;
}

}  // namespace atrest::disktruth
