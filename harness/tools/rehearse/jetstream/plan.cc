#include "harness/tools/rehearse/jetstream/plan.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <sstream>
#include <system_error>
#include <utility>

#include "harness/base/printable.h"
#include "harness/drivers/process/child_process.h"
#include "harness/tools/analysis/jetstream/config/config_text.h"
#include "harness/tools/analysis/jetstream/config/key_variables.h"
#include "harness/tools/analysis/jetstream/config/operator_config.h"
#include "harness/tools/rehearse/jetstream/findings.h"
#include "harness/tools/rehearse/jetstream/reader.h"
#include "harness/tools/rehearse/jetstream/substitute_operator.h"
#include "harness/tools/rehearse/jetstream/use.h"
#include "harness/tools/rehearse/last_words.h"
#include "harness/tools/rehearse/plan_findings.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::rehearse {
namespace {

constexpr std::chrono::milliseconds kCheckMax(30'000);
constexpr std::chrono::milliseconds kEndMax(2'000);
constexpr std::chrono::milliseconds kPlacementMax(5'000);
// Times the patience. A cluster lists no stream while it elects its own leader anew.
constexpr std::chrono::milliseconds kListedMax(5'000);
// Likewise, after that. A listing itself waits four seconds for a consumer without a leader.
constexpr std::chrono::milliseconds kElectionMax(15'000);
constexpr int kPortAttempts = 5;
constexpr char kPlannedKey[] = "the planned key";

driver::TargetFile TargetOf(const std::string& program) {
  driver::TargetFile target;
  target.name = "jetstream";
  target.program = program;
  target.version = {"-v"};
  target.arguments = {"-a", "127.0.0.1", "-p", "{port}"};
  target.config = {"-c", "{config}"};
  target.ready_line = "Listening for client connections";
  target.refusal_prefix = "nats-server: ";
  target.capabilities = {"jetstream"};
  return target;
}

// The later releases of nats-server 2.10 have a race at their start: the goroutine that sends Raft
// messages may look up the system account before it is set. That node then sends none until it is
// restarted, so its replicas are never current, whatever the store and the plan are. On one
// processor, that goroutine can win only if the start is preempted within a few instructions.
void AvoidMuteNodes(const std::string& server, driver::TargetFile& target) {
  if (server.starts_with("nats-server 2.10.")) target.environment["GOMAXPROCS"] = "1";
}

// "nats-server: v2.10.27" as "nats-server 2.10.27".
std::string NameIn(std::string version) {
  for (const char* part : {":", "v2"}) {
    const size_t at = version.find(part, part[0] == 'v' ? version.rfind(' ') : 0);
    if (at != std::string::npos) version.erase(at, 1);
  }
  return version;
}

// Why the program refuses FILE as it stands; "" if it does not.
Result<std::string> RefusalOf(const std::string& program, const std::string& file,
                              const std::vector<analysis::UnsetVariable>& unset) {
  driver::ChildProcess::Command command;
  command.program = program;
  command.arguments = {"-c", file, "-t"};
  command.environment = driver::EnvironmentWithout({});
  for (const analysis::UnsetVariable& variable : unset)
    command.environment.push_back(variable.name + "=" + variable.placeholder);
  ATREST_ASSIGN(const auto child, driver::ChildProcess::Start(command));
  const auto end = child->WaitFor(kCheckMax);
  if (!end)
    return Status(
        Code::kIo,
        program + " did not finish checking the configuration (-t); is it a nats-server?");
  if (end->code == 0) return std::string();
  const auto output = child->TakeOutput();
  std::istringstream lines(output.err.empty() ? output.out : output.err);
  for (std::string line; std::getline(lines, line);) {
    // The check also fails for a warning, with which the server starts.
    if (!line.empty() && !line.contains(": invalid use of field ")) return line;
  }
  return std::string();
}

bool HasKey(const JetstreamConfig& config) { return config.planned.encryption.has_key(); }

std::vector<std::string> OperatorNotes(const JetstreamConfig& config,
                                       const std::set<std::string>& stored) {
  if (!config.planned.operators) return {};
  if (config.substitute_operator.empty()) {
    return {
        "The operator and the resolver were left out, and every account got JetStream without "
        "limits."};
  }
  std::vector<std::string> notes = {
      "A substitute operator signed the accounts' JWTs again, so that the rehearsal could log in. "
      "Their JetStream limits were kept, and your own users were not tested."};
  for (const auto& [account, jwt] : config.planned.operators->accounts) {
    if (stored.contains(account) && jwt.subject == account && !jwt.name.empty())
      notes.push_back("The account " + report::Printable(jwt.name) + " has the key " + account +
                      ".");
  }
  return notes;
}

// A server without max_file_store uses three quarters of the free space on its disk.
int64_t DefaultMaxFileStore(const std::string& store) {
  std::error_code error;
  const auto space = std::filesystem::space(store, error);
  return error ? 0 : static_cast<int64_t>(space.available / 4 * 3);
}

std::string ResealOptionsFor(const EncryptionConfig& planned) {
  if (!planned.has_key()) return "--decrypt";
  return std::string("--new-key-file PLANNED-KEY-FILE --cipher ") +
         (planned.cipher == "aes" ? "AES" : "CHACHA");
}

// Without a key where none of KEYS opens STORED.
EncryptionConfig EncryptionOf(const JetstreamStored& stored, const stores::NamedKeys& keys) {
  EncryptionConfig encryption;
  const auto main = std::ranges::find(keys, stored.MainKey(), &stores::NamedKey::name);
  if (main != keys.end()) encryption.key = std::string(AsText(main->key.view()));
  if (stored.ciphers.size() == 1) encryption.cipher = *stored.ciphers.begin();
  return encryption;
}

// PLANNED, with the key or the cipher of the PRESENT store.
EncryptionConfig TakenBack(EncryptionConfig planned, const EncryptionConfig& present, bool key,
                           bool cipher) {
  if (key && present.key) planned = {present.key, std::nullopt, planned.cipher};
  if (cipher && present.cipher && present.cipher != planned.cipher.value_or("chacha"))
    planned.cipher = present.cipher;
  return planned;
}

}  // namespace

Result<std::unique_ptr<Plan>> JetstreamPlan::Make(Planned planned) {
  std::unique_ptr<JetstreamPlan> plan(new JetstreamPlan(std::move(planned)));
  const Planned& its = plan->planned_;
  plan->target_ = TargetOf(its.setup.program);
  ATREST_ASSIGN(plan->scratch_, driver::TemporaryFolder::Make());
  plan->server_ = NameIn(driver::VersionOf(plan->target_));
  if (!plan->server_.starts_with("nats-server")) {
    return Status(Code::kInvalid, its.setup.program +
                                      " is not a nats-server: it reports its version as \"" +
                                      plan->server_ + "\"");
  }
  for (const Node& node : its.nodes) ATREST_TRY(plan->Configure(node));
  if (plan->is_cluster()) {
    plan->target_.ready_line = "Listening for route connections";
    AvoidMuteNodes(plan->server_, plan->target_);
  }
  plan->keys_.insert(plan->keys_.end(), its.setup.keys.begin(), its.setup.keys.end());
  return std::unique_ptr<Plan>(std::move(plan));
}

Status JetstreamPlan::CheckFile(analysis::ServerConfig& planned) {
  auto& unset = planned.unset_variables;
  ATREST_ASSIGN(const std::string checked, FileToCheck(planned.file, scratch_.path()));
  ATREST_ASSIGN(const std::string refusal, RefusalOf(planned_.setup.program, checked, unset));
  // Syntax that only the server understands cannot be rehearsed.
  if (refusal.empty()) return analysis::ReadConfigFile(planned.file, unset).status();
  // The message of a release that cannot parse the key may quote it.
  const auto key = analysis::UnparsableKeyOf(planned.file, analysis::ConfigSyntax::kOldest);
  const bool is_about_key = key && refusal.contains("could not be parsed");
  if (unset.empty()) refused_config_ = is_about_key ? key->refusal : refusal;
  // The program may object only to a placeholder, so its check needs the real values.
  for (analysis::UnsetVariable& variable : unset)
    variable.reach = analysis::UnsetVariable::Reach::kSettings;
  return {};
}

Status JetstreamPlan::Configure(const Node& node) {
  ATREST_ASSIGN(JetstreamConfig read, ReadJetstreamConfig(node.config_file, planned_.options));
  JetstreamConfig& config = configs_.emplace_back(std::move(read));
  analysis::ServerConfig& planned = config.planned;
  // The program's own message may quote such a key.
  if (refused_config_.empty() &&
      analysis::UnparsableKeyOf(planned.file, analysis::ConfigSyntax::kNewest))
    refused_config_ = planned.refusal;
  if (!planned.file.empty() && refused_config_.empty()) ATREST_TRY(CheckFile(planned));
  if (refused_config_.empty()) refused_config_ = planned.refusal;
  is_complete_ = is_complete_ && planned.IsComplete();
  if (!planned.server_name.empty()) planned_names_.push_back(planned.server_name);
  // A name in a configuration that several nodes share is that of only one of them.
  const bool has_own_name =
      !planned.server_name.empty() &&
      std::ranges::count(planned_.nodes, node.config_file, &Node::config_file) == 1;
  if (!node.name.empty() && !has_own_name) planned.server_name = node.name;
  const std::string whose = configs_.size() == 1 ? "" : " of " + config.planned.server_name;
  const auto add = [&](const std::string& name, const std::optional<std::string>& text) {
    if (!text || text->empty()) return;
    const stores::Secret key(AsBytes(*text));
    if (std::ranges::find(keys_, key, &stores::NamedKey::key) == keys_.end())
      keys_.push_back({name + whose, key, true});
  };
  add(kPlannedKey, config.planned.encryption.key);
  add("the prev_key in the new configuration", config.planned.encryption.previous_key);
  return {};
}

bool JetstreamPlan::HasAnyKey() const { return std::ranges::any_of(configs_, HasKey); }

Status JetstreamPlan::CheckNodes() {
  std::vector<std::string> names;
  names.reserve(configs_.size());
  for (const JetstreamConfig& config : configs_) names.push_back(config.planned.server_name);
  if (is_cluster()) renamed_ = UnknownNames(planned_names_, stored_.peers);
  if (!renamed_.empty()) return {};
  ATREST_TRY(CheckNodeNames(names, stored_.peers));
  if (!joins_cluster() || stored_.peers.empty()) return {};
  return {Code::kInvalid,
          "the store knows no other node of its cluster, so the planned cluster cannot be "
          "rehearsed"};
}

Status JetstreamPlan::MakeLogins() {
  const auto can_substitute = [&](const JetstreamConfig& config) {
    return CanSubstituteOperator(config.planned, stored_.accounts);
  };
  if (!std::ranges::all_of(configs_, can_substitute)) {
    logins_ = LoginsOf(configs_.front(), stored_.accounts, planned_.password);
    return {};
  }
  ATREST_ASSIGN(const SubstituteOperator substitute, SubstituteOperator::Make());
  for (JetstreamConfig& config : configs_) {
    ATREST_ASSIGN(config.substitute_operator,
                  substitute.SettingsFor(config.planned, stored_.accounts));
  }
  ATREST_ASSIGN(logins_, substitute.LoginsFor(configs_.front().planned, stored_.accounts));
  return {};
}

Status JetstreamPlan::Analyze(const Folders& copies) {
  std::vector<analysis::ServerConfig> planned;
  for (size_t i = 0; i < copies.size(); ++i) {
    planned.push_back(configs_[i].planned);
    if (!is_complete_) continue;
    // Nodes with one configuration have the same store_dir, which here can be only one of theirs.
    std::string original = planned_.setup.originals[i];
    for (size_t other = 0; other < copies.size(); ++other) {
      const std::string& store = planned_.setup.originals[other];
      if (configs_[other].planned.file == planned[i].file &&
          MatchStoreDir(planned[i], store) == analysis::StoreDirMatch::kSame)
        original = store;
    }
    for (analysis::Finding& finding : UntestedSettings(configs_[i], stored_, original))
      findings_.push_back(std::move(finding));
  }
  if (!renamed_.empty()) findings_.push_back(RenamedNodesFinding(renamed_));
  SourceFinder sources;
  ATREST_TRY(AnalyzeCopies(copies, planned, planned_.setup, server_, stored_.contents, findings_,
                           sources));
  ATREST_ASSIGN(copying_, sources.Finish(copies, keys_));
  return {};
}

Result<Contents> JetstreamPlan::Read(const Folders& copies) {
  ATREST_ASSIGN(stored_, ReadJetstream(copies, keys_, planned_.setup.workers));
  if (!refused_config_.empty()) return stored_.contents;
  if (is_complete_) ATREST_TRY(CheckNodes());
  ATREST_TRY(Analyze(copies));
  if (!is_cluster()) present_ = {EncryptionOf(stored_, keys_)};
  for (size_t i = present_.size(); i < copies.size(); ++i) {
    ATREST_ASSIGN(const auto own, ReadJetstream({copies[i]}, keys_, planned_.setup.workers));
    present_.push_back(EncryptionOf(own, keys_));
  }
  ATREST_TRY(MakeLogins());
  if (HasAnyKey()) audit_.emplace(copies, keys_, planned_.setup.workers);
  patience_ = PatienceFor(copies);
  FindTrials();
  return stored_.contents;
}

void JetstreamPlan::FindTrials() {
  if (joins_cluster()) {
    trials_.push_back({configs_.front().planned.ClusteredBy(), "as a single server"});
    tried_.push_back({configs_.front().planned.encryption});
    return;
  }
  const auto with = [&](bool key, bool cipher) {
    std::vector<EncryptionConfig> settings;
    settings.reserve(configs_.size());
    for (size_t i = 0; i < configs_.size(); ++i)
      settings.push_back(TakenBack(configs_[i].planned.encryption, present_[i], key, cipher));
    return settings;
  };
  const auto add = [&](Trial trial, std::vector<EncryptionConfig> settings) {
    if (settings == with(false, false) || std::ranges::find(tried_, settings) != tried_.end())
      return;
    trial.reseal_options = ResealOptionsFor(configs_.front().planned.encryption);
    trials_.push_back(std::move(trial));
    tried_.push_back(std::move(settings));
  };
  const std::string the_key = "with the store's current key, which is " + stored_.MainKey();
  const std::string the_cipher = "with the store's current cipher";
  if (stored_.key_files == 0) {
    add({kKeyOnPlaintextStore, "without a key"}, std::vector<EncryptionConfig>(configs_.size()));
  } else if (!std::ranges::all_of(configs_, HasKey)) {
    if (!stored_.opened.empty()) add({"the missing key", the_key}, with(true, true));
  } else {
    add({"the cipher", the_cipher}, with(false, true));
    add({"the key", the_key}, with(true, false));
    add({"the key and the cipher", the_key + ", and " + the_cipher}, with(true, true));
  }
}

std::vector<Trial> JetstreamPlan::Trials() const { return trials_; }

Evidence JetstreamPlan::Look() const {
  if (!refused_config_.empty()) {
    return {
        "The server rejects its configuration before it looks at the store. The files that "
        "the configuration names must also exist on this machine."};
  }
  return LookAtKeys();
}

Evidence JetstreamPlan::LookAtKeys() const {
  uint64_t count = 0;
  for (const auto& [key, opened] : stored_.opened)
    count += key.starts_with(kPlannedKey) ? opened : 0;
  if (count < stored_.key_files) {
    const std::string text =
        HasAnyKey() ? "The planned key decrypts " + (count == 0 ? "none" : std::to_string(count)) +
                          " of " + std::to_string(stored_.key_files) + " key files."
                    : "The store is encrypted, and no key is planned.";
    return {text + (stored_.opened.empty() ? kGiveKey : ""), true};
  }
  if (stored_.writer.empty()) return {};
  return {"The store was written by " + stored_.writer + ".", false};
}

std::vector<std::string> JetstreamPlan::Notes() const {
  if (!refused_config_.empty()) return {};
  std::vector<std::string> notes = IsolationNotes(configs_.front().left_out);
  for (std::string& note : OperatorNotes(configs_.front(), stored_.accounts))
    notes.push_back(std::move(note));
  if (joins_cluster()) {
    notes.emplace_back(
        "The planned cluster was not started. The loss of the streams follows from the "
        "configuration and the store. To keep them, start the cluster on empty directories and "
        "send them there with `atrest restore STORE --to URL --target-config CONFIG_FILE "
        "--replicas 3`.");
  }
  for (size_t i = 0; is_cluster() && i < configs_.size(); ++i) {
    const EncryptionConfig& planned = configs_[i].planned.encryption;
    const auto& key = present_[i].key;
    if (!key || key == planned.key || key == planned.previous_key) continue;
    notes.push_back("Node " + configs_[i].planned.server_name +
                    " cannot decrypt its own store with the planned key. At best, it copies "
                    "everything from the other nodes again.");
  }
  return notes;
}

Result<NodeGroup> JetstreamPlan::StartNodes(const Folders& copies, std::optional<size_t> trial) {
  for (int attempt = 1;; ++attempt) {
    const std::string& name = configs_.front().planned.cluster_name;
    const Routes routes{name.empty() ? "rehearsal" : name, planned_.password,
                        FreePorts(copies.size())};
    NodeGroup nodes;
    for (size_t i = 0; i < copies.size(); ++i) {
      const JetstreamConfig& config = configs_[i];
      driver::Place place{copies[i], scratch_.path()};
      place.patience = patience_;
      scenario::Settings settings;
      const NodeSetup setup{trial ? tried_[*trial][i] : config.planned.encryption, place.store,
                            DefaultMaxFileStore(planned_.setup.originals[i])};
      settings.config = TextOf(config, setup, logins_);
      if (is_cluster()) *settings.config += RoutesText(routes, i, config.planned.server_name);
      ATREST_ASSIGN(auto server, driver::ServerProcess::Start(target_, place, settings, {}));
      nodes.Add(is_cluster() ? config.planned.server_name : "", std::move(server));
    }
    if (!nodes.Refusal().ends_with("address already in use")) return nodes;
    if (attempt == kPortAttempts) return Status(Code::kIo, nodes.Refusal());
  }
}

Unsettled JetstreamPlan::Settle(NodeGroup& nodes) const {
  if (!is_cluster() || !nodes.Refusal().empty()) return {};
  return AwaitLeaders(nodes, logins_, stored_.contents, patience_);
}

void JetstreamPlan::AwaitCopying(NodeGroup& nodes, size_t start, analysis::Findings& findings) {
  constexpr std::chrono::milliseconds kBriefMax(500);
  constexpr std::chrono::milliseconds kUsualMax(10'000);
  // A source whose request is lost in an election asks again after 30 seconds.
  constexpr std::chrono::milliseconds kRetryMax(45'000);
  const bool is_last = start == kStarts;
  std::chrono::milliseconds limit = is_last && !silent_sources_.empty() ? kRetryMax : kUsualMax;
  // Before 2.10, a source with nothing to copy shows no sign of life for seconds.
  if (!is_last && server_.starts_with("nats-server 2.9.")) limit = kBriefMax;
  std::set<std::string> silent = AwaitSources(nodes, logins_, copying_, limit * patience_);
  for (const std::string& stream : silent) {
    if (is_last && silent_sources_.contains(stream))
      findings.push_back(SilentSourceFinding(stream));
  }
  silent_sources_ = std::move(silent);
}

Result<Contents> JetstreamPlan::ReadNodes(NodeGroup& nodes, const Unsettled& unsettled) const {
  bool has_election = false;
  const auto read = [&] {
    auto seen = ReadServer({nodes.port(), logins_, copying_, patience_, planned_.setup.workers},
                           stored_.contents, unsettled.leaderless, planned_.setup.progress);
    has_election =
        seen.ok() && KeepConsumersInElection(seen.value(), logins_, stored_.contents, unsettled);
    return seen;
  };
  auto contents = read();
  const auto is_listed = [&] {
    if (!contents.ok() || (!has_election && HasAllLed(contents.value(), logins_, stored_.contents,
                                                      unsettled.leaderless)))
      return true;
    contents = read();
    return false;
  };
  if (is_cluster() && !nodes.Await(kListedMax * patience_, is_listed) && has_election)
    nodes.Await(kElectionMax * patience_, is_listed);
  return contents;
}

Result<Seen> JetstreamPlan::Start(const Folders& copies, std::optional<size_t> trial,
                                  size_t start) {
  Seen seen;
  seen.refusal = refused_config_;
  if (!seen.refusal.empty()) return seen;
  const int64_t started_ns = env::SystemClock().NowNs();
  ATREST_ASSIGN(NodeGroup nodes, StartNodes(copies, trial));
  const Unsettled unsettled = Settle(nodes);
  seen.findings = unsettled.lagging;
  AwaitCopying(nodes, start, seen.findings);
  seen.refusal = nodes.Refusal();
  if (!seen.refusal.empty()) return seen;
  auto contents = ReadNodes(nodes, unsettled);
  if (!nodes.Refusal(contents.ok() ? NodeGroup::Duration(0) : kEndMax).empty()) {
    seen.refusal = "it crashed while clients were reading: " + nodes.Refusal();
    return seen;
  }
  ATREST_TRY(contents.status());
  ATREST_ASSIGN(seen.log, nodes.Stop());
  seen.time.now_ns = env::SystemClock().NowNs();
  seen.time.uptime_ns = seen.time.now_ns - started_ns;
  // The rehearsal server runs alone. The planned cluster would delete all streams as orphans.
  if (joins_cluster() && !trial) contents = Contents();
  if (is_cluster()) ATREST_TRY(AddReplicas(copies, contents.value(), seen));
  seen.views.push_back(std::move(contents).value());
  return seen;
}

Status JetstreamPlan::AddReplicas(const Folders& copies, const Contents& served, Seen& seen) const {
  for (const std::string& copy : copies) {
    ATREST_ASSIGN(Contents own, ReadJetstreamContents(copy, keys_, planned_.setup.workers));
    for (auto& [name, stream] : seen.views.emplace_back(served)) {
      const auto replica = own.find(name);
      if (replica != own.end() && !stream.is_offline)
        stream.messages = std::move(replica->second.messages);
    }
  }
  return {};
}

Result<bool> JetstreamPlan::Serve(const Folders& copies,
                                  const std::function<Status(NodeGroup&)>& clients, Use& use) {
  ATREST_ASSIGN(NodeGroup nodes, StartNodes(copies, std::nullopt));
  Settle(nodes);
  if (!nodes.Refusal().empty()) {
    use.Fail(LateRefusalFinding(nodes.Refusal()));
    return false;
  }
  const Status used = clients(nodes);
  const bool is_silent = used.code() == Code::kTimeout;
  if (!nodes.Refusal(used.ok() || is_silent ? NodeGroup::Duration(0) : kEndMax).empty()) {
    use.Fail(CrashInUseFinding(nodes.Refusal()));
    return false;
  }
  // A cluster that has lost streams may fail requests in any way.
  if (!is_silent && !is_cluster()) ATREST_TRY(used);
  if (!used.ok()) use.Fail(UnansweredFinding());
  ATREST_TRY(nodes.Stop().status());
  return used.ok();
}

Result<Use> JetstreamPlan::TryUse(const Folders& copies, const std::vector<std::string>& absent,
                                  const Copier& copy) {
  Use use;
  if (joins_cluster()) return use;
  const ProbeSetup setup{stored_.contents, absent, copying_, logins_, is_cluster(), patience_};
  StreamProbes probes(setup, use);
  JetstreamUse clients(copies, logins_, patience_);
  const auto publish = [&](NodeGroup& nodes) {
    Status used;
    // A new leader places no stream before it has heard of all nodes.
    nodes.Await(kPlacementMax * patience_, [&] {
      used = clients.Publish(nodes.port());
      return !is_cluster() || clients.has_published();
    });
    if (used.ok()) used = probes.Publish(nodes.port());
    // Each start of a cluster takes seconds, so it gets no further one.
    if (used.ok() && is_cluster()) used = probes.LetConsumersReceive(nodes.port());
    return used.ok() ? clients.Create(nodes.port(), absent) : used;
  };
  ATREST_ASSIGN(bool has_served, Serve(copies, publish, use));
  use.destroyed = clients.Destroyed();
  if (!audit_) ReportMissingKey(stored_.key_files > 0, use);
  if (!has_served) return use;
  // The next start would discard plaintext that was written into an encrypted block.
  if (audit_) audit_->AuditAfterUse(copies);
  const auto check = [&](NodeGroup& nodes) {
    const Status checked = probes.CheckAfterRestart(nodes.port());
    return checked.ok() ? probes.LetConsumersReceive(nodes.port()) : checked;
  };
  if (!is_cluster() && absent.size() < stored_.contents.size()) {
    ATREST_ASSIGN(has_served, Serve(copies, check, use));
  }
  if (has_served && absent.empty()) ATREST_TRY(TryUnreadCopy(copy, setup, use));
  if (!audit_) return use;
  audit_->Report(stored_.key_files > 0, clients.has_published(), use);
  if (audit_->had_plaintext_messages())
    use.reseal_options = ResealOptionsFor(configs_.front().planned.encryption);
  if (!clients.has_published()) {
    use.notes.emplace_back(
        "The server refused a test stream, so atrest could not check whether new streams are "
        "encrypted.");
  }
  return use;
}

// Reading hides defects: some releases encrypt an old block only when they load it, and some lose
// only a message that is published before their first clean stop.
Status JetstreamPlan::TryUnreadCopy(const Copier& copy, const ProbeSetup& setup, Use& use) {
  const bool may_keep_plaintext = audit_ && audit_->had_plaintext_messages();
  if (is_cluster() && !may_keep_plaintext) return {};
  ATREST_ASSIGN(const Folders copies, copy());
  StreamProbes probes(setup, use);
  const auto publish = [&](NodeGroup& nodes) { return probes.Publish(nodes.port()); };
  const auto check = [&](NodeGroup& nodes) { return probes.CheckAfterRestart(nodes.port()); };
  ATREST_ASSIGN(const bool has_served, Serve(copies, publish, use));
  if (has_served) ATREST_TRY(Serve(copies, check, use).status());
  if (may_keep_plaintext) audit_->AuditAfterUse(copies);
  return {};
}

}  // namespace atrest::rehearse
