#include "harness/tools/rehearse/jetstream/plan.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "harness/drivers/process/child_process.h"
#include "harness/tools/rehearse/jetstream/cluster.h"
#include "harness/tools/rehearse/jetstream/reader.h"
#include "harness/tools/rehearse/jetstream/use.h"
#include "harness/tools/rehearse/last_words.h"
#include "reference/base/assign.h"
#include "reference/base/utf8.h"
#include "reference/env/posix_env.h"

namespace atrest::rehearse {
namespace {

constexpr std::chrono::milliseconds kCheckMax(30'000);
constexpr std::chrono::milliseconds kEndMax(2'000);
constexpr std::chrono::milliseconds kPlacementMax(5'000);
// Times the patience. A cluster lists no stream while it elects its own leader anew.
constexpr std::chrono::milliseconds kListedMax(5'000);
constexpr int kPortAttempts = 5;
constexpr char kPlannedKey[] = "the planned key";
constexpr char kOrphansText[] =
    "The planned server runs in clustered mode, but the store has no cluster metadata. A cluster "
    "does not serve streams that its metadata does not list, and deletes them about 30 seconds "
    "after it starts. To move streams into a cluster, back them up with `nats stream backup` and "
    "restore them there.";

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

// "nats-server: v2.10.27" as "nats-server 2.10.27".
std::string NameIn(std::string version) {
  for (const char* part : {":", "v2"}) {
    const size_t at = version.find(part, part[0] == 'v' ? version.rfind(' ') : 0);
    if (at != std::string::npos) version.erase(at, 1);
  }
  return version;
}

// Why the program refuses FILE as it stands; "" if it does not.
Result<std::string> RefusalOf(const std::string& program, const std::string& file) {
  driver::ChildProcess::Command command;
  command.program = program;
  command.arguments = {"-c", file, "-t"};
  command.environment = driver::EnvironmentWithout({});
  ATREST_ASSIGN(const auto child, driver::ChildProcess::Start(command));
  const auto end = child->WaitFor(kCheckMax);
  if (!end)
    return Status(
        Code::kIo,
        program + " did not finish checking the configuration (-t); is it a nats-server?");
  if (end->code == 0) return std::string();
  const auto output = child->TakeOutput();
  const std::string text = output.err.empty() ? output.out : output.err;
  return text.substr(0, text.find('\n'));
}

std::string CipherIn(const Sealing& sealing) {
  return sealing.cipher && ToLower(*sealing.cipher) == "aes" ? "aes" : "chacha";
}

bool HasKey(const Sealing& sealing) { return sealing.key && !sealing.key->empty(); }

// Without a key where none of KEYS opens STORED.
Sealing SealingOf(const JetstreamStored& stored, const stores::NamedKeys& keys) {
  Sealing sealing;
  const auto main = std::ranges::find(keys, stored.MainKey(), &stores::NamedKey::name);
  if (main != keys.end()) sealing.key = std::string(AsText(main->key.view()));
  if (stored.ciphers.size() == 1) sealing.cipher = *stored.ciphers.begin();
  return sealing;
}

// PLANNED, with the key or the cipher of the PRESENT store.
Sealing TakenBack(Sealing planned, const Sealing& present, bool key, bool cipher) {
  if (key && present.key) planned = {present.key, std::nullopt, planned.cipher};
  if (cipher && present.cipher && present.cipher != CipherIn(planned))
    planned.cipher = present.cipher;
  return planned;
}

}  // namespace

Result<std::unique_ptr<Plan>> JetstreamPlan::Make(Planned planned) {
  std::unique_ptr<JetstreamPlan> plan(new JetstreamPlan(std::move(planned)));
  const Planned& its = plan->planned_;
  plan->target_ = TargetOf(its.program);
  ATREST_ASSIGN(plan->scratch_, driver::TemporaryFolder::Make());
  plan->server_ = NameIn(driver::VersionOf(plan->target_));
  if (!plan->server_.starts_with("nats-server")) {
    return Status(
        Code::kInvalid,
        its.program + " is not a nats-server: it reports its version as \"" + plan->server_ + "\"");
  }
  for (const Node& node : its.nodes) ATREST_TRY(plan->Configure(node));
  if (plan->is_cluster()) plan->target_.ready_line = "Listening for route connections";
  plan->keys_.insert(plan->keys_.end(), its.keys.begin(), its.keys.end());
  return std::unique_ptr<Plan>(std::move(plan));
}

Status JetstreamPlan::Configure(const Node& node) {
  JetstreamConfig& config = configs_.emplace_back();
  config.is_on = true;
  if (!node.config_file.empty() && refused_config_.empty()) {
    ATREST_ASSIGN(const std::string checked, FileToCheck(node.config_file, scratch_.path()));
    ATREST_ASSIGN(refused_config_, RefusalOf(planned_.program, checked));
    if (!refused_config_.empty()) return {};
    ATREST_ASSIGN(config, ReadJetstreamConfig(node.config_file));
  }
  const std::string name_in_file = config.server_name;
  ApplyOptions(planned_.options, config);
  if (!config.server_name.empty()) planned_names_.push_back(config.server_name);
  // A name in a configuration that several nodes share is that of only one of them.
  const bool has_own_name =
      !name_in_file.empty() && config.server_name == name_in_file &&
      std::ranges::count(planned_.nodes, node.config_file, &Node::config_file) == 1;
  if (!node.name.empty() && !has_own_name) config.server_name = node.name;
  const std::string whose = configs_.size() == 1 ? "" : " of " + config.server_name;
  const auto add = [&](const std::string& name, const std::optional<std::string>& text) {
    if (!text || text->empty()) return;
    const stores::Secret key(AsBytes(*text));
    if (std::ranges::find(keys_, key, &stores::NamedKey::key) == keys_.end())
      keys_.push_back({name + whose, key, true});
  };
  add(kPlannedKey, config.sealing.key);
  add("the prev_key in the new configuration", config.sealing.previous_key);
  return {};
}

bool JetstreamPlan::HasAnyKey() const {
  return std::ranges::any_of(configs_, HasKey, &JetstreamConfig::sealing);
}

Result<Contents> JetstreamPlan::Read(const Folders& copies) {
  ATREST_ASSIGN(stored_, ReadJetstream(copies, keys_));
  std::vector<std::string> names;
  for (const JetstreamConfig& config : configs_) names.push_back(config.server_name);
  if (refused_config_.empty()) {
    if (is_cluster()) ATREST_TRY(CheckPlannedNames(planned_names_, stored_.peers));
    ATREST_TRY(CheckNodeNames(names, stored_.peers));
  }
  if (joins_cluster() && !stored_.peers.empty()) {
    return Status(Code::kInvalid,
                  "the store knows no other node of its cluster, so the planned cluster cannot be "
                  "rehearsed");
  }
  if (!is_cluster()) present_ = {SealingOf(stored_, keys_)};
  for (size_t i = present_.size(); i < copies.size(); ++i) {
    ATREST_ASSIGN(const JetstreamStored own, ReadJetstream({copies[i]}, keys_));
    present_.push_back(SealingOf(own, keys_));
  }
  logins_ = LoginsOf(configs_.front(), {stored_.accounts.begin(), stored_.accounts.end()},
                     planned_.password);
  patience_ = PatienceFor(copies);
  FindTrials();
  return stored_.contents;
}

void JetstreamPlan::FindTrials() {
  if (joins_cluster()) {
    trials_.push_back({configs_.front().ClusteredBy(), "as a single server"});
    tried_.push_back({configs_.front().sealing});
    return;
  }
  const auto with = [&](bool key, bool cipher) {
    std::vector<Sealing> sealings;
    for (size_t i = 0; i < configs_.size(); ++i)
      sealings.push_back(TakenBack(configs_[i].sealing, present_[i], key, cipher));
    return sealings;
  };
  const auto add = [&](Trial trial, std::vector<Sealing> sealings) {
    if (sealings == with(false, false) || std::ranges::find(tried_, sealings) != tried_.end())
      return;
    trials_.push_back(std::move(trial));
    tried_.push_back(std::move(sealings));
  };
  const std::string the_key = "with the store's current key, which is " + stored_.MainKey();
  const std::string the_cipher = "with the store's current cipher";
  if (stored_.key_files == 0) {
    add({kKeyOnPlaintextStore, "without a key"}, std::vector<Sealing>(configs_.size()));
  } else if (!std::ranges::all_of(configs_, HasKey, &JetstreamConfig::sealing)) {
    if (!stored_.opened.empty()) add({"the missing key", the_key}, with(true, true));
  } else {
    add({"the cipher", the_cipher}, with(false, true));
    add({"the key", the_key}, with(true, false));
    add({"the key and the cipher", the_key + ", and " + the_cipher}, with(true, true));
  }
}

std::vector<Trial> JetstreamPlan::Trials() const { return trials_; }

Evidence JetstreamPlan::Look() const {
  Evidence evidence = LookAtKeys();
  if (!joins_cluster()) return evidence;
  evidence.text = kOrphansText + (evidence.blames_key ? " " + evidence.text : "");
  return evidence;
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
  std::vector<std::string> notes;
  if (!configs_.front().left_out.empty()) {
    std::string names;
    for (const std::string& name : configs_.front().left_out)
      names += (names.empty() ? "" : ", ") + name;
    notes.push_back(
        "The rehearsal server was isolated from other servers and clients. These settings were "
        "left out: " +
        names + ".");
  }
  if (joins_cluster()) {
    notes.emplace_back(
        "The planned cluster was not started. The loss of the streams follows from the "
        "configuration and the store.");
  }
  for (size_t i = 0; is_cluster() && i < configs_.size(); ++i) {
    const Sealing& planned = configs_[i].sealing;
    const auto& key = present_[i].key;
    if (!key || key == planned.key || key == planned.previous_key) continue;
    notes.push_back("Node " + configs_[i].server_name +
                    " cannot decrypt its own store with the planned key. At best, it copies "
                    "everything from the other nodes again.");
  }
  return notes;
}

Result<NodeGroup> JetstreamPlan::StartNodes(const Folders& copies, std::optional<size_t> trial) {
  for (int attempt = 1;; ++attempt) {
    const Routes routes{configs_.front().cluster_name, planned_.password, FreePorts(copies.size())};
    NodeGroup nodes;
    for (size_t i = 0; i < copies.size(); ++i) {
      const JetstreamConfig& config = configs_[i];
      driver::Place place{copies[i], scratch_.path()};
      place.patience = patience_;
      scenario::Settings settings;
      settings.config =
          TextOf(config, trial ? tried_[*trial][i] : config.sealing, place.store, logins_);
      if (is_cluster()) *settings.config += RoutesText(routes, i, config.server_name);
      ATREST_ASSIGN(auto server, driver::ServerProcess::Start(target_, place, settings, {}));
      nodes.Add(is_cluster() ? config.server_name : "", std::move(server));
    }
    if (!nodes.Refusal().ends_with("address already in use")) return nodes;
    if (attempt == kPortAttempts) return Status(Code::kIo, nodes.Refusal());
  }
}

std::set<std::string> JetstreamPlan::Settle(NodeGroup& nodes) const {
  if (!is_cluster() || !nodes.Refusal().empty()) return {};
  return AwaitLeaders(nodes, logins_, stored_.contents, patience_);
}

Result<Seen> JetstreamPlan::Start(const Folders& copies, std::optional<size_t> trial) {
  Seen seen;
  seen.refusal = refused_config_;
  if (!seen.refusal.empty()) return seen;
  ATREST_ASSIGN(NodeGroup nodes, StartNodes(copies, trial));
  const std::set<std::string> leaderless = Settle(nodes);
  seen.refusal = nodes.Refusal();
  if (!seen.refusal.empty()) return seen;
  const auto read = [&] {
    return ReadServer(nodes.port(), logins_, stored_.contents, leaderless, patience_);
  };
  auto contents = read();
  const auto is_listed = [&] {
    if (!contents.ok() || HasAllLed(contents.value(), logins_, stored_.contents, leaderless))
      return true;
    contents = read();
    return false;
  };
  if (is_cluster()) nodes.Await(kListedMax * patience_, is_listed);
  if (!nodes.Refusal(contents.ok() ? NodeGroup::Duration(0) : kEndMax).empty()) {
    seen.refusal = "it crashed while clients were reading: " + nodes.Refusal();
    return seen;
  }
  ATREST_TRY(contents.status());
  ATREST_ASSIGN(seen.log, nodes.Stop());
  seen.now_ns = env::SystemClock().NowNs();
  // The rehearsal server runs alone. The planned cluster would delete all streams as orphans.
  if (joins_cluster() && !trial) contents = Contents();
  if (is_cluster()) ATREST_TRY(AddReplicas(copies, contents.value(), seen));
  seen.views.push_back(std::move(contents).value());
  return seen;
}

Status JetstreamPlan::AddReplicas(const Folders& copies, const Contents& served, Seen& seen) const {
  for (const std::string& copy : copies) {
    ATREST_ASSIGN(JetstreamStored own, ReadJetstream({copy}, keys_));
    for (auto& [name, stream] : seen.views.emplace_back(served)) {
      const auto replica = own.contents.find(name);
      if (replica != own.contents.end()) stream.messages = std::move(replica->second.messages);
    }
  }
  return {};
}

Result<Use> JetstreamPlan::TryUse(const Folders& copies, const std::vector<std::string>& absent) {
  Use use;
  if (joins_cluster()) return use;
  ATREST_ASSIGN(NodeGroup nodes, StartNodes(copies, std::nullopt));
  Settle(nodes);
  if (!nodes.Refusal().empty())
    return Status(Code::kIo, "the server did not start a fourth time: " + nodes.Refusal());
  JetstreamUse clients(nodes.port(), copies, logins_, patience_);
  Status used;
  // A new leader places no stream before it has heard of all nodes.
  nodes.Await(kPlacementMax * patience_, [&] {
    used = clients.Publish();
    return !is_cluster() || clients.has_published();
  });
  if (used.ok()) used = clients.Create(absent);
  // A cluster that has lost streams may leave requests unanswered.
  if (absent.empty() || !is_cluster()) ATREST_TRY(used);
  ATREST_TRY(nodes.Stop().status());
  if (!clients.has_published())
    use.notes.emplace_back(
        "The server refused to create a test stream, so atrest could not check whether new "
        "messages are encrypted.");
  use.destroyed = clients.Destroyed();
  if (clients.IsInClear() && (HasAnyKey() || stored_.key_files > 0)) {
    use.in_clear.push_back("every message that is published after the change");
  } else if (clients.IsInClear()) {
    use.notes.push_back("The store is not encrypted, either before or after the change.");
  }
  ATREST_TRY(SeeClear(copies, absent, use));
  return use;
}

Status JetstreamPlan::SeeClear(const Folders& copies, const std::vector<std::string>& absent,
                               Use& use) const {
  if (!HasAnyKey()) return Status();
  ATREST_ASSIGN(const JetstreamStored now, ReadJetstream(copies, keys_));
  for (const auto& [where, what] : now.in_clear) {
    if (where.find(kOwnStream) != std::string::npos) continue;
    const std::string text = where + ": " + what;
    if (stored_.in_clear.contains(where)) {
      use.notes.push_back("Still in plaintext, as before the change: " + text + ".");
    } else {
      use.in_clear.push_back(text);
    }
  }
  for (const std::string& stream : now.clear_streams) {
    const bool is_known = stored_.contents.contains(stream);
    if (is_known && std::ranges::find(absent, stream) == absent.end())
      use.in_clear.push_back(stream + ": all its messages");
  }
  return Status();
}

}  // namespace atrest::rehearse
