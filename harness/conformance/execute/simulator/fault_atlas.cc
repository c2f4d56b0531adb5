#include "harness/conformance/execute/simulator/fault_atlas.h"

#include <algorithm>
#include <array>

#include "reference/base/check.h"

namespace atrest::sim {
namespace {

constexpr std::array kAtlas = {
    AtlasEntry{FaultKind::kKill, "kill", true, "the process is killed between two events", ""},
    AtlasEntry{FaultKind::kKillInWrite, "kill_in_write", true,
               "the process is killed before, during or after a disk write; if it is installing a "
               "snapshot, whole channels may be lost (reported as the finding forgotten-channel)",
               ""},
    AtlasEntry{FaultKind::kKillInSnapshot, "kill_in_snapshot", true,
               "the process is killed while it changes its snapshot files, which kill_in_write "
               "rarely hits",
               ""},
    AtlasEntry{FaultKind::kStop, "stop", true, "the process is stopped with SIGTERM and restarted",
               ""},
    AtlasEntry{FaultKind::kAllDown, "all_down", true, "all processes are killed at once", ""},
    AtlasEntry{FaultKind::kPowerLoss, "power_loss", true,
               "the machine loses power and all unsynced data; all nodes run with -cluster_sync",
               ""},
    AtlasEntry{
        FaultKind::kWipe, "wipe", true,
        "a node's store and Raft directory are deleted; it catches up before another node is wiped",
        ""},
    AtlasEntry{FaultKind::kJoin, "join", true,
               "a wiped node restarts without a list of peers and asks to join the cluster", ""},
    AtlasEntry{FaultKind::kCipherSwitch, "cipher_switch", true,
               "a node starts with the other cipher", ""},
    AtlasEntry{FaultKind::kOwnKeys, "own_keys", true,
               "each node has its own key, and gets a new one after a wipe", ""},
    AtlasEntry{FaultKind::kLoss, "loss", true, "messages between nodes are lost", ""},
    AtlasEntry{FaultKind::kDuplicate, "duplicate", true, "messages between nodes arrive twice", ""},
    AtlasEntry{FaultKind::kReorder, "reorder", true, "messages between nodes arrive out of order",
               ""},
    AtlasEntry{FaultKind::kDelay, "delay", true, "everything takes up to 100 times as long", ""},
    AtlasEntry{FaultKind::kPartition, "partition", true,
               "nodes and clients are divided into two groups that cannot reach each other", ""},
    AtlasEntry{FaultKind::kOneWayCut, "one_way_cut", true,
               "messages from one node to another are dropped", ""},
    AtlasEntry{FaultKind::kWrongKey, "wrong_key", false, "a node starts with the wrong key",
               "exits with 1 or 2, depending on the last log entries; after a snapshot, it starts "
               "and mixes keys; nothing is lost while it is down"},
    AtlasEntry{FaultKind::kEncryptionOff, "encryption_off", false,
               "a node starts without encryption",
               "starts without a warning; as the leader, it delivers ciphertext and sends it to "
               "followers that catch up, which encrypt it a second time"},
    AtlasEntry{FaultKind::kPlainBefore, "plain_before", false,
               "the cluster ran without encryption first",
               "old entries and messages stay in plaintext; those that begin with byte 01 or 02 "
               "block their channel",
               Heals::kAgreement},
    AtlasEntry{FaultKind::kPlainLog, "plain_log", false,
               "the configuration file has both encrypt: false and an encryption_key",
               "the store is encrypted, but the Raft log holds payloads in plaintext"},
    AtlasEntry{FaultKind::kBitFlip, "bit_flip", false,
               "one bit is flipped in a stopped node's Raft log or messages",
               "exits with 1 or 2, or starts and skips an operation; a damaged message in the "
               "store is not delivered"},
    AtlasEntry{FaultKind::kMisdirectedRead, "misdirected_read", false,
               "a read of the Raft log returns the wrong block",
               "does not start, or serves the committed messages"},
    AtlasEntry{FaultKind::kSwappedLog, "swapped_log", false,
               "the Raft logs of two stopped nodes are swapped",
               "accepted if the nodes share a key, and the cluster works; otherwise both nodes "
               "behave as with wrong_key"},
    AtlasEntry{FaultKind::kRolledBackLog, "rolled_back_log", false,
               "a stopped node has an older copy of its Raft log",
               "accepted; the node forgets its commitments, such as its votes", Heals::kNothing},
    AtlasEntry{FaultKind::kForgedOperation, "forged_operation", false,
               "an encrypted operation in the Raft log is replaced with a plaintext one",
               "accepted, and delivered if the store has to be rebuilt"},
    AtlasEntry{FaultKind::kLogRemoved, "log_removed", false,
               "a node's Raft directory is removed and its store is kept",
               "exits with 1: streaming state was recovered but cluster log path is empty"},
    AtlasEntry{FaultKind::kLostUnsynced, "lost_unsynced", false,
               "the machine loses unsynced data while running without -cluster_sync",
               "no guarantee; the node may be rolled back or fail to start", Heals::kNothing},
    AtlasEntry{FaultKind::kTornStore, "torn_store", false,
               "the process is killed partway through a write to its message store",
               "either starts, or fails and names the file that it cannot recover"},
};

}  // namespace

std::span<const AtlasEntry> FaultAtlas() { return kAtlas; }

const AtlasEntry& EntryOf(FaultKind kind) {
  const auto found = std::ranges::find(kAtlas, kind, &AtlasEntry::kind);
  ATREST_CHECK(found != kAtlas.end());
  return *found;
}

Result<FaultSet> ParseFaults(const std::string& list) {
  FaultSet faults;
  if (list.empty() || list == "none") return faults;
  for (size_t begin = 0; begin <= list.size();) {
    const size_t end = std::min(list.find(',', begin), list.size());
    const std::string name = list.substr(begin, end - begin);
    const auto found = std::ranges::find(kAtlas, name, &AtlasEntry::name);
    if (found == kAtlas.end()) return Status(Code::kInvalid, "no fault is called \"" + name + "\"");
    faults.insert(found->kind);
    begin = end + 1;
  }
  return faults;
}

std::string FaultsText(const FaultSet& faults) {
  std::string text;
  for (const AtlasEntry& entry : kAtlas) {
    if (!faults.contains(entry.kind)) continue;
    if (!text.empty()) text += ",";
    text += entry.name;
  }
  return text.empty() ? "none" : text;
}

Heals HealsAfter(const FaultSet& faults) {
  Heals least = Heals::kDelivery;
  for (const FaultKind kind : faults) least = std::min(least, EntryOf(kind).heals);
  return least;
}

bool IsSurvivable(const FaultSet& faults) {
  return std::ranges::all_of(faults, [](FaultKind kind) { return EntryOf(kind).survivable; });
}

}  // namespace atrest::sim
