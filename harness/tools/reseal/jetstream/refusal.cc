#include "harness/tools/reseal/jetstream/refusal.h"

#include <algorithm>
#include <set>
#include <string>

#include "harness/tools/analysis/report.h"
#include "harness/tools/reseal/reseal.h"

namespace atrest::reseal {
namespace {

using analysis::Effect;
using analysis::Finding;
using rescue::StreamCopy;

Status CheckKeys(const StreamCopy& copy) {
  // Keys are derived from the name of the account, and a server has one key for all its streams.
  if (std::ranges::count(copy.folder.path, '/') < 3 || copy.folder.account.empty())
    return {Code::kInvalid, "this is only a part of a store; specify the server's store_dir"};
  for (const stores::jetstream::KeyFile* key : copy.KeyFiles()) {
    if (key->opened || !key->cipher) continue;
    return {Code::kInvalid,
            "none of the given keys decrypts " + key->path +
                "; pass every key that the store has used, each with its own --key-file"};
  }
  return {};
}

Status RefuseFor(const Finding& finding) {
  return {Code::kCorrupt,
          analysis::WorstFindingText({finding}) +
              " Repair the store with `atrest rescue`, then reseal the repaired store. "
              "In a cluster, do this for each node separately"};
}

// A damaged Raft group is copied as it is, and reported by the analysis of the copy.
Status CheckData(const StreamCopy& copy) {
  for (const auto& [number, key] : copy.files.block_keys) {
    if (!key.opened && copy.folder.BlockEntry(number).size > 0)
      return Damaged(key.path, "its block cannot be decrypted");
  }
  if (copy.folder.is_raft || copy.IsLeftover()) return {};
  std::set<std::string> unconfigured;
  for (const stores::jetstream::ConsumerFiles& consumer : copy.files.consumers) {
    if (consumer.meta.json.empty()) unconfigured.insert(consumer.name);
  }
  for (const Finding& finding : copy.findings) {
    const bool is_unwritable =
        copy.files.meta.json.empty() || unconfigured.contains(finding.consumer);
    if (finding.effect == Effect::kMissing || (is_unwritable && !IsSafe(finding.effect)))
      return RefuseFor(finding);
  }
  if (copy.files.meta.json.empty())
    return Damaged(copy.folder.PathOf("meta.inf"), "the stream configuration cannot be read");
  // The copy would hide these, because it has a new checksum or no such file.
  const bool is_plaintext = !copy.files.meta.key || copy.files.meta.is_plaintext;
  for (const stores::Unread& damage : copy.files.damage) {
    const bool is_unverified = is_plaintext && damage.file == copy.folder.PathOf("meta.inf");
    if (is_unverified || (damage.file.ends_with("/o.dat") && damage.bytes > 0))
      return Damaged(damage.file, damage.why);
  }
  return {};
}

}  // namespace

Status WhyRefused(const rescue::ExaminedStore& store) {
  for (const StreamCopy& copy : store.copies) ATREST_TRY(CheckKeys(copy));
  for (const StreamCopy& copy : store.copies) ATREST_TRY(CheckData(copy));
  return {};
}

}  // namespace atrest::reseal
