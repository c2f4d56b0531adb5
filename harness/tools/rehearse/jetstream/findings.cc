#include "harness/tools/rehearse/jetstream/findings.h"

#include <algorithm>
#include <deque>
#include <set>
#include <utility>

#include "harness/base/text.h"
#include "harness/stores/file_tree.h"
#include "harness/stores/jetstream/keyring.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/jetstream/analyze.h"
#include "harness/tools/analysis/jetstream/replica_comparison.h"
#include "harness/tools/rehearse/plan_findings.h"
#include "reference/base/assign.h"
#include "reference/base/utf8.h"

namespace atrest::rehearse {

analysis::Findings UntestedSettings(const JetstreamConfig& config, const JetstreamStored& stored,
                                    const std::string& original) {
  using analysis::StoreDirMatch;
  const analysis::ServerConfig& planned = config.planned;
  analysis::Findings findings;
  const StoreDirMatch match = analysis::MatchStoreDir(planned, original);
  // Without a configuration file, the user has planned no directory at all.
  if (match != StoreDirMatch::kSame && (match != StoreDirMatch::kUnset || !planned.file.empty()))
    findings.push_back(OtherDirectoryFinding(planned.store_dir, original, "-sd"));
  if (planned.max_pending.value_or(0) > 0 &&
      stored.largest_message >= static_cast<uint64_t>(*planned.max_pending)) {
    findings.push_back(UntestedFinding(
        "max-pending-replaced",
        "The largest message has " + Counted(stored.largest_message, "byte") +
            ", which exceeds the planned max_pending, so the server may disconnect the clients "
            "that ask for it. The rehearsal used a higher limit.",
        "Raise max_pending."));
  }
  std::vector<std::string> untested = config.untested;
  for (const std::string& name : config.left_out) {
    if (stored.has_headers && ToLower(name) == "no_header_support") untested.push_back(name);
  }
  if (!untested.empty()) {
    findings.push_back(UntestedFinding(
        "settings-left-out",
        "These settings were left out, and could change what clients receive: " + Join(untested) +
            ".",
        ""));
  }
  const bool stays_clustered = !planned.cluster_name.empty() || !planned.ClusteredBy().empty();
  if (stored.peers.size() > 1 && !planned.file.empty() && !stays_clustered) {
    findings.push_back(UntestedFinding(
        "cluster-added",
        "The stores were rehearsed as a cluster, but the planned configuration has no cluster. A "
        "single server does not load replicated streams.",
        "Add the cluster section to the configuration."));
  }
  return findings;
}

analysis::Finding RenamedNodesFinding(const std::vector<std::string>& names) {
  analysis::Finding finding{"renamed-nodes", analysis::Effect::kDeleted};
  finding.cause = "The cluster has no node with the planned server_name " + Join(names, " or ") +
                  ". A cluster identifies its nodes by name, and renamed nodes delete the streams "
                  "that are assigned to their old names.";
  finding.advice = "Keep the current names.";
  return finding;
}

analysis::Findings FindingsOfCluster(const std::vector<analysis::Analysis>& nodes) {
  std::set<std::string> intact;
  for (const analysis::Analysis& node : nodes) {
    std::set<std::string> streams;
    for (const analysis::StreamOutcome& stream : node.streams) streams.insert(stream.name);
    for (const analysis::Finding& finding : node.findings) {
      if (!analysis::IsSafe(finding.effect)) streams.erase(finding.stream);
    }
    intact.merge(streams);
  }
  analysis::Findings findings;
  for (const analysis::Analysis& node : nodes) {
    for (const analysis::Finding& finding : node.findings) {
      const bool is_behind = finding.id == analysis::ids::kNodeBehind ||
                             finding.id == analysis::ids::kConsumerAheadOfNode ||
                             finding.id == analysis::ids::kStreamMissingOnNode;
      findings.push_back(finding);
      if (is_behind && intact.contains(finding.stream))
        findings.back().effect = analysis::Effect::kHarmless;
    }
  }
  return findings;
}

Status AnalyzeCopies(const Folders& copies, const std::vector<analysis::ServerConfig>& planned,
                     const Setup& setup, const std::string& server, Contents& contents,
                     analysis::Findings& findings, SourceFinder& sources) {
  const auto release = analysis::ParseReleases(server.substr(server.rfind(' ') + 1));
  std::vector<analysis::Analysis> nodes;
  std::deque<stores::PosixTree> trees;
  std::deque<stores::StoreToRead> listed;
  std::deque<stores::jetstream::ClusterNodes> groups;
  analysis::jetstream::ReplicaComparison replicas;
  for (size_t i = 0; i < copies.size(); ++i) {
    analysis::jetstream::Request request{setup.questions[i], planned[i]};
    if (release.ok()) request.question.releases = release.value();
    stores::PosixTree& tree =
        trees.emplace_back(copies[i], stores::PosixTree::Options{.follow_links = true});
    ATREST_ASSIGN(auto entries, tree.List());
    listed.push_back({tree, std::move(entries), copies[i], setup.keys, setup.workers});
    const stores::StoreToRead& store = listed.back();
    stores::jetstream::Keyring keys(store.keys);
    replicas.AddNodes(groups.emplace_back(store, stores::jetstream::FoldersOf(store), keys));
    request.observe = [&](const auto& folder, const auto& files, const auto& scan) {
      replicas.Add(store, groups.back(), folder, files, scan);
      sources.Add({tree, folder, files}, scan);
    };
    // UntestedSettings has judged these.
    request.check_store_dir = false;
    request.config->not_understood.clear();
    if (copies.size() > 1) request.config->has_cluster_port = true;
    ATREST_ASSIGN(analysis::Analysis found, analysis::jetstream::Analyze(store, request));
    // To find out what an unknown release does is the purpose of a rehearsal. What the analysis
    // expects from the nearest known release is then only a doubt.
    const bool is_unknown_release = std::erase_if(found.findings, [](const analysis::Finding& it) {
                                      return it.id == analysis::ids::kUnknownRelease;
                                    }) > 0;
    for (analysis::Finding& finding : found.findings) {
      if (is_unknown_release && !analysis::IsAboutFiles(finding.effect))
        finding.depends_on_release = true;
    }
    for (const analysis::StreamOutcome& outcome : found.streams) {
      const auto stream = contents.find(outcome.name);
      if (stream == contents.end()) continue;
      stream->second.last_used =
          std::max(stream->second.last_used.value_or(0), outcome.last_sequence);
    }
    nodes.push_back(std::move(found));
  }
  for (analysis::Finding& finding : FindingsOfCluster(nodes))
    findings.push_back(std::move(finding));
  analysis::Analysis whole;
  replicas.Report(setup.questions.front().commands, whole);
  findings.insert(findings.end(), whole.findings.begin(), whole.findings.end());
  return {};
}

}  // namespace atrest::rehearse
