// Turns a Damage into a tamper operation. Names and sizes of files differ between targets, so the
// steps before the damage are run once beforehand, and the byte is chosen in their store.
// Errors: std::runtime_error if there is no byte to change.
#pragma once

#include <atrest/properties/result.h>
#include <fnmatch.h>

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace atrest::properties::internal {

// Consecutive bytes that may be hit.
struct Stretch {
  Json operation;      // It lacks the offset and the mask.
  const char* member;  // The name of the offset.
  uint64_t first;
  uint64_t size;
};
using Stretches = std::vector<Stretch>;

inline Json Hit(const Stretches& stretches, const Damage& damage) {
  uint64_t total = 0;
  for (const Stretch& stretch : stretches) total += stretch.size;
  uint64_t at = total * (damage.position % Damage::kPositions) / Damage::kPositions;
  for (Stretch stretch : stretches) {
    if (at < stretch.size) {
      stretch.operation["xor"] = damage.mask;
      stretch.operation[stretch.member] = stretch.first + at;
      return stretch.operation;
    }
    at -= stretch.size;
  }
  throw std::runtime_error("the store has no byte for the step \"tamper\" to change");
}

struct StoredMessage {
  size_t size = 0;
  bool is_encrypted = false;
};
using StoredMessages = std::map<std::string, std::vector<StoredMessage>>;  // By channel.

// Returns nothing if a JSON step may have added or removed messages.
inline StoredMessages MessagesOf(const std::vector<Step>& steps, const Result& result) {
  StoredMessages messages;
  bool has_key = false;
  for (size_t i = 0; i < steps.size(); ++i) {
    const Step& step = steps[i];
    if (step.kind == Step::kJson) return {};
    if (step.kind == Step::kStart) has_key = step.settings.key.has_value();
    if (!result.answers[i].error.empty()) continue;
    for (const std::string& payload : step.payloads)
      messages[step.channel].push_back({payload.size(), has_key && !payload.empty()});
  }
  return messages;
}

// A checksum would stop a plain change before it reaches the cipher, so this repairs it. The first
// byte of a ciphertext stays, because NATS Streaming is known to take the rest for plaintext then.
inline Stretches StanCiphertexts(const StoredMessages& messages) {
  constexpr uint64_t kNonceAndTagBytes = 28;
  Stretches stretches;
  for (const auto& [channel, stored] : messages) {
    for (size_t i = 0; i < stored.size(); ++i) {
      if (!stored[i].is_encrypted) continue;
      const Json operation = {{"op", "record"},
                              {"file", channel + "/msgs.1.dat"},
                              {"record", i + 1},
                              {"from", "data"},
                              {"repairCrc", true}};
      stretches.push_back({operation, "offset", 1, stored[i].size + kNonceAndTagBytes});
    }
  }
  return stretches;
}

// The header of a record stays, because nats-server can hang on a changed sequence number.
inline Stretches JetstreamRecords(const StoredMessages& messages, const std::string& folder,
                                  const Files& files) {
  constexpr uint64_t kHeaderBytes = 22, kChecksumBytes = 8;
  Stretches stretches;
  for (const auto& [channel, stored] : messages) {
    const std::string name = "jetstream/$G/streams/" + channel + "/msgs/1.blk";
    uint64_t end = 0;
    for (const StoredMessage& message : stored) {
      const uint64_t size = channel.size() + message.size + kChecksumBytes;
      stretches.push_back({{{"op", "flip"}, {"file", name}}, "at", end + kHeaderBytes, size});
      end += kHeaderBytes + size;
    }
    if (!files.contains(folder + name) || files.at(folder + name).size() != end) return {};
  }
  return stretches;
}

inline Stretches WholeFiles(const std::string& pattern, const std::string& folder,
                            const Files& files) {
  Stretches stretches;
  for (const auto& [path, bytes] : files) {
    if (!path.starts_with(folder)) continue;
    const std::string name = path.substr(folder.size());
    // Zeros at the end of a file are space that the store has not used yet.
    if (::fnmatch(pattern.c_str(), name.c_str(), 0) == 0)
      stretches.push_back(
          {{{"op", "flip"}, {"file", name}}, "at", 0, bytes.find_last_not_of('\0') + 1});
  }
  return stretches;
}

// `before` is the result of `steps`, which are those before the step `tamper`.
inline Json ChooseDamage(const Step& tamper, const std::vector<Step>& steps, const Result& before,
                         const std::set<std::string>& capabilities) {
  const std::string folder = tamper.node.empty() ? "" : tamper.node + "/";
  std::string pattern = tamper.damage.file;
  Stretches stretches;
  if (pattern.empty() && capabilities.contains("format:stan-file-1")) {
    pattern = "*/msgs.*.dat";
    if (folder.empty()) stretches = StanCiphertexts(MessagesOf(steps, before));
  } else if (pattern.empty() && !capabilities.contains("format:own")) {
    pattern = "*/streams/*/msgs/*.blk";
    stretches = JetstreamRecords(MessagesOf(steps, before), folder, before.files());
  }
  if (stretches.empty())
    stretches = WholeFiles(pattern.empty() ? "*" : pattern, folder, before.files());
  return Hit(stretches, tamper.damage);
}

}  // namespace atrest::properties::internal
