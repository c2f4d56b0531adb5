#include "harness/tools/source/stan/analysis.h"

#include <algorithm>
#include <utility>

#include "harness/stores/archive/mounts.h"
#include "harness/stores/raftlog/log_file.h"
#include "harness/stores/stan/frames.h"
#include "harness/stores/volume_files.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/finding_kinds.h"
#include "harness/tools/analysis/stan/access/access.h"
#include "harness/tools/inspect/diagnosis/next_steps.h"
#include "harness/tools/source/configuration.h"
#include "harness/tools/source/known_keys.h"
#include "harness/tools/source/store_access.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::source {
namespace {

analysis::Findings FindingsOrFailure(Result<analysis::Findings> result) {
  if (result.ok()) return std::move(result).value();
  return {{.id = "not-analyzed",
           .cause = "The store could not be checked: " + result.status().message() + "."}};
}

// Adds FINDINGS, which are about the subdirectory STORE, to ALL.
void AddFindingsOf(const std::string& store, analysis::Findings findings, analysis::Findings& all) {
  for (analysis::Finding& finding : findings) {
    if (!store.empty() && !finding.stream.empty())
      finding.stream = store.substr(1) + "/" + finding.stream;
    all.push_back(std::move(finding));
  }
}

// The directories that contain a file called NAME. Each is empty or begins with a slash.
std::vector<std::string> DirectoriesWith(const std::vector<stores::TreeEntry>& entries,
                                         const std::string& name) {
  std::vector<std::string> directories;
  for (const stores::TreeEntry& entry : entries) {
    const std::string path = "/" + entry.path;
    if (path.ends_with("/" + name)) directories.push_back(path.substr(0, path.rfind('/')));
  }
  return directories;
}

// Returns the Raft directory that lies with STORE, and no other store, under one parent directory.
std::vector<std::string> RaftLogBeside(const std::string& store,
                                       const std::vector<std::string>& stores,
                                       std::vector<std::string> logs) {
  const std::string parent = store.substr(0, store.rfind('/')) + "/";
  const auto is_inside = [&](const std::string& path) { return (path + "/").starts_with(parent); };
  std::erase_if(logs, [&](const std::string& log) { return !is_inside(log); });
  if (logs.size() != 1 || std::ranges::count_if(stores, is_inside) != 1) return {};
  return logs;
}

diagnosis::Request RequestWithin(diagnosis::Request request, const std::string& store,
                                 const std::vector<std::string>& logs) {
  for (const std::string& log : logs) request.raft_logs.push_back(request.directory + log);
  request.directory += store;
  return request;
}

diagnosis::Request StanRequestFor(const std::string& directory, const Request& given) {
  diagnosis::Request request;
  request.directory = directory;
  request.keys = given.keys;
  request.options.crc_polynomial = given.crc_polynomial;
  request.options.workers = FileWorkers(given);
  request.now_ns = env::SystemClock().NowNs();
  return request;
}

analysis::Findings LossesBeyondReading(env::FileSystem& files, const diagnosis::Request& request) {
  analysis::Findings findings = FindingsOrFailure(diagnosis::AnalyzeFiles(files, request));
  std::erase_if(findings, [](const analysis::Finding& finding) {
    return analysis::Has(finding, analysis::kReportedByReading);
  });
  return findings;
}

analysis::Analysis AnalyzeStanStore(env::FileSystem& files, diagnosis::Request request) {
  request.is_store_alone = true;
  auto diagnosed = diagnosis::Diagnose(files, request);
  if (!diagnosed.ok())
    return {.server = analysis::kStanServer, .findings = FindingsOrFailure(diagnosed.status())};
  analysis::Analysis result = std::move(diagnosed.value().analysis);
  // Without a key, the verb itself knows whether what looks like ciphertext is meant to stay so.
  std::erase_if(result.findings, [&](const analysis::Finding& finding) {
    return request.keys.empty() && finding.id == analysis::ids::kDeliveredAsCiphertext;
  });
  return result;
}

analysis::Analysis AnalyzeStanMessages(env::FileSystem& files, const diagnosis::Request& request) {
  analysis::Analysis result = AnalyzeStanStore(files, request);
  std::erase_if(result.findings, [](const analysis::Finding& finding) {
    return analysis::Has(finding, analysis::kOnlySubscriptions);
  });
  return result;
}

Result<Analyzed> AnalyzeStanServer(env::FileSystem& files, const diagnosis::Request& request) {
  ATREST_ASSIGN(diagnosis::Diagnosis diagnosed, diagnosis::Diagnose(files, request));
  ATREST_ASSIGN(const StoreAccess access, StoreAccess::Of(request.directory));
  analysis::Findings& findings = diagnosed.analysis.findings;
  for (const std::string& link : access.SkippedLinks())
    findings.push_back({.id = "link-not-followed", .cause = link + "."});
  // The analysis assumes the form of a key that works, but a server takes it exactly as given.
  if (diagnosed.no_key_fits() && diagnosed.analysis.answer() == analysis::Answer::kSafe) {
    findings.push_back(
        {.id = analysis::ids::kOnlyKeyForm,
         .effect = analysis::Effect::kUnpredictable,
         .cause = "No key decrypts a message in the form that it was given in.",
         .advice = "Run this command again with the exact key that the server has."});
  }
  analysis::AddStanAccess(request.server, diagnosed.summary.found.server, diagnosed.analysis);
  diagnosed.analysis.next = diagnosis::NextStepFor(diagnosed);
  Analyzed analyzed{diagnosed.analysis};
  analyzed.diagnosis = std::make_shared<diagnosis::Diagnosis>(std::move(diagnosed));
  return analyzed;
}

}  // namespace

