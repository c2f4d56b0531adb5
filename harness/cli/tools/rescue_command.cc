#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iostream>
#include <memory>
#include <sstream>

#include "harness/base/printable.h"
#include "harness/cli/command.h"
#include "harness/cli/key_options.h"
#include "harness/cli/progress_line.h"
#include "harness/cli/tools/analysis_options.h"
#include "harness/cli/tools/new_store.h"
#include "harness/cli/tools/place.h"
#include "harness/cli/tools/private_output.h"
#include "harness/cli/tools/recovered_source.h"
#include "harness/cli/tools/selection_options.h"
#include "harness/cli/tools/source_options.h"
#include "harness/cli/tools/sql/copy.h"
#include "harness/cli/tools/stan/analysis.h"
#include "harness/cli/tools/stan/node_directories.h"
#include "harness/cli/tools/store_access.h"
#include "harness/stores/jetstream/store_tree.h"
#include "harness/tools/common/folder.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/rescue/jetstream/rescue.h"
#include "harness/tools/rescue/lost_and_found.h"
#include "harness/tools/rescue/report.h"
#include "harness/tools/rescue/stan/rescue.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using verdict::ExitCode;

constexpr char kRescueFooter[] =
    "Examples:\n"
    "  atrest rescue /data/nats --key-file old.key --key-file new.key --out rescued\n"
    "  atrest rescue node-a node-b backup --key-file nats.key --out rescued\n"
    "  atrest rescue /data/nats --stream ORDERS --sequence 17 --drop --out rescued\n"
    "  atrest rescue a/store b/store --raft-log a/raft --raft-log b/raft --out nodes\n"
    "  atrest rescue stan.sql --key-file stan.key --out rescued.sql\n"
    "\n"
    "The input is never modified. Stop the server first.\n"
    "\n"
    "A selection needs either --drop or --keep.\n"
    "\n"
    "To repair a JetStream cluster, run this command once for each node. If you\n"
    "name several JetStream stores in one command, they are merged into one store\n"
    "for a single server. If only one node is left, add --single-server to get such\n"
    "a store.\n"
    "\n"
    "To repair a NATS Streaming cluster, name the stores and Raft directories of all\n"
    "nodes in one command. The output has NODE/store and NODE/raft for each node.\n"
    "\n"
    "Exit codes:\n"
    "  0   Everything was recovered, and a server would deliver all of it.\n"
    "  1   Something was lost or needs checking; see LOST and CHECK in the report.\n"
    "  3   Nothing could be recovered, and nothing was written.\n"
    "  64  The input is not a store, or the output directory cannot be used.\n"
    "  70  Writing the new store failed.";

constexpr ExitCode kNotAll = ExitCode::kConformanceFailed;

struct RescueArguments {
  std::vector<std::string> directories;
  std::string out;
  std::string lost_and_found;
  std::vector<keys::GivenKey> keys;
  std::string standing;  // file
  std::vector<std::string> configurations;
  std::vector<std::string> rewinds;
  std::string cipher;
  std::optional<analysis::Releases> releases;
  uint32_t crc_polynomial = stores::Checksum::kIeee;
  SelectionArguments selection;
  rescue::StanClusterRequest cluster;
  bool is_of_stan_cluster = false;
  bool for_single_server = false;
  bool json = false;
  SqlArguments sql;
  SqlOutputArguments sql_output;
};

// Separates the Raft directories of NATS Streaming from the stores.
void FindStanNodes(env::FileSystem& files, RescueArguments& arguments) {
  rescue::StanClusterRequest& cluster = arguments.cluster;
  const NodeDirectories found =
      FindNodeDirectories(files, arguments.directories, cluster.raft_logs);
  const bool is_asked = !cluster.nodes.empty() || !cluster.cluster_id.empty();
  if (!found.is_of_cluster && !is_asked && !(arguments.for_single_server && found.others.empty()))
    return;
  if (!found.others.empty()) {
    const std::string& path = found.others.front();
    throw CommandError{ExitCode::kUsage,
                       "expected the stores and Raft directories of NATS Streaming, but " +
                           diagnosis::WhatIs(path, ValueOr(diagnosis::Recognise(files, path)))};
  }
  arguments.is_of_stan_cluster = true;
  arguments.directories = found.stores;
  cluster.raft_logs = found.raft_logs;
  cluster.for_single_server = arguments.for_single_server;
  cluster.now_ns = env::SystemClock().NowNs();
  for (const std::string& directory : found.raft_logs) {
    if (!files.Exists(directory)) continue;
    const StoreAccess access(directory);
    RefuseOutWithin(arguments.out, access);
    access.RefuseUnreadableFiles();
  }
}

