// The part of WireClients that deals with partitioned servers.
#include <algorithm>
#include <chrono>
#include <utility>

#include "harness/drivers/client/raw_nats.h"
#include "harness/drivers/client/stan/bytes.h"
#include "harness/drivers/stan/wire_clients.h"
#include "harness/scenario/partition.h"
#include "reference/base/assign.h"

namespace atrest::driver {

scenario::Settings WireClients::WithBarrier(scenario::Settings settings,
                                            const std::string& barrier) {
  if (!scenario::OwnsChannel(settings.partition, barrier) && !settings.partition->empty())
    *settings.partition += " " + barrier;
  return settings;
}

void WireClients::SetPartitions(std::vector<Partition> partitions) {
  partitions_ = std::move(partitions);
}

void WireClients::RenewOwn() {
  DisconnectOwn();
  own_suffix_ = "-" + std::to_string(++renewals_);
}

// A client library would wait for its timeout. A request on a raw connection, followed by a barrier
// on every partition, proves the silence at once.
Status WireClients::RequireAnswer(const std::string& channel, bool is_publish) {
  const auto owns = [&](const Partition& it) {
    return scenario::OwnsChannel(it.channels, channel);
  };
  if (partitions_.empty() || std::ranges::any_of(partitions_, owns)) return Status();
  ATREST_TRY(ConnectOwn());
  const std::string inbox = "_INBOX.atrest.silence";
  const std::string subject = is_publish ? "_STAN.pub." + address_.cluster_id + "." + channel
                                         : "_STAN.sub." + address_.cluster_id;
  // A publish without an ID is refused, so a server that does answer stores nothing.
  const std::string request = is_publish ? ExplicitlyEmpty(OwnName(), "", channel)
                                         : NewOnlySubscription(OwnName(), channel, inbox);
  ATREST_ASSIGN(const auto nats, RawNats::Open(address_.server));
  std::string received;
  const auto exchange = [&](const std::string& bytes) {
    ATREST_TRY(nats->Send(bytes + "PING\r\n"));
    const RawNats::Received reply = nats->ReadUntil("PONG\r\n", address_.answer_max);
    received += reply.bytes;
    return reply.closed || reply.timed_out ? Status(Code::kIo, "no answer to a PING") : Status();
  };
  ATREST_TRY(exchange("SUB " + inbox + " 1\r\nPUB " + subject + " " + inbox + " " +
                      std::to_string(request.size()) + "\r\n" + request + "\r\n"));
  ATREST_TRY(Settle());
  ATREST_TRY(exchange(""));
  if (received.contains("MSG " + inbox)) return Status();
  return Status(Code::kInvalid, scenario::kNoPartitionAnswers);
}

}  // namespace atrest::driver
