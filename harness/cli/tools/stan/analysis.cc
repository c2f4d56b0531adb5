#include "harness/cli/tools/stan/analysis.h"

#include <algorithm>
#include <utility>

#include "harness/stores/raftlog/log_file.h"
#include "harness/stores/stan/frames.h"
#include "harness/tools/analysis/stan/file_findings.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

// A running server can remove a slice between the listing and the reading.
constexpr int kAnalysisAttemptsMax = 3;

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

}  // namespace

diagnosis::Request StanRequestFor(const std::string& directory,
                                  const std::vector<keys::GivenKey>& keys, uint32_t crc_polynomial,
                                  const stores::Workers& workers) {
  diagnosis::Request request;
  request.directory = directory;
  request.keys = keys;
  request.options.crc_polynomial = crc_polynomial;
  request.options.workers = workers;
  request.now_ns = env::SystemClock().NowNs();
  return request;
}

analysis::Findings LossesBeyondReading(env::FileSystem& files, const diagnosis::Request& request,
                                       const std::vector<std::string>& channels) {
  auto result = diagnosis::AnalyzeFiles(files, request);
  for (int i = 1; i < kAnalysisAttemptsMax && result.status().code() == Code::kNotFound; ++i)
    result = diagnosis::AnalyzeFiles(files, request);
  analysis::Findings findings = FindingsOrFailure(std::move(result));
  std::erase_if(findings, [&](const analysis::Finding& finding) {
    const bool is_selected = channels.empty() || finding.stream.empty() ||
                             std::ranges::find(channels, finding.stream) != channels.end();
    return !is_selected || analysis::IsReportedByReading(finding);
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
    return request.keys.empty() && finding.id == "delivered-as-ciphertext";
  });
  return result;
}

analysis::Analysis AnalyzeStanMessages(env::FileSystem& files, const diagnosis::Request& request) {
  analysis::Analysis result = AnalyzeStanStore(files, request);
  std::erase_if(result.findings, [](const analysis::Finding& finding) {
    return finding.id.ends_with("-subscriptions") || finding.id == "raft-log-behind-store";
  });
  return result;
}

analysis::Judgement JudgeResealedStan(env::FileSystem& files,
                                      const std::vector<stores::TreeEntry>& entries,
                                      const diagnosis::Request& source,
                                      const diagnosis::Request& copy,
                                      const forecast::Settings& server) {
  const std::vector<std::string> stores = DirectoriesWith(entries, stores::kServerFile);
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
  std::vector<stores::Secret> keys;
  keys.reserve(copy.keys.size());
  for (const keys::GivenKey& given : copy.keys) keys.push_back(given.key);
  for (const std::string& log : unpaired)
    AddFindingsOf(
        "", FindingsOrFailure(analysis::RaftDirectoryFindings(files, {copy.directory + log}, keys)),
        output.findings);
  return judgement;
}

}  // namespace atrest::cli
