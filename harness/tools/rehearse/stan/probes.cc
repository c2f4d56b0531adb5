#include "harness/tools/rehearse/stan/probes.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "harness/drivers/stan/wire_clients.h"
#include "harness/tools/rehearse/plan_findings.h"
#include "reference/base/assign.h"

namespace atrest::rehearse {
namespace {

constexpr std::chrono::milliseconds kStanProbeAnswerMax(10'000);
constexpr size_t kProbedAtOnce = 32;
constexpr int64_t kShortLifeNs = int64_t{600} * 1'000'000'000;

Result<std::unique_ptr<StanSession>> ConnectForProbes(const StanServer& server) {
  return StanSession::Connect(server.port, server.login, server.cluster_id,
                              kStanProbeAnswerMax * server.patience);
}

}  // namespace

ChannelProbes::ChannelProbes(const Contents& stored, forecast::LimitsByChannel limits, Use& use)
    : stored_(stored), limits_(std::move(limits)), use_(use) {}

bool ChannelProbes::IsShortLived(const std::string& channel) const {
  const forecast::ServerLimits limits = limits_ ? limits_(channel) : forecast::ServerLimits();
  const auto is_short = [](int64_t limit_ns) { return limit_ns > 0 && limit_ns < kShortLifeNs; };
  return is_short(limits.age_ns) || is_short(limits.inactivity_ns);
}

Result<std::map<std::string, uint64_t>> ChannelProbes::ReceiveLast(
    StanSession& session, const std::vector<std::string>& channels) {
  std::map<std::string, uint64_t> received;
  for (size_t begin = 0; begin < channels.size(); begin += kProbedAtOnce) {
    std::vector<uint64_t> subscriptions;
    size_t arrived = 0;
    for (size_t i = begin; i < std::min(begin + kProbedAtOnce, channels.size()); ++i) {
      const auto note = [&, i](uint64_t sequence, std::string_view payload) {
        received[channels[i]] = payload == kProbePayload ? sequence : 0;
        ++arrived;
      };
      const auto id = session.SubscribeAtLast(channels[i], note);
      if (id.status().code() == Code::kInvalid) {
        use_.Skip(channels[i], "", "the server refuses a subscription: " + id.status().message());
        continue;
      }
      ATREST_TRY(id.status());
      received.try_emplace(channels[i]);
      subscriptions.push_back(id.value());
    }
    if (arrived < subscriptions.size())
      ATREST_TRY(session.Drain([&] { return arrived < subscriptions.size(); }));
    for (const uint64_t id : subscriptions) ATREST_TRY(session.Close(id));
  }
  return received;
}

Status ChannelProbes::Publish(const StanServer& server) {
  ATREST_ASSIGN(const auto session, ConnectForProbes(server));
  // A cluster may take no further channel.
  const Status own = session->Publish(kOwnStream, kProbePayload);
  if (own.code() != Code::kInvalid) ATREST_TRY(own);
  has_own_channel_ = own.ok() && !IsShortLived(kOwnStream);
  std::vector<std::string> channels;
  for (const auto& [name, stream] : stored_) {
    if (name == driver::WireClients::kBarrierChannel) continue;
    for (const auto& [durable, position] : stream.consumers)
      use_.Skip(name, durable, "a rehearsal does not resume durable subscriptions");
    const Status published = session->Publish(name, kProbePayload);
    if (published.code() == Code::kInvalid) {
      use_.Fail(RefusedProbeFinding(name, published.message()));
      continue;
    }
    ATREST_TRY(published);
    channels.push_back(name);
  }
  ATREST_ASSIGN(const auto received, ReceiveLast(*session, channels));
  for (const auto& [name, sequence] : received) {
    const uint64_t used = stored_.at(name).messages.last_sequence();
    if (sequence > used) {
      use_.Record(name, "", {});
      sequences_[name] = sequence;
    } else if (IsShortLived(name)) {
      use_.Skip(name, "", "its limits remove messages too soon");
    } else {
      use_.Fail(sequence == 0 ? SkippingConsumerFinding(name, "", 1)
                              : ReusedSequenceFinding(name, sequence, used));
    }
  }
  return session->Disconnect();
}

Status ChannelProbes::CheckAfterRestart(const StanServer& server) {
  ATREST_ASSIGN(const auto session, ConnectForProbes(server));
  std::vector<std::string> channels;
  for (const auto& [name, sequence] : sequences_) {
    if (!IsShortLived(name)) channels.push_back(name);
  }
  ATREST_ASSIGN(const auto received, ReceiveLast(*session, channels));
  for (const auto& [name, sequence] : received) {
    if (sequence != sequences_.at(name)) use_.Fail(LostAfterProbeFinding(name, "", 1));
  }
  return session->Disconnect();
}

}  // namespace atrest::rehearse
