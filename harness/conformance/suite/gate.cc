#include "harness/conformance/suite/gate.h"

#include <algorithm>
#include <span>

#include "harness/conformance/suite/choose.h"
#include "harness/conformance/suite/glob.h"
#include "harness/conformance/suite/variants.h"

namespace atrest::suite {
namespace {

constexpr const char* kGateRows[] = {"payloads",  "plaintext-store", "cipher-switch",
                                     "wrong-key", "key-rotation",    "logs"};
// For each kind of server, the scenario that searches the files of all nodes after a restart.
constexpr const char* kRestartedClusters[] = {"jetstream/cluster/restart",
                                              "cluster/nodes/keys/restarted_node"};

// These take a cluster through each change, and through the growth of a stream.
constexpr const char* kChangedClusters[] = {"short/cluster/first_key",
                                            "short/cluster/aes_to_chacha",
                                            "short/cluster/wrong_key",
                                            "short/cluster/no_key",
                                            "jetstream/cluster/rolling_cipher_change",
                                            "jetstream/cluster/rotation",
                                            "jetstream/cluster/scale_up",
                                            "cluster/nodes/plain_before/one_node",
                                            "cluster/nodes/keys/wrong_on_all"};

// These show real bugs of encryption, but belong to other rows. Each commit is upstream's fix.
constexpr const char* kScenariosOfBugs[] = {
    "crash/jetstream/new_block/always",        // 540468aae
    "crash/jetstream/purge/always",            // 24487ae2a
    "crash/jetstream/sync_timer",              // 0d5bb5e51, js-75
    "jetstream/compaction/on_purge",           // 8dc1e4b6d
    "jetstream/damage/short_block_keys",       // fbeb92f91, js-40
    "jetstream/disk/keys_of_deleted_blocks",   // 330a40009
    "jetstream/kill/before_first_index",       // f686e9856, js-22
    "jetstream/purges/into_compressed_block",  // ecfd6ed4c, js-79
    "jetstream/refusal/restart",               // d5ae96f54, js-56
};

// These show the remaining defects of encryption in scenarios/defects.json.
constexpr const char* kScenariosOfDefects[] = {
    "cluster/raft_log/key_with_encrypt_false",            // stan-21
    "cluster/snapshot/corrected_key",                     // stan-19
    "cluster/snapshot/leader_without_key",                // stan-20
    "cluster/snapshot/locked_by_wrong_key",               // stan-18
    "crash/jetstream/purge_before/always",                // js-7
    "crypto/explicit_empty/is_delivered",                 // stan-4
    "crypto/tampering/detect_forged_record",              // stan-11
    "jetstream/backup/unread_blocks",                     // js-39
    "jetstream/cluster/later",                            // js-20
    "jetstream/cluster/wrong_key",                        // js-20
    "jetstream/config/variable_cut_short",                // js-24
    "jetstream/config/variable_in_quotes",                // js-78
    "jetstream/damage/bad_block_key",                     // js-40
    "jetstream/damage/short_consumer_state",              // js-50
    "jetstream/disk/erased",                              // js-33
    "jetstream/disk/keys_of_recovered_blocks",            // js-133
    "jetstream/disk/raft_cipher",                         // js-25
    "jetstream/interrupt/change_cipher",                  // js-2
    "jetstream/interrupt/new_block",                      // js-1
    "jetstream/old/ciphers/aes_to_chacha_keeps_deletes",  // js-83
    "jetstream/refusal/cipher_change",                    // js-84, js-89
    "jetstream/refusal/created_again",                    // js-88
    "jetstream/restart/three_starts",                     // js-32
};

// These repeat others of the gate on older blocks, with the other cipher, or after a kill.
constexpr const char* kLeftToCi[] = {"jetstream/old/*",
                                     "jetstream/config/sync_compaction_aes",
                                     "jetstream/large/cached_aes",
                                     "short/chacha_to_aes/*",
                                     "short/rotation/after_kill",
                                     "short/wrong_key/after_kill",
                                     "short/no_key/after_kill"};

constexpr char kDeepTrial[] = "short/encrypted/after_stop";

bool IsAmong(const std::string& id, std::span<const char* const> patterns) {
  return std::ranges::any_of(patterns, [&](const char* it) { return MatchesGlob(it, id); });
}

bool IsChosen(const std::string& id) {
  return IsAmong(id, kChangedClusters) || IsAmong(id, kScenariosOfBugs) ||
         IsAmong(id, kScenariosOfDefects);
}

}  // namespace

std::set<size_t> Gate::Rows() const {
  std::set<size_t> rows;
  for (const char* id : kGateRows) {
    if (const auto row = rules_.RowNamed(id)) rows.insert(*row);
  }
  return rows;
}

bool Gate::Admits(const scenario::Scenario& scenario) const {
  const std::string& id = scenario.id;
  if (IsChosen(id)) return true;
  if (scenario.cluster) return IsAmong(id, kRestartedClusters);
  if (IsWorkload(id)) return false;
  const std::string original = OriginalOf(id);
  const auto is_evidence = [&](const RowNeed& need) { return need.Names(original); };
  return std::ranges::any_of(Rows(), [&](size_t row) {
    return rules_.RowOfScenario(id, scenario.requirements) == row ||
           std::ranges::any_of(rules_.rows[row].needs, is_evidence);
  });
}

bool Gate::Has(const scenario::Scenario& scenario) const {
  const bool is_left = IsAmong(scenario.id, kLeftToCi) && !IsChosen(scenario.id);
  return !is_left && Admits(scenario);
}

size_t Gate::DepthOf(const std::string& trial) {
  if (trial.starts_with("short/cluster/")) return 0;
  return trial == kDeepTrial ? 2 : 1;
}

}  // namespace atrest::suite
