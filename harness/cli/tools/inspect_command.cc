#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>

#include "harness/base/paragraphs.h"
#include "harness/base/printable.h"
#include "harness/cli/command.h"
#include "harness/cli/key_options.h"
#include "harness/cli/progress_line.h"
#include "harness/cli/tools/analysis_options.h"
#include "harness/cli/tools/inspect_jetstream.h"
#include "harness/cli/tools/server_words.h"
#include "harness/cli/tools/source_options.h"
#include "harness/cli/tools/sql/inspection.h"
#include "harness/cli/tools/stan/analysis.h"
#include "harness/cli/tools/stan/node_directories.h"
#include "harness/cli/tools/store_access.h"
#include "harness/stores/keys/key_readings.h"
#include "harness/stores/raftlog/inspect.h"
#include "harness/stores/stan/inspect.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/analysis/stan/diagnosis.h"
#include "harness/tools/common/folder.h"
#include "harness/tools/inspect/diagnosis/diagnosis_text.h"
#include "harness/tools/inspect/raftlog/json.h"
#include "harness/tools/inspect/raftlog/text.h"
#include "harness/tools/inspect/stan/json.h"
#include "harness/tools/inspect/stan/text.h"
#include "reference/crypto/secret.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using diagnosis::FolderKind;
using verdict::ExitCode;

// Of --check.
constexpr ExitCode kStartsWithLoss = ExitCode::kConformanceFailed;
constexpr ExitCode kDoesNotStart = ExitCode::kUndecided;

struct InspectArguments {
  std::vector<std::string> words;  // as they were given: folders, then a server's options
  std::vector<std::string> unfilled;
  std::vector<std::string> directories;
  std::vector<std::string> server;
  std::vector<keys::GivenKey> keys;
  std::optional<analysis::Releases> releases;
  bool json = false;
  bool messages = false;
  bool check = false;
  bool has_same_limits = false;
  std::vector<std::string> raft_logs;
  inspect::InspectOptions options;
  SqlArguments sql;
};

std::vector<stores::Secret> Secrets(const std::vector<keys::GivenKey>& given) {
  std::vector<stores::Secret> secrets;
  secrets.reserve(given.size());
  for (const keys::GivenKey& key : given) secrets.push_back(key.key);
  return secrets;
}

// A call that cannot have meant what it got: the output stands, and the exit code says so.
ExitCode Complain(const std::string& message) {
  std::cout.flush();
  std::fprintf(stderr, "atrest: %s\n", report::Printable(message).c_str());
  return ExitCode::kUsage;
}

// Names what the report does not cover. With --check, such a store never counts as intact.
ExitCode WithUnchecked(ExitCode code, const std::vector<std::string>& reasons,
                       const InspectArguments& arguments) {
  for (const std::string& reason : reasons) Complain("not checked: " + reason);
  const bool is_unknown = arguments.check && code == ExitCode::kAsExpected && !reasons.empty();
  return is_unknown ? kStartsWithLoss : code;
}

// What the folder is and how much of it the keys open, as the head of what is in it.
std::string RaftHead(const inspect::NamedLog& node, bool has_keys, uint64_t decrypted) {
  using std::to_string;
  const uint64_t sealed = node.log.encrypted_count();
  diagnosis::Paragraphs head;
  head.AddLine("Raft log", node.name);
  head.Add("Raft log", "This is the log of one node of a NATS Streaming cluster. It has " +
                           to_string(node.log.entry_count()) + " entries, " + to_string(sealed) +
                           " of them encrypted.");
  if (sealed > 0) {
    head.Add("Keys", has_keys ? "The given keys decrypt " + to_string(decrypted) + " of " +
                                    to_string(sealed) + " encrypted entries."
                              : "No key was given. Use --key-file FILE to decrypt the entries.");
  }
  return head.text() + "\n";
}

// What to say of keys that open nothing of a Raft log.
std::string RaftKeyComplaint(const InspectArguments& arguments, inspect::NamedLog& node) {
  const uint64_t sealed = node.log.encrypted_count();
  const std::string of = " of the " + std::to_string(sealed) + " encrypted entries";
  for (const keys::GivenKey& given : arguments.keys) {
    for (const keys::KeyReading& reading : keys::OtherReadings(given.key)) {
      const uint64_t opened = node.log.CountDecrypted({reading.key});
      if (opened == 0) continue;
      return "the key (" + given.source + ") decrypts none" + of + ". The same key " + reading.how +
             " decrypts " + std::to_string(opened) +
             " of them. A server treats every byte as part of the key";
    }
  }
  return "no given key decrypts any" + of;
}

