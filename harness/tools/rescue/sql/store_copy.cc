#include "harness/tools/rescue/sql/store_copy.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "harness/base/text.h"
#include "harness/stores/encode.h"
#include "harness/stores/sql/message_record.h"
#include "harness/stores/stan/consumers.h"
#include "harness/tools/rescue/inner_layer_count.h"
#include "reference/base/assign.h"

namespace atrest::rescue::sql {
namespace {

using stores::sql::Channel;
using stores::sql::MessageRecord;
using stores::sql::MessageRow;
using stores::sql::RecordState;

// A longer run of lost messages is not replaced by empty ones.
constexpr uint64_t kPlaceholdersMax = 1'000'000;
constexpr size_t kLossesListedMax = 1000;
constexpr uint64_t kRowsPerCopyProgress = 1024;
constexpr char kFallbackClusterId[] = "test-cluster";

// The digest is a sum, so it does not depend on the order in which channels are read.
void AddToDigest(const std::string& channel, const std::string& what, ByteView bytes,
                 stores::Digest32& digest) {
  const std::string head = std::to_string(channel.size()) + " " + channel + what + "\n";
  const stores::Digest32 part = stores::Sha256({AsBytes(head), bytes});
  for (size_t i = 0; i < digest.size(); i += sizeof(uint64_t))
    StoreLe64(&digest[i], LoadLe64(&digest[i]) + LoadLe64(&part[i]));
}

void AddMessageToDigest(const std::string& channel, uint64_t sequence, int64_t timestamp_ns,
                        ByteView payload, stores::Digest32& digest) {
  AddToDigest(channel, std::to_string(sequence) + " " + std::to_string(timestamp_ns), payload,
              digest);
}

void AddConsumerToDigest(const stores::Consumer& consumer, stores::Digest32& digest) {
  std::string position = "consumer " + std::to_string(consumer.last_sent);
  for (const uint64_t sequence : consumer.unacknowledged)
    position += " " + std::to_string(sequence);
  AddToDigest(consumer.stream, position, AsBytes(consumer.id), digest);
}

class ChannelCopy {
 public:
  ChannelCopy(const Channel& channel, const CopyRequest& request, uint32_t nonce_prefix,
              StoreWriter& writer, Copied& copied)
      : channel_(channel),
        request_(request),
        nonce_prefix_(nonce_prefix),
        writer_(writer),
        copied_(copied),
        opener_(request.keys, channel.row.name, channel.may_be_of_node) {
    rescued_.name = channel.name;
    if (request.new_key) {
      new_key_ = stores::Derive(stores::Derivation::kChannel, AsText(request.new_key->key.view()),
                                channel.name);
    }
  }

  Status Add(const MessageRow& row) {
    if (seen_ != 0 && row.sequence > seen_ + 1) Lose(seen_ + 1, row.sequence - 1, "has no row");
    seen_ = row.sequence;
    MessageRecord record = stores::sql::DecodeRecord(row);
    if (!record.is_whole()) {
      Lose(row.sequence, row.sequence,
           record.state == RecordState::kPayloadCut ? "was cut by the database" : "is damaged");
      return Status();
    }
    stores::sql::OpenedPayload opened = opener_.Open(record);
    if (request_.as_stored && opened.is_locked()) opened.is_encrypted = false;
    if (opened.key != nullptr) ++copied_.opened_by[opened.key->name];
    if (opened.is_locked()) {
      ++copied_.locked;
      if (request_.is_reseal) return RefuseLocked(row.sequence);
      // Subscriptions would stall at the message. Without any key it is copied as it is.
      if (request_.new_key) {
        Lose(row.sequence, row.sequence, "cannot be decrypted with the given keys");
        return Status();
      }
    }
    if (record.state == RecordState::kTimestampCut) ++timestamps_;
    const Bytes stored = StoredAnew(row.sequence, record.stored, opened);
    record.stored = stored;
    ATREST_TRY(FillUpTo(row.sequence - 1, record.timestamp_ns));
    ++rescued_.messages;
    return Write(row.sequence, record, opened.plaintext);
  }

