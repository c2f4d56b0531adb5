#include <algorithm>
#include <filesystem>
#include <iostream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/printable.h"
#include "harness/cli/command.h"
#include "harness/cli/key_options.h"
#include "harness/cli/progress_line.h"
#include "harness/cli/tools/analysis_options.h"
#include "harness/cli/tools/place.h"
#include "harness/cli/tools/server_words.h"
#include "harness/cli/tools/source_options.h"
#include "harness/cli/tools/sql/input.h"
#include "harness/stores/jetstream/store_tree.h"
#include "harness/stores/sql/channels.h"
#include "harness/stores/sql/database_rows.h"
#include "harness/tools/common/folder.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/rehearse/jetstream/plan.h"
#include "harness/tools/rehearse/rehearsal.h"
#include "harness/tools/rehearse/rehearsal_report.h"
#include "harness/tools/rehearse/sql/database_copy.h"
#include "harness/tools/rehearse/stan/plan.h"
#include "harness/tools/rehearse/store_copies.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using verdict::ExitCode;

constexpr char kRehearseFooter[] =
    "Examples:\n"
    "  atrest rehearse store --server nats-server --config new.conf --key-file key\n"
    "  atrest rehearse n1 n2 n3 --server nats-server --config new.conf\n"
    "  atrest rehearse /data/stan --server ./stan-server -- -encrypt -sc new.conf\n"
    "  atrest rehearse stan.sql --server ./stan-server -- -sc new.conf\n"
    "\n"
    "The store is never modified. The server runs on a copy in TMPDIR and listens\n"
    "only on the loopback interface. Settings that would contact other servers, run\n"
    "a script or write outside the copy are left out. The answer is unknown if such a\n"
    "setting could affect the result, or if the configuration names a store directory\n"
    "other than STORE.\n"
    "\n"
    "If you plan to change the key, pass the current key with --key-file. atrest\n"
    "needs it to count the messages that would be lost and to confirm the cause.\n"
    "\n"
    "Exit codes:\n"
    "  0   All messages and consumers are preserved.\n"
    "  1   Data would be lost, delivered incorrectly or stored in plaintext, or the\n"
    "      outcome is unknown.\n"
    "  2   The server does not start on the copy.\n"
    "  64  The input is not a store, atrest cannot test this configuration, or there\n"
    "      is not enough space for a copy.\n"
    "  70  The rehearsal itself failed.";

constexpr ExitCode kNotSafe = ExitCode::kConformanceFailed;
constexpr ExitCode kNoStart = ExitCode::kUndecided;
constexpr size_t kPasswordBytes = 16;

struct RehearseArguments {
  std::vector<std::string> words;  // folders, then a server's options
  std::vector<std::string> unfilled;
  std::vector<std::string> directories;
  std::vector<std::string> options;
  std::string server;
  std::vector<std::string> configs;
  std::vector<std::string> nodes;
  std::vector<std::string> raft_logs;
  std::vector<keys::GivenKey> keys;
  bool has_same_limits = false;
  bool json = false;
  SqlArguments sql;
};

bool IsFolder(const std::filesystem::path& path) {
  std::error_code error;
  return std::filesystem::is_directory(path, error);
}

// As a server's store_dir names it, or the folder "jetstream" in it.
rehearse::StoreCopies::Wanted JetstreamStore(const std::string& given) {
  std::error_code error;
  const std::filesystem::path path = std::filesystem::canonical(given, error);
  if (!error && IsFolder(path / "jetstream")) return {path / "jetstream", "jetstream", true};
  if (!error && path.filename() == "jetstream") return {path, "jetstream", true};
  throw CommandError{ExitCode::kUsage, given +
                                           " is only a part of a store; specify the server's "
                                           "store_dir, which contains the directory \"jetstream\""};
}

std::string NewPassword() {
  Bytes bytes(kPasswordBytes);
  env::SystemEntropy().Fill(bytes);
  return ToHex(bytes);
}

// Whether they are JetStream's; else they are NATS Streaming's.
bool AreStoresOfJetstream(const std::vector<std::string>& directories) {
  env::PosixFileSystem files;
  size_t others = 0;
  for (const std::string& directory : directories) {
    const auto folder = ValueOr(diagnosis::Recognise(files, directory));
    const bool is_other = folder.kind == diagnosis::FolderKind::kJetStreamStore;
    if (!is_other && folder.kind != diagnosis::FolderKind::kStore)
      throw CommandError{ExitCode::kUsage, diagnosis::WhatIs(directory, folder)};
    if (is_other && stores::jetstream::IsBackup(ValueOr(stores::PosixTree(directory).List()))) {
      throw CommandError{ExitCode::kUsage,
                         directory +
                             " is a backup, on which no server can start; unpack it into a "
                             "store with `atrest rescue` first"};
    }
    others += is_other ? 1 : 0;
  }
  if (others == 0 || others == directories.size()) return others != 0;
  throw CommandError{ExitCode::kUsage,
                     "JetStream and NATS Streaming stores cannot be rehearsed together"};
}

