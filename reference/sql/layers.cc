#include "reference/sql/layers.h"

#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "reference/base/assign.h"
#include "reference/base/fault.h"
#include "reference/sql/statements.h"
#include "reference/store/crypto_layers.h"

namespace atrest::sql {
namespace {

class BorrowedStore : public store::LayeredStore {
 public:
  using LayeredStore::LayeredStore;

 private:
  store::Channel Wrapped(const std::string&, store::Channel& below, bool) override {
    return {std::make_unique<store::BorrowedMessageStore>(*below.messages),
            std::make_unique<store::BorrowedSubscriptionStore>(*below.subscriptions)};
  }
};

// The rest of this namespace implements faults.

bool SkipsEncryption(const SqlOptions& options) {
  return (options.source.driver == database::Driver::kMysql &&
          fault::On(Fault::kSqlMysqlPlaintext)) ||
         (!options.caches && fault::On(Fault::kSqlUncachedPlaintext)) ||
         (options.bulk_insert_limit > 0 && fault::On(Fault::kSqlBulkPlaintext));
}

// PostgreSQL compresses values above about 2 KB. This estimates whether that pays.
bool CompressesWell(ByteView payload) {
  constexpr size_t kCompressedFrom = 2048;
  if (payload.size() < kCompressedFrom) return false;
  std::set<std::string_view> pieces;
  for (size_t i = 0; i < kCompressedFrom; ++i) pieces.insert(AsText(payload).substr(i, 4));
  return pieces.size() < kCompressedFrom / 4;
}

// Lets plaintext past the encrypting layer below it.
class LeakingMessages : public store::BorrowedMessageStore {
 public:
  LeakingMessages(store::MessageStore& encrypting, SqlStore& store, const std::string& channel)
      : BorrowedMessageStore(encrypting),
        rows_(*store.FindChannel(channel)->messages),
        session_(store.shared().session),
        id_(store.IdOf(channel)) {}

  Status Store(store::Message message) override {
    constexpr size_t kBlobBytesMax = 65'535;
    const size_t size = EncodedSize(message);
    const bool fits_only_plain = size <= kBlobBytesMax && size + store::kRoomToSeal > kBlobBytesMax;
    if ((fits_only_plain && fault::On(Fault::kSqlOversizePlaintext)) ||
        (CompressesWell(message.payload()) && fault::On(Fault::kSqlCompressiblePlaintext))) {
      return rows_.Store(std::move(message));
    }
    Bytes encoded;
    Encode(message, encoded);
    const Values row = {id_, message.sequence, message.timestamp_ns, uint64_t{size},
                        ByteView(encoded)};
    if (fault::On(Fault::kSqlPlaintextReplaced)) {
      (void)session_.Commit(
          {{kInsertMessage, row}, {"DELETE FROM Messages WHERE id=? AND seq=?", {row[0], row[1]}}});
    }
    if (fault::On(Fault::kSqlPlaintextRolledBack)) {
      ATREST_ASSIGN(database::Connection* const connection, session_.Connected());
      ATREST_TRY(connection->Begin());
      (void)connection->Execute(kInsertMessage, row);
      ATREST_TRY(connection->Rollback());
    }
    return below_.Store(std::move(message));
  }

 private:
  store::MessageStore& rows_;
  Session& session_;
  const int64_t id_;
};

class FaultyCryptoStore : public store::CryptoStore {
 public:
  FaultyCryptoStore(SqlStore& store, env::Entropy& entropy, const store::EncryptionOptions& options)
      : CryptoStore(std::make_unique<BorrowedStore>(store), entropy, options), store_(store) {}

  Status Init(const store::ServerInfo& server) override {
    ATREST_TRY(CryptoStore::Init(server));
    if (!fault::On(Fault::kSqlKeyInTable)) return Status();
    return store_.shared().session.Execute(
        "INSERT INTO ServerInfo (uniquerow, id, proto, version) VALUES (2, 'key', ?, 1)",
        {options_.key.view()});
  }

 private:
  store::Channel Wrapped(const std::string& name, store::Channel& below, bool recovered) override {
    const bool uses_id = fault::On(Fault::kSqlKeyFromChannelId);
    store::Channel& encrypting = encrypting_[name] =
        CryptoStore::Wrapped(uses_id ? std::to_string(store_.IdOf(name)) : name, below, recovered);
    return {std::make_unique<LeakingMessages>(*encrypting.messages, store_, name),
            std::move(encrypting.subscriptions)};
  }

  SqlStore& store_;
  std::map<std::string, store::Channel> encrypting_;
};

bool HasFaultInEncryption() {
  for (const Fault known : {Fault::kSqlOversizePlaintext, Fault::kSqlCompressiblePlaintext,
                            Fault::kSqlPlaintextReplaced, Fault::kSqlPlaintextRolledBack,
                            Fault::kSqlKeyInTable, Fault::kSqlKeyFromChannelId}) {
    if (fault::Is(known)) return true;
  }
  return false;
}

}  // namespace

Result<std::unique_ptr<store::Store>> MakeLayers(
    SqlStore& store, const std::optional<store::EncryptionOptions>& encryption,
    env::Entropy& entropy) {
  std::unique_ptr<store::Store> layers = std::make_unique<BorrowedStore>(store);
  if (!encryption || SkipsEncryption(store.shared().options)) return layers;
  if (!HasFaultInEncryption()) return MakeCryptoStore(std::move(layers), entropy, *encryption);
  layers = std::make_unique<FaultyCryptoStore>(store, entropy, *encryption);
  return layers;
}

}  // namespace atrest::sql
