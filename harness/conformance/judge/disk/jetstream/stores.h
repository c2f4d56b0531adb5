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

#include "harness/conformance/judge/disk/jetstream/truth.h"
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

  // Says of all streams what is in them, and of ERASED that they are to be written over.
  void Tell(JetstreamTruth& truth, const std::set<uint64_t>& erased = {}) const {
    for (const auto& [account, streams] : expect_.at("accounts").items()) {
      for (const auto& [name, stream] : streams.items()) {
        TellStream(truth, account + "/" + name, stream, erased);
      }
    }
  }

  static JetstreamMode ModeOf(const nlohmann::json& setting) {
    JetstreamMode mode;
    mode.key = setting.value("key", "");
    mode.had_another = setting.contains("prev_key");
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

  void TellStream(JetstreamTruth& truth, const std::string& path, const nlohmann::json& stream,
                  const std::set<uint64_t>& erased) const {
    const nlohmann::json& config = stream.at("config");
    JetstreamStream made;
    made.name = config.at("name").get<std::string>();
    if (!config.contains("subjects")) return;  // it has copies of other streams' messages
    made.subjects = config.at("subjects").get<std::vector<std::string>>();
    truth.history().Make(made);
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
    const uint64_t last = stream.at("state").at("last_seq");
    for (uint64_t sequence = 1; sequence <= last; ++sequence) {
      const auto message = messages.find(sequence);
      const bool is_known = message != messages.end();
      const std::string subject = is_known ? message->second.subject : made.subjects.front();
      truth.Publish(subject, is_known ? message->second.payload : "", true);
      if (!is_known) truth.history().Release(made.name, sequence);
      if (is_known && !message->second.is_live)
        truth.history().Delete(made.name, sequence, erased.contains(sequence));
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
