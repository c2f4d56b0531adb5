#include "reference/stan/publisher.h"

#include <algorithm>
#include <utility>

#include "reference/base/assign.h"
#include "reference/base/fault.h"
#include "reference/stan/cluster_role.h"
#include "reference/stan/log_text.h"
#include "reference/stan/names.h"
#include "reference/stan/partition.h"

namespace atrest::stan {
namespace {

// As many as the real server's queue holds.
constexpr size_t kQueuedMax = 64 * 1024;
// Publishes are proposed together until they have so many bytes: the log of each node is busy with
// them at once.
constexpr size_t kProposedBytes = size_t{1} << 20;
constexpr char kInvalidPublish[] = "stan: invalid publish request";

}  // namespace

void Publisher::Refuse(std::string_view reply, std::string_view guid, std::string_view error) {
  context_.Send(reply, wire::StanPubAckView{.guid = guid, .error = error});
}

void Publisher::OnPublish(const Incoming& incoming) {
  wire::StanPubMsgView message;
  const Status decoded = wire::DecodeStanInto(incoming.payload, message);
  if (!decoded.ok()) {
    // Old servers send control messages here.
    if (wire::DecodeStan<wire::StanCtrlMsg>(incoming.payload).ok()) return;
    context_.Error("Unable to unmarshal PubMsg: " + decoded.message());
    return Refuse(incoming.reply, message.guid, kInvalidPublish);
  }
  ++context_.traffic.in_messages;
  context_.traffic.in_bytes += incoming.payload.size();
  const bool is_valid = !message.guid.empty() && IsValidChannelName(message.subject);
  if (is_valid && context_.options.debug && context_.options.trace) {
    context_.Trace(OfClient(message.client_id) + "Received message from publisher subj=" +
                   std::string(message.subject) + " guid=" + std::string(message.guid));
  }
  if (!is_valid || clients_.FindPublisher(message.client_id, message.conn_id) == nullptr) {
    if (is_valid && context_.partition != nullptr &&
        context_.partition->Hold(incoming, message.client_id, message.conn_id)) {
      // The message is counted when it is retried.
      --context_.traffic.in_messages;
      context_.traffic.in_bytes -= incoming.payload.size();
      return;
    }
    context_.Error("Received invalid client publish message " + PubMsgText(message));
    return Refuse(incoming.reply, message.guid, kInvalidPublish);
  }
  queue_.Push(message, incoming);
  if (queue_.size() >= kQueuedMax && HasQueued()) Flush();
}

bool Publisher::HasQueued() const {
  return batch_begin_ < queue_.size() && batch_end_ == batch_begin_ && !channels_.IsDeleting();
}

void Publisher::Flush() {
  if (context_.cluster != nullptr) return ProposeBatch();
  const int64_t asked = fault::On(Fault::kBatchesOfOne) ? 1 : context_.options.io_batch_messages;
  const auto batch = static_cast<size_t>(std::max<int64_t>(asked, 1));
  for (size_t from = 0; from < queue_.size() && context_.fatal.ok(); from += batch) {
    FlushBatch(from, std::min(queue_.size(), from + batch));
  }
  queue_.Clear();
}

void Publisher::FlushBatch(size_t from, size_t to) {
  for (size_t i = from; i < to;) i = StoreRun(i, to);
  if (!touched_.empty() && fault::On(Fault::kAckBeforeFlush)) {
    for (size_t i = from; i < to; ++i) {
      if (std::exchange(queue_.is_stored(i), false)) Ack(i);
    }
  }
  std::ranges::sort(touched_, {},
                    [](const Channel* channel) -> const std::string& { return channel->name; });
  for (Channel* channel : touched_) {
    channel->is_touched = false;
    if (!context_.fatal.ok()) continue;
    Status flushed = FlushAndDeliver(*channel);
    if (!flushed.ok()) context_.fatal = std::move(flushed);
  }
  touched_.clear();
  if (!context_.fatal.ok()) return;
  for (size_t i = from; i < to; ++i) {
    if (queue_.is_stored(i)) Ack(i);
  }
}

size_t Publisher::StoreRun(size_t from, size_t to) {
  const std::string_view name = ChannelOf(from);
  const Result<Channel*> found = channels_.FindOrCreate(name);
  size_t end = from;
  do {
    Store(end++, found);
  } while (found.ok() && end < to && ChannelOf(end) == name);
  return end;
}

void Publisher::Store(size_t queued, const Result<Channel*>& found) {
  if (!found.ok()) return RefuseStored(queued, found.status());
  Channel& channel = *found.value();
  if (channel.is_unreadable && fault::On(Fault::kUnreadableClosesChannel))
    return RefuseStored(queued, Status(Code::kIo, "channel cannot be read"));
  const Status stored = channel.store->messages->Store(MakeMessage(channel, queued));
  if (!stored.ok()) return RefuseStored(queued, stored);
  ++channel.next_sequence;
  queue_.is_stored(queued) = true;
  if (!std::exchange(channel.is_touched, true)) touched_.push_back(&channel);
}

// The next one of CHANNEL. What QUEUED holds of data goes into it.
wire::Message Publisher::MakeMessage(Channel& channel, size_t queued) {
  channel.last_timestamp_ns = std::max(channel.last_timestamp_ns, context_.now_ns);
  wire::Message message{.sequence = channel.next_sequence,
                        .subject = channel.name,
                        .reply = std::string(queue_.text(queued, PublishQueue::kReply)),
                        .data = std::move(queue_.data(queued)),
                        .timestamp_ns = channel.last_timestamp_ns};
  if (message.data && message.data->empty() && fault::On(Fault::kExplicitEmptyAsAbsent))
    message.data.reset();
  return message;
}

void Publisher::RefuseStored(size_t queued, const Status& why) {
  wire::StanPubMsgView message;
  message.client_id = queue_.text(queued, PublishQueue::kClientId);
  message.guid = queue_.text(queued, PublishQueue::kGuid);
  message.subject = ChannelOf(queued);
  message.data = queue_.data(queued);
  context_.Error(OfClient(message.client_id) + "Error processing message for subject \"" +
                 std::string(queue_.text(queued, PublishQueue::kNatsSubject)) +
                 "\": " + why.message() +
                 (fault::On(Fault::kRefusalLogsMessage) ? " " + PubMsgText(message) : ""));
  const bool acks = fault::On(Fault::kRefusedIsAcked);
  Refuse(queue_.text(queued, PublishQueue::kAckInbox), message.guid, acks ? "" : why.message());
}

Status Publisher::FlushAndDeliver(Channel& channel) {
  ATREST_TRY(channel.store->messages->Flush().WithPrefix("unable to flush msg store: "));
  delivery_.SendNew(channel);
  ATREST_TRY(channel.store->subscriptions->Flush().WithPrefix("unable to flush sub store: "));
  channel.last_activity_ns = channel.last_timestamp_ns;
  return Status();
}

void Publisher::Ack(size_t queued) {
  const std::string_view guid = queue_.text(queued, PublishQueue::kGuid);
  if (context_.options.trace) {
    context_.Trace(OfClient(queue_.text(queued, PublishQueue::kClientId)) +
                   "Acking Publisher subj=" + std::string(ChannelOf(queued)) +
                   " guid=" + std::string(guid));
  }
  context_.Send(queue_.text(queued, PublishQueue::kAckInbox),
                wire::StanPubAckView{.guid = guid, .error = {}});
}

void Publisher::ProposeBatch() {
  if (!HasQueued()) return;
  const int64_t most = std::max<int64_t>(context_.options.io_batch_messages, 1);
  const size_t end = std::min(queue_.size(), batch_begin_ + static_cast<size_t>(most));
  for (size_t size = 0; batch_end_ < end && size < kProposedBytes; ++batch_end_) {
    const std::optional<Bytes>& data = queue_.data(batch_end_);
    size += data ? data->size() : 0;
  }
  std::vector<Proposals::Proposal> proposals;
  const Status made = MakeProposals(proposals);
  if (!made.ok()) {
    for (size_t i = batch_begin_; i < batch_end_; ++i) RefuseStored(i, made);
    return DropBatch();
  }
  channels_.SetBusy(true);
  outstanding_ = proposals.size();
  context_.cluster->proposals.ProposeAll(std::move(proposals));
}

// One for each channel of the batch. Where a channel cannot be made, the whole batch fails, and the
// sequences that were given away by then are missing, as in the real server.
Status Publisher::MakeProposals(std::vector<Proposals::Proposal>& proposals) {
  std::map<std::string, raftlog::RaftOperation> operations;
  for (size_t i = batch_begin_; i < batch_end_; ++i) {
    ATREST_ASSIGN(Channel* const found, channels_.FindOrCreate(ChannelOf(i)));
    Channel& channel = *found;
    raftlog::RaftOperation& operation = operations[channel.name];
    operation.channel_id = channel.id;
    operation.messages.push_back(MakeMessage(channel, i));
    ++channel.next_sequence;
  }
  for (auto& [name, operation] : operations) {
    outcomes_[name] = Status();
    proposals.push_back({std::move(operation), [this, channel = name](const Outcome& outcome) {
                           OnApplied(channel, outcome);
                         }});
  }
  return Status();
}

void Publisher::OnApplied(const std::string& channel, const Outcome& outcome) {
  outcomes_[channel] = outcome.status;
  if (--outstanding_ == 0) FinishBatch();
}

void Publisher::FinishBatch() {
  const std::map<std::string, Status> outcomes = std::exchange(outcomes_, {});
  for (const auto& [name, outcome] : outcomes) {
    Channel* channel = channels_.Find(name);
    if (channel == nullptr) continue;
    if (!outcome.ok()) {
      channel->next_sequence = channel->store->messages->LastSequence() + 1;
    } else if (context_.fatal.ok()) {
      const Status flushed = FlushAndDeliver(*channel);
      if (!flushed.ok()) context_.fatal = flushed.WithPrefix("panic: ");
    }
  }
  if (!context_.fatal.ok()) return;
  for (size_t i = batch_begin_; i < batch_end_; ++i) {
    const Status& outcome = outcomes.at(std::string(ChannelOf(i)));
    if (outcome.ok()) {
      Ack(i);
    } else {
      RefuseStored(i, outcome);
    }
  }
  DropBatch();
  channels_.SetBusy(false);
}

// What is behind it moves to the front now and then only.
void Publisher::DropBatch() {
  batch_begin_ = batch_end_;
  if (2 * batch_begin_ < queue_.size()) return;
  queue_.DropFront(batch_begin_);
  batch_begin_ = batch_end_ = 0;
}

void Publisher::StopLeading() {
  for (const auto& [name, outcome] : std::exchange(outcomes_, {})) {
    Channel* channel = channels_.Find(name);
    if (channel != nullptr) channel->next_sequence = channel->store->messages->LastSequence() + 1;
  }
  queue_.Clear();
  batch_begin_ = batch_end_ = 0;
  outstanding_ = 0;
}

}  // namespace atrest::stan