// Whether they are JetStream's; else they are NATS Streaming's.
bool AreOfJetstream(env::FileSystem& files, const RescueArguments& arguments) {
  size_t others = 0;
  for (const std::string& directory : arguments.directories) {
    const StoreAccess access(directory);
    RefuseOutWithin(arguments.out, access);
    const auto folder = ValueOr(diagnosis::Recognise(files, directory));
    const bool is_other = folder.kind == diagnosis::FolderKind::kJetStreamStore;
    if (folder.format != nullptr || stores::IsJetStreamStoreDir(directory)) {
      access.RefuseLinks();
      access.RefuseUnreadableFiles();
    }
    if (!is_other && folder.kind != diagnosis::FolderKind::kStore)
      throw CommandError{ExitCode::kUsage, diagnosis::WhatIs(directory, folder)};
    others += is_other ? 1 : 0;
  }
  if (others != 0 && others != arguments.directories.size()) {
    throw CommandError{
        ExitCode::kUsage,
        "JetStream and NATS Streaming stores cannot be merged; rescue each kind separately"};
  }
  return others != 0;
}

struct OpenedStore {
  explicit OpenedStore(const std::string& directory) : tree(directory) {}
  stores::jetstream::StoreTree tree;
  std::vector<stores::TreeEntry> files;
};

std::vector<std::unique_ptr<OpenedStore>> OpenStores(const RescueArguments& arguments) {
  std::vector<std::unique_ptr<OpenedStore>> opened;
  for (const std::string& directory : arguments.directories) {
    auto store = std::make_unique<OpenedStore>(directory);
    store->files = ValueOr(store->tree.List());
    opened.push_back(std::move(store));
  }
  return opened;
}

// By default it lies beside the new store, under a name that no earlier run has used.
std::string LostAndFoundPath(env::FileSystem& files, const RescueArguments& arguments) {
  constexpr int kNamesMax = 1000;
  const std::string out = WithoutLink(arguments.out);
  std::string path = arguments.lost_and_found;
  if (path.empty()) {
    path = out + ".lost+found";
    for (int i = 2; i <= kNamesMax && files.Exists(path); ++i)
      path = out + ".lost+found-" + std::to_string(i);
    return path;
  }
  for (const std::string& directory : arguments.directories)
    RefuseOutWithin(path, StoreAccess(directory));
  const auto full = [](const std::string& it) {
    return std::filesystem::weakly_canonical(std::filesystem::absolute(it)).string() + "/";
  };
  if (full(path).starts_with(full(out)) || files.Exists(path)) {
    throw CommandError{ExitCode::kUsage,
                       "--lost-and-found must name a new directory outside the new store"};
  }
  return path;
}

ExitCode Finish(const RescueArguments& arguments, const rescue::Report& report,
                rescue::OutFolder& out) {
  if (report.has_any()) Must(out.Finish(), ExitCode::kHarnessFailed);
  std::cout << (arguments.json
                    ? rescue::ReportJson(report, arguments.out)
                    : report::Printable(rescue::PrintReport(report, arguments.out), true));
  if (!report.has_any()) return ExitCode::kNothingRun;
  return report.is_all() ? ExitCode::kAsExpected : kNotAll;
}

Result<rescue::Report> RescueJetstream(RescueArguments& arguments, rescue::OutFolder& out,
                                       rescue::LostAndFound& lost) {
  rescue::JetstreamRequest request;
  request.question =
      QuestionAbout(arguments.directories.front(), arguments.keys, arguments.releases);
  request.cipher = CipherCalled(arguments.cipher);
  request.for_single_server = arguments.for_single_server;
  request.selection = arguments.selection.selection;
  for (const std::string& text : arguments.rewinds)
    request.rewinds.push_back(ValueOr(rescue::ParseRewind(text), ExitCode::kUsage));
  request.has_earlier_key = arguments.keys.size() > 1;
  if (!arguments.standing.empty()) arguments.keys.push_back(KeyToSealWith(arguments.standing));
  if (!arguments.keys.empty()) RefuseBlankKey(arguments.keys.back());
  const auto opened = OpenStores(arguments);
  ProgressLine progress;
  request.names = arguments.directories;
  request.configurations = ReadStreamConfigurations(arguments.configurations, arguments.releases);
  const stores::NamedKeys all = exporting::AllReadings(arguments.keys);
  for (size_t i = 0; i < opened.size(); ++i) {
    request.stores.push_back({opened[i]->tree, opened[i]->files, PlaceOf(arguments.directories[i]),
                              all, AllProcessors(progress)});
  }
  const std::string last = "key " + std::to_string(arguments.keys.size()) + " (";
  std::ranges::copy_if(all, std::back_inserter(request.standing),
                       [&](const stores::NamedKey& key) { return key.name.starts_with(last); });
  env::SystemEntropy entropy;
  rescue::JetstreamRescue work(request, out, entropy);
  auto report = work.Run();
  if (report.ok() && report.value().has_any()) lost.Finish(work.SaveUnplaced(lost), report.value());
  return report;
}