void CheckCounts(const RehearseArguments& arguments, bool is_jetstream) {
  const size_t stores = arguments.directories.size();
  const auto refuse = [](const char* why) { throw CommandError{ExitCode::kUsage, why}; };
  if (arguments.configs.size() > 1 && arguments.configs.size() != stores)
    refuse("specify either one --config for all stores or one for each store");
  if (!arguments.nodes.empty() && arguments.nodes.size() != stores)
    refuse("specify one --node for each store");
  if (is_jetstream && !arguments.raft_logs.empty())
    refuse("--raft-log applies only to NATS Streaming");
  if (is_jetstream && arguments.has_same_limits)
    refuse("--same-limits applies only to NATS Streaming");
  if (!is_jetstream && !arguments.nodes.empty()) refuse("--node applies only to JetStream");
}

// "" for none.
std::string ConfigOfNode(const RehearseArguments& arguments, size_t node) {
  const auto& configs = arguments.configs;
  return configs.empty() ? "" : configs[std::min(node, configs.size() - 1)];
}

std::unique_ptr<rehearse::Plan> JetstreamPlanOf(const RehearseArguments& arguments,
                                                const rehearse::Setup& setup) {
  std::vector<rehearse::JetstreamPlan::Node> nodes(arguments.directories.size());
  for (size_t i = 0; i < nodes.size(); ++i) {
    nodes[i].config_file = ConfigOfNode(arguments, i);
    if (!arguments.nodes.empty()) {
      nodes[i].name = arguments.nodes[i];
    } else if (arguments.configs.size() < nodes.size()) {
      nodes[i].name = std::filesystem::path(PlaceOf(arguments.directories[i])).filename();
    }
  }
  return ValueOr(rehearse::JetstreamPlan::Make({setup, nodes, NewPassword(), arguments.options}));
}

std::unique_ptr<rehearse::Plan> StanPlanOf(const RehearseArguments& arguments,
                                           const rehearse::Setup& setup) {
  std::vector nodes(arguments.directories.size(), arguments.options);
  for (size_t i = 0; i < nodes.size() && !arguments.configs.empty(); ++i)
    nodes[i].insert(nodes[i].end(), {"-sc", ConfigOfNode(arguments, i)});
  rehearse::StanPlan::Planned planned{setup, nodes};
  if (arguments.has_same_limits) planned.with_same_limits = StartedHere(nodes.front());
  return ValueOr(rehearse::StanPlan::Make(std::move(planned)));
}

rehearse::StoreCopies::Wanted RaftLogIn(const std::string& given) {
  env::PosixFileSystem files;
  const auto folder = ValueOr(diagnosis::Recognise(files, given));
  if (folder.kind != diagnosis::FolderKind::kRaftLog)
    throw CommandError{ExitCode::kUsage, diagnosis::WhatIs(given, folder)};
  return {PlaceOf(given), rehearse::kCopiedLog};
}

ExitCode PrintRehearsal(const Result<rehearse::Rehearsal>& done, const analysis::Commands& commands,
                        bool as_json) {
  const bool is_usage = done.status().code() == Code::kInvalid;
  Must(done.status(), is_usage ? ExitCode::kUsage : ExitCode::kHarnessFailed);
  const rehearse::Rehearsal& rehearsal = done.value();
  std::cout << (as_json ? rehearse::ReportJson(rehearsal)
                        : report::Printable(rehearse::PrintReport(rehearsal, commands), true));
  if (!rehearsal.outcome.refusal.empty()) return kNoStart;
  return rehearsal.IsSafe() ? ExitCode::kAsExpected : kNotSafe;
}