  Result<Rescued> Finish() {
    const uint64_t last = std::max(seen_, channel_.known_sequence);
    if (seen_ != 0 && last > seen_) Lose(seen_ + 1, last, "has no row");
    Channel written = channel_;
    written.known_sequence = last;
    if (last > written_ && (written_ != 0 || !writer_.keeps_last_sequence())) {
      ATREST_TRY(FillUpTo(last - 1, timestamp_ns_));
      ATREST_TRY(WritePlaceholder(last, timestamp_ns_));
    }
    ATREST_TRY(writer_.EndChannel(written));
    rescued_.is_written = true;
    ReportRepairs();
    ReportOverhead();
    ReportSubscriptions();
    return std::move(rescued_);
  }

 private:
  struct Loss {
    uint64_t first;
    uint64_t last;
    const char* why;
  };

  Status RefuseLocked(uint64_t sequence) const {
    return Status(Code::kInvalid,
                  "none of the given keys decrypts message " + std::to_string(sequence) + " of " +
                      channel_.name +
                      "; pass every key that the store has used, each with its own --key-file. If "
                      "that message was never encrypted, add --as-stored");
  }

  void Lose(uint64_t first, uint64_t last, const char* why) {
    if (!losses_.empty() && losses_.back().last + 1 == first && losses_.back().why == why) {
      losses_.back().last = last;
    } else if (losses_.size() < kLossesListedMax) {
      losses_.push_back({first, last, why});
    } else {
      unlisted_losses_ += last - first + 1;
    }
  }

  Bytes StoredAnew(uint64_t sequence, ByteView stored, const stores::sql::OpenedPayload& opened) {
    const ByteView plain = opened.plaintext;
    inner_layers_.Add(opened.inner_layer, 1);
    if (!request_.new_key || plain.empty()) return {plain.begin(), plain.end()};
    if (opened.is_encrypted) cipher_ = *stores::SealedWith(stored);
    const bool fits_as_it_is =
        opened.is_encrypted
            ? opened.key->key == request_.new_key->key && !opened.needs_subject &&
                  opened.inner_layer != stores::InnerLayer::kDecrypted &&
                  channel_.name == channel_.row.name && cipher_ == request_.cipher.value_or(cipher_)
            : !stores::sql::HasCipherCode(plain);
    if (fits_as_it_is && !request_.is_reseal) return {stored.begin(), stored.end()};
    ++encrypted_anew_;
    return stores::Sealed(request_.cipher.value_or(cipher_), new_key_,
                          stores::Nonce(nonce_prefix_, sequence), plain);
  }

  Status Write(uint64_t sequence, MessageRecord& record, ByteView payload) {
    // Clients route a delivery by the subscription, but show this as its channel.
    record.subject = channel_.name;
    written_ = sequence;
    timestamp_ns_ = record.timestamp_ns;
    AddMessageToDigest(channel_.name, sequence, record.timestamp_ns, payload, copied_.digest);
    const Bytes encoded = stores::sql::EncodeRecord(sequence, record);
    counted_bytes_ += encoded.size() + writer_.overhead_bytes();
    return writer_.AddMessage(channel_, sequence, record.timestamp_ns, encoded);
  }

  Status WritePlaceholder(uint64_t sequence, int64_t timestamp_ns) {
    ++placeholders_;
    MessageRecord record;
    record.timestamp_ns = std::max<int64_t>(timestamp_ns, 1);
    return Write(sequence, record, {});
  }

  // Closes the gap between the last message that was written and sequence LAST.
  Status FillUpTo(uint64_t last, int64_t timestamp_ns) {
    if (writer_.allows_gaps() || written_ == 0 || last - written_ > kPlaceholdersMax)
      return Status();
    while (written_ < last) ATREST_TRY(WritePlaceholder(written_ + 1, timestamp_ns));
    return Status();
  }

