// How the encrypting layer (crypto_store.h) is made: one class around each store below. Here so
// that deliberate faults (crypto_store_faults.h) can be derived from it.
// Threads: see store.h.
#pragma once

#include <array>
#include <memory>
#include <string>
#include <utility>

#include "reference/store/crypto_store.h"
#include "reference/store/fresh_messages.h"
#include "reference/store/layered_store.h"

namespace atrest::store {

class CryptoMessageStore : public BorrowedMessageStore {
 public:
  CryptoMessageStore(MessageStore& below, crypto::Envelope envelope)
      : BorrowedMessageStore(below), envelope_(std::move(envelope)) {}

  // The nonce is taken before the store below is asked: one that fails, or that ignores a sequence
  // it has, leaves it used up.
  Status Store(Message message) override;

  Result<MessagePtr> Lookup(uint64_t sequence) override { return Open(below_.Lookup(sequence)); }
  Result<MessagePtr> FirstMessage() override { return Open(below_.FirstMessage()); }
  Result<MessagePtr> LastMessage() override { return Open(below_.LastMessage()); }

 protected:
  virtual Result<MessagePtr> Open(Result<MessagePtr> found);

  crypto::Envelope envelope_;
};

class CryptoStore : public LayeredStore {
 public:
  CryptoStore(std::unique_ptr<Store> below, env::Entropy& entropy, const EncryptionOptions& options)
      : LayeredStore(std::move(below)), entropy_(entropy), options_(options) {}

  void Tick() override;
  Status Close() override;

 protected:
  Channel Wrapped(const std::string& name, Channel& below, bool recovered) override;
  // 4 random bytes of a channel's nonces.
  std::array<uint8_t, 4> NonceRandom();

  env::Entropy& entropy_;
  const EncryptionOptions options_;

 private:
  // Holds plaintexts until the next Tick, or Close.
  FreshMessages fresh_;
};

// A message as STORED with other DATA.
Message WithData(const Message& stored, Bytes data);

}  // namespace atrest::store
