#include "harness/tools/tasks/rehearse.h"

#include <algorithm>
#include <filesystem>
#include <memory>
#include <set>
#include <utility>

#include "harness/stores/keys/known_key.h"
#include "harness/stores/sql/channels.h"
#include "harness/stores/sql/database_rows.h"
#include "harness/tools/analysis/jetstream/config/key_variables.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/rehearse/jetstream/plan.h"
#include "harness/tools/rehearse/rehearsal.h"
#include "harness/tools/rehearse/rehearsal_report.h"
#include "harness/tools/rehearse/sql/database_copy.h"
#include "harness/tools/rehearse/stan/plan.h"
#include "harness/tools/rehearse/store_copies.h"
#include "harness/tools/source/analysis.h"
#include "harness/tools/source/configuration.h"
#include "harness/tools/source/place.h"
#include "harness/tools/source/store_in_use.h"
#include "harness/tools/tasks/inspect.h"
#include "harness/tools/tasks/store_in_use.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::tasks {
namespace {

using source::Kind;
using CopiedStore = rehearse::StoreCopies::Wanted;

constexpr size_t kPasswordBytes = 16;

bool IsFolder(const std::filesystem::path& path) {
  std::error_code error;
  return std::filesystem::is_directory(path, error);
}

// GIVEN is the store_dir of a server, or the directory "jetstream" in it.
Result<CopiedStore> JetstreamStore(const std::string& given) {
  std::error_code error;
  const std::filesystem::path path = std::filesystem::canonical(given, error);
  if (!error && IsFolder(path / "jetstream"))
    return CopiedStore{path / "jetstream", "jetstream", true};
  if (!error && path.filename() == "jetstream") return CopiedStore{path, "jetstream", true};
  return Status(Code::kInvalid, given +
                                    " is only a part of a store; specify the server's "
                                    "store_dir, which contains the directory \"jetstream\"");
}

std::string NewPassword() {
  Bytes bytes(kPasswordBytes);
  env::SystemEntropy().Fill(bytes);
  return ToHex(bytes);
}

Status CheckCanBeRehearsed(const std::vector<source::Source>& stores) {
  for (const source::Source& store : stores) {
    if (store.kind == Kind::kStanFiles) continue;
    if (store.kind != Kind::kJetStream) return store.Refusal();
    ATREST_ASSIGN(const auto entries, stores::PosixTree(store.name).List());
    if (!stores::jetstream::IsBackup(entries)) continue;
    return {Code::kInvalid, store.name +
                                " is a backup, on which no server can start; unpack it into a "
                                "store with `atrest rescue` first"};
  }
  const auto is_alike = [&](const source::Source& it) { return it.kind == stores[0].kind; };
  if (std::ranges::all_of(stores, is_alike)) return Status();
  return {Code::kInvalid, "JetStream and NATS Streaming stores cannot be rehearsed together"};
}

Status CheckCounts(const RehearseTask& task, bool is_jetstream) {
  const size_t stores = task.source.paths.size();
  const auto refuse = [](const char* why) { return Status(Code::kInvalid, why); };
  if (task.configs.size() > 1 && task.configs.size() != stores)
    return refuse("specify either one --config for all stores or one for each store");
  if (!task.nodes.empty() && task.nodes.size() != stores)
    return refuse("specify one --node for each store");
  if (is_jetstream && !task.source.raft_logs.empty())
    return refuse("--raft-log applies only to NATS Streaming");
  if (is_jetstream && task.source.has_same_limits)
    return refuse("--same-limits applies only to NATS Streaming");
  if (!is_jetstream && !task.nodes.empty()) return refuse("--node applies only to JetStream");
  return Status();
}

// Returns "" if there is none.
std::string ConfigOfNode(const RehearseTask& task, size_t node) {
  return task.configs.empty() ? "" : task.configs[std::min(node, task.configs.size() - 1)];
}

Result<std::unique_ptr<rehearse::Plan>> JetstreamPlanOf(const RehearseTask& task,
                                                        const rehearse::Setup& setup) {
  const std::vector<std::string>& paths = task.source.paths;
  std::vector<rehearse::JetstreamPlan::Node> nodes(paths.size());
  for (size_t i = 0; i < nodes.size(); ++i) {
    nodes[i].config_file = ConfigOfNode(task, i);
    if (!task.nodes.empty()) {
      nodes[i].name = task.nodes[i];
    } else if (task.configs.size() < nodes.size()) {
      nodes[i].name = std::filesystem::path(source::PlaceOf(paths[i])).filename();
    }
  }
  ATREST_ASSIGN(
      std::unique_ptr<rehearse::Plan> plan,
      rehearse::JetstreamPlan::Make({setup, nodes, NewPassword(), task.source.server_options}));
  return plan;
}

rehearse::StanPlan::Planned StanServersOf(const RehearseTask& task, const rehearse::Setup& setup) {
  std::vector nodes(task.source.paths.size(), task.source.server_options);
  for (size_t i = 0; i < nodes.size() && !task.configs.empty(); ++i)
    nodes[i].insert(nodes[i].end(), {"-sc", ConfigOfNode(task, i)});
  rehearse::StanPlan::Planned planned{setup, nodes, {"rehearsal", NewPassword()}};
  if (task.source.has_same_limits) planned.with_same_limits = source::StartedHere(nodes.front());
  return planned;
}

rehearse::Setup SetupOf(const RehearseTask& task, const stores::Workers& workers) {
  const source::Request& given = task.source;
  rehearse::Setup setup{task.server, exporting::AllReadings(given.keys), given.keys};
  setup.workers = workers;
  setup.progress = [show = given.progress](uint64_t done, uint64_t all, const char* what) {
    if (show) show(done, all, what, 0);
  };
  return setup;
}

// Returns the key that a planned node is configured with, or "".
std::string PlannedKeyOf(const RehearseTask& task, size_t node, bool is_jetstream) {
  std::vector<std::string> options = task.source.server_options;
  if (!task.configs.empty()) options.insert(options.end(), {"-c", ConfigOfNode(task, node)});
  if (!is_jetstream)
    return source::StanKeyOf(forecast::ChooseServer("store", source::StartedHere(options)));
  const auto config = analysis::ReadServerConfig(options);
  return config.ok() ? config.value().encryption.key.value_or("") : "";
}

// The rehearsal's own audit finds plaintext, but not a key that is no secret.
void JudgePlannedKeys(const RehearseTask& task, bool is_jetstream,
                      Result<rehearse::Rehearsal>& done) {
  if (!done.ok()) return;
  std::set<std::string> notes;
  std::set<keys::KnownKey> known;
  const std::string& server = done.value().server;
  const auto planned = nats::ParseRelease(server.substr(server.rfind(' ') + 1), 1);
  const bool is_recent =
      is_jetstream && (done.value().Starts() || planned >= release::kReadsUnitAndDigitAsText);
  const auto syntax = is_recent ? analysis::ConfigSyntax::kNewest : analysis::ConfigSyntax::kOldest;
  for (size_t node = 0; node < task.source.paths.size(); ++node) {
    if (const auto key = analysis::UnparsableKeyOf(ConfigOfNode(task, node), syntax)) {
      notes.insert("The server does not start, because " + key->refusal + ". " + key->advice);
    } else if (const auto kind = keys::WhyKnown(
                   stores::Secret(AsBytes(PlannedKeyOf(task, node, is_jetstream))))) {
      known.insert(*kind);
    }
  }
  done.value().notes.insert(done.value().notes.begin(), notes.begin(), notes.end());
  for (const keys::KnownKey kind : known) {
    done.value().findings.push_back(
        {.id = "known-key",
         .effect = analysis::Effect::kExposed,
         .cause = "The planned key is " + std::string(Describe(kind)) +
                  ", so anybody could decrypt the store.",
         .advice =
             "Use a secret key, and refer to its variable as $NAME, without quotes or braces."});
  }
}

Ending PrintRehearsal(const Result<rehearse::Rehearsal>& done, const analysis::Commands& commands,
                      const RehearseTask& task, const Console& console) {
  if (done.status().code() == Code::kInvalid) return done.status();
  if (!done.ok()) return Failed(done.status().message());
  const rehearse::Rehearsal& rehearsal = done.value();
  const rehearse::Context context{commands, task.source.paths.size()};
  if (task.json) {
    console.out << rehearse::ReportJson(rehearsal, context);
  } else {
    console.Print(rehearse::PrintReport(rehearsal, context));
  }
  return rehearsal.conclusion();
}

Ending RehearseSql(const source::Source& sql, const RehearseTask& task, const Console& console) {
  ATREST_TRY(CheckCounts(task, false));
  const stores::sql::Tables& tables = sql.rows->tables();
  const auto server = stores::sql::ServerInfoOf(tables);
  if (!sql.raft_logs.empty() || (server && !server->node_id.empty()))
    return Status(Code::kInvalid, "the SQL store of a cluster node cannot be rehearsed");
  const rehearse::Setup setup = SetupOf(task, source::RowWorkers(task.source));
  rehearse::StanPlan::Planned planned = StanServersOf(task, setup);
  source::Request asked = task.source;
  if (!task.configs.empty())
    asked.server_options.insert(asked.server_options.end(), {"-sc", task.configs.front()});
  ATREST_ASSIGN(auto found, Analyze(sql, asked, source::Purpose::kMessages));
  planned.sql = {database::NameOf(stores::sql::DriverOf(tables.dialect)), tables.message_count,
                 std::move(found.analysis.findings), server};
  ATREST_ASSIGN(const auto plan, rehearse::StanPlan::Make(std::move(planned)));
  rehearse::ForgetDatabaseEnvironment();
  rehearse::DatabaseCopy copy(*sql.rows, setup.progress);
  auto done = rehearse::Rehearse([&] { return copy.Make(); }, *plan);
  JudgePlannedKeys(task, false, done);
  Ending ending = PrintRehearsal(done, QuestionAbout(sql, asked).commands, task, console);
  // The copy has a standard schema, so a server can start on it although it would not on the store.
  if (done.ok() && analysis::PreventsStart(done.value().findings))
    ending.conclusion.failures.emplace_back("the server would not start on the original");
  return ending;
}

Ending RehearseFiles(const std::vector<source::Source>& stores, const RehearseTask& task,
                     const Console& console) {
  ATREST_TRY(CheckCanBeRehearsed(stores));
  const bool is_jetstream = stores.front().kind == Kind::kJetStream;
  rehearse::Setup setup = SetupOf(task, source::FileWorkers(task.source));
  std::vector<CopiedStore> wanted;
  for (const source::Source& store : stores) {
    CopiedStore copied{source::PlaceOf(store.name), ""};
    if (is_jetstream) {
      ATREST_ASSIGN(copied, JetstreamStore(store.name));
    }
    const std::filesystem::path from = copied.from;
    setup.originals.push_back(is_jetstream ? from.parent_path() : from);
    setup.questions.push_back(QuestionAbout(store, task.source));
    wanted.push_back(std::move(copied));
  }
  ATREST_TRY(CheckCounts(task, is_jetstream));
  for (const std::string& path : task.source.raft_logs) {
    const source::Source log = source::At(path);
    if (log.kind != Kind::kRaftLog) return log.Refusal();
    wanted.push_back({source::PlaceOf(path), rehearse::kCopiedLog});
  }
  rehearse::StoreCopies copies(std::move(wanted), setup.workers, setup.progress);
  std::unique_ptr<rehearse::Plan> plan;
  if (is_jetstream) {
    ATREST_ASSIGN(plan, JetstreamPlanOf(task, setup));
  } else {
    ATREST_ASSIGN(plan, rehearse::StanPlan::Make(StanServersOf(task, setup)));
  }
  bool is_copied = true;
  const auto copy = [&] {
    auto made = copies.Make();
    is_copied = made.ok();
    return made;
  };
  auto done = rehearse::Rehearse(copy, *plan);
  if (HasSourceChanged(task.source) && !is_copied) return RefuseChangingStore(task.json, console);
  if (done.ok() && task.source.view && task.source.view->is_in_use())
    done.value().findings.push_back(source::StoreInUse());
  JudgePlannedKeys(task, is_jetstream, done);
  return PrintRehearsal(done, setup.questions.front().commands, task, console);
}

}  // namespace

Ending Rehearse(const RehearseTask& task, const Console& console) {
  ATREST_ASSIGN(const auto sources, source::Open(task.source, source::Reach::kDirectories));
  if (sources.named.front().kind == Kind::kStanSql)
    return RehearseSql(sources.named.front(), task, console);
  return RehearseFiles(sources.named, task, console);
}

}  // namespace atrest::tasks
