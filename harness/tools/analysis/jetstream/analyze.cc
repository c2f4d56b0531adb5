// The analysis reads the metadata of the store twice. The first pass finds out which releases can
// have written the store and which key each server has. The second judges each stream by that.
#include "harness/tools/analysis/jetstream/analyze.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/finding_kinds.h"
#include "harness/tools/analysis/jetstream/assumptions.h"
#include "harness/tools/analysis/jetstream/cluster_findings.h"
#include "harness/tools/analysis/jetstream/node_servers.h"
#include "harness/tools/analysis/jetstream/origin_comparison.h"
#include "harness/tools/analysis/jetstream/plaintext_findings.h"
#include "harness/tools/analysis/jetstream/quorum_findings.h"
#include "harness/tools/analysis/jetstream/release_findings.h"
#include "harness/tools/analysis/jetstream/replica_comparison.h"
#include "harness/tools/analysis/jetstream/store_findings.h"
#include "harness/tools/analysis/jetstream/stream_outcome.h"
#include "harness/tools/analysis/source_findings.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;

// The workers share the blocks of a stream that has this many, and else take a stream each.
constexpr size_t kBlocksToShare = 8;

struct Overview {
  WriterEvidence writer = {};
  std::map<std::string, KeyUse> keys = {};  // By NodeNameOf.
  // These have an element for each folder.
  std::vector<StoredSettings> settings = {};
  std::vector<std::vector<uint64_t>> plaintext_blocks = {};
};

Overview ReadOverview(const stores::StoreToRead& store,
                      const std::vector<js::StreamFolder>& folders) {
  Overview overview;
  overview.settings.resize(folders.size());
  overview.plaintext_blocks.resize(folders.size());
  std::mutex mutex;
  store.workers.ForEach(folders.size(), [&](size_t i) {
    js::Keyring keys(store.keys);
    const js::StreamFiles files = js::ReadStreamFiles(store.tree, folders[i], keys);
    overview.settings[i] = StreamSettingsOf(files.meta.json);
    overview.plaintext_blocks[i] = PlaintextBlocksOf(folders[i], files);
    const std::lock_guard lock(mutex);
    overview.writer.Add(folders[i], files, overview.settings[i]);
    overview.keys[NodeNameOf(folders[i])].Add(folders[i], files);
  });
  return overview;
}

Releases WritersOf(const Overview& overview, const js::SourceNotes& notes) {
  Releases writers = overview.writer.PossibleWriters();
  if (!notes.backups.empty() && writers.last >= release::kWritesMessageArchives &&
      std::ranges::all_of(notes.backups, &js::BackupNote::has_message_archive)) {
    writers.first = std::max(writers.first, release::kWritesMessageArchives);
  }
  return writers;
}

// Returns the known releases that come closest to those that are asked about.
Releases ReleasesToJudge(const Releases& asked, Findings& findings) {
  if (!release::kKnownReleases.Contains(asked) || release::kNeverReleased.Contains(asked)) {
    Finding& finding = findings.emplace_back(Finding{ids::kUnknownRelease, Effect::kUnpredictable});
    finding.cause = "atrest knows the series " + ToText(release::kKnownReleases) +
                    " of nats-server, except " + ToText(release::kNeverReleased) +
                    ", and cannot tell what " + ToText(asked) + " does.";
    finding.advice = "Try that server on a copy of the store with `atrest rehearse`.";
  }
  const Release first =
      std::clamp(asked.first, release::kKnownReleases.first, release::kNewestKnown.first);
  return {first, std::clamp(asked.last, first, release::kKnownReleases.last)};
}

void Append(Findings more, Findings& findings) {
  std::ranges::move(more, std::back_inserter(findings));
}

AnalysedStream AnalyzeFolder(const stores::StoreToRead& store, const js::StreamFolder& folder,
                             const Surroundings& surroundings, const StoreContext& context) {
  if (!folder.is_raft) return AnalyzeStream(store, folder, surroundings, context);
  js::Keyring keys(store.keys);
  const js::StreamFiles files = js::ReadStreamFiles(store.tree, folder, keys);
  FindingsByRelease findings(context.ranges);
  for (const Releases& range : context.ranges) {
    const Commands& commands = context.question.commands;
    Findings found = GroupKeyFindings(folder, files, context.server, range.first, commands);
    Append(GroupBlockFindings(folder, files, context.server, range.first, commands), found);
    findings.Add(std::move(found));
  }
  return {{}, std::move(findings).Combined()};
}

// Tells the store's workers how many blocks of all streams are read.
class BlockProgress {
 public:
  BlockProgress(const stores::Workers& workers, const std::vector<js::StreamFolder>& folders)
      : workers_(workers) {
    for (const js::StreamFolder& folder : folders)
      all_ += folder.is_raft ? 0 : folder.blocks.size();
    workers_.on_progress(0, all_, 0);
  }

