#include "harness/tools/rehearse/stan/contents.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "harness/stores/file_source.h"
#include "harness/stores/stan/inspect.h"
#include "harness/tools/rehearse/stan/durables.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::rehearse {
namespace {

void TakeDurable(const stores::Subscription& subscription, Stream& stream) {
  const stores::SubscriptionState& state = subscription.state;
  if (!state.is_durable) return;
  const std::string name = DurableName(state.client_id, state.durable_name, state.queue_group);
  Consumer& consumer = stream.consumers[name];
  consumer.is_known = true;
  consumer.delivered = std::max(consumer.delivered, state.last_sent);
  consumer.pending += subscription.pending.size();
  consumer.acknowledged =
      subscription.pending.empty() ? state.last_sent : *subscription.pending.begin() - 1;
}

class ChannelTaker {
 public:
  ChannelTaker(env::FileSystem& files, const std::string& store, const stores::NamedKeys& keys,
               StanStored& stored)
      : files_(files), store_(store), keys_(keys), stored_(stored) {}

  void Take(inspect::Channel& channel) {
    Stream& stream = stored_.contents[channel.name];
    source_.reset();
    for (const inspect::StoredMessage& message : channel.messages)
      stream.messages.push_back(MessageOf(channel.name, message));
    Sort(stream.messages);
    for (const inspect::Slice& slice : channel.slices) stream.unread += slice.lost.size();
    if (stream.unread > 0)
      stream.unread_why = "The index lists messages that are missing from the data file";
    for (const stores::Subscription& subscription : channel.subscriptions)
      TakeDurable(subscription, stream);
    channel.messages = {};
  }

 private:
  Message MessageOf(const std::string& channel, const inspect::StoredMessage& message) {
    Message made;
    made.sequence = message.place.sequence;
    const bool is_opened = !message.opened_by.empty();
    if (message.payload) made.sum = SumOf("", "", AsText(*message.payload));
    if (!message.cipher) {
      if (message.data_size.value_or(0) > 0) ++stored_.in_clear;
      return made;
    }
    ++stored_.sealed;
    if (is_opened) ++stored_.opened[keys_[message.opened_by.front() - 1].name];
    made.is_known = is_opened;
    made.sealed_sum = SumOf("", "", AsText(StoredBytes(channel, message)));
    return made;
  }

  Bytes StoredBytes(const std::string& channel, const inspect::StoredMessage& message) {
    if (!source_ || slice_ != message.place.slice) {
      slice_ = message.place.slice;
      source_ = std::make_unique<inspect::FileSource>(
          files_, store_ + "/" + channel + "/msgs." + std::to_string(slice_) + ".dat");
    }
    return stores::DataOf(*source_, message);
  }

  env::FileSystem& files_;
  const std::string& store_;
  const stores::NamedKeys& keys_;
  StanStored& stored_;
  std::unique_ptr<inspect::FileSource> source_;
  uint64_t slice_ = 0;
};

Status AddStore(const std::string& store, const stores::NamedKeys& keys, StanStored& stored) {
  env::PosixFileSystem files;
  ChannelTaker taker(files, store, keys, stored);
  std::vector<stores::Secret> secrets;
  for (const stores::NamedKey& key : keys) secrets.push_back(key.key);
  inspect::InspectOptions options;
  options.keep_payloads = true;
  options.on_channel = [&](inspect::Channel& channel) { taker.Take(channel); };
  ATREST_ASSIGN(const inspect::Inspection found, inspect::Inspect(files, store, secrets, options));
  for (const inspect::Damage& damage : found.damage) {
    const std::string channel = damage.file.substr(0, damage.file.find('/'));
    const auto stream = stored.contents.find(channel);
    if (stream == stored.contents.end()) continue;  // a server says at its start what it thinks
    ++stream->second.unread;
    stream->second.unread_why = damage.file + ": " + damage.why;
  }
  stored.nodes.push_back(found.server ? found.server->node_id : "");
  return {};
}

}  // namespace

std::string StanStored::MainKey() const {
  const auto most =
      std::ranges::max_element(opened, {}, [](const auto& key) { return key.second; });
  return most == opened.end() ? "" : most->first;
}

Result<StanStored> ReadStan(const std::vector<std::string>& stores, const stores::NamedKeys& keys) {
  StanStored stored;
  std::map<std::string, uint64_t> opened;
  for (const std::string& store : stores) {
    ATREST_TRY(AddStore(store, keys, stored));
    stored.main_keys.push_back(stored.MainKey());
    for (const auto& [key, count] : std::exchange(stored.opened, {})) opened[key] += count;
  }
  stored.opened = std::move(opened);
  return stored;
}

void AddDurables(const std::string& store, Contents& seen) {
  env::PosixFileSystem files;
  for (auto& [channel, stream] : seen) {
    inspect::FileSource file(files, store + "/" + channel + "/" + stores::kSubscriptionsFile);
    stores::DamageList damage;
    for (const auto& subscription : stores::ReadSubscriptions(file, stores::Checksum(), damage))
      TakeDurable(subscription, stream);
  }
}

}  // namespace atrest::rehearse