Result<Analyzed> AnalyzeStanFiles(const Source& source, const Request& request, Purpose purpose) {
  stores::archive::SourceFileSystem files;
  diagnosis::Request asked = StanRequestFor(source.name, request);
  asked.raft_logs = source.raft_logs;
  switch (purpose) {
    case Purpose::kStoreAlone:
      return Analyzed{AnalyzeStanStore(files, asked)};
    case Purpose::kMessages:
      return Analyzed{AnalyzeStanMessages(files, asked)};
    case Purpose::kUnnoticedLosses:
      return Analyzed{
          {.server = analysis::kStanServer, .findings = LossesBeyondReading(files, asked)}};
    case Purpose::kServer:
      break;
  }
  asked.server = StartedHere(request.server_options);
  if (const auto own = ConfiguredStanKey(request)) {
    const auto same =
        std::ranges::find_if(asked.keys, [&](const auto& it) { return it.key == own->key; });
    asked.server_key = static_cast<size_t>(same - asked.keys.begin());
    if (same == asked.keys.end()) asked.keys.push_back(*own);
  }
  asked.releases = request.releases;
  asked.has_same_limits = request.has_same_limits;
  ATREST_ASSIGN(Analyzed analyzed, AnalyzeStanServer(files, asked));
  AddKnownKeyFindings(source, request, analyzed.analysis);
  if (files.Exists(source.name + "/" + stores::kLostAndFound)) {
    analyzed.analysis.assumptions.settings +=
        " The server's user may write to lost+found, or the server does not start.";
  }
  analyzed.diagnosis->analysis = analyzed.analysis;
  return analyzed;
}

analysis::Judgement JudgeResealedStan(const std::vector<stores::TreeEntry>& entries,
                                      const Request& original, const Request& resealed) {
  stores::archive::SourceFileSystem files;
  const diagnosis::Request source = StanRequestFor(original.paths.front(), original);
  const diagnosis::Request copy = StanRequestFor(resealed.paths.front(), resealed);
  const forecast::Settings server = StartedHere(original.server_options);
  std::vector<std::string> stores = DirectoriesWith(entries, stores::kServerFile);
  if (stores.empty()) stores = DirectoriesWith(entries, stores::kClientsFile);
  std::vector<std::string> unpaired = DirectoriesWith(entries, stores::kRaftLogName);
  analysis::Judgement judgement;
  analysis::Analysis& output = judgement.output.emplace(analysis::Analysis{analysis::kStanServer});
  for (const std::string& store : stores) {
    const std::vector<std::string> logs = RaftLogBeside(store, stores, unpaired);
    if (!logs.empty()) std::erase(unpaired, logs.front());
    // The copy has new indexes and slice numbers, so it no longer shows what the source has lost.
    AddFindingsOf(
        store, FindingsOrFailure(diagnosis::AnalyzeFiles(files, RequestWithin(source, store, {}))),
        judgement.carried_over);
    if (!server.arguments.empty()) {
      diagnosis::Request limited = RequestWithin(source, store, {});
      limited.server = server;
      limited.keys.insert(limited.keys.end(), copy.keys.begin(), copy.keys.end());
      AddFindingsOf(
          store,
          FindingsOrFailure(diagnosis::CompareLimits(files, limited, copy.directory + store)),
          output.findings);
    }
    analysis::Analysis part = AnalyzeStanStore(files, RequestWithin(copy, store, logs));
    AddFindingsOf(store, std::move(part.findings), output.findings);
    for (analysis::StreamOutcome& stream : part.streams) {
      if (!store.empty()) stream.name = store.substr(1) + "/" + stream.name;
      output.streams.push_back(std::move(stream));
    }
  }
  const std::vector<stores::Secret> keys = ExactKeys(copy.keys);
  for (const std::string& log : unpaired)
    AddFindingsOf(
        "", FindingsOrFailure(analysis::RaftDirectoryFindings(files, {copy.directory + log}, keys)),
        output.findings);
  return judgement;
}

}  // namespace atrest::source