  // Workers for one stream, with THREADS threads.
  stores::Workers ForStream(size_t threads) {
    return {threads, workers_.parallel_for,
            [this, before = uint64_t{0}](size_t done, size_t, uint64_t bytes) mutable {
              if (done == 0) return;
              const std::lock_guard lock(mutex_);
              bytes_ += bytes - std::exchange(before, bytes);
              workers_.on_progress(++done_, all_, bytes_);
            }};
  }

 private:
  const stores::Workers& workers_;
  std::mutex mutex_;
  size_t all_ = 0;
  size_t done_ = 0;
  uint64_t bytes_ = 0;
};

using ContextOf = std::function<StoreContext(const js::StreamFolder&)>;

std::vector<AnalysedStream> AnalyzeFolders(const stores::StoreToRead& store,
                                           const std::vector<js::StreamFolder>& folders,
                                           const std::vector<Surroundings>& surroundings,
                                           const ContextOf& context_of) {
  std::vector<AnalysedStream> results(folders.size());
  BlockProgress progress(store.workers, folders);
  const auto analyze = [&](size_t i, size_t threads) {
    const stores::StoreToRead part{
        store.tree, {}, store.place, store.keys, progress.ForStream(threads)};
    results[i] = AnalyzeFolder(part, folders[i], surroundings[i], context_of(folders[i]));
  };
  store.workers.ForEach(folders.size(), [&](size_t i) {
    if (folders[i].blocks.size() < kBlocksToShare) analyze(i, 1);
  });
  for (size_t i = 0; i < folders.size(); ++i) {
    if (folders[i].blocks.size() >= kBlocksToShare) analyze(i, store.workers.threads);
  }
  return results;
}

// Returns each configuration of REQUEST once.
std::vector<const ServerConfig*> ConfigsOf(const Request& request) {
  std::vector<const ServerConfig*> configs;
  if (request.config) configs.push_back(&*request.config);
  std::set<std::string> files;
  for (const auto& [node, config] : request.node_configs) {
    if (files.insert(config.file).second) configs.push_back(&config);
  }
  return configs;
}

// Unless a release is named, a configuration that only recent releases can parse is one of theirs.
// If none of them has written the store, either they or its WRITERS may be meant.
Releases ReleasesAskedAbout(const Request& request, const Releases& writers) {
  if (request.question.releases) return *request.question.releases;
  if (std::ranges::none_of(ConfigsOf(request), &ServerConfig::has_recent_syntax)) return writers;
  const Releases readers = {release::kReadsUnitAndDigitAsText, release::kKnownReleases.last};
  return writers.Overlaps(readers) ? writers.Intersection(readers)
                                   : Releases{writers.first, readers.last};
}

// A copy for 2.9 has other files than one for a later release. The suggested commands therefore
// name the release, unless it is of the same kind as the WRITERS.
Request WithTargetRelease(Request request, const Releases& writers) {
  if (!request.question.releases) return request;
  const Releases& target = *request.question.releases;
  const bool differs = target.last < release::kHasStreamIndex
                           ? writers.last >= release::kHasStreamIndex
                           : writers.first < release::kHasStreamIndex;
  if (differs && target.first.minor == target.last.minor)
    request.question.commands.SetTargetRelease(ToText(target));
  return request;
}

void AddConfigurationFindings(const Request& request, const std::vector<Releases>& ranges,
                              Analysis& analysis) {
  for (const ServerConfig* config : ConfigsOf(request)) {
    FindingsByRelease by_release(ranges);
    for (const Releases& range : ranges) by_release.Add(StartFindings(*config, range.first));
    Findings found = std::move(by_release).Combined();
    AddConfigurationDoubts(*config, found);
    for (Finding& finding : found) {
      if (!request.node_configs.empty()) finding.cause.insert(0, config->file + ": ");
    }
    Append(std::move(found), analysis.findings);
  }
}

void AddSourceFindings(const js::SourceNotes& notes, const std::vector<js::StreamFolder>& folders,
                       const Commands& commands, Analysis& analysis) {
  AddArchiveFindings(notes.archive_problems, analysis.findings);
  for (const js::BackupNote& backup : notes.backups) {
    const auto folder = std::ranges::find(folders, backup.folder, &js::StreamFolder::path);
    if (folder == folders.end()) {
      AddEmptyBackupFinding(backup, analysis.findings);
      continue;
    }
    const auto stream = std::ranges::find(analysis.streams, folder->shown, &StreamOutcome::name);
    if (stream != analysis.streams.end())
      AddBackupFindings(backup, *stream, commands, analysis.findings);
  }
  if (!notes.backups.empty()) analysis.remarks.push_back(BackupRemark(notes.backups.size()));
}

