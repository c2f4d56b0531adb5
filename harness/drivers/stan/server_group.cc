#include "harness/drivers/stan/server_group.h"

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

#include "harness/drivers/client/raw_nats.h"
#include "harness/drivers/process/suspension.h"
#include "harness/drivers/process/temporary_folder.h"
#include "harness/drivers/server/fill_in.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

// An active server sends a heartbeat about every second.
constexpr std::chrono::milliseconds kGroupHeartbeatMax(1'500);
// The standby needs a moment to take the heartbeat that atrest has just seen.
constexpr std::chrono::milliseconds kHeartbeatDelivery(100);
constexpr std::chrono::milliseconds kStandbySuspensionMax(5'000);
constexpr uint64_t kStandbySeedStep = 104'729;
constexpr char kHasNoStandbyMode[] = "the server does not stand by in a fault-tolerance group";

ServerProcess& ProcessOf(Server& server) { return dynamic_cast<ServerProcess&>(server); }

// A heartbeat may have waited for the suspended standby, which then takes its sender for a rival.
// Only the suspension is to blame for that.
bool HasHeardLateHeartbeat(const Server& server) {
  return server.refusal() && server.RefusalText().contains("claims to be active");
}

Status CheckTargetOfGroup(const TargetFile& target, const scenario::Settings& settings) {
  if (!target.cluster || target.cluster->external.empty())
    return {Code::kUnsupported, "the target file does not say how to use an external NATS server"};
  if (!settings.standby.value_or(false)) return {};
  if (target.cluster->standby.empty() || target.cluster->standby_line.empty())
    return {Code::kUnsupported, "the target file does not say how to start a standby"};
  if (!target.hooks.start.empty())
    return {Code::kUnsupported, "atrest cannot suspend a standby that a hook has started"};
  return {};
}

// Whether the server stands by where it has no reason to refuse. It may insist on a key.
bool StandsByOnEmptyStore(const TargetFile& member, const Place& place) {
  scenario::Settings keyed;
  keyed.encrypt = true;
  keyed.key_variable = "key";
  for (const scenario::Settings& settings : {scenario::Settings(), keyed}) {
    const auto folder = TemporaryFolder::Make();
    if (!folder.ok()) return false;
    Place trial{folder.value().path() + "/store", folder.value().path()};
    trial.patience = place.patience;
    trial.data_source = place.data_source;
    trial.only_stands_by = true;
    const auto server =
        ServerProcess::Start(member, trial, settings, {{"key", "the key of a trial start"}});
    if (server.ok() && ProcessOf(*server.value()).has_stood_by()) return true;
  }
  return false;
}

}  // namespace

bool UsesHub(const scenario::Settings& settings) {
  return settings.standby.value_or(false) || settings.external_nats.value_or(false);
}

ServerStarter ServerGroup::StarterOr(ServerStarter alone) {
  return [this, alone = std::move(alone)](const TargetFile& target, const Place& place,
                                          const scenario::Settings& settings, const Keys& keys) {
    const bool is_expected = next_start_ < starts_.size() && starts_[next_start_] == settings;
    if (is_expected) ++next_start_;
    if (!is_expected || place.interrupt) {
      standby_.reset();
      why_no_standby_.clear();
    }
    return UsesHub(settings) ? Start(target, place, settings, keys)
                             : alone(target, place, settings, keys);
  };
}

void ServerGroup::Expect(std::vector<scenario::Settings> starts) {
  starts_ = std::move(starts);
  next_start_ = 0;
}

Result<std::unique_ptr<Server>> ServerGroup::Start(const TargetFile& target, const Place& place,
                                                   const scenario::Settings& settings,
                                                   const Keys& keys) {
  ATREST_TRY(CheckTargetOfGroup(target, settings));
  patience_ = place.patience;
  if (!hub_.has_started()) ATREST_TRY(hub_.Start(target, place.scratch, patience_));
  const TargetFile& member = MemberOf(target, settings);
  if (!settings.standby.value_or(false)) return ServerProcess::Start(member, place, settings, keys);
  std::unique_ptr<Server> server = std::move(standby_);
  if (server) {
    ContinueGroup(server->process().value_or(0));
    ATREST_TRY(ProcessOf(*server).AwaitTakeover(settings));
    if (HasHeardLateHeartbeat(*server)) server.reset();
  }
  if (!server) {
    ATREST_ASSIGN(server, StartFirst(member, place, settings, keys));
  }
  const bool has_successor = next_start_ < starts_.size() &&
                             starts_[next_start_].standby.value_or(false) &&
                             starts_[next_start_].server == settings.server;
  if (!has_successor || server->refusal()) return server;
  if (!server->FindReach().can_pause)
    return Status(Code::kUnsupported, "the server runs where atrest cannot suspend a standby");
  ATREST_TRY(StartStandby(member, place, keys));
  return server;
}

const TargetFile& ServerGroup::MemberOf(const TargetFile& target,
                                        const scenario::Settings& settings) {
  TargetFile& member = members_.emplace_back(target);
  const auto add = [&](const std::vector<std::string>& templates) {
    for (std::string& one : FillIn(templates, {{"nats_port", std::to_string(hub().port)}}))
      member.arguments.push_back(std::move(one));
  };
  add(target.cluster->external);
  if (settings.standby.value_or(false)) add(target.cluster->standby);
  member.probes_port = false;  // Clients reach it only through the NATS server.
  member.control.clear();      // The servers have no common virtual clock.
  return member;
}

// A standby may have refused because of its settings, which is then the outcome of this start too.
// If a server with the same settings starts now, the target cannot run two servers at once.
Result<std::unique_ptr<Server>> ServerGroup::StartFirst(const TargetFile& member,
                                                        const Place& place,
                                                        const scenario::Settings& settings,
                                                        const Keys& keys) {
  const std::string why_no_standby = std::exchange(why_no_standby_, "");
  auto server = ServerProcess::Start(member, place, settings, keys);
  if (!server.ok() && server.status().code() != Code::kTimeout) return server;
  if (!server.ok() || server.value()->refusal()) {
    if (server.ok() && ProcessOf(*server.value()).has_stood_by()) return server;
    if (StandsByOnEmptyStore(member, place)) return server;
    return Status(Code::kUnsupported, kHasNoStandbyMode);
  }
  if (server.value()->WasInterrupted()) return server;
  if (!ProcessOf(*server.value()).has_stood_by())
    return Status(Code::kUnsupported, kHasNoStandbyMode);
  if (!why_no_standby.empty())
    return Status(Code::kUnsupported, "no second server stands by: " + why_no_standby);
  return server;
}

Status ServerGroup::StartStandby(const TargetFile& member, Place place, const Keys& keys) {
  place.only_stands_by = true;
  place.seed += kStandbySeedStep;
  place.interrupt.reset();
  ATREST_ASSIGN(standby_, ServerProcess::Start(member, place, starts_[next_start_], keys));
  if (!standby_->refusal()) return {};
  why_no_standby_ = "it refuses to start beside the first";
  standby_.reset();
  return {};
}

// A standby that has never heard the active server would be like the first server of a group.
void ServerGroup::HoldStandby() {
  const auto process = standby_ && !standby_->End() ? standby_->process() : std::nullopt;
  if (!process) return;
  const auto nats = RawNats::Open(hub());
  if (nats.ok() && nats.value()->Send("SUB _STAN.ft.> 1\r\n").ok())
    (void)nats.value()->ReadUntil("MSG _STAN.ft.", kGroupHeartbeatMax);
  std::this_thread::sleep_for(kHeartbeatDelivery);
  if (standby_->End() || SuspendGroup(*process, kStandbySuspensionMax * patience_).ok()) return;
  why_no_standby_ = "it could not be suspended";
  standby_.reset();
}

}  // namespace atrest::driver