ExitCode RehearseSql(const SqlInput& sql, const RehearseArguments& arguments) {
  CheckCounts(arguments, false);
  const stores::sql::Tables& tables = sql.rows->tables();
  const auto server = stores::sql::ServerInfoOf(tables);
  if (!arguments.raft_logs.empty() || (server && !server->node_id.empty()))
    throw CommandError{ExitCode::kUsage, "the SQL store of a cluster node cannot be rehearsed"};
  std::vector<std::string> options = arguments.options;
  if (!arguments.configs.empty()) options.insert(options.end(), {"-sc", arguments.configs.front()});
  ProgressLine line;
  rehearse::Setup setup{arguments.server, exporting::AllReadings(arguments.keys), arguments.keys};
  setup.workers = RowProgress(line);
  setup.progress = [&](uint64_t done, uint64_t all, const char* what) {
    line.Show(done, all, what);
  };
  rehearse::StanPlan::Planned planned{setup, {options}};
  if (arguments.has_same_limits) planned.with_same_limits = StartedHere(options);
  planned.sql = {database::NameOf(stores::sql::DriverOf(tables.dialect)), tables.message_count,
                 AnalyzeSql(sql, {arguments.keys, options, false}).findings};
  const auto plan = ValueOr(rehearse::StanPlan::Make(std::move(planned)));
  rehearse::ForgetDatabaseEnvironment();
  rehearse::DatabaseCopy copy(*sql.rows, setup.progress);
  const auto done = rehearse::Rehearse([&] { return copy.Make(); }, *plan);
  const ExitCode code = PrintRehearsal(done, CommandsFor(sql, arguments.keys), arguments.json);
  // The copy has a standard schema, so a server can start on it although it would not on the store.
  return analysis::PreventsStart(done.value().findings) ? kNoStart : code;
}

ExitCode RehearseStart(RehearseArguments& arguments) {
  const ServerWords words = SplitWords(arguments.words);
  arguments.directories = words.folders;
  arguments.options = words.server;
  if (const auto sql = OpenSqlInput(arguments.directories, arguments.sql))
    return RehearseSql(*sql, arguments);
  const bool is_jetstream = AreStoresOfJetstream(arguments.directories);
  ProgressLine line;
  rehearse::Setup setup{arguments.server, exporting::AllReadings(arguments.keys), arguments.keys};
  setup.workers = AllProcessors(line);
  setup.progress = [&](uint64_t done, uint64_t all, const char* what) {
    line.Show(done, all, what);
  };
  std::vector<rehearse::StoreCopies::Wanted> stores;
  for (const std::string& directory : arguments.directories) {
    stores.push_back(is_jetstream ? JetstreamStore(directory)
                                  : rehearse::StoreCopies::Wanted{PlaceOf(directory), ""});
    const std::filesystem::path copied = stores.back().from;
    setup.originals.push_back(is_jetstream ? copied.parent_path() : copied);
    setup.questions.push_back(QuestionAbout(directory, arguments.keys, std::nullopt));
  }
  CheckCounts(arguments, is_jetstream);
  for (const std::string& log : arguments.raft_logs) stores.push_back(RaftLogIn(log));
  rehearse::StoreCopies copies(std::move(stores), setup.workers, setup.progress);
  const auto plan = is_jetstream ? JetstreamPlanOf(arguments, setup) : StanPlanOf(arguments, setup);
  const auto done = rehearse::Rehearse([&] { return copies.Make(); }, *plan);
  return PrintRehearsal(done, setup.questions.front().commands, arguments.json);
}

}  // namespace

void AddRehearseCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("rehearse", "Test an upgrade, key or configuration on a copy of a store");
  auto arguments = std::make_shared<RehearseArguments>();
  verb.Take("store", arguments->words,
            "The store directory (the server's store_dir or -dir). For a cluster, list the store "
            "of every node. For an SQL store, give a dump or the server's -sql_source; its rows "
            "are copied to a private database")
      .Required();
  // The parser gives every word to the first list. It reads on behind "--" only because of the
  // second, which is never filled.
  verb.Take("server-options", arguments->unfilled,
            "After --: the command-line options that you plan to give the server");
  verb.Take("--server", arguments->server, "The server program that you plan to run").Required();
  verb.Take("--config", arguments->configs,
            "The configuration file that you plan to use. For a cluster, specify one file for all "
            "nodes or repeat the option for each store")
      .Called("FILE")
      .OneEach();
  verb.Take("--node", arguments->nodes,
            "The server_name of a JetStream cluster node; repeat for each store. The default is "
            "the name in the node's own configuration file, or the name of the store directory if "
            "the nodes share one file")
      .Called("NAME")
      .OneEach();
  verb.Take("--raft-log", arguments->raft_logs,
            "The directory that contains the raft.log of a NATS Streaming cluster node; repeat for "
            "each store")
      .Called("DIR")
      .OneEach();
  verb.Flag("--same-limits", arguments->has_same_limits,
            "Confirm that the NATS Streaming server already uses the planned channel limits. "
            "Messages beyond those limits then do not count as lost");
  AddKeyOptions(verb, arguments->keys);
  AddSqlOptions(verb, arguments->sql);
  AddArchiveOptions(verb);
  verb.Flag("--json", arguments->json, "Print the report as JSON");
  verb.Footer(kRehearseFooter);
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return RehearseStart(*arguments); }; });
}

}  // namespace atrest::cli