// An unset variable may hold the key, so the request to set it replaces the request for a key.
void AskForVariablesFirst(const ServerConfig& config, Findings& findings) {
  if (!std::ranges::contains(config.unset_variables, UnsetVariable::Reach::kSettings,
                             &UnsetVariable::reach))
    return;
  for (Finding& finding : findings) {
    if (finding.effect != Effect::kNotUnderstood || !Has(finding, kAsksForInput)) continue;
    finding.advice.clear();
    finding.command.clear();
  }
}

// A server that does not start serves nothing.
void ApplyFailedStart(Analysis& analysis) {
  if (!PreventsStart(analysis.findings)) return;
  const bool is_certain = std::ranges::any_of(analysis.findings, [](const Finding& it) {
    return it.effect == Effect::kNoStart && !it.depends_on_release;
  });
  for (StreamOutcome& stream : analysis.streams) {
    stream.served_at_first_start = is_certain ? std::optional<uint64_t>(0) : std::nullopt;
    stream.served_at_second_start = stream.served_at_first_start;
  }
}

}  // namespace

Result<Analysis> Analyze(const stores::StoreToRead& store, const Request& request) {
  return Analyze(store, js::LayoutOf(store), request);
}

Result<Analysis> Analyze(const stores::StoreToRead& given, const js::StoreLayout& layout,
                         const Request& request) {
  const stores::StoreToRead store{given.tree, given.files, given.place,
                                  WithConfiguredKeys(given.keys, request), given.workers};
  const Overview overview = ReadOverview(store, layout.folders);
  const Releases writers = WritersOf(overview, js::NotesOf(store.tree));

  Analysis analysis{"nats-server", ReleasesAskedAbout(request, writers)};
  analysis.remarks.push_back({"Store", "It was written by nats-server " + ToText(writers) + "."});
  js::Keyring keys(store.keys);
  const js::ClusterNodes nodes(store, layout.folders, keys);
  const Request targeted = WithTargetRelease(request, writers);
  const NodeServers servers(targeted, store.keys, overview.keys, nodes.nodes().size(),
                            analysis.findings);
  KeyUse use;
  for (const auto& [name, of_node] : overview.keys) use.AddNode(of_node);
  if (use.files > 0) {
    Append(PlaintextFindings(store.tree, layout, overview.plaintext_blocks, servers,
                             request.question.commands),
           analysis.findings);
  }
  DescribeKeys(use, store.keys, writers, analysis);
  const std::vector<Releases> ranges =
      AlikeRanges(ReleasesToJudge(analysis.releases, analysis.findings));
  if (!request.applies_only_limits) AddConfigurationFindings(request, ranges, analysis);
  std::vector<Surroundings> surroundings =
      SurveySurroundings(store, layout.folders, overview.settings, servers, analysis.findings);
  NoteTemporaryBlocks(layout, surroundings);
  ReplicaComparison replicas;
  replicas.AddNodes(nodes);
  OriginComparison origins(store, layout.folders, nodes, servers);
  const StreamObserver observe = [&](const auto& folder, const auto& files, const auto& scan) {
    if (nodes.nodes().size() > 1) replicas.Add(store, nodes, folder, files, scan);
    origins.Add(folder, files, scan);
    if (request.observe) request.observe(folder, files, scan);
  };
  const ContextOf context_of = [&](const js::StreamFolder& folder) {
    const NodeServer& node = servers.Of(folder);
    return StoreContext{node.request.question, node.server, ranges, observe, nodes};
  };
  std::vector<AnalysedStream> results =
      AnalyzeFolders(store, layout.folders, surroundings, context_of);
  for (size_t i = 0; i < results.size(); ++i) {
    if (!layout.folders[i].is_raft) analysis.streams.push_back(std::move(results[i].outcome));
    Append(std::move(results[i].findings), analysis.findings);
  }
  replicas.Report(request.question.commands, analysis);
  origins.Report(request.question, ranges, analysis);
  AddNodeFindings(nodes, layout.folders, servers, analysis.findings);
  Append(QuorumFindings(nodes, layout.folders, request.question.commands), analysis.findings);
  FindingsByRelease of_limits(ranges);
  for (const Releases& range : ranges)
    of_limits.Add(GroupLimitFindings(nodes, layout.folders, servers, range.first));
  Append(std::move(of_limits).Combined(), analysis.findings);
  AddOtherFileFindings(layout, analysis.findings);
  AddSourceFindings(js::NotesOf(store.tree), layout.folders, request.question.commands, analysis);
  ApplyFailedStart(analysis);
  StateAssumptions({request, given.keys, store.keys, servers, nodes}, analysis);
  for (const ServerConfig* config : ConfigsOf(request))
    AskForVariablesFirst(*config, analysis.findings);
  return analysis;
}

}  // namespace atrest::analysis::jetstream
