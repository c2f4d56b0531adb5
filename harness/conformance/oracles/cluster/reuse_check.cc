#include "harness/conformance/oracles/cluster/reuse_check.h"

#include <algorithm>

namespace atrest::cluster {

void ReuseCheck::OnSeal(const Seal& seal) {
  if (!seal.is_open()) return;
  const auto [first, is_new] =
      uses_.try_emplace(Use{seal.place, seal.keys[0], seal.code, seal.nonce}, &seal);
  if (is_new || first->second == &seal) return;
  const Sighting& before = first->second->first;
  Say(seal.first.node, "H-nonce-reuse",
      seal.first.where + ": the nonce " + ToHex(seal.nonce) + " under " +
          view_.keys().Name(seal.keys[0]) + ", as before on " + NameOf(before.node) + ", " +
          before.where);
}

void ReuseCheck::OnEntry(size_t node, const LogRecord& record) {
  if (record.seal == nullptr) return;
  const std::string where = "raft.log, entry " + std::to_string(record.index);
  JudgeOrigin(node, *record.seal, where);
  if (!LeewayNow(node).logs_differ) JudgePlace(node, *record.seal, record.index, where);
}

// Nodes send each other entries in clear, and each seals its own: equal bytes are an equal nonce.
void ReuseCheck::JudgeOrigin(size_t node, const Seal& seal, const std::string& where) {
  const size_t first = seal.first.node;
  if (!seal.is_open() || first == node) return;
  const auto has_key = [&](size_t one) {
    return std::ranges::any_of(view_.history().nodes[one].starts, [&](const NodeStart& start) {
      return view_.keys().Add(start.settings.key) == seal.keys[0];
    });
  };
  if (!has_key(node) || !has_key(first)) return;  // a copied file
  if (LeewayNow(node).foreign_seals || LeewayNow(first).foreign_seals) return;
  Say(node, "H-nonce-reuse",
      where + ": the nonce " + ToHex(seal.nonce) + " under " + view_.keys().Name(seal.keys[0]) +
          ", as before on " + NameOf(first) + ", " + seal.first.where);
}

void ReuseCheck::OnStored(size_t node, const std::string& channel, const MessageNow& message) {
  if (message.seal == nullptr || LeewayNow(node).sequences_differ) return;
  JudgePlace(node, *message.seal, message.sequence,
             "channel " + channel + ", sequence " + std::to_string(message.sequence));
}

void ReuseCheck::JudgePlace(size_t node, const Seal& seal, uint64_t number,
                            const std::string& where) {
  if (!seal.is_open()) return;
  const auto [found, is_first] = places_.try_emplace(seal.number, number);
  if (is_first || found->second == number) return;
  Say(node, "H-nonce-reuse",
      where + ": sealed once with that of " + std::to_string(found->second) + ", byte for byte");
}

}  // namespace atrest::cluster
