#include "harness/drivers/jetstream/driver.h"

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

#include "harness/drivers/process/scratch_folder.h"
#include "harness/drivers/jetstream/configuration.h"
#include "harness/drivers/jetstream/start.h"
#include "harness/drivers/jetstream/version.h"
#include "harness/drivers/server/fill_in.h"
#include "harness/drivers/server/overlap_run.h"
#include "harness/drivers/server/target_security.h"
#include "harness/drivers/stan/process_driver.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/verdict/own_users.h"
#include "harness/scenario/verdict/skip_reasons.h"

namespace atrest::driver {
namespace {

// The first line of the panic in OUTPUT, "" for none.
std::string PanicIn(const std::string& output) {
  for (const char* begin : {"panic: ", "fatal error: "}) {
    const size_t at = output.starts_with(begin) ? 0 : output.find(std::string("\n") + begin);
    if (at == std::string::npos) continue;
    const size_t from = at == 0 ? 0 : at + 1;
    return WithoutRecoveryNote(output.substr(from, output.find('\n', from) - from));
  }
  return "";
}

verdict::Outcome UnansweredOutcomeOf(const scenario::JetstreamStep& step) {
  const size_t kind = scenario::KindOf(step).outcome;
  if (kind == verdict::Outcome(verdict::Read{}).index()) return verdict::Read{};
  if (kind == verdict::Outcome(verdict::Published{}).index()) return verdict::Published{};
  return verdict::Answered{};
}

}  // namespace

TargetInfo JetstreamInfoOf(const TargetFile& target, const std::string& older) {
  TargetInfo info = InfoOf(target);
  info.version = JetstreamVersionOf(target);
  if (!scenario::HasOwnFormat(info.capabilities))
    info.capabilities.emplace_back("format:jetstream");
  const TargetSecurity& security = SecurityOf(target);
  if (security.has_users) info.lacks[verdict::kOwnAccounts] = verdict::kWhyNoAccounts;
  if (!security.AdmitsMqtt()) info.lacks[verdict::kMqttLogin] = verdict::kWhyNoMqtt;
  if (target.config.empty()) {
    for (const char* feature : {verdict::kOwnAccounts, verdict::kMqttLogin})
      info.lacks[feature] = "the target takes no configuration file";
  }
  NoteOlderServer(older, info);
  return info;
}

verdict::Outcome WithPanic(verdict::Outcome outcome, const std::string& output,
                           const std::string& scratch) {
  const std::string panic = PanicIn(output);
  auto* const started = std::get_if<verdict::Started>(&outcome);
  if (auto* const crashed = std::get_if<verdict::Crashed>(&outcome)) {
    if (!crashed->how.ends_with(panic)) crashed->how += ", " + panic;
  } else if (started != nullptr && !started->ok && !panic.empty()) {
    const int code = started->exit_code.value_or(0);
    return verdict::Crashed{"exit " + std::to_string(code) + ", " + panic};
  } else if (started != nullptr) {
    started->refusal = Replaced(std::move(started->refusal), scratch + "/", "");
  }
  return outcome;
}

Result<std::unique_ptr<Driver>> JetstreamDriver::Make(TargetFile target, const std::string& older,
                                                      const std::string& directory, int patience) {
  auto made = TemporaryFolder::Make(ScratchParent(target.may_use_tmpfs));
  if (!made.ok()) return made.status();
  Place place = PlaceIn(made.value(), directory, patience);
  return std::unique_ptr<Driver>(
      new JetstreamDriver(std::move(target), older, std::move(made).value(), std::move(place)));
}

JetstreamDriver::JetstreamDriver(TargetFile target, const std::string& older,
                                 TemporaryFolder scratch, Place place)
    : LoneServer(std::move(target), std::move(scratch)),
      older_(older),
      clients_(target_.answer_max * place.patience, {scenario::HasOwnFormat(target_.capabilities)}),
      node_(target_, place, WithOlderServer(WithProgram(target_, older), JetstreamStarter([] {
                                              return std::string();
                                            }))) {}

TargetInfo JetstreamDriver::Info() const { return JetstreamInfoOf(target_, older_); }

std::string JetstreamDriver::TakeOutput() {
  output_ += node_.TakeOutput();
  return std::exchange(output_, {});
}

void JetstreamDriver::LimitAnswers() {
  constexpr client::Duration kFullDiskAnswerMax = std::chrono::seconds(1);
  const client::Duration limit = node_.disk_is_full() ? kFullDiskAnswerMax : target_.answer_max;
  clients_.SetAnswerMax(limit * node_.patience());
}

verdict::Observation JetstreamDriver::Seen(JetstreamClients::Answer answer) {
  // A server that cannot store a message may leave the client without an answer.
  if (node_.disk_is_full() && answer.trouble.code() == Code::kTimeout) answer.trouble = Status();
  verdict::Observation seen = Heard(node_.Seen(std::move(answer.outcome), answer.trouble));
  seen.state = std::move(answer.state);
  return seen;
}

verdict::Observation JetstreamDriver::Heard(verdict::Observation seen) {
  const std::string output = node_.TakeOutput();
  output_ += output;
  seen.answer = clients_.TakeAnswer();
  if (!node_.runs()) clients_.Forget();
  seen.outcome = WithPanic(std::move(seen.outcome), output, scratch_.path());
  return seen;
}

Result<verdict::Observation> JetstreamDriver::Start(
    const scenario::Settings& settings, const std::map<std::string, std::string>& keys) {
  auto seen = node_.Start(settings, keys);
  if (!seen.ok()) return seen;
  LimitAnswers();
  clients_.Watch(is_watching_ && !is_interrupt_armed_);
  if (node_.runs()) {
    clients_.Meet(node_.server().endpoint(), MqttPortOf(node_));
    if (std::ranges::count(JetstreamAccountsOf(settings), clients_.account()) > 0)
      seen.value().state = clients_.WatchedCounters();
  }
  return Heard(std::move(seen).value());
}

Result<verdict::Observation> JetstreamDriver::Publish(const scenario::Publish& publish) {
  if (node_.WasInterrupted()) return Seen({verdict::Published{}});
  // If a block cannot be read from disk, how a scenario fails depends on when the server drops it
  // from its cache. A large message makes the server collect garbage, which does so at any moment.
  constexpr size_t kLargeMessage = size_t{4} << 20;
  const auto is_large = [](const std::string& payload) { return payload.size() >= kLargeMessage; };
  if (std::ranges::any_of(publish.payloads, is_large))
    disturbance_ = "the server may have dropped a large block from its cache";
  demand_.Add(publish);
  CheckQuotaOf(node_, demand_);
  return Seen(clients_.Do(publish));
}

Result<verdict::Observation> JetstreamDriver::Overlap(const scenario::Overlap& step) {
  return clients_.RunOf(step)->Perform(*this, [&](verdict::Outcome outcome, const Status& trouble) {
    return Seen({std::move(outcome), trouble});
  });
}

Result<verdict::Observation> JetstreamDriver::Read(const scenario::Read& read) {
  if (node_.WasInterrupted()) return Seen({verdict::Read{}});
  return Seen(clients_.Do(read));
}

Result<verdict::Observation> JetstreamDriver::ActOnStream(const scenario::JetstreamStep& step) {
  if (node_.WasInterrupted() && !std::holds_alternative<scenario::UseAccount>(step))
    return Seen({UnansweredOutcomeOf(step)});
  demand_.Add(step);
  CheckQuotaOf(node_, demand_);
  const auto* reload = std::get_if<scenario::Reload>(&step);
  if (reload == nullptr && !std::holds_alternative<scenario::Monitor>(step))
    return Seen(clients_.Do(step));
  auto seen = reload != nullptr ? ReloadServer(node_, *reload) : MonitorServer(node_);
  if (!seen.ok()) return seen;
  return Heard(std::move(seen).value());
}

Result<std::vector<verdict::Observation>> JetstreamDriver::ActSideBySide(
    std::span<const ClientAction> steps) {
  for (const ClientAction& step : steps) {
    if (const auto* request = std::get_if<scenario::JetstreamStep>(step.action))
      demand_.Add(*request);
  }
  CheckQuotaOf(node_, demand_);
  std::vector<verdict::Observation> all;
  for (auto& [answer, text] : side_clients_.Do(steps, clients_)) {
    all.push_back(Seen(std::move(answer)));
    all.back().answer = std::move(text);
    if (!node_.runs()) break;
  }
  return all;
}

Result<verdict::Observation> JetstreamDriver::Interrupt(const scenario::Interrupt& interrupt) {
  ATREST_TRY(node_.Interrupt(interrupt));
  is_interrupt_armed_ = true;
  clients_.Watch(false);
  LimitAnswers();
  return Seen({verdict::Done{}});
}

Result<verdict::Observation> JetstreamDriver::Stop() {
  auto state = clients_.is_connected() ? clients_.WatchedCounters() : nullptr;
  is_interrupt_armed_ = false;
  clients_.Forget();
  verdict::Observation seen = Heard(node_.Stop());
  seen.state = std::move(state);
  return seen;
}

Result<verdict::Observation> JetstreamDriver::Kill() {
  is_interrupt_armed_ = false;
  clients_.Forget();
  return node_.Kill();
}

Result<verdict::Observation> JetstreamDriver::Wait(const scenario::Wait& wait) {
  std::this_thread::sleep_for(std::chrono::milliseconds(wait.ms));
  return Seen({verdict::Done{}});
}

}  // namespace atrest::driver
