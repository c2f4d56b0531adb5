#include "reference/server/partition_check.h"

#include <utility>

#include "reference/base/assign.h"
#include "reference/base/bytes.h"
#include "reference/base/go_quote.h"
#include "reference/wire/nats_subject.h"
#include "reference/wire/stan_protocol.h"

namespace atrest::server {
namespace {

constexpr int64_t kPartitionSilenceNs = 1'000'000'000;
// A NATS server that has just joined needs a moment to pass on its subscriptions.
constexpr int64_t kRecheckDelayNs = 500'000'000;
// A starting server asks sooner, so that it has ended before an older one finds the same conflict.
constexpr int64_t kNewcomerDelayNs = 100'000'000;

struct ChannelList {
  std::string server_id;
  std::vector<std::string> channels;
};

Result<ChannelList> DecodeChannelList(ByteView payload) {
  ATREST_ASSIGN(const auto message, wire::DecodeStan<wire::StanCtrlMsg>(payload));
  ChannelList list{message.server_id, {}};
  const ByteView data = message.data ? ByteView(*message.data) : ByteView();
  for (size_t at = 0; at < data.size();) {
    const auto invalid = [&](const std::string& what, size_t length) {
      return Status(Code::kInvalid, "unable to decode " + what + ", pos=" + std::to_string(at) +
                                        " len=" + std::to_string(length));
    };
    if (data.size() - at < 2) return invalid("size", data.size());
    const size_t length = data[at] | size_t{data[at + 1]} << 8;
    at += 2;
    if (data.size() - at < length) return invalid("channel", length);
    list.channels.emplace_back(AsText(data.subspan(at, length)));
    at += length;
  }
  return list;
}

// A wildcard in NAMES counts as an ordinary token, so patterns that merely overlap are not found.
std::string FirstCoveredName(const std::vector<std::string>& names,
                             const std::vector<std::string>& patterns) {
  for (const std::string& name : names) {
    for (const std::string& pattern : patterns) {
      if (wire::SubjectMatches(pattern, name)) return name;
    }
  }
  return "";
}

}  // namespace

PartitionCheck::PartitionCheck(Member member, Handles handles, stan::Bus& bus, Logger& log)
    : member_(std::move(member)),
      handles_(handles),
      subject_("_STAN.part." + member_.cluster_id),
      inbox_("_INBOX." + member_.server_id),
      bus_(bus),
      log_(log) {}

Status PartitionCheck::Start(int64_t now_ns, uint64_t discovered) {
  if (member_.channels.empty()) return Status(Code::kInvalid, "stan: no configured channel");
  discovered_ = discovered;
  ATREST_TRY(bus_.Subscribe(handles_.replies, inbox_).WithPrefix("unable to subscribe: "));
  // Partitions ignore an empty request, but "no responders" shows that there is none.
  is_probing_ = member_.knows_all_subscribers && bus_.Publish(subject_, inbox_, {}).ok();
  ATREST_TRY(bus_.Subscribe(handles_.requests, subject_).WithPrefix("unable to subscribe: "));
  Ask(now_ns);
  return failure_;
}

void PartitionCheck::Tick(int64_t now_ns, uint64_t discovered) {
  if (!failure_.ok()) return;
  if (std::exchange(discovered_, discovered) != discovered)
    send_ns_ = now_ns + (has_passed_ ? kRecheckDelayNs : kNewcomerDelayNs);
  const std::optional<int64_t> deadline = NextDeadlineNs();
  if (!deadline || now_ns < *deadline) return;
  if (send_ns_) return Ask(now_ns);
  silence_ends_ns_.reset();
  has_passed_ = true;
}

void PartitionCheck::Ask(int64_t now_ns) {
  send_ns_.reset();
  silence_ends_ns_ = now_ns + kPartitionSilenceNs;
  const Status sent = Send(member_.channels);
  if (has_passed_ && sent.code() == Code::kIo) {
    send_ns_ = now_ns + kRecheckDelayNs;  // The connection is being restored.
  } else if (!sent.ok()) {
    Fail(sent.WithPrefix("unable to send channels list: "));
  }
}

// A list that exceeds max_payload is halved until its parts fit.
Status PartitionCheck::Send(std::span<const std::string> channels) {
  Bytes data;
  for (const std::string& channel : channels) {
    data.push_back(static_cast<uint8_t>(channel.size()));
    data.push_back(static_cast<uint8_t>(channel.size() >> 8));
    Append(data, AsBytes(channel));
  }
  const Status sent = bus_.Publish(subject_, inbox_, Encode(std::move(data)));
  if (sent.code() != Code::kInvalid) return sent;
  if (channels.size() == 1)
    return Status(Code::kInvalid, "message payload too small to send channels list");
  ATREST_TRY(Send(channels.first(channels.size() / 2)));
  return Send(channels.subspan(channels.size() / 2));
}

void PartitionCheck::OnMessage(int64_t now_ns, const stan::Incoming& incoming) {
  if (!failure_.ok()) return;
  if (incoming.handle == handles_.requests) return Answer(now_ns, incoming);
  if (silence_ends_ns_) OnReply(now_ns, incoming);
}

void PartitionCheck::Answer(int64_t now_ns, const stan::Incoming& request) {
  if (request.payload.empty() || request.reply.empty()) return;
  const Result<ChannelList> list = DecodeChannelList(request.payload);
  if (!list.ok()) {
    log_.Log(LogLevel::kError, "Error processing partitioning request: " + list.status().message());
    return;
  }
  if (list.value().server_id == member_.server_id) {
    if (is_alone_ && !has_passed_) silence_ends_ns_ = now_ns;
    return;
  }
  std::string conflict = FirstCoveredName(list.value().channels, member_.channels);
  if (conflict.empty()) conflict = FirstCoveredName(member_.channels, list.value().channels);
  const Status sent = bus_.Publish(request.reply, {}, Encode(ToBytes(conflict)));
  if (!sent.ok())
    log_.Log(LogLevel::kError, "Error sending reply to partitioning request: " + sent.message());
}

void PartitionCheck::OnReply(int64_t now_ns, const stan::Incoming& reply) {
  if (reply.no_responders) {
    if (std::exchange(is_probing_, false)) {
      is_alone_ = true;
      return;
    }
    // The request did not even reach this server, so it lacks the permission to subscribe.
    return Fail(Status(Code::kInvalid,
                       "unable to get partitioning reply: nats: no responders "
                       "available for request"));
  }
  silence_ends_ns_ = now_ns + kPartitionSilenceNs;
  const auto decoded = wire::DecodeStan<wire::StanCtrlMsg>(reply.payload);
  if (!decoded.ok())
    return Fail(decoded.status().WithPrefix("unable to decode partitioning response: "));
  const wire::StanCtrlMsg& answer = decoded.value();
  if (!answer.data || answer.data->empty()) return;
  Fail(Status(Code::kInvalid, "channel " + GoQuote(AsText(*answer.data)) +
                                  " causes conflict with channels on server " +
                                  GoQuote(answer.server_id)));
}

void PartitionCheck::Fail(const Status& why) {
  failure_ = has_passed_ ? why.WithPrefix("Partitioning error: ") : why;
}

Bytes PartitionCheck::Encode(Bytes data) const {
  wire::StanCtrlMsg message{wire::StanCtrlType::kPartitioning, member_.server_id, {}, ""};
  if (!data.empty()) message.data = std::move(data);
  Bytes encoded;
  wire::EncodeStan(message, encoded);
  return encoded;
}

}  // namespace atrest::server
