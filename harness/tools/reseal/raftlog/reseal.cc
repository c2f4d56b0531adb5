#include "harness/tools/reseal/raftlog/reseal.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "harness/stores/raftlog/bolt_file.h"
#include "harness/stores/raftlog/raft_records.h"
#include "harness/tools/reseal/envelopes.h"
#include "reference/base/assign.h"
#include "reference/raftlog/bolt_db.h"
#include "reference/raftlog/raft_entry.h"

namespace atrest::reseal {
namespace {

constexpr char kEntriesBucket[] = "logs";
constexpr size_t kPairsAtOnce = 1'000;  // in one transaction

// "" for a whole file.
std::string DamageIn(const stores::BoltFile& bolt) {
  const auto damage = std::ranges::find(bolt.damages, false, &stores::BoltDamage::is_odd);
  if (damage != bolt.damages.end()) return damage->what;
  return bolt.meta == nullptr ? "it is not a BoltDB database" : "";
}

class RaftLogReseal {
 public:
  RaftLogReseal(Work& work, const stores::TreeEntry& file)
      : work_(work),
        file_(file),
        written_(work.out.path() + "/" + file.path),
        envelopes_(work, stores::Derivation::kPlain, file.path) {}

  Status Write() {
    ATREST_ASSIGN(const Bytes bytes, work_.request.store.tree.Read(file_, 0));
    stores::BoltFile bolt;
    stores::ReadBoltFile(bytes, bolt);
    if (const std::string why = DamageIn(bolt); !why.empty()) return Broken(why);
    ATREST_TRY(work_.out.Put(file_.path, {}));
    raftlog::BoltOptions options;
    options.sync = true;
    ATREST_ASSIGN(const auto database, raftlog::BoltDb::Open(work_.env.files, written_, options));
    for (const auto& [name, pairs] : bolt.buckets) ATREST_TRY(WriteBucket(*database, name, pairs));
    work_.summary.log_entries[file_.path] = bolt.buckets[kEntriesBucket].size();
    return {};
  }

  Status Verify() {
    ATREST_ASSIGN(const Bytes bytes,
                  env::ReadWhole(work_.env.files, written_, std::numeric_limits<int64_t>::max()));
    stores::BoltFile bolt;
    stores::ReadBoltFile(bytes, bolt);
    Digest digest;
    for (const auto& [name, pairs] : bolt.buckets) {
      for (const stores::BoltPair& pair : pairs) {
        if (const auto command = CommandIn(name, pair)) {
          ATREST_ASSIGN(const Bytes plain, envelopes_.OpenWritten(command->data));
          digest.Add(HeadOf(pair, *command), plain);
        } else {
          digest.Add(pair.key, pair.value);
        }
      }
    }
    return DamageIn(bolt).empty() && digest == digest_ ? Status() : NotAsWritten(file_.path);
  }

 private:
  // Only commands are sealed.
  static std::optional<stores::RaftEntry> CommandIn(const std::string& bucket,
                                                    const stores::BoltPair& pair) {
    const auto entry = bucket == kEntriesBucket ? stores::ReadRaftEntry(pair.value) : std::nullopt;
    return entry && entry->type == stores::EntryType::kCommand ? entry : std::nullopt;
  }

  static Bytes HeadOf(const stores::BoltPair& pair, const stores::RaftEntry& command) {
    Bytes head = ToBytes(std::to_string(command.index) + " " + std::to_string(command.term) + " ");
    Append(head, pair.key);
    return head;
  }

  Status Broken(const std::string& why) const {
    return {Code::kCorrupt, file_.path + " is damaged: " + why +
                                ". Reseal the other nodes, then let this node rejoin the cluster "
                                "with an empty store and log"};
  }

  Status WriteBucket(raftlog::BoltDb& database, const std::string& name,
                     const std::vector<stores::BoltPair>& pairs) {
    size_t at = 0;
    do {
      ATREST_ASSIGN(auto transaction, database.Begin());
      ATREST_TRY(transaction.CreateBucketIfNotExists(name));
      for (const size_t end = std::min(pairs.size(), at + kPairsAtOnce); at < end; ++at) {
        if (pairs[at].key.size() > raftlog::kKeySizeMax) return Broken("a key is too long");
        ATREST_ASSIGN(Bytes value, NewValue(name, pairs[at]));
        ATREST_TRY(transaction.Put(name, AsText(pairs[at].key), std::move(value)));
      }
      ATREST_TRY(transaction.Commit());
    } while (at < pairs.size());
    return {};
  }

  Result<Bytes> NewValue(const std::string& bucket, const stores::BoltPair& pair) {
    const auto command = CommandIn(bucket, pair);
    if (!command) {
      if (bucket == kEntriesBucket && !stores::ReadRaftEntry(pair.value))
        return Broken("an entry cannot be read");
      digest_.Add(pair.key, pair.value);
      return Bytes(pair.value.begin(), pair.value.end());
    }
    // Two entries of one index would get one nonce.
    if (command->index <= last_index_) return Broken("its entries are out of order");
    last_index_ = command->index;
    auto entry = raftlog::DecodeEntry(pair.value);
    if (!entry.ok()) return Broken(entry.status().message());
    ATREST_ASSIGN(const Bytes plain, envelopes_.Open(command->index, command->data));
    digest_.Add(HeadOf(pair, *command), plain);
    entry.value().data = envelopes_.Seal(command->index, plain);
    Bytes value;
    raftlog::EncodeEntry(entry.value(), value);
    return value;
  }

  Work& work_;
  const stores::TreeEntry& file_;
  const std::string written_;
  Envelopes envelopes_;
  Digest digest_;
  uint64_t last_index_ = 0;
};

}  // namespace

Status ResealRaftLog(Work& work, const stores::TreeEntry& file) {
  RaftLogReseal log(work, file);
  ATREST_TRY(log.Write());
  return log.Verify();
}

}  // namespace atrest::reseal