  void ReportRepairs() {
    for (const Loss& loss : losses_) {
      const std::string first = std::to_string(loss.first);
      rescued_.lost.push_back((loss.first == loss.last ? "message " + first
                                                       : "each of the messages " + first + " to " +
                                                             std::to_string(loss.last)) +
                              " " + loss.why);
    }
    if (unlisted_losses_ > 0) rescued_.lost.push_back(Counted(unlisted_losses_, "further message"));
    if (placeholders_ > 0) {
      rescued_.notes.push_back(
          Counted(placeholders_, "empty message keeps", "empty messages keep") +
          " the channel's sequence numbers in place; subscribers can receive such messages");
    }
    inner_layers_.Report(rescued_);
    std::vector<std::string>& mended = rescued_.mended;
    if (!channel_.has_row)
      mended.emplace_back("the channel has a row again, named by its messages");
    if (channel_.has_altered_name())
      mended.push_back("the channel has its true name instead of " + channel_.row.name);
    if (timestamps_ > 0) mended.push_back("restored " + Counted(timestamps_, "timestamp"));
    if (encrypted_anew_ > 0 && !request_.is_reseal)
      mended.push_back("encrypted " + Counted(encrypted_anew_, "message") + " with the one key");
    if (channel_.name == channel_.true_name) return;
    rescued_.to_check.push_back("a later channel is also named " + channel_.true_name +
                                ", so this one has another name");
  }

  // A file store does not record its limits, so the analysis of the copy cannot show this.
  void ReportOverhead() {
    const uint64_t limit =
        request_.max_bytes ? request_.max_bytes(channel_.name)
                           : static_cast<uint64_t>(std::max<int64_t>(channel_.row.max_bytes, 0));
    if (writer_.overhead_bytes() == 0 || rescued_.messages < 2 || limit == 0 ||
        counted_bytes_ <= limit)
      return;
    rescued_.to_check.push_back("a file store counts " + std::to_string(writer_.overhead_bytes()) +
                                " more bytes for each message, so raise max_bytes from " +
                                std::to_string(limit) + " to at least " +
                                std::to_string(counted_bytes_) + " to keep the oldest ones");
  }

  void ReportSubscriptions() {
    std::vector<stores::Subscription> subscriptions;
    for (const stores::sql::StoredSubscription& stored : channel_.subscriptions) {
      const std::string name = "subscription " + std::to_string(stored.subscription.state.id);
      if (stored.is_undecodable) {
        rescued_.lost.push_back(name + " is damaged");
        continue;
      }
      subscriptions.push_back(stored.subscription);
      if (stored.has_damaged_pending) {
        rescued_.to_check.push_back("the list of pending messages of " + name +
                                    " is damaged, so it may skip or repeat some");
      }
      if (stored.repeated > 0) rescued_.mended.push_back(name + " keeps its acknowledgements");
    }
    std::vector<stores::Consumer> durables;
    stores::AppendDurables(channel_.name, subscriptions, durables);
    for (const stores::Consumer& it : durables) {
      AddConsumerToDigest(it, copied_.digest);
      rescued_.consumers.push_back(
          {channel_.name, it.id, it.ack_floor, it.last_sent, it.unacknowledged.size(), ""});
    }
  }