Result<rescue::Report> RescueStan(env::FileSystem& files, const RescueArguments& arguments,
                                  rescue::OutFolder& out, rescue::LostAndFound& lost) {
  if (!arguments.standing.empty() || !arguments.configurations.empty() ||
      !arguments.cipher.empty()) {
    throw CommandError{
        ExitCode::kUsage,
        "--seal-with, --cipher and --stream-config apply only to JetStream; use `atrest "
        "reseal` to change the key of a NATS Streaming store"};
  }
  if (!arguments.rewinds.empty())
    throw CommandError{ExitCode::kUsage, "--rewind applies only to JetStream"};
  ProgressLine progress;
  rescue::StanRequest request{arguments.directories, exporting::AllReadings(arguments.keys),
                              arguments.crc_polynomial, AllProcessors(progress)};
  if (arguments.is_of_stan_cluster) request.cluster = arguments.cluster;
  request.selection = arguments.selection.selection;
  rescue::StanRescue work(request, files, out);
  auto report = work.Run();
  if (!report.ok() || !report.value().has_any()) return report;
  lost.Finish(work.SaveUnplaced(lost), report.value());
  for (const std::string& directory : arguments.directories) {
    for (const std::string& problem : stores::archive::ArchiveProblems(directory))
      report.value().to_check.push_back(directory + ": " + problem + ".");
  }
  auto written =
      StanRequestFor(out.path(), arguments.keys, arguments.crc_polynomial, request.workers);
  std::optional<analysis::Analysis>& output = report.value().judgement.output;
  if (work.nodes().empty()) output = AnalyzeStanStore(files, written);
  for (const std::string& node : work.nodes()) {
    written.directory = out.path() + "/" + rescue::StoreOfNode(node);
    written.raft_logs = {out.path() + "/" + rescue::RaftOfNode(node)};
    output = AnalyzeStanStore(files, written);
    if (output->answer() != analysis::Answer::kSafe) break;
  }
  return report;
}

ExitCode RescueSqlStore(const SqlInput& sql, const RescueArguments& arguments) {
  const selection::MessageSelection& selection = arguments.selection.selection;
  if (!arguments.configurations.empty() || !arguments.rewinds.empty())
    throw CommandError{ExitCode::kUsage, "--stream-config and --rewind apply only to JetStream"};
  const rescue::StanClusterRequest& cluster = arguments.cluster;
  if (selection.has_condition() || !selection.streams.empty() || arguments.for_single_server ||
      !cluster.raft_logs.empty() || !cluster.nodes.empty() || !cluster.cluster_id.empty()) {
    throw CommandError{ExitCode::kUsage,
                       "selections and the options for clusters need a file store. Write one with "
                       "`atrest rescue --format files`, and then run this command on it"};
  }
  return RescueSql(sql, {arguments.out, arguments.sql_output, arguments.keys, arguments.standing,
                         arguments.cipher, false, arguments.json});
}

ExitCode RescueStores(RescueArguments& arguments) {
  RefuseDataSourceAsOutput(arguments.out);
  if (const auto sql = OpenSqlInput(arguments.directories, arguments.sql))
    return RescueSqlStore(*sql, arguments);
  RefuseSqlOutputOptions(arguments.sql_output);
  if (!SelectionToWrite(arguments.selection).is_active() &&
      !arguments.selection.selection.streams.empty()) {
    throw CommandError{ExitCode::kUsage,
                       "--stream only limits a selection, such as --sequence 17 --drop. Every "
                       "stream is rescued"};
  }
  for (auto* paths : {&arguments.directories, &arguments.cluster.raft_logs}) {
    for (std::string& path : *paths) ResolveSource(path, stores::archive::Wanted::kNodes);
  }
  stores::archive::SourceFileSystem files;
  FindStanNodes(files, arguments);
  const bool is_jetstream = AreOfJetstream(files, arguments);
  rescue::LostAndFound lost(files, LostAndFoundPath(files, arguments),
                            arguments.selection.selection);
  PrivateOutput guard;
  const auto out =
      ValueOr(rescue::OutFolder::Make(files, WithoutLink(arguments.out), rescue::SyncFileSystemOf));
  guard.NameOnInterrupt(out->path());
  auto report = is_jetstream ? RescueJetstream(arguments, *out, lost)
                             : RescueStan(files, arguments, *out, lost);
  if (report.status().code() == Code::kUnsupported) Must(report.status());
  MustBeWritten(report.status());
  if (const auto doubt = DoubtAboutNewKey(arguments.standing))
    report.value().to_check.push_back(*doubt);
  for (const std::string& directory : arguments.directories) {
    for (const std::string& link : StoreAccess(directory).SkippedLinks(false))
      report.value().to_check.push_back(link + ".");
  }
  return Finish(arguments, report.value(), *out);
}

