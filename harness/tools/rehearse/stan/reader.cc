#include "harness/tools/rehearse/stan/reader.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <span>
#include <vector>

#include "harness/drivers/stan/wire_clients.h"
#include "harness/tools/rehearse/stan/session.h"
#include "reference/base/assign.h"

namespace atrest::rehearse {
namespace {

constexpr std::chrono::milliseconds kStanAnswerMax(10'000);
constexpr uint64_t kChannelsAtOnce = 32;
// So many neighbours that do not arrive are asked for one by one. A server treats all encrypted or
// all plaintext messages alike, so the reading then skips to the next message of the other kind.
constexpr int kSilentMax = 50;
constexpr char kStanReadUnit[] = "messages read from the server";

struct ChannelReading {
  const std::string& name;
  const Stream& stored;
  Stream& seen;
  MessageListBuilder messages;
  uint64_t start = 0;  // Where the next subscription begins; 0 for the first message.
  uint64_t last = 0;   // The highest sequence that has arrived.
};

class StanReader {
 public:
  StanReader(StanSession& session, const StanServer& server, const Progress& progress, uint64_t all)
      : session_(session), server_(server), progress_(progress), all_(all) {}

  // Subscribes to CHANNELS at their start, and receives until nothing more arrives.
  Status Read(std::span<ChannelReading> channels) {
    std::vector<uint64_t> subscriptions;
    uint64_t unfinished = 0;
    for (ChannelReading& channel : channels) {
      const uint64_t end = channel.stored.messages.last_sequence();
      if (channel.last < end) ++unfinished;
      const auto add = [&, end](uint64_t sequence, std::string_view payload) {
        channel.messages.Add({sequence, DigestOf("", "", payload)});
        if (channel.last < end && sequence >= end) --unfinished;
        channel.last = std::max(channel.last, sequence);
        if (++done_ % kProgressEvery == 0) progress_(std::min(done_, all_), all_, kStanReadUnit);
      };
      const auto id = session_.Subscribe(channel.name, channel.start,
                                         server_.in_flight_max / channels.size(), add);
      if (id.status().code() == Code::kInvalid) {
        channel.seen.trouble = id.status().message();
        continue;
      }
      ATREST_TRY(id.status());
      subscriptions.push_back(id.value());
    }
    ATREST_TRY(session_.Drain([&] { return unfinished > 0; }));
    for (const uint64_t id : subscriptions) ATREST_TRY(session_.Close(id));
    return {};
  }

  // Subscribes again at each stored message after the last one that arrived.
  Status ReadPastStalls(ChannelReading& channel) {
    int silent = 0;
    for (auto message = channel.stored.messages.From(channel.last + 1); !message.done();) {
      channel.start = message->sequence;
      ATREST_TRY(Read({&channel, 1}));
      if (channel.last >= channel.start) {
        silent = 0;
        message = channel.stored.messages.From(channel.last + 1);
        continue;
      }
      if (channel.seen.stalls_at == 0) channel.seen.stalls_at = channel.start;
      const bool is_encrypted = message->ciphertext_digest != 0;
      message.Next();
      if (++silent <= kSilentMax) continue;
      silent = 0;
      while (!message.done() && (message->ciphertext_digest != 0) == is_encrypted) message.Next();
    }
    return {};
  }

 private:
  static constexpr uint64_t kProgressEvery = 256;

  StanSession& session_;
  const StanServer& server_;
  const Progress& progress_;
  const uint64_t all_;
  uint64_t done_ = 0;
};

}  // namespace

Result<Contents> ReadStanServer(const StanServer& server, const Contents& stored,
                                const Progress& progress) {
  ATREST_ASSIGN(const auto session,
                StanSession::Connect(server.port, server.login, server.cluster_id,
                                     kStanAnswerMax * server.patience));
  const auto spool = std::make_shared<Spool>();
  Contents seen;
  std::vector<ChannelReading> channels;
  for (const auto& [name, stream] : stored) {
    if (name != driver::WireClients::kBarrierChannel)
      channels.push_back({name, stream, seen[name], MessageListBuilder(spool)});
  }
  const uint64_t all = CountMessages(stored);
  progress(0, all, kStanReadUnit);
  StanReader reader(*session, server, progress, all);
  const size_t at_once = std::min(kChannelsAtOnce, server.in_flight_max);
  for (size_t i = 0; i < channels.size(); i += at_once)
    ATREST_TRY(reader.Read(std::span(channels).subspan(i, std::min(at_once, channels.size() - i))));
  for (ChannelReading& channel : channels) {
    ATREST_TRY(reader.ReadPastStalls(channel));
    channel.seen.messages = channel.messages.Finish();
  }
  progress(all, all, kStanReadUnit);
  ATREST_TRY(session->Disconnect());
  ATREST_TRY(spool->status());
  return seen;
}

}  // namespace atrest::rehearse
