#include "harness/conformance/oracles/disk_follower.h"

#include <algorithm>
#include <utility>

#include "harness/scenario/absence.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/overlap.h"
#include "harness/scenario/own_cipher.h"
#include "harness/scenario/sql.h"
#include "reference/base/assign.h"

namespace atrest::judge {
namespace {

// Records from one on which all keys are tried to the next: they are most of what a record costs.
constexpr uint64_t kEveryKeyEach = 16;

// Bytes that the scenario itself makes up may publish anything.
bool PublishesUnseen(const scenario::Scenario& scenario) {
  return std::ranges::any_of(
      scenario.steps, [](const scenario::Step& step) { return scenario::IsRaw(step.action); });
}

bool HasChannelWithoutFiles(const scenario::Scenario& scenario) {
  return std::ranges::any_of(scenario.steps, [](const scenario::Step& step) {
    return std::ranges::any_of(scenario::PublishesOf(step.action), [](const auto& publish) {
      return !scenario::HasRowFiles(publish.channel);
    });
  });
}

// The rows of an SQL store are shown as files, whose index holds the columns beside the record.
void RestateForRows(disktruth::Finding& finding) {
  if (finding.requirement == "K-index-rebuild") finding.requirement = "K-sql-columns";
  const size_t slice = finding.file.rfind("/msgs.1.");
  if (slice != std::string::npos)
    finding.file = "(rows of Messages for " + finding.file.substr(0, slice) + ")";
}

// How many of what the target published, the first that was not acked with them: it may be there.
size_t SentOf(const scenario::Publish& publish, const verdict::Published& published) {
  return std::min<size_t>(publish.payloads.size(), published.acked + 1);
}

// Options that say what the documentation's options say, in a form that is not read here.
bool IsConfiguredElsewhere(const scenario::Settings& settings) {
  return settings.config || std::ranges::any_of(settings.arguments, [](const std::string& text) {
           return text.find("encrypt") != std::string::npos;
         });
}

uint32_t PolynomialOf(const scenario::Scenario& scenario) {
  for (const scenario::Step& step : scenario.steps) {
    const auto* start = std::get_if<scenario::Start>(&step.action);
    if (start != nullptr) {
      return start->settings.crc_polynomial.value_or(stores::Checksum::kIeee);
    }
  }
  return stores::Checksum::kIeee;
}

}  // namespace

// Whether nats-server rewrites a Raft log under its old nonce depends on the timing of elections.
std::string KeystreamRequirementOf(const scenario::Scenario& scenario) {
  const auto cites = [&](const char* id) {
    return std::ranges::count(scenario.requirements, id) > 0;
  };
  if (cites("H-nonce-reuse")) return "H-nonce-reuse";
  const bool is_of_jetstream = cites("H-js-keystream") || cites("H-js-unique-nonces");
  return is_of_jetstream && !scenario.cluster ? "H-js-keystream" : "";
}

bool DiskFollower::HasOtherChecksums(const scenario::Action& action) const {
  const auto* start = std::get_if<scenario::Start>(&action);
  return !is_sql_ && start != nullptr &&
         start->settings.crc_polynomial.value_or(stores::Checksum::kIeee) !=
             PolynomialOf(scenario_);
}

DiskFollower::DiskFollower(const scenario::Scenario& scenario, driver::Driver& driver)
    : scenario_(scenario), recording_(driver), derived_keys_(scenario.keys) {
  const auto capabilities = driver.Info().capabilities;
  const auto has = [&](const char* name) {
    return std::ranges::find(capabilities, name) != capabilities.end();
  };
  knows_layout_ = driver.Info().observables().knows_layout;
  if (const std::string reuse = KeystreamRequirementOf(scenario);
      !knows_layout_ && !reuse.empty()) {
    keystreams_ = std::make_unique<disktruth::KeystreamReuse>(reuse);
    tree_ = std::make_unique<DiskTree>(driver);
  }
  if (has("format:jetstream") || (!knows_layout_ && has(scenario::kNeedsJetstream))) {
    jetstream_ = std::make_unique<JetstreamFollower>(scenario, driver);
    return;
  }
  // Of several nodes each has a store of its own, and more beside it.
  const bool is_known = has("format:stan-file-1") && !scenario.cluster;
  if (!is_known && knows_layout_ && !has("file")) return;
  tree_ = std::make_unique<DiskTree>(driver);
  is_sql_ = has(scenario::kNeedsSql);
  if (is_known && !PublishesUnseen(scenario) && !(is_sql_ && HasChannelWithoutFiles(scenario))) {
    disktruth::DiskTruth::Settings settings;
    settings.keys = scenario.keys;
    if (!is_sql_) settings.crc_polynomial = PolynomialOf(scenario);
    settings.every_key_each = kEveryKeyEach;
    truth_ = std::make_unique<disktruth::DiskTruth>(std::move(settings));
  }
  const bool to_the_end =
      truth_ != nullptr && std::ranges::none_of(scenario.steps, [&](const scenario::Step& step) {
        return HasOtherChecksums(step.action);
      });
  if (!to_the_end) watch_ = std::make_unique<disktruth::ClearWatch>(scenario.keys);
}

// By the documentation, as the model has it (D-02 to D-08); what it leaves open is not judged.
disktruth::Mode DiskFollower::ModeOf(const scenario::Settings& settings) const {
  disktruth::Mode mode;
  mode.in_memory = settings.store == "memory";
  mode.limits = settings.max_messages || settings.max_bytes || settings.max_age_ms ||
                settings.max_inactivity_ms || !settings.channels.empty() ||
                !settings.arguments.empty();
  mode.deletes_channels = settings.max_inactivity_ms.value_or(0) > 0;
  mode.encrypt = settings.encrypt.value_or(false);
  const auto& name = settings.key_variable ? settings.key_variable : settings.key_option;
  if (mode.encrypt && name) mode.key = scenario_.keys.at(*name);
  mode.cipher_chosen = settings.cipher.has_value();
  mode.cipher = settings.cipher.value_or("");
  const bool is_named = mode.cipher.empty() || mode.cipher == "AES" || mode.cipher == "CHACHA" ||
                        scenario::OwnCipherIndex(mode.cipher).has_value();
  const bool is_described = mode.encrypt ? !mode.key.empty() && is_named : !settings.key_option;
  mode.is_judged = is_described && !IsConfiguredElsewhere(settings);
  return mode;
}

// A node that does not seal has in clear what the others seal.
bool DiskFollower::MakesNodesDiffer(const scenario::Step& step) const {
  const auto* start = std::get_if<scenario::Start>(&step.action);
  if (step.node.empty() || start == nullptr || scenario::HasOnlyAbsences(scenario_)) return false;
  const auto may_store_plaintext = [this](const scenario::Step& each) {
    const auto* one = std::get_if<scenario::Start>(&each.action);
    if (one == nullptr) return false;
    const disktruth::Mode mode = ModeOf(one->settings);
    return !mode.encrypt || !mode.is_judged;
  };
  // While encryption is rolled out, the other nodes still run without it.
  return may_store_plaintext(step) || (scenario::HasNeeded(scenario_, scenario::kNeedsNodeFaults) &&
                                       std::ranges::any_of(scenario_.steps, may_store_plaintext));
}

void DiskFollower::Adopt(const std::vector<scenario::KnownMessage>& messages) {
  if (!watch_) return;
  for (const scenario::KnownMessage& message : messages) {
    disktruth::Mode mode;
    mode.is_judged = true;
    mode.encrypt = message.key.has_value();
    watch_->Start(mode);
    watch_->Publish(message.payload);
  }
}

void DiskFollower::Prepare(const std::vector<verdict::Observation>& seen) {
  for (const verdict::Observation& one : seen) {
    // The output in the first observation lacks what an adapter reports for the other nodes.
    if (watch_ && !knows_layout_ && &one != &seen.front()) tree_->AddOutput(one);
    for (const auto& [name, key] : derived_keys_.Add(one.derived_keys)) {
      if (truth_) truth_->AddKey(name, key);
      if (watch_) watch_->AddKey(name, key);
    }
  }
}

Result<std::vector<oracle::Finding>> DiskFollower::Observe(const scenario::Step& step,
                                                           const verdict::Observation& seen) {
  ATREST_ASSIGN(auto found, jetstream_ ? jetstream_->Observe(step, seen) : Look(step, seen));
  if (keystreams_) ATREST_TRY(keystreams_->Look(*tree_, found));
  for (disktruth::Finding& finding : found) {
    if (tree_) finding.offset = tree_->FileOffset(finding.file, finding.offset);
  }
  const auto gaps = recording_.Observe(step, seen, SecretsSoFar(), found);
  for (disktruth::Finding& finding : found) {
    if (is_damaged_) finding.reported_as = verdict::Check::kFilesAfterDamage;
  }
  if (is_sql_) std::ranges::for_each(found, RestateForRows);
  std::vector<oracle::Finding> findings;
  for (const disktruth::Finding& finding : found) findings.push_back(ForVerdict(finding));
  for (const std::string& gap : gaps)
    findings.emplace_back(oracle::Unchecked(gap)).symptom = verdict::kRecordingGapSymptom;
  for (const std::string& gap : derived_keys_.gaps()) findings.push_back(oracle::Unchecked(gap));
  return findings;
}

RecordingFollower::Secrets DiskFollower::SecretsSoFar() const {
  if (truth_) return {&truth_->canaries(), is_encrypting_};
  const disktruth::ClearWatch* watch = jetstream_ ? jetstream_->watch() : watch_.get();
  if (watch == nullptr) return {};
  return {&watch->canaries(), watch->IsSealing(), jetstream_ ? "J-encrypted" : "D-01"};
}

Result<disktruth::Findings> DiskFollower::Look(const scenario::Step& step,
                                               const verdict::Observation& seen) {
  disktruth::Findings findings;
  if (truth_ && HasOtherChecksums(step.action)) truth_.reset();
  if (!knows_layout_ && scenario::Is<scenario::Tamper>(step.action)) {
    is_damaged_ = true;
    return findings;
  }
  if (scenario_.cluster && scenario::Is<scenario::UseGolden>(step.action)) return findings;
  const bool is_ours = scenario::Is<scenario::UseGolden, scenario::Tamper>(step.action);
  if (is_ours || MakesNodesDiffer(step)) watch_.reset();
  if (!truth_ && !watch_) return findings;
  tree_->AddOutput(seen);
  if (is_ours) {
    ATREST_TRY(truth_->Adopt(*tree_));
    return findings;
  }
  if (watch_) WatchFor(step.action);
  if (truth_) Follow(step.action, seen);
  const auto target = is_running_ ? disktruth::Target::kRunning : disktruth::Target::kStopped;
  return truth_ ? truth_->Look(*tree_, step.label, target) : watch_->Look(*tree_, step.label);
}

void DiskFollower::WatchFor(const scenario::Action& action) {
  if (const auto* start = std::get_if<scenario::Start>(&action)) {
    watch_->Start(ModeOf(start->settings));
  } else if (const auto* publish = std::get_if<scenario::Publish>(&action)) {
    watch_->AddName(publish->channel);
    watch_->AddName(publish->client);
    // Also what was never acked, as by a target that crashed: what was not sent is in no file.
    for (const std::string& payload : publish->payloads) watch_->Publish(payload);
  } else if (const auto* read = std::get_if<scenario::Read>(&action)) {
    watch_->AddName(read->channel);
  } else if (const auto* overlap = std::get_if<scenario::Overlap>(&action)) {
    for (const scenario::Publish& publisher : overlap->publishers) WatchFor(publisher);
    for (const auto& reader : overlap->readers) watch_->AddName(reader.channel);
  } else if (const auto* client = std::get_if<scenario::ClientStep>(&action)) {
    WatchFor(*client);
  }
}

void DiskFollower::WatchFor(const scenario::ClientStep& step) {
  if (const auto* connect = std::get_if<scenario::Connect>(&step)) {
    watch_->AddName(connect->client);
  } else if (const auto* subscribe = std::get_if<scenario::Subscribe>(&step)) {
    for (const std::string* name : {&subscribe->client, &subscribe->name, &subscribe->channel,
                                    &subscribe->durable, &subscribe->queue}) {
      watch_->AddName(*name);
    }
  } else if (const auto* request = std::get_if<scenario::Request>(&step)) {
    watch_->Send(request->payload);
  } else if (const auto* raw = std::get_if<scenario::Raw>(&step)) {
    watch_->Send(raw->bytes);
  }
}

// Under a limit, only the stored order tells which messages are owed, so the models judge that.
void DiskFollower::FollowOverlap(const scenario::Overlap& step, const verdict::Outcome& outcome) {
  const bool has_limits = std::ranges::any_of(scenario_.steps, [this](const scenario::Step& any) {
    const auto* start = std::get_if<scenario::Start>(&any.action);
    return start != nullptr && ModeOf(start->settings).limits;
  });
  const auto* seen = std::get_if<verdict::Overlapped>(&outcome);
  for (size_t i = 0; i < step.publishers.size(); ++i) {
    const scenario::Publish& publish = step.publishers[i];
    const auto own = seen ? seen->publishers[i] : verdict::Overlapped::Publisher{UINT64_MAX};
    for (size_t at = 0; at < publish.payloads.size() && at < own.sent; ++at) {
      const bool is_acked = at < own.acks.size() && own.acks[at].error.empty();
      truth_->Publish(publish.channel, publish.payloads[at], is_acked && !has_limits);
    }
  }
  if (step.kill_after != 0) truth_->Kill();
}

void DiskFollower::Follow(const scenario::Action& action, const verdict::Observation& seen) {
  if (const auto* overlap = std::get_if<scenario::Overlap>(&action))
    FollowOverlap(*overlap, seen.outcome);
  if (std::holds_alternative<verdict::Crashed>(seen.outcome)) {
    truth_->Kill();
    is_running_ = false;
    return;
  }
  if (const auto* start = std::get_if<scenario::Start>(&action)) {
    const auto* started = std::get_if<verdict::Started>(&seen.outcome);
    is_running_ = started != nullptr && started->ok;
    // One that refuses may have applied its limits before.
    const disktruth::Mode mode = ModeOf(start->settings);
    truth_->Start(mode);
    is_encrypting_ = mode.is_judged && mode.encrypt;
  } else if (const auto* publish = std::get_if<scenario::Publish>(&action)) {
    const auto* published = std::get_if<verdict::Published>(&seen.outcome);
    if (published == nullptr) return;
    const size_t sent = SentOf(*publish, *published);
    for (size_t number = 0; number < sent; ++number) {
      truth_->Publish(publish->channel, publish->payloads[number], number < published->acked);
    }
  } else if (const auto* read = std::get_if<scenario::Read>(&action)) {
    FollowDeliveries(read->channel, seen);
  } else if (const auto* client = std::get_if<scenario::ClientStep>(&action)) {
    if (const auto* subscribe = std::get_if<scenario::Subscribe>(client)) {
      channels_[subscribe->name] = subscribe->channel;
    } else if (const auto* receive = std::get_if<scenario::Receive>(client)) {
      FollowDeliveries(channels_[receive->subscription], seen);
    }
  } else if (std::holds_alternative<scenario::Interrupt>(action)) {
    truth_->Kill();  // from now on it may leave anything unfinished
  } else if (std::holds_alternative<scenario::Kill>(action)) {
    truth_->Kill();
    is_running_ = false;
  } else if (std::holds_alternative<scenario::Stop>(action)) {
    is_running_ = false;
  }
}

void DiskFollower::FollowDeliveries(const std::string& channel, const verdict::Observation& seen) {
  const auto* deliveries = std::get_if<verdict::Read>(&seen.outcome);
  if (deliveries == nullptr) return;
  for (const verdict::Delivery& delivery : deliveries->deliveries) {
    truth_->Deliver(channel, delivery.sequence, delivery.payload);
  }
}

}  // namespace atrest::judge