void AddStanClusterOptions(options::Verb verb, options::Option single,
                           rescue::StanClusterRequest& cluster) {
  verb.Take("--raft-log", cluster.raft_logs,
            "Raft directory (-cluster_log_path) of a NATS Streaming node, even if it is damaged or "
            "empty. Repeat it for each node")
      .Called("DIR")
      .OneEach();
  const auto add_nodes = [&cluster](const std::string& list) {
    std::istringstream names(list);
    for (std::string name; std::getline(names, name, ',');) cluster.nodes.push_back(name);
  };
  verb.Each("--nodes,--node", add_nodes,
            "Write a NATS Streaming cluster with these node IDs, such as a,b,c (default: the "
            "members in the Raft logs). The input may be a single server's store")
      .Called("IDS")
      .Excludes(single);
  verb.Take("--cluster-id", cluster.cluster_id,
            "Cluster ID of NATS Streaming, needed only if the remaining files do not contain it")
      .Called("ID");
}

}  // namespace

void AddRescueCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb = program.Add("rescue", "Recover a damaged store into a new directory");
  auto arguments = std::make_shared<RescueArguments>();
  verb.Take("directory", arguments->directories,
            "The store directory (the server's store_dir or -dir), a .tar or .tar.gz that contains "
            "it, or a backup folder. If you have several copies, such as nodes or backups, list "
            "the most reliable one first. For an SQL store, give a dump or the server's "
            "-sql_source")
      .Required();
  AddKeyOptions(verb, arguments->keys);
  verb.Take(
      "--seal-with", arguments->standing,
      "Encrypt the new JetStream store with the key in this file (default: the last key given)");
  verb.Take("--cipher", arguments->cipher,
            "Cipher of the new JetStream store: AES or CHACHA (default: the cipher of the input)")
      .Called("NAME");
  verb.Take("--stream-config", arguments->configurations,
            "Restore a lost stream configuration from this file, which holds the saved output of "
            "`nats stream info STREAM --json` or just the configuration. May be repeated")
      .OneEach();
  verb.Take("--rewind", arguments->rewinds,
            "Make a JetStream consumer deliver again from a sequence, given as "
            "STREAM/CONSUMER=SEQUENCE. May be repeated")
      .OneEach();
  const options::Option single =
      verb.Flag("--single-server", arguments->for_single_server,
                "Convert the stores of one or more cluster nodes into a store for a single server");
  AddStanClusterOptions(verb, single, arguments->cluster);
  verb.Take("--out", arguments->out, "Output directory or SQL dump, which must not exist yet")
      .Required();
  verb.Take("--lost-and-found", arguments->lost_and_found,
            "Directory for damaged bytes that cannot be placed in the new store (default: "
            "OUT.lost+found). It is created only if there are any")
      .Called("DIR");
  AddSelectionOptions(verb, arguments->selection);
  verb.Take("--stream,--channel", arguments->selection.selection.streams,
            "Apply the selection only to this stream ([ACCOUNT/]STREAM) or channel, and rescue the "
            "others in full. May be repeated")
      .OneEach();
  verb.Take("--crc-poly", arguments->crc_polynomial,
            "CRC polynomial of a NATS Streaming store, in reversed notation")
      .ShowDefault();
  AddSqlOptions(verb, arguments->sql);
  AddSqlOutputOptions(verb, arguments->sql_output);
  AddServerVersionOption(verb, arguments->releases);
  AddArchiveOptions(verb);
  verb.Flag("--json", arguments->json, "Print the report as JSON");
  verb.Footer(kRescueFooter);
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return RescueStores(*arguments); }; });
}

}  // namespace atrest::cli
