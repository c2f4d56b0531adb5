#include "harness/tools/rehearse/stan/plan.h"

#include <algorithm>
#include <chrono>
#include <iterator>

#include "harness/drivers/client/connection.h"
#include "harness/tools/analysis/jetstream/config/config_text.h"
#include "harness/tools/analysis/stan/access/access.h"
#include "harness/tools/rehearse/last_words.h"
#include "harness/tools/rehearse/plan_findings.h"
#include "harness/tools/rehearse/stan/durables.h"
#include "harness/tools/rehearse/stan/findings.h"
#include "harness/tools/rehearse/stan/probes.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::rehearse {
namespace {

constexpr std::chrono::milliseconds kEndMax(2'000);
constexpr uint64_t kRowsOfPatience = 200'000;
constexpr char kOwnKey[] = "the planned key";
constexpr char kWithPlannedKey[] = "--new-key-file PLANNED-KEY-FILE";

driver::TargetFile StanTarget(const std::string& program) {
  driver::TargetFile target;
  target.name = "nats-streaming-server";
  target.program = program;
  target.version = {"-version"};
  target.arguments = {"-a", "127.0.0.1", "-p", "{port}"};
  target.file_store = {"-store", "file", "-dir", "{store}"};
  target.memory_store = {"-store", "memory"};
  target.config = {"-sc", "{config}"};
  target.ready_line = "Streaming Server is ready";
  target.refusal_prefix = "Failed to start: ";
  return target;
}

// "nats-streaming-server version 0.25.6, nats-server: v2.9.24" without what is the same everywhere.
std::string NameIn(std::string version) {
  version = version.substr(0, version.find(','));
  const std::string word = " version";
  if (const size_t at = version.find(word); at != std::string::npos) version.erase(at, word.size());
  return version;
}

uint64_t InFlightMax(const StanConfig& config, const StanStored& stored) {
  constexpr int64_t kBytesMax = 16 << 20;
  constexpr uint64_t kMessagesMax = 4096;
  constexpr uint64_t kEnvelopeBytes = 256;
  const auto bytes = static_cast<uint64_t>(std::min(kBytesMax, config.max_pending / 2));
  return std::clamp(bytes / (stored.largest_message + kEnvelopeBytes), uint64_t{1}, kMessagesMax);
}

// Whether a channel is served without its oldest message, as it is when it has reached a limit.
bool LacksOldest(const Contents& stored, const Contents& served) {
  return std::ranges::any_of(served, [&](const auto& channel) {
    const auto found = stored.find(channel.first);
    const MessageList& messages = channel.second.messages;
    return found != stored.end() && !found->second.messages.empty() && !messages.empty() &&
           found->second.messages.From()->sequence < messages.From()->sequence;
  });
}

}  // namespace

Result<std::unique_ptr<Plan>> StanPlan::Make(Planned planned) {
  std::unique_ptr<StanPlan> plan(new StanPlan(std::move(planned)));
  plan->nats_target_ = plan->target_ = StanTarget(plan->planned_.setup.program);
  if (const auto& sql = plan->planned_.sql)
    plan->target_.file_store = {"-store",    "SQL",         "-sql_driver",
                                sql->driver, "-sql_source", "{store}"};
  ATREST_ASSIGN(plan->scratch_, driver::TemporaryFolder::Make());
  plan->server_ = NameIn(driver::VersionOf(plan->target_));
  for (const auto& arguments : plan->planned_.arguments) {
    ATREST_ASSIGN(const StanConfig config, ReadStanConfig(arguments));
    const size_t node = plan->configs_.size();
    const std::string whose = node == 0 ? "" : " of node " + std::to_string(node + 1);
    if (config.key)
      plan->keys_.push_back({kOwnKey + whose, stores::Secret(AsBytes(*config.key)), true});
    plan->configs_.push_back(config);
  }
  plan->keys_.insert(plan->keys_.end(), plan->planned_.setup.keys.begin(),
                     plan->planned_.setup.keys.end());
  return std::unique_ptr<Plan>(std::move(plan));
}

Result<Contents> StanPlan::Read(const Folders& copies) {
  const auto logs = copies.begin() + std::ssize(configs_);
  ATREST_ASSIGN(stored_, ReadStan({copies.begin(), logs}, keys_, planned_.setup.workers));
  ATREST_TRY(CheckStanNodes(stored_.nodes, copies.size() - configs_.size()));
  if (logs != copies.end()) {
    cluster_ = StanCluster{configs_.front().cluster_id, stored_.nodes};
    durables_read_ =
        AddLoggedDurables(copies.front(), {logs, copies.end()}, keys_, stored_.contents);
    // A Raft log may have messages that had not reached any store yet.
    for (auto& [channel, stream] : stored_.contents)
      stream.last_used = stream.messages.last_sequence();
    target_.ready_line = "Store location";  // a node may need the others to get any further
  }
  if (planned_.sql) findings_ = planned_.sql->findings;
  for (size_t i = 0; i < planned_.setup.originals.size(); ++i) {
    const std::string& original = planned_.setup.originals[i];
    ATREST_ASSIGN(const analysis::Findings of_files, AnalyzeStanFiles(original, planned_.setup));
    std::ranges::copy(of_files, std::back_inserter(findings_));
    std::ranges::copy(UntestedSettings(configs_[i], stored_, original),
                      std::back_inserter(findings_));
  }
  const auto& server = planned_.with_same_limits;
  std::ranges::copy(InactivityFindings(configs_, stored_.contents, server.has_value()),
                    std::back_inserter(findings_));
  if (server && !planned_.sql)
    ATREST_TRY(ExpireBeyondLimits(copies.front(), *server, planned_.setup, stored_.contents));
  patience_ = PatienceFor(copies);
  if (planned_.sql) {
    patience_ += static_cast<int>(planned_.sql->messages / kRowsOfPatience);
    std::ranges::copy(UntestedSqlSettings(configs_.front(), stored_),
                      std::back_inserter(findings_));
  }
  CheckAccess(copies);
  if (HasAnyKey()) audit_.emplace(copies, keys_, planned_.setup.workers);
  FindTrials();
  return stored_.contents;
}

void StanPlan::CheckAccess(const Folders& copies) {
  std::vector<analysis::StreamOutcome> channels;
  for (const auto& [name, stream] : stored_.contents) {
    channels.push_back({name, stream.messages.size()});
    channels.back().consumers.resize(stream.consumers.size());
  }
  const server::ConfigSource outside = analysis::OutsideOf("");
  std::set<std::pair<std::string, std::string>> reported;  // Nodes often share their mistakes.
  for (size_t i = 0; i < configs_.size(); ++i) {
    analysis::StanAccess access = analysis::CheckStanAccess(
        {planned_.arguments[i], {}, outside.read_file, outside.environment},
        planned_.sql ? planned_.sql->server : ServerInfoIn(copies[i]), channels);
    if (!access.unchecked.empty()) access_notes_.insert(access.unchecked);
    for (analysis::Finding& finding : access.findings) {
      if (!reported.emplace(finding.stream, finding.cause).second) continue;
      if (analysis::IsSafe(finding.effect))
        access_notes_.insert(finding.stream + ": " + finding.cause);
      if (cluster_) finding.cause += " This was found for node " + stored_.nodes[i] + ".";
      findings_.push_back(std::move(finding));
    }
  }
}

bool StanPlan::HasAnyKey() const {
  return std::ranges::any_of(configs_,
                             [](const StanConfig& config) { return config.key.has_value(); });
}

StanPlan::Variants StanPlan::AsPlanned() const {
  Variants variants;
  for (const StanConfig& config : configs_) variants.push_back({config, std::nullopt});
  return variants;
}

void StanPlan::FindTrials() {
  Variants with_key = AsPlanned();
  Variants in_clear;
  Variants unlimited;
  std::optional<Trial> of_key;
  for (size_t i = 0; i < configs_.size(); ++i) {
    const StanConfig& config = configs_[i];
    in_clear.push_back({config.WithoutEncryption(), std::nullopt, true});
    unlimited.push_back({config.WithoutLimits(), std::nullopt});
    const auto main = std::ranges::find(keys_, stored_.main_keys[i], &stores::NamedKey::name);
    if (main == keys_.end() || config.key == AsText(main->key.view())) continue;
    with_key[i] = {config.WithoutEncryption(), std::string(AsText(main->key.view()))};
    of_key = {config.key ? "the key" : "the missing key",
              "with the key that decrypts most messages, " + main->name,
              config.key ? kWithPlannedKey : "--decrypt"};
  }
  const auto add = [&](const Trial& trial, const Variants& variants) {
    trials_.push_back(trial);
    variants_.push_back(variants);
  };
  if (!cluster_ && configs_.front().is_clustered) {
    Variants alone = AsPlanned();
    alone.front().config.is_clustered = false;
    add({"the cluster", "as a single server"}, alone);
    return;
  }
  if (of_key) add(*of_key, with_key);
  if (HasAnyKey() && stored_.in_clear > 0)
    add({kKeyOnPlaintextMessages, "without a key", kWithPlannedKey}, in_clear);
  if (ExceedsMaxPayload(configs_.front(), stored_)) {
    Variants larger = AsPlanned();
    for (Variant& variant : larger) {
      variant.config.max_payload = 2 * static_cast<int64_t>(stored_.largest_message) + (1 << 20);
      variant.config.max_pending = 4 * variant.config.max_payload;
    }
    add({"max_payload", "with a max_payload above the size of the largest message"}, larger);
  }
  add({"a limit", "without limits on message count, size and age"}, unlimited);
}

Evidence StanPlan::Look() const {
  if (stored_.sealed == 0) return {};
  const std::string all = std::to_string(stored_.sealed) + " messages look encrypted, and ";
  const std::string hint = stored_.opened.empty() ? kGiveKey : "";
  if (!HasAnyKey()) return {all + "no key is planned." + hint, true};
  uint64_t count = 0;
  for (const auto& [key, opened] : stored_.opened) count += key.starts_with(kOwnKey) ? opened : 0;
  return {all + "the planned key decrypts " + (count == 0 ? "none" : std::to_string(count)) +
              " of them." + hint,
          count < stored_.sealed};
}

std::vector<std::string> StanPlan::Notes() const {
  std::vector<std::string> notes = IsolationNotes(configs_.front().left_out);
  if (!access_notes_.empty()) {
    notes.emplace_back(
        "Settings for TLS, logins and partitioning are judged by atrest's reference server, and "
        "not by the rehearsal server.");
    notes.insert(notes.end(), access_notes_.begin(), access_notes_.end());
  }
  if (is_beyond_limits_) {
    notes.emplace_back(
        "The files keep messages that a limit has discarded. If the server already runs with the "
        "planned limits, add --same-limits.");
  }
  if (cluster_) {
    notes.push_back("The messages were read from each node in turn. Durable subscriptions " +
                    (durables_read_.ok() ? "were compared by name only, not by position."
                                         : "were not compared: " + durables_read_.message() + "."));
  }
  return notes;
}

Result<StanPlan::Running> StanPlan::StartNodes(const Folders& copies, const Variants& variants) {
  Running running;
  if (cluster_) {
    scenario::Settings settings;
    settings.store = "memory";
    settings.arguments = {"-cluster_id", "between-the-nodes"};
    settings.config = variants.front().config.Text(planned_.login, {});
    ATREST_ASSIGN(running.nats,
                  driver::ServerProcess::Start(nats_target_, {"", scratch_.path()}, settings, {}));
    if (running.nats->refusal()) return Status(Code::kIo, LastWordsOf(*running.nats));
  }
  for (size_t i = 0; i < variants.size(); ++i) {
    std::vector<std::string> arguments;
    if (cluster_) {
      ATREST_ASSIGN(arguments,
                    cluster_->ArgumentsOf(i, copies[variants.size() + i], running.port()));
      running.monitoring.push_back(driver::FreePort());
      arguments.push_back("-m=" + std::to_string(running.monitoring.back()));
    } else if (variants[i].config.is_clustered) {
      // The store is a single server's. A cluster of one node shows what any node does with it.
      arguments = {"-clustered", "-cluster_bootstrap", "-cluster_node_id=rehearsal",
                   "-cluster_log_path=" + copies[i] + "-raft"};
    }
    ATREST_ASSIGN(auto server, StartServer(copies[i], variants[i], std::move(arguments)));
    running.nodes.Add(stored_.nodes[i], std::move(server));
  }
  return running;
}

Result<std::unique_ptr<driver::Server>> StanPlan::StartServer(const std::string& store,
                                                              const Variant& variant,
                                                              std::vector<std::string> arguments) {
  driver::Place place{store, scratch_.path()};
  place.patience = patience_;
  driver::TargetFile& target = target_;
  target.key_variable = variant.key || variant.is_clear ? kStanKeyVariable : "";
  scenario::Settings settings;
  settings.arguments = std::move(arguments);
  std::ranges::copy(variant.config.arguments, std::back_inserter(settings.arguments));
  std::map<std::string, std::string> keys;
  if (variant.key) {
    settings.arguments.emplace_back("-encrypt");
    settings.key_variable = "other";
    keys["other"] = *variant.key;
  }
  // The copy need not survive a power loss, and every subscription would cost a sync.
  settings.arguments.emplace_back("-file_sync=false");
  // A single server recovers its channels whatever the limit is, and the rehearsal needs two more.
  if (!cluster_) settings.arguments.emplace_back("-mc=0");
  settings.config = variant.config.Text(planned_.login, variant.config.members);
  return driver::ServerProcess::Start(target, place, settings, keys);
}

Result<Contents> StanPlan::ReadNode(Running& running, size_t node) const {
  if (cluster_)
    ATREST_TRY(cluster_->Elect(running.nodes, node, running.port(), planned_.login, patience_));
  const StanServer server{running.port(), planned_.login, configs_.front().cluster_id, patience_,
                          InFlightMax(configs_[node], stored_)};
  ATREST_ASSIGN(Contents served, ReadStanServer(server, stored_.contents, planned_.setup.progress));
  if (!cluster_) return served;
  ATREST_TRY(AddMonitoredDurables(running.monitoring[node], patience_, served));
  return served;
}

Result<Seen> StanPlan::Start(const Folders& copies, std::optional<size_t> trial, size_t /*start*/) {
  Seen seen;
  ATREST_ASSIGN(Running running, StartNodes(copies, trial ? variants_[*trial] : AsPlanned()));
  for (size_t i = 0; i < configs_.size() && running.nodes.Refusal().empty(); ++i) {
    auto served = ReadNode(running, i);
    if (served.ok()) {
      seen.views.push_back(std::move(served).value());
    } else if (running.nodes.Refusal(kEndMax).empty()) {
      if (served.status().code() != Code::kTimeout) return served.status();
      Contents& unanswered = seen.views.emplace_back();
      for (const auto& [channel, stream] : stored_.contents)
        unanswered[channel].is_unanswered = true;
    }
  }
  seen.refusal = running.nodes.Refusal();
  if (!seen.refusal.empty()) return seen;
  if (!trial && !planned_.with_same_limits && !planned_.sql &&
      LacksOldest(stored_.contents, seen.views.front()))
    is_beyond_limits_ = true;
  seen.time.now_ns = env::SystemClock().NowNs();
  ATREST_ASSIGN(seen.log, running.nodes.Stop());
  for (size_t i = 0; i < configs_.size(); ++i) AddDurables(copies[i], seen.views[i]);
  return seen;
}

Result<bool> StanPlan::Serve(const Folders& copies,
                             const std::function<Status(const StanServer&)>& clients, Use& use) {
  ATREST_ASSIGN(Running running, StartNodes(copies, AsPlanned()));
  if (!running.nodes.Refusal().empty()) {
    use.Fail(LateRefusalFinding(running.nodes.Refusal()));
    return false;
  }
  // The leader has stored a message before it is acked: so let one lead that has no key.
  const auto keyless =
      std::ranges::find_if(configs_, [](const StanConfig& config) { return !config.key; });
  const size_t leader =
      keyless == configs_.end() ? 0 : static_cast<size_t>(keyless - configs_.begin());
  if (cluster_)
    ATREST_TRY(cluster_->Elect(running.nodes, leader, running.port(), planned_.login, patience_));
  const Status used =
      clients({running.port(), planned_.login, configs_.front().cluster_id, patience_});
  if (used.code() == Code::kTimeout) {
    use.Fail(UnansweredFinding());
  } else if (!used.ok() && !running.nodes.Refusal(kEndMax).empty()) {
    use.Fail(CrashInUseFinding(running.nodes.Refusal()));
  } else {
    ATREST_TRY(used);
  }
  ATREST_TRY(running.nodes.Stop().status());
  return used.ok();
}

Result<Use> StanPlan::TryUse(const Folders& copies, const std::vector<std::string>&,
                             const Copier&) {
  Use use;
  ChannelProbes probes(stored_.contents, configs_.front().limits, use);
  const auto publish = [&](const StanServer& server) { return probes.Publish(server); };
  ATREST_ASSIGN(const bool has_served, Serve(copies, publish, use));
  if (!audit_) ReportMissingKey(stored_.sealed > 0, use);
  if (!has_served) return use;
  // A cluster would restore a lost probe from its Raft log, and each of its starts takes seconds.
  const auto check = [&](const StanServer& server) { return probes.CheckAfterRestart(server); };
  if (!cluster_) ATREST_TRY(Serve(copies, check, use).status());
  if (!audit_) return use;
  audit_->AuditAfterUse(copies);
  audit_->Report(stored_.sealed > 0, probes.has_own_channel(), use);
  if (audit_->had_plaintext_messages()) use.reseal_options = kWithPlannedKey;
  return use;
}

}  // namespace atrest::rehearse