  const Channel& channel_;
  const CopyRequest& request_;
  const uint32_t nonce_prefix_;
  StoreWriter& writer_;
  Copied& copied_;
  stores::sql::RecordOpener opener_;
  InnerLayerCount inner_layers_;
  stores::Digest32 new_key_{};
  stores::Cipher cipher_ = stores::Cipher::kAes;  // Of the last encrypted message.
  uint64_t seen_ = 0;                             // The sequences of the last row read and written.
  uint64_t written_ = 0;
  int64_t timestamp_ns_ = 0;
  std::vector<Loss> losses_;
  uint64_t unlisted_losses_ = 0;
  uint64_t placeholders_ = 0;
  uint64_t counted_bytes_ = 0;  // As max_bytes counts them.
  uint64_t timestamps_ = 0;
  uint64_t encrypted_anew_ = 0;
  Rescued rescued_;
};

stores::ServerInfo ServerInfoToWrite(const stores::sql::Tables& tables, Copied& copied) {
  const auto stored = stores::sql::ServerInfoOf(tables);
  if (stored && !stored->cluster_id.empty() && !stored->discovery.empty()) return *stored;
  const stores::sql::ServerRow* row = stores::sql::ServerRowOf(tables);
  const bool has_id = row != nullptr && !row->cluster_id.empty();
  const std::string id = has_id ? row->cluster_id : kFallbackClusterId;
  if (!has_id) {
    copied.to_check.push_back("The cluster ID is lost, so the new store has the default, " + id +
                              ".");
  }
  const auto subject = [&](const char* kind) { return "_STAN." + std::string(kind) + "." + id; };
  return {id,
          subject("discover"),
          subject("pub"),
          subject("sub"),
          subject("unsub"),
          subject("close"),
          subject("subclose"),
          subject("ack"),
          ""};
}

std::vector<stores::ClientInfo> ClientsToWrite(const stores::sql::Tables& tables) {
  std::vector<stores::ClientInfo> clients;
  std::set<std::string> ids;
  for (const stores::sql::ClientRow& row : tables.clients) {
    auto decoded = stores::DecodeClient(row.proto);
    stores::ClientInfo client;
    client.id = row.id;
    client.heartbeat_inbox = row.heartbeat_inbox;
    if (decoded.ok() && !decoded.value().id.empty()) client = std::move(decoded).value();
    if (ids.insert(client.id).second) clients.push_back(std::move(client));
  }
  return clients;
}

class CopyDigester : public stores::MessageVisitor {
 public:
  Status See(const stores::FoundMessage& found) override {
    AddMessageToDigest(found.stream, found.sequence, found.timestamp_ns, found.payload, digest);
    return Status();
  }
  Status See(const stores::Unread& unread) override {
    return Status(Code::kIo, "a part of the copy cannot be read back: " + unread.why);
  }

  stores::Digest32 digest{};
};

}  // namespace

Result<Copied> CopyStore(stores::sql::Rows& rows, const CopyRequest& request, env::Entropy& entropy,
                         StoreWriter& writer) {
  const stores::sql::Tables& tables = rows.tables();
  ATREST_ASSIGN(const auto channels, stores::sql::ListChannels(rows));
  Copied copied;
  uint64_t done = 0;
  for (const Channel& channel : channels) {
    std::array<uint8_t, sizeof(uint32_t)> prefix{};
    entropy.Fill(prefix);
    ChannelCopy copy(channel, request, LoadLe32(prefix.data()), writer, copied);
    ATREST_TRY(rows.ReadMessages(channel.row.id, 1, [&](const MessageRow& row) {
      if (done++ % kRowsPerCopyProgress == 0)
        request.workers.on_progress(done - 1, tables.message_count, 0);
      return copy.Add(row);
    }));
    ATREST_ASSIGN(Rescued rescued, copy.Finish());
    copied.channels.push_back(std::move(rescued));
  }
  request.workers.on_progress(done, done, 0);
  const stores::ServerInfo server = ServerInfoToWrite(tables, copied);
  copied.cluster_id = server.cluster_id;
  ATREST_TRY(writer.Finish(server, ClientsToWrite(tables)));
  return copied;
}

Status VerifyCopy(stores::Store& copy, const Copied& copied) {
  stores::ReadRequest request{{}, stores::ReadMode::kServed};
  ATREST_ASSIGN(const auto streams, copy.ListStreams());
  for (const stores::StreamInfo& stream : streams) request.streams.insert(stream.name);
  CopyDigester digester;
  ATREST_TRY(copy.ReadMessages(request, digester));
  ATREST_ASSIGN(const stores::ConsumerList list, copy.ListConsumers());
  for (const stores::Consumer& consumer : list.consumers)
    AddConsumerToDigest(consumer, digester.digest);
  if (digester.digest == copied.digest && streams.size() == copied.channels.size()) return Status();
  return Status(Code::kIo, "the copy does not read back as it was written");
}

}  // namespace atrest::rescue::sql
