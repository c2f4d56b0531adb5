#include "reference/store/crypto_store.h"

#include <utility>

#include "reference/base/assign.h"
#include "reference/base/fault.h"
#include "reference/store/crypto_layers.h"
#include "reference/store/crypto_store_faults.h"

namespace atrest::store {
namespace {

static_assert(kRoomToSeal == crypto::kOverhead);

// While a reader follows the end of the channel, what is sealed is also kept for it.
class FollowedMessageStore : public CryptoMessageStore {
 public:
  FollowedMessageStore(MessageStore& below, crypto::Envelope envelope, FreshMessages& fresh)
      : CryptoMessageStore(below, std::move(envelope)), fresh_(fresh) {}

  Status Store(Message message) override {
    if (message.payload().empty()) return below_.Store(std::move(message));
    Bytes plaintext = std::exchange(*message.data, envelope_.Seal(*message.data));
    if (!is_followed_ || message.sequence <= below_.LastSequence())
      return below_.Store(std::move(message));
    ATREST_TRY(below_.Store(std::move(message)));
    Result<MessagePtr> sealed = below_.LastMessage();
    is_followed_ = sealed.ok() && sealed.value() != nullptr &&
                   fresh_.Keep(below_, std::move(sealed).value(), std::move(plaintext));
    return Status();
  }

  Result<MessagePtr> Lookup(uint64_t sequence) override {
    ATREST_ASSIGN(MessagePtr sealed, below_.Lookup(sequence));
    std::optional<Bytes> plaintext = fresh_.Take(below_, sealed);
    is_followed_ = is_followed_ || plaintext || sequence >= below_.LastSequence();
    if (!plaintext) return Open(std::move(sealed));
    return std::make_shared<const Message>(WithData(*sealed, *std::move(plaintext)));
  }

 private:
  FreshMessages& fresh_;
  bool is_followed_ = false;
};

}  // namespace

Message WithData(const Message& stored, Bytes data) {
  Message message;
  message.sequence = stored.sequence;
  message.subject = stored.subject;
  message.reply = stored.reply;
  message.data = std::move(data);
  message.timestamp_ns = stored.timestamp_ns;
  message.redelivered = stored.redelivered;
  message.redelivery_count = stored.redelivery_count;
  message.crc32 = stored.crc32;
  return message;
}

Status CryptoMessageStore::Store(Message message) {
  if (!message.payload().empty()) message.data = envelope_.Seal(message.payload());
  return below_.Store(std::move(message));
}

// Into a message of its own: the one found may be in a cache below, which holds ciphertext.
Result<MessagePtr> CryptoMessageStore::Open(Result<MessagePtr> found) {
  if (!found.ok() || found.value() == nullptr || !found.value()->data) return found;
  ATREST_ASSIGN(Bytes opened, envelope_.Open(*found.value()->data));
  return MessagePtr(std::make_shared<const Message>(WithData(*found.value(), std::move(opened))));
}

void CryptoStore::Tick() {
  fresh_.Clear();
  LayeredStore::Tick();
}

Status CryptoStore::Close() {
  fresh_.Clear();
  return LayeredStore::Close();
}

std::array<uint8_t, 4> CryptoStore::NonceRandom() {
  std::array<uint8_t, 4> random{};
  entropy_.Fill(random);
  return random;
}

// The counter of nonces begins behind the last sequence, in a new channel and in an old one.
Channel CryptoStore::Wrapped(const std::string& name, Channel& below, bool) {
  crypto::NonceSequence nonces(NonceRandom(), below.messages->LastSequence() + 1);
  crypto::Envelope envelope(options_.cipher, crypto::DeriveChannelKey(options_.key, name), nonces);
  return {std::make_unique<FollowedMessageStore>(*below.messages, std::move(envelope), fresh_),
          std::make_unique<BorrowedSubscriptionStore>(*below.subscriptions)};
}

Result<std::optional<EncryptionOptions>> ResolveEncryption(const EncryptionChoice& choice) {
  // A key option switches encryption on by itself; the variable never does.
  if (!choice.on && choice.key_option.empty()) return std::optional<EncryptionOptions>();
  const auto cipher = crypto::ParseCipher(choice.cipher);
  if (!cipher.ok()) return cipher.status();
  std::string_view key = choice.key_variable.empty() ? choice.key_option : choice.key_variable;
  if (fault::IsAny()) key = faults::KeyOf(choice, key);
  if (key.empty()) return Status(Code::kInvalid, "encryption key required");
  return std::optional(EncryptionOptions{cipher.value(), crypto::Secret(AsBytes(key))});
}

Result<std::unique_ptr<Store>> MakeCryptoStore(std::unique_ptr<Store> below, env::Entropy& entropy,
                                               const EncryptionOptions& options) {
  if (options.key.empty()) return Status(Code::kInvalid, "encryption key required");
  if (fault::IsAny()) return faults::MakeFaultyStore(std::move(below), entropy, options);
  return std::unique_ptr<Store>(std::make_unique<CryptoStore>(std::move(below), entropy, options));
}

}  // namespace atrest::store