// Without its store, a Raft directory is either intact or not.
ExitCode CheckedRaftCode(const InspectArguments& arguments, const analysis::Findings& findings,
                         bool is_intact) {
  const bool is_safe = is_intact && analysis::AnswerOf(findings) == analysis::Answer::kSafe;
  return arguments.check && !is_safe ? kStartsWithLoss : ExitCode::kAsExpected;
}

ExitCode InspectRaftDirectories(env::FileSystem& files, const InspectArguments& arguments) {
  const std::vector<stores::Secret> keys = Secrets(arguments.keys);
  // The analysis comes first, so that no log is mapped twice at a time.
  const analysis::Findings findings =
      ValueOr(analysis::RaftDirectoryFindings(files, arguments.directories, keys));
  std::vector<inspect::NamedLog> nodes;
  for (const std::string& directory : arguments.directories) {
    nodes.push_back({directory, ValueOr(inspect::RaftReader::Open(
                                    files, directory, keys, arguments.options.keep_payloads))});
  }
  if (nodes.size() > 1) {
    const std::string differences = inspect::RaftDifferences(nodes);
    std::cout << (differences.empty() ? "The nodes' logs agree on the entries that they share.\n"
                                      : "The nodes' logs DIFFER:\n")
              << report::Printable(differences, true) << analysis::FindingsText(findings);
    return CheckedRaftCode(arguments, findings, differences.empty());
  }
  inspect::RaftReader& log = nodes[0].log;
  const uint64_t decrypted = log.CountDecrypted(keys);
  if (arguments.json) {
    inspect::PrintRaftJson(log, std::cout);
  } else {
    std::cout << report::Printable(RaftHead(nodes[0], !keys.empty(), decrypted), true)
              << analysis::FindingsText(findings) << (findings.empty() ? "" : "\n");
    inspect::PrintRaftText(log, std::cout);
  }
  Must(log.status());
  if (!keys.empty() && log.encrypted_count() > 0 && decrypted == 0)
    return Complain(RaftKeyComplaint(arguments, nodes[0]));
  return CheckedRaftCode(arguments, findings, log.summary().damage.empty());
}

diagnosis::Diagnosis Diagnose(env::FileSystem& files, const InspectArguments& arguments) {
  diagnosis::Request request =
      StanRequestFor(arguments.directories[0], arguments.keys, arguments.options.crc_polynomial,
                     arguments.options.workers);
  request.server = StartedHere(arguments.server);
  request.raft_logs = arguments.raft_logs;
  request.has_same_limits = arguments.has_same_limits;
  diagnosis::Diagnosis diagnosed = ValueOr(diagnosis::Diagnose(files, request));
  for (const std::string& link : StoreAccess(request.directory).SkippedLinks(false))
    diagnosed.analysis.findings.push_back({.id = "link-not-followed", .cause = link + "."});
  // The analysis assumes the form of a key that works, but a server takes it exactly as given.
  if (diagnosed.no_key_fits() && diagnosed.analysis.answer() == analysis::Answer::kSafe) {
    diagnosed.analysis.findings.push_back(
        {.id = "only-key-form",
         .effect = analysis::Effect::kUnpredictable,
         .cause = "No key decrypts a message in the form that it was given in.",
         .advice = "Run this command again with the exact key that the server has."});
  }
  return diagnosed;
}

ExitCode CheckedCode(const diagnosis::Diagnosis& diagnosis) {
  if (analysis::PreventsFirstStart(diagnosis.analysis.findings)) return kDoesNotStart;
  return diagnosis.analysis.answer() == analysis::Answer::kSafe ? ExitCode::kAsExpected
                                                                : kStartsWithLoss;
}

std::string NoKeyFits(uint64_t sealed) {
  return "the keys, exactly as given, decrypt 0 of " + std::to_string(sealed) +
         " encrypted messages";
}

