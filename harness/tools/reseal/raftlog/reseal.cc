#include "harness/tools/reseal/raftlog/reseal.h"

#include <algorithm>
#include <utility>

#include "harness/stores/raftlog/buckets.h"
#include "harness/stores/raftlog/log_file.h"
#include "harness/stores/raftlog/raft_records.h"
#include "harness/tools/reseal/envelopes.h"
#include "harness/tools/reseal/stan/cleaning.h"
#include "reference/base/assign.h"
#include "reference/raftlog/bolt_db.h"
#include "reference/raftlog/raft_entry.h"

namespace atrest::reseal {
namespace {

constexpr char kEntriesBucket[] = "logs";
constexpr size_t kTransactionBytes = 4 << 20;
// The database caches the pages that it has written, however large, until it is closed.
constexpr size_t kTransactionsPerOpen = 8;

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
    ATREST_ASSIGN(
        const auto log,
        stores::RaftLogFile::Open(work_.env.files, work_.request.store.place + "/" + file_.path));
    if (const std::string why = DamageIn(log->outline()); !why.empty()) return Broken(why);
    ATREST_TRY(work_.out.Put(file_.path, {}));
    work_.summary.log_entries[file_.path] = 0;
    for (const auto& [name, pairs] : log->outline().buckets) {
      has_foreign_data_ |= !stores::IsServerBucket(name);
      if (stores::IsServerBucket(name)) ATREST_TRY(WriteBucket(*log, name));
    }
    if (has_foreign_data_) NoteCleaned(work_, file_.path);
    database_.reset();
    ATREST_ASSIGN(const auto written, work_.env.files.Open(written_, env::FileSystem::Mode::kRead));
    ATREST_TRY(written->Sync());
    return log->status();
  }

  Status Verify() {
    ATREST_ASSIGN(const auto log, stores::RaftLogFile::Open(work_.env.files, written_));
    Digest digest;
    for (const auto& [name, inline_pairs] : log->outline().buckets) {
      const size_t parts = log->PartCount(name);
      for (size_t part = 0; part < parts; ++part) {
        work_.request.store.workers.on_progress(part, parts, 0);
        for (const stores::BoltPair& pair : log->ReadPart(name, part))
          ATREST_TRY(AddWritten(name, pair, digest));
      }
      work_.request.store.workers.on_progress(parts, parts, 0);
    }
    const bool is_equal = DamageIn(log->outline()).empty() && digest == digest_;
    return is_equal ? Status() : NotAsWritten(file_.path);
  }

 private:
  Status AddWritten(const std::string& bucket, const stores::BoltPair& pair, Digest& digest) {
    if (const auto command = CommandIn(bucket, pair)) {
      ATREST_ASSIGN(const ByteView plain, envelopes_.OpenWritten(command->data));
      digest.Add(HeadOf(pair, *command), plain);
    } else {
      digest.Add(pair.key, pair.value);
    }
    return {};
  }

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

  // The copy is synced once, when it is complete.
  Result<raftlog::BoltTransaction> Begin() {
    if (transactions_++ % kTransactionsPerOpen == 0) {
      database_.reset();
      raftlog::BoltOptions options;
      options.sync = false;
      ATREST_ASSIGN(database_, raftlog::BoltDb::Open(work_.env.files, written_, options));
    }
    return database_->Begin();
  }

  Status WriteBucket(stores::RaftLogFile& log, const std::string& name) {
    const size_t parts = log.PartCount(name);
    size_t part = 0;
    do {
      work_.request.store.workers.on_progress(part, parts, 0);
      ATREST_ASSIGN(auto transaction, Begin());
      ATREST_TRY(transaction.CreateBucketIfNotExists(name));
      for (size_t bytes = 0; part < parts && bytes < kTransactionBytes; ++part) {
        for (const stores::BoltPair& pair : log.ReadPart(name, part)) {
          if (pair.key.size() > raftlog::kKeySizeMax) return Broken("a key is too long");
          if (name != kEntriesBucket && !stores::IsServerPair(name, AsText(pair.key), pair.value)) {
            has_foreign_data_ = true;
            continue;
          }
          ATREST_ASSIGN(Bytes value, NewValue(name, pair));
          bytes += value.size();
          ATREST_TRY(transaction.Put(name, AsText(pair.key), std::move(value)));
          if (name == kEntriesBucket) ++work_.summary.log_entries[file_.path];
        }
      }
      ATREST_TRY(transaction.Commit());
    } while (part < parts);
    return {};
  }

  Result<Bytes> NewValue(const std::string& bucket, const stores::BoltPair& pair) {
    if (bucket != kEntriesBucket) {
      digest_.Add(pair.key, pair.value);
      return Bytes(pair.value.begin(), pair.value.end());
    }
    const auto stored = stores::ReadRaftEntry(pair.value);
    if (!stored) return Broken("an entry cannot be read");
    auto entry = raftlog::DecodeEntry(pair.value);
    if (!entry.ok()) return Broken(entry.status().message());
    entry.value().extensions.clear();
    if (stored->type == stores::EntryType::kNoop || stored->type == stores::EntryType::kBarrier)
      entry.value().data.clear();
    has_foreign_data_ |= stored->has_extensions || entry.value().data.size() != stored->data.size();
    Bytes value;
    const auto command = CommandIn(bucket, pair);
    if (!command) {
      raftlog::EncodeEntry(entry.value(), value);
      digest_.Add(pair.key, value);
      return value;
    }
    // Two entries of one index would get one nonce.
    if (command->index <= last_index_) return Broken("its entries are out of order");
    last_index_ = command->index;
    ATREST_ASSIGN(const ByteView plain, envelopes_.Open(command->index, command->data));
    digest_.Add(HeadOf(pair, *command), plain);
    const ByteView sealed = envelopes_.Seal(command->index, plain);
    entry.value().data.assign(sealed.begin(), sealed.end());
    raftlog::EncodeEntry(entry.value(), value);
    return value;
  }

  Work& work_;
  const stores::TreeEntry& file_;
  const std::string written_;
  Envelopes envelopes_;
  Digest digest_;
  uint64_t last_index_ = 0;
  std::unique_ptr<raftlog::BoltDb> database_;
  size_t transactions_ = 0;
  bool has_foreign_data_ = false;
};

}  // namespace

Status ResealRaftLog(Work& work, const stores::TreeEntry& file) {
  RaftLogReseal log(work, file);
  ATREST_TRY(log.Write());
  return log.Verify();
}

}  // namespace atrest::reseal
