#include "harness/drivers/stan/process_driver.h"

#include <algorithm>
#include <thread>
#include <utility>

#include "harness/drivers/process/scratch_folder.h"
#include "harness/drivers/server/command_line.h"
#include "harness/drivers/server/older_server.h"
#include "harness/drivers/server/overlap_run.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/overlap.h"
#include "harness/scenario/sql.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

using std::chrono::milliseconds;

// 2030-01-01: behind every golden store, so that nothing is stored before what is already there.
constexpr int64_t kVirtualStartNs = 1'893'456'000'000'000'000;
constexpr int64_t kNsPerMs = 1'000'000;
constexpr milliseconds kEndMax(500);
// By how much a virtual clock moves at once while clients must answer heartbeats in between; more
// where somebody waits for hours.
constexpr milliseconds kAdvanceMax(100);
// What a client's own thread gets to answer a heartbeat, in real time, before the clock moves on.
constexpr milliseconds kAnswerGrace(5);
constexpr milliseconds kGraceWait(60'000);  // longer waits go without
constexpr milliseconds kLongAdvanceMax(5'000);
constexpr milliseconds kLongWait(600'000);
// Several scenarios for SQL stores make a server hang, and are small.
constexpr milliseconds kSqlAnswerMax(4'000);
constexpr milliseconds kSqlReadyMax(8'000);

}  // namespace

TargetInfo InfoOf(const TargetFile& target) {
  TargetInfo info{target.name, KnownVersionOf(target), target.capabilities, target.is_reference};
  info.platform = target.platform.empty() ? PlatformOfProgram(target.program) : target.platform;
  info.cipher_line = target.cipher_line;
  const bool has_other_calls =
      (info.platform == "386" || info.platform == "arm") && info.platform != HostPlatform();
  const Status traceable = has_other_calls
                               ? Status(Code::kUnsupported, "its system calls are 32-bit ones")
                               : SyscallTracer::Availability();
  if (!traceable.ok() && std::erase(info.capabilities, "interrupt") > 0)
    info.lacks["interrupt"] = traceable.message();
  if (!target.database.empty())
    info.lacks["interrupt"] = "the database writes the files of an SQL store";
  const auto has = [&](const char* name) {
    return std::ranges::count(info.capabilities, name) > 0;
  };
  if (has("nodes") && !has(scenario::kNeedsNodeFaults))
    info.capabilities.emplace_back(scenario::kNeedsNodeFaults);
  if ((has("client") || has(scenario::kNeedsJetstream)) && !has(scenario::kNeedsOverlap))
    info.capabilities.emplace_back(scenario::kNeedsOverlap);
  if (has("program") && !has(scenario::kNeedsJetstream) && !has(scenario::kNeedsModes))
    info.capabilities.emplace_back(scenario::kNeedsModes);
  return info;
}

std::unique_ptr<SqlStore> MakeSqlStore(const TargetFile& target, const std::string& directory,
                                       const std::string& hidden_channel) {
  const auto driver = database::DriverNamed(target.database);
  return driver ? std::make_unique<SqlStore>(*driver, directory, hidden_channel) : nullptr;
}

Result<std::unique_ptr<Driver>> ProcessDriver::Make(TargetFile target, const std::string& directory,
                                                    uint64_t seed, int patience,
                                                    ServerStarter start, const std::string& older) {
  auto made = TemporaryFolder::Make(ScratchParent(target.may_use_tmpfs));
  if (!made.ok()) return made.status();
  TemporaryFolder scratch = std::move(made).value();
  Place place = PlaceIn(scratch, directory, patience);
  place.seed = seed;
  place.now_ns = kVirtualStartNs;
  place.uncounted = WireClients::kBarrierChannel;
  return std::unique_ptr<Driver>(new ProcessDriver(std::move(target), std::move(scratch),
                                                   std::move(place), std::move(start), older));
}

ProcessDriver::ProcessDriver(TargetFile target, TemporaryFolder scratch, Place place,
                             ServerStarter start, const std::string& older)
    : LoneServer(std::move(target), std::move(scratch)),
      sql_(MakeSqlStore(target_, place.store, WireClients::kBarrierChannel)),
      clients_(place.patience),
      older_(older),
      node_(target_, place,
            WithOlderServer(WithProgram(target_, older), group_.StarterOr(std::move(start)))) {}

TargetInfo ProcessDriver::Info() const {
  TargetInfo info = InfoOf(target_);
  // An attached server has no program that an older one could replace.
  if (!target_.program.empty()) NoteOlderServer(older_, info);
  return info;
}

Result<verdict::Observation> ProcessDriver::Start(const scenario::Settings& settings,
                                                  const std::map<std::string, std::string>& keys) {
  if (sql_ && settings.store != "memory") {
    ATREST_ASSIGN(std::string source, sql_->PrepareStart());
    node_.UseDatabase(std::move(source));
    node_.set_has_lost_database(sql_->is_away());
  }
  // A node is ready only after an election, which never comes while a virtual clock stands still.
  if (IsClusteredByArguments(settings)) target_.control.clear();
  auto seen = node_.Start(WireClients::WithBarrier(settings, WireClients::kBarrierChannel), keys);
  if (!seen.ok() || !node_.runs()) return seen;
  if (settings.partition)
    clients_.SetPartitions({{*settings.partition, WireClients::kBarrierChannel}});
  const client::Endpoint& endpoint = UsesHub(settings) ? group_.hub() : node_.server().endpoint();
  clients_.Meet({settings.cluster_id.value_or(kClusterId), endpoint, target_.answer_max},
                node_.control());
  return seen;
}

verdict::Observation ProcessDriver::Cut(verdict::Observation seen) {
  if (!node_.runs()) clients_.Forget();
  return seen;
}

Result<verdict::Observation> ProcessDriver::Publish(const scenario::Publish& publish) {
  if (node_.WasInterrupted()) return Seen(verdict::Published{});
  auto answer = clients_.Publish(publish);
  if (answer.trouble.code() == Code::kTimeout) disturbance_ = answer.trouble.message();
  // A connection may break a moment before it can be seen that the server is gone.
  if (!answer.trouble.ok()) (void)node_.HasEnded(kEndMax * node_.patience());
  return Seen(std::move(answer.outcome));
}

Result<verdict::Observation> ProcessDriver::Overlap(const scenario::Overlap& step) {
  if (node_.has_lost_database())
    return Seen(verdict::Undecided{"clients cannot overlap in a run that has lost its database"});
  return clients_.RunOf(step)->Perform(*this, [&](verdict::Outcome outcome, const Status& trouble) {
    return Seen(std::move(outcome), trouble);
  });
}

Result<verdict::Observation> ProcessDriver::Read(const scenario::Read& read) {
  if (node_.WasInterrupted()) return Seen(verdict::Read{});
  auto answer = clients_.Read(read, node_.disk_is_full() || node_.has_lost_database());
  return Seen(std::move(answer.outcome), answer.trouble);
}

Result<verdict::Observation> ProcessDriver::Act(const scenario::ClientStep& step) {
  if (node_.WasInterrupted()) return Seen(OutcomeOfNobody(step));
  const auto began = TimerLag::Clock::now();
  auto answer = clients_.Act(step);
  lag_.NoteClientStep(began, TimerLag::Clock::now());
  if (lag_.is_late()) disturbance_ = "the steps were too slow for the server's timers";
  return Seen(std::move(answer.outcome), answer.trouble);
}

Result<verdict::Observation> ProcessDriver::Interrupt(const scenario::Interrupt& interrupt) {
  if (node_.runs()) ATREST_TRY(clients_.ConnectOwn());
  ATREST_TRY(node_.Interrupt(interrupt));
  return Seen(verdict::Done{});
}

void ProcessDriver::PrepareFor(const scenario::Scenario& scenario) {
  std::vector<scenario::Settings> starts;
  for (const scenario::Step& step : scenario.steps) {
    if (const auto* start = std::get_if<scenario::Start>(&step.action))
      starts.push_back(WireClients::WithBarrier(start->settings, WireClients::kBarrierChannel));
  }
  group_.Expect(std::move(starts));
  if (!sql_) return;
  if (scenario::NeedsWideColumn(scenario)) sql_->WidenColumn();
  if (!scenario::IsOfSql(scenario) || target_.answer_max != TargetFile().answer_max) return;
  target_.answer_max = kSqlAnswerMax;
  target_.ready_max = kSqlReadyMax;
}

Result<verdict::Observation> ProcessDriver::ActOnDatabase(const scenario::Database& step) {
  if (!sql_) return Driver::ActOnDatabase(step);
  const bool goes_away = step.does != scenario::Database::Does::kExecute &&
                         step.does != scenario::Database::Does::kStart;
  // A client cannot connect while the database is away, so a publish would not reach the store.
  if (goes_away && node_.runs() && !sql_->is_away()) ATREST_TRY(clients_.ConnectOwn());
  const Status done = sql_->Do(step);
  if (goes_away) node_.set_has_lost_database(true);
  if (done.code() == Code::kInvalid) return Seen(verdict::Undecided{done.message()});
  ATREST_TRY(done);
  return Seen(verdict::Done{});
}

Result<verdict::Observation> ProcessDriver::Stop() {
  if (!node_.HasEnded()) clients_.DisconnectOwn();
  group_.HoldStandby();
  return Cut(node_.Stop());
}

Result<verdict::Observation> ProcessDriver::Kill() {
  group_.HoldStandby();
  return Cut(node_.Kill());
}

Result<verdict::Observation> ProcessDriver::Wait(const scenario::Wait& wait) {
  const milliseconds time(wait.ms);
  if (target_.control.empty()) {
    lag_.NoteWait(time);
    std::this_thread::sleep_for(time);
    return Seen(verdict::Done{});
  }
  node_.PassTime(wait.ms * kNsPerMs);
  return Seen(verdict::Done{}, node_.control() == nullptr ? Status() : AdvanceClock(time));
}

// By the virtual clock of the running server.
Status ProcessDriver::AdvanceClock(milliseconds time) {
  const bool must_answer = clients_.any();
  const milliseconds most = time > kLongWait ? kLongAdvanceMax : kAdvanceMax;
  for (milliseconds left = time; left.count() > 0;) {
    const milliseconds part = must_answer ? std::min(left, most) : left;
    ATREST_TRY(node_.control()->Advance(part));
    if (must_answer) ATREST_TRY(clients_.Settle());
    if (must_answer && time <= kGraceWait) std::this_thread::sleep_for(kAnswerGrace);
    left -= part;
  }
  return {};
}

}  // namespace atrest::driver