inspect::MessageLister ListerFor(env::FileSystem& files, const InspectArguments& arguments) {
  return inspect::ListerOf(files, arguments.directories[0], Secrets(arguments.keys),
                           arguments.options);
}

ExitCode PrintStoreJson(env::FileSystem& files, const InspectArguments& arguments) {
  diagnosis::Diagnosis diagnosed = Diagnose(files, arguments);
  const nlohmann::ordered_json analysis = analysis::AnalysisJson(diagnosed.analysis);
  diagnosed.summary.found.payloads_kept = arguments.options.keep_payloads;
  Must(inspect::PrintJson(diagnosed.summary.found, ListerFor(files, arguments), std::cout,
                          &analysis));
  const uint64_t sealed = diagnosed.summary.sealed();
  const uint64_t opened = diagnosed.summary.opened();
  if (!arguments.keys.empty() && sealed > 0 && opened == 0) return Complain(NoKeyFits(sealed));
  return arguments.check ? CheckedCode(diagnosed) : ExitCode::kAsExpected;
}

ExitCode InspectStore(env::FileSystem& files, const InspectArguments& arguments) {
  const std::string& directory = arguments.directories[0];
  const auto folder = ValueOr(diagnosis::Recognise(files, directory));
  const FolderKind kind = folder.kind;
  // What a server would do with an empty folder is a question that can be meant.
  const bool is_asked = kind == FolderKind::kEmpty && !arguments.server.empty();
  const bool is_store = kind == FolderKind::kStore || is_asked;
  if (kind == FolderKind::kJetStreamStore) {
    return InspectJetStream({directory, arguments.server, arguments.keys, arguments.releases,
                             arguments.options.workers, arguments.json, arguments.messages,
                             arguments.options.keep_payloads, arguments.check});
  }
  if (arguments.json && kind != FolderKind::kFile && kind != FolderKind::kOtherStore) {
    const ExitCode code = PrintStoreJson(files, arguments);
    if (!is_store) return Complain(diagnosis::WhatIs(directory, folder));
    return WithUnchecked(code, StoreAccess(directory).SkippedLinks(false), arguments);
  }
  if (!is_store) {
    throw CommandError{ExitCode::kUsage, diagnosis::WhatIs(directory, folder)};
  }
  const diagnosis::Diagnosis diagnosed = Diagnose(files, arguments);
  std::cout << report::Printable(diagnosis::PrintDiagnosis(diagnosed), true);
  if (arguments.messages) {
    inspect::Inspection found = diagnosed.summary.found;
    found.payloads_kept = arguments.options.keep_payloads;
    std::cout << "\n";
    Must(inspect::PrintText(found, ListerFor(files, arguments), std::cout));
  }
  if (diagnosed.no_key_fits()) return Complain(NoKeyFits(diagnosed.summary.sealed()));
  return WithUnchecked(arguments.check ? CheckedCode(diagnosed) : ExitCode::kAsExpected,
                       StoreAccess(directory).SkippedLinks(false), arguments);
}

// Reports on each node of a NATS Streaming cluster in turn. The worst result is the exit code.
ExitCode InspectNodes(env::FileSystem& files, const NodeDirectories& nodes,
                      InspectArguments arguments) {
  if (nodes.stores.empty()) {
    arguments.directories = nodes.raft_logs;
    return InspectRaftDirectories(files, arguments);
  }
  if (nodes.stores.size() > 1 && arguments.json)
    throw CommandError{ExitCode::kUsage, "--json reports on one node; name only one store"};
  ExitCode worst = ExitCode::kAsExpected;
  for (size_t i = 0; i < nodes.stores.size(); ++i) {
    if (i > 0) std::cout << "\n";
    arguments.directories = {nodes.stores[i]};
    arguments.raft_logs = nodes.RaftLogsFor(i);
    worst = std::max(worst, InspectStore(files, arguments));
  }
  return worst;
}

// After a NATS Streaming store, a directory that is gone stands for its Raft directory. Its
// parent must exist, so that a key that was typed in its place is not printed.
void TakeAbsentRaftDirectory(env::FileSystem& files, InspectArguments& arguments) {
  std::vector<std::string>& paths = arguments.directories;
  if (paths.size() != 2 || files.Exists(paths[1])) return;
  const std::string parent = std::filesystem::path(paths[1]).parent_path().string();
  if (parent.empty() || !files.Exists(parent)) return;
  if (FindNodeDirectories(files, {paths[0]}, {}).stores.empty()) return;
  arguments.raft_logs.insert(arguments.raft_logs.begin(), paths[1]);
  paths.pop_back();
}

