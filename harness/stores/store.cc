#include "harness/stores/store.h"

namespace atrest::stores {
namespace {

class EntryCollector : public MessageVisitor {
 public:
  Status See(const FoundMessage& message) override {
    const uint64_t bytes =
        message.subject.size() + message.header.size() +
        (message.ciphertext.empty() ? message.payload : message.ciphertext).size();
    entries_.push_back({message.sequence, message.timestamp_ns, bytes, bytes});
    return Status();
  }
  Status See(const Unread& unread) override {
    if (unread.kind == UnreadKind::kMessage)
      entries_.push_back({unread.sequence, unread.timestamp_ns, unread.bytes, unread.bytes});
    return Status();
  }

  const std::vector<MessageEntry>& entries() const { return entries_; }

 private:
  std::vector<MessageEntry> entries_;
};

}  // namespace

std::vector<Secret> SecretsOf(const NamedKeys& keys) {
  std::vector<Secret> secrets;
  secrets.reserve(keys.size());
  for (const NamedKey& named : keys) secrets.push_back(named.key);
  return secrets;
}

Status Store::ListMessages(const std::string& stream, const EntryVisitor& visit) {
  EntryCollector collector;
  ATREST_TRY(ReadMessages({{stream}, ReadMode::kServed}, collector));
  const std::vector<MessageEntry>& entries = collector.entries();
  for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) visit(*entry);
  return Status();
}

}  // namespace atrest::stores
