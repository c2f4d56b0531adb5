// Turns a Damage into a tamper operation. Names and sizes of files differ between targets, so the
// steps before the damage are run once beforehand, and the byte is chosen in their store.
// Errors: std::runtime_error if there is no byte to change.
#pragma once

#include <atrest/properties/result.h>
#include <fnmatch.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atrest::properties::internal {

// Each stretch is an operation that lacks its offset, and the number of bytes that it can hit.
using Stretches = std::vector<std::pair<Json, uint64_t>>;

inline Json Hit(const Stretches& stretches, const Damage& damage, const char* member, int64_t base,
                int64_t direction) {
  uint64_t total = 0;
  for (const auto& [operation, size] : stretches) total += size;
  uint64_t at = total * (damage.position % Damage::kPositions) / Damage::kPositions;
  for (auto [operation, size] : stretches) {
    operation["xor"] = damage.mask;
    operation[member] = base + direction * static_cast<int64_t>(at);
    if (at < size) return operation;
    at -= size;
  }
  throw std::runtime_error("the store has no byte for the step \"tamper\" to change");
}

// A checksum would stop a plain change before it reaches the cipher of NATS Streaming, so this
// repairs it. The first byte of a ciphertext stays, because without it the rest is delivered as
// plaintext, which is a known defect. `steps` are those before the damage.
inline std::optional<Json> DamageToCiphertext(const Step& tamper, const std::vector<Step>& steps,
                                              const Result& before) {
  constexpr uint64_t kNonceAndTagBytes = 28;
  std::map<std::string, size_t> records;
  bool has_key = false;
  Stretches stretches;
  for (size_t i = 0; i < steps.size(); ++i) {
    const Step& step = steps[i];
    if (step.kind == Step::kJson) return std::nullopt;  // The records may be any others.
    if (step.kind == Step::kStart) has_key = step.settings.key.has_value();
    if (!before.answers[i].error.empty()) continue;
    for (const std::string& payload : step.payloads) {
      const Json operation = {{"op", "record"},
                              {"file", step.channel + "/msgs.1.dat"},
                              {"record", ++records[step.channel]},
                              {"from", "data"},
                              {"repairCrc", true}};
      if (has_key && !payload.empty())
        stretches.emplace_back(operation, payload.size() + kNonceAndTagBytes);
    }
  }
  if (stretches.empty()) return std::nullopt;
  return Hit(stretches, tamper.damage, "offset", -1, -1);
}

inline Json DamageToFiles(const Step& tamper, const std::string& pattern, const Files& files) {
  const std::string folder = tamper.node.empty() ? "" : tamper.node + "/";
  Stretches stretches;
  for (const auto& [path, bytes] : files) {
    if (!path.starts_with(folder)) continue;
    const std::string name = path.substr(folder.size());
    // Zeros at the end of a file are space that the store has not used yet.
    if (::fnmatch(pattern.c_str(), name.c_str(), 0) == 0)
      stretches.emplace_back(Json{{"op", "flip"}, {"file", name}}, bytes.find_last_not_of('\0') + 1);
  }
  return Hit(stretches, tamper.damage, "at", 0, 1);
}

inline Json ChooseDamage(const Step& tamper, const std::vector<Step>& steps, const Result& before,
                         const std::set<std::string>& capabilities) {
  std::string pattern = tamper.damage.file;
  if (pattern.empty() && capabilities.contains("format:stan-file-1")) {
    pattern = "*/msgs.*.dat";
    const auto exact = tamper.node.empty() ? DamageToCiphertext(tamper, steps, before) : std::nullopt;
    if (exact) return *exact;
  } else if (pattern.empty()) {
    pattern = capabilities.contains("format:own") ? "*" : "*/streams/*/msgs/*.blk";
  }
  return DamageToFiles(tamper, pattern, before.files());
}

}  // namespace atrest::properties::internal