ExitCode InspectDirectory(InspectArguments& arguments) {
  crypto::LockLittleMemory();
  ServerWords words = SplitWords(arguments.words);
  arguments.directories = std::move(words.folders);
  arguments.server = std::move(words.server);
  ProgressLine progress;
  arguments.options.workers = AllProcessors(progress, arguments.json);
  arguments.messages |= arguments.options.keep_payloads;
  if (const auto sql = OpenSqlInput(arguments.directories, arguments.sql)) {
    for (std::string& path : arguments.raft_logs)
      ResolveSource(path, stores::archive::Wanted::kRaftDirectory);
    return InspectSql(*sql, {{arguments.keys, arguments.server, true, arguments.has_same_limits,
                              arguments.raft_logs},
                             arguments.json,
                             arguments.messages,
                             arguments.options.keep_payloads,
                             arguments.check});
  }
  for (auto* paths : {&arguments.directories, &arguments.raft_logs}) {
    for (std::string& path : *paths) ResolveSource(path, stores::archive::Wanted::kNodes);
  }
  stores::archive::SourceFileSystem files;
  TakeAbsentRaftDirectory(files, arguments);
  const NodeDirectories nodes =
      FindNodeDirectories(files, arguments.directories, arguments.raft_logs);
  if (nodes.is_of_cluster && nodes.others.empty()) return InspectNodes(files, nodes, arguments);
  if (inspect::IsRaftDirectory(files, arguments.directories[0])) {
    return InspectRaftDirectories(files, arguments);
  }
  if (arguments.directories.size() > 1) {
    throw CommandError{ExitCode::kUsage,
                       "only one store can be inspected at a time, although several Raft "
                       "directories can be compared. Name a lost Raft directory with --raft-log. "
                       "To supply a key, use --key-file"};
  }
  return InspectStore(files, arguments);
}

}  // namespace

void AddInspectCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("inspect", "Report what a store contains and what is wrong with it");
  auto arguments = std::make_shared<InspectArguments>();
  verb.Take("directory", arguments->words,
            "The store (the server's -dir or store_dir), a .tar or .tar.gz that contains it, or a "
            "backup folder. For a NATS Streaming cluster: the stores and Raft directories of its "
            "nodes, or directories that contain them. For an SQL store, give a dump or the "
            "server's -sql_source")
      .Required();
  // The parser gives every word to the first list. It reads on behind "--" only because of the
  // second, which is never filled.
  verb.Take("server-options", arguments->unfilled,
            "After --: the command-line options of your server, which are used to "
            "predict what it would do");
  AddKeyOptions(verb, arguments->keys);
  AddSqlOptions(verb, arguments->sql);
  AddServerVersionOption(verb, arguments->releases);
  verb.Take("--crc-poly", arguments->options.crc_polynomial,
            "CRC-32 polynomial of a NATS Streaming store, in reversed notation. Needed only if the "
            "server ran with -file_crc_poly")
      .ShowDefault();
  verb.Take(
          "--raft-log", arguments->raft_logs,
          "For a NATS Streaming cluster node: its Raft directory (-cluster_log_path). To check "
          "that the node is up to date, repeat the option for the other nodes")
      .Called("DIR")
      .OneEach();
  verb.Flag("--same-limits", arguments->has_same_limits,
            "Confirm that the NATS Streaming server already uses the channel limits in "
            "SERVER-OPTIONS. Messages beyond those limits then do not count as lost");
  AddArchiveOptions(verb);
  verb.Flag("--messages", arguments->messages, "Also list each message and subscription");
  verb.Flag("--payloads", arguments->options.keep_payloads,
            "Like --messages, and also show the decrypted payloads");
  verb.Flag("--check", arguments->check,
            "Report the state of the store in the exit code (see below)");
  verb.Flag("--json", arguments->json,
            "Print the report as JSON (described in docs/inspect-json.md)");
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return InspectDirectory(*arguments); }; });
}

}  // namespace atrest::cli
