#include "harness/tools/tasks/audit.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iomanip>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "harness/base/text.h"
#include "harness/stores/archive/mounts.h"
#include "harness/stores/keys/known_key.h"
#include "harness/stores/raftlog/node_log.h"
#include "harness/tools/analysis/finding_kinds.h"
#include "harness/tools/analysis/jetstream/config/server_config.h"
#include "harness/tools/audit/changing_store.h"
#include "harness/tools/audit/directories.h"
#include "harness/tools/audit/key_causes.h"
#include "harness/tools/audit/report/formats.h"
#include "harness/tools/audit/sql/audit.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/source/configuration.h"
#include "harness/tools/source/known_keys.h"
#include "harness/tools/source/node_configs.h"
#include "harness/tools/source/stan/node_directories.h"
#include "harness/tools/tasks/audit_advice.h"
#include "harness/tools/tasks/new_store.h"
#include "reference/base/assign.h"

namespace atrest::tasks {
namespace {

using source::Kind;
using source::Source;

constexpr audit::Cause kMissingRaftLog{
    "raft-log-not-given", audit::ByteClass::kUnknown, audit::Remedy::kReread,
    "A node of a NATS Streaming cluster also keeps messages in its Raft log. Give the Raft "
    "directory (-cluster_log_path) of each node with --raft-log."};

constexpr char kWipedKeyName[] = "`x` characters, left by Go options that were used twice";

// A server that has no streams yet has only created directories.
bool IsOfJetStream(const Source& store) {
  return store.kind == Kind::kJetStream || stores::IsJetStreamStoreDir(store.name);
}

// CONFIG_NAME is what the report calls the configuration of REQUEST.
Result<audit::ConfiguredKeys> ReadConfiguredKeys(const Source& store,
                                                 const source::Request& request,
                                                 const std::string& config_name,
                                                 audit::Coverage& coverage) {
  const std::vector<std::string>& options = request.server_options;
  const auto refuse = [&](const std::string& refusal) {
    return source::RefusedConfiguration(ConfigFilesOf(request), refusal);
  };
  const auto named = [&](const std::string& key, const char* setting) {
    return keys::GivenKey{stores::Secret(AsBytes(key)), setting + (" of " + config_name)};
  };
  audit::ConfiguredKeys found;
  if (options.empty()) return found;
  if (!IsOfJetStream(store)) {
    const forecast::Choice server =
        forecast::ChooseServer(store.name, source::StartedHere(options));
    if (!server.refusal.empty()) return refuse(server.refusal);
    const std::string key = source::StanKeyOf(server);
    if (!key.empty()) found.current = named(key, "key");
    coverage.lacks_configured_key |= key.empty();
    return found;
  }
  ATREST_ASSIGN(const analysis::ServerConfig config, analysis::ReadServerConfig(options));
  if (!config.refusal.empty()) return refuse(config.refusal);
  const analysis::EncryptionConfig& it = config.encryption;
  if (const std::string unset = source::UnsetKeyVariables(config); !unset.empty())
    return Status(Code::kInvalid, "the configuration takes a key from the environment variable " +
                                      unset + ", which is not set here");
  if (it.has_key()) found.current = named(*it.key, "key");
  if (it.previous_key && !it.previous_key->empty() && it.previous_key != it.key)
    found.previous = named(*it.previous_key, "prev_key");
  coverage.lacks_configured_key |= !it.has_key() && !config.has_tpm_key;
  return found;
}

void AddConfiguredKeys(const audit::ConfiguredKeys& configured,
                       std::vector<keys::GivenKey>& current, std::vector<keys::GivenKey>& retired) {
  if (configured.current) current.push_back(*configured.current);
  if (!configured.previous) return;
  const auto is_same = [&](const keys::GivenKey& it) { return it.key == configured.previous->key; };
  if (std::ranges::none_of(retired, is_same)) retired.push_back(*configured.previous);
}

Result<std::vector<audit::Node>> FindNodes(const source::Sources& sources,
                                           const source::Request& request) {
  std::vector<audit::Node> nodes;
  for (const Source& store : sources.nodes) {
    nodes.push_back({{store.name}});
    if (!store.raft_logs.empty()) nodes.back().directories.push_back(store.raft_logs.front());
  }
  for (size_t i = 0; sources.nodes.empty() && i < sources.raft_logs.size(); ++i)
    nodes.push_back({{sources.raft_logs[i]}});
  for (const Source& store : sources.others) {
    source::ListedStore listed(store, request, true);
    ATREST_TRY(listed.List());
    const std::vector<std::string> names = source::JetStreamNodesIn(listed.store());
    for (const std::string& name : names) nodes.push_back({{store.name + "/" + name}});
    if (names.empty()) nodes.push_back({{store.name}});
  }
  return nodes;
}

// The stores are searched for nodes only if there may be a key for each.
Result<std::vector<audit::Node>> ConfigureNodes(const source::Sources& sources,
                                                const source::Request& request,
                                                audit::Coverage& coverage) {
  const Source& first = sources.named.front();
  const bool has_own_configs = !request.node_configs.empty();
  std::vector<audit::Node> nodes;
  if (has_own_configs || request.keys.size() > 1) {
    ATREST_ASSIGN(nodes, FindNodes(sources, request));
  }
  if (nodes.empty()) nodes.push_back({{first.name}});
  std::vector<std::string> stores;
  stores.reserve(nodes.size());
  for (const audit::Node& node : nodes) stores.push_back(node.directories.front());
  ATREST_ASSIGN(const auto requests, ForEachNode(request, stores));
  for (size_t i = 0; i < nodes.size(); ++i) {
    const std::string name = has_own_configs ? requests[i].config_file : "the configuration";
    auto configured = ReadConfiguredKeys(sources.others.empty() ? first : sources.others.front(),
                                         requests[i], name, coverage);
    ATREST_TRY(configured.status().WithPrefix(has_own_configs ? name + ": " : ""));
    nodes[i].configured = std::move(configured).value();
  }
  return nodes;
}

// An archive that the user has named is audited as a whole, and not only the store in it.
std::string WholeOf(const Source& store, const source::Request& request) {
  const std::filesystem::path archive = stores::archive::ArchiveOrPath(store.name);
  const bool is_named = std::ranges::any_of(request.paths, [&](const std::string& path) {
    return (std::filesystem::path(path) / "").lexically_normal() ==
           (archive / "").lexically_normal();
  });
  return is_named ? archive.string() : store.name;
}

std::vector<std::string> DirectoriesToAudit(const source::Sources& sources,
                                            const source::Request& request) {
  std::vector<std::string> directories = request.raft_logs;
  for (const Source& named : sources.named) {
    if (named.kind != Kind::kStanSql) directories.push_back(WholeOf(named, request));
  }
  return directories;
}

Status FillLedger(const Source& first, const std::vector<std::string>& directories,
                  const source::Request& request, audit::Settings settings) {
  settings.crc_polynomial = request.crc_polynomial;
  if (first.kind == Kind::kStanSql && !settings.only) {
    settings.workers = source::RowWorkers(request);
    ATREST_TRY(
        audit::sql::AuditRows(first.name, *first.rows, settings).WithPrefix(first.name + ": "));
  }
  settings.workers = source::FileWorkers(request);
  return audit::AuditDirectories(directories, settings);
}

// Returns the node IDs of those NATS Streaming STORES that belong to a cluster, by their names.
std::map<std::string, std::string> StanNodeIds(std::vector<Source> stores,
                                               const source::Request& request) {
  stores::archive::SourceFileSystem files;
  std::map<std::string, std::string> ids;
  for (Source& node : stores) {
    node.raft_logs.clear();
    const auto store =
        OpenMessages(node, {.files = files, .crc_polynomial = request.crc_polynomial});
    if (store.ok() && !store.value()->ClusterNodeId().empty())
      ids[node.name] = store.value()->ClusterNodeId();
  }
  return ids;
}

// The members of a cluster are never encrypted in its Raft logs.
void NoteStanCluster(const source::Sources& sources,
                     const std::map<std::string, std::string>& nodes, audit::Coverage& coverage) {
  stores::archive::SourceFileSystem files;
  const Source& first = sources.named.front();
  const std::vector<std::string> logs =
      first.kind == Kind::kStanSql
          ? source::FindNodeDirectories(files, {}, first.raft_logs).raft_logs
          : sources.raft_logs;
  coverage.is_of_cluster |= !nodes.empty() || !logs.empty();
  coverage.nodes.insert(nodes.begin(), nodes.end());
  for (const std::string& log : logs) {
    const auto state = stores::ReadNodeState(files, log, {});
    if (state.ok())
      coverage.cluster_size = std::max<uint64_t>(coverage.cluster_size, state.value().members);
  }
}

void EnterMissingRaftLogs(const std::map<std::string, std::string>& nodes, audit::Ledger& ledger) {
  std::set<audit::Part> logs;
  for (const auto& [part, account] : ledger.parts()) {
    if (part.kind == audit::Part::Kind::kRaftLog) logs.insert(part);
  }
  if (logs.size() >= nodes.size()) return;
  for (const auto& [name, id] : nodes) ledger.EnterUnread({name}, name, 0, kMissingRaftLog);
}

// Nobody has to be given a key that anybody knows, so data under it counts as data under a retired
// key. Returns whether TASK has gained such a key.
bool RetireKnownKeys(const std::vector<Source>& stores, const audit::Ledger& ledger,
                     AuditTask& task) {
  const auto is_locked = [](const auto& it) { return it.second.causes.contains(&audit::kLocked); };
  if (std::ranges::none_of(ledger.parts(), is_locked)) return false;
  source::Request known = task.source;
  known.keys.insert(known.keys.end(), task.retired_keys.begin(), task.retired_keys.end());
  const size_t before = known.keys.size();
  for (const Source& store : stores) {
    for (const keys::GivenKey& found : source::FindKnownKeys(store, known)) {
      const stores::NamedKeys forms = exporting::AllReadings(known.keys);
      if (std::ranges::contains(forms, found.key, &stores::NamedKey::key)) continue;
      known.keys.push_back(found);
      const std::string text(AsText(found.key.view()));
      task.retired_keys.push_back(
          {found.key, keys::IsWipedKey(found.key) ? kWipedKeyName : kGuessedKeyPrefix + text});
    }
  }
  return known.keys.size() > before;
}

Conclusion ConclusionOfAudit(const audit::Report& report) {
  Conclusion conclusion{.words = {"PASS", "FAIL", "UNKNOWN", "NOTHING"},
                        .scope = Counted(report.files, "file") + " examined"};
  if (report.answer == audit::Answer::kFail)
    conclusion.failures.emplace_back("the store is not protected as required");
  if (report.answer == audit::Answer::kUnknown)
    conclusion.doubts.emplace_back("encryption is not proved");
  if (!report.gaps.empty())
    conclusion.unchecked.push_back("the coverage has " + Counted(report.gaps.size(), "gap"));
  if (!report.excluded.empty())
    conclusion.unchecked.push_back(Counted(report.excluded.size(), "file") + " excluded");
  return conclusion;
}

// The page must not replace a key or a configuration, or become a stray file in the store.
Status OpenPage(const AuditTask& task, const std::vector<std::string>& sources,
                std::ofstream& page) {
  if (task.html_file.empty()) return Status();
  for (const std::string& source : sources)
    ATREST_TRY(CheckIsOutside(task.html_file, stores::archive::ArchiveOrPath(source)));
  std::error_code error;
  std::string beginning;
  if (std::filesystem::is_regular_file(task.html_file, error))
    std::ifstream(task.html_file) >> std::setw(16) >> beginning;
  if (!beginning.empty() && !beginning.starts_with("<!"))
    return {Code::kInvalid,
            task.html_file + " exists and is not an HTML page, so it is not replaced"};
  page.open(task.html_file, std::ios::binary);
  return page ? Status() : Status(Code::kInvalid, "cannot write " + task.html_file);
}

// Whether FINDING leaves room for bytes in a JetStream block that the analysis has not decoded.
bool MayHideBytes(const analysis::Finding& finding) {
  if (Has(finding, analysis::kAsksForInput) || Has(finding, analysis::kUselessKey)) return false;
  return finding.effect != analysis::Effect::kHarmless || finding.file.ends_with(".blk");
}

bool HasAlikeMessages(const Source& store, const source::Analyzed& found) {
  if (store.kind == Kind::kStanSql || AnyHas(found.analysis.findings, analysis::kDamage))
    return false;
  if (!found.diagnosis) return std::ranges::none_of(found.analysis.findings, MayHideBytes);
  const diagnosis::StoreSummary& it = found.diagnosis->summary;
  const diagnosis::KeyFinding* best = BestOf(found.diagnosis->keys);
  const uint64_t opened = std::max(it.opened(), best == nullptr ? 0 : best->best_opens());
  return !found.diagnosis->is_damaged() && (it.sealed() == 0 || it.in_clear() == 0) &&
         (opened == 0 || opened == it.sealed());
}

}  // namespace

Ending Audit(AuditTask task, const Console& console) {
  const source::Request& request = task.source;
  ATREST_ASSIGN(const source::Sources sources, Open(request, source::Reach::kNodes));
  if (const auto limit = source::ExceededLimitIn(ConfigFilesOf(request))) return Unknown(*limit);
  audit::Coverage coverage{task.exclusions};
  for (const Source& other : sources.others) {
    if (!IsOfJetStream(other)) return other.Refusal();
    if (other.kind != Kind::kJetStream) coverage.empty_stores.insert(other.name);
  }
  const Source& first = sources.named.front();
  const bool is_sql = first.kind == Kind::kStanSql;
  ATREST_ASSIGN(const auto nodes, ConfigureNodes(sources, request, coverage));
  std::vector<audit::ConfiguredKeys> configured;
  for (const audit::Node& node : nodes)
    AddConfiguredKeys(configured.emplace_back(node.configured), task.source.keys,
                      task.retired_keys);
  ATREST_ASSIGN(audit::Keys keys, audit::Keys::Of(request.keys, task.retired_keys, configured));
  const std::vector<std::string> directories = DirectoriesToAudit(sources, request);
  std::vector<std::string> names = directories;
  if (is_sql) names.insert(names.begin(), first.name);
  std::ofstream page;
  ATREST_TRY(OpenPage(task, names, page));

  // The audit also reads what lies between the directories of NATS Streaming nodes.
  if (request.view && sources.is_of_cluster) request.view->Take(directories);
  const audit::Pass pass = [&](audit::Ledger& into, const audit::FileFilter& only) {
    return FillLedger(first, directories, request,
                      {.keys = keys, .ledger = into, .coverage = &coverage, .only = only});
  };
  ATREST_ASSIGN(auto filled, AuditChangingStore(request.view.get(), pass));
  const std::vector<Source>& stan_stores = is_sql ? sources.named : sources.nodes;
  std::vector<Source> stores = stan_stores;
  stores.insert(stores.end(), sources.others.begin(), sources.others.end());
  if (RetireKnownKeys(stores, *filled, task)) {
    ATREST_ASSIGN(keys, audit::Keys::Of(request.keys, task.retired_keys, configured));
    ATREST_ASSIGN(filled, AuditChangingStore(request.view.get(), pass));
  }
  audit::Ledger& ledger = *filled;
  const audit::OwnKeys own_keys = EnterKeysOfOtherNodes(nodes, keys, ledger);
  EnterKnownKeys(stores.empty() ? first.name : stores.front().name, sources.others.empty(), keys,
                 ledger);
  const std::map<std::string, std::string> stan_nodes = StanNodeIds(stan_stores, request);
  EnterMissingRaftLogs(stan_nodes, ledger);
  NoteStanCluster(sources, stan_nodes, coverage);
  EnterMixedKeyForms(first.name, keys, ledger);
  audit::Report report =
      Conclude(ledger, keys, task.policy, RewriteCommandOf(task, first, keys, own_keys, ledger));
  AddCoverage(coverage, report);
  report.sources = std::move(names);
  report.time_ns = env::SystemClock().NowNs();
  task.on_report(report);

  if (task.json) {
    console.out << AsJson(report);
  } else {
    console.Print(AsConsoleText(report));
  }
  if (page.is_open() && !(page << AsHtml(report) << std::flush))
    return Failed("cannot write " + task.html_file);
  return ConclusionOfAudit(report);
}

audit::Statement EncryptionStatement(const Source& store, const source::Request& request,
                                     const source::Analyzed& found) {
  std::vector<keys::GivenKey> given = request.keys;
  // The analysis has already reported a configuration that cannot be read.
  audit::Coverage unused;
  for (const source::Request& node : ForEachConfig(request)) {
    const auto configured = ReadConfiguredKeys(store, node, "", unused);
    if (configured.ok()) AddConfiguredKeys(configured.value(), given, given);
  }
  const audit::Keys keys(exporting::AllReadings(given));
  std::vector<std::string> directories;
  if (store.kind != Kind::kStanSql) directories.push_back(WholeOf(store, request));
  if (!store.raft_logs.empty() &&
      stores::archive::SourceFileSystem().Exists(store.raft_logs.front()))
    directories.push_back(store.raft_logs.front());
  audit::Ledger ledger;
  audit::Settings settings{keys, ledger};
  if (HasAlikeMessages(store, found)) settings.depth = audit::Depth::kFirstMessage;
  const Status status = FillLedger(store, directories, request, settings);
  if (!status.ok()) {
    return {"Whether the store is encrypted is unknown: " + status.message() + ".",
            audit::Statement::Kind::kFailed};
  }
  if (store.kind != Kind::kJetStream) EnterMissingRaftLogs(StanNodeIds({store}, request), ledger);
  BlameKnownKeys(store.kind != Kind::kJetStream, keys, ledger);
  return StatementOf(ledger, keys);
}

}  // namespace atrest::tasks
