#include "harness/tools/analysis/jetstream/origin_comparison.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "harness/nats/settings.h"
#include "harness/stores/jetstream/recovery.h"
#include "harness/stores/jetstream/source_notes.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/jetstream/release_findings.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;

// One stream of one server or cluster.
struct LinkedStream {
  const LinkedCopy* furthest = nullptr;
  uint64_t copies = 0;
  bool is_readable = true;
  // Some of its first and last messages, by sequence. They are read on demand.
  struct Sample {
    int64_t timestamp_ns = 0;
    uint64_t payload_hash = 0;
  };
  std::map<uint64_t, Sample> samples = {};
  bool is_sampled = false;

  bool is_mirror() const { return !furthest->origins.empty() && furthest->origins[0].is_mirrored; }
};

// A stream that an external origin may be. A store does not record its domain or its exports, so
// only the messages can tell.
struct OriginCandidate {
  enum class Likeness { kUnknown, kSame, kReplaced, kOther };

  const js::Origin* origin = nullptr;
  LinkedStream* stream = nullptr;
  Likeness likeness = Likeness::kUnknown;
};

class OriginJudge {
 public:
  OriginJudge(const stores::StoreToRead& store, const js::ClusterNodes& nodes,
              const Question& question, const std::vector<Releases>& ranges, Findings& findings)
      : store_(store),
        nodes_(nodes),
        commands_(question.commands),
        ranges_(ranges),
        findings_(findings),
        repeats_(store, nodes, question.now_ns) {}

  void Add(const LinkedCopy& copy) {
    LinkedStream& stream = streams_[copy.folder->stream][HomeOf(copy, copy.folder->stream)];
    if (stream.furthest == nullptr || stream.furthest->last < copy.last) stream.furthest = &copy;
    stream.is_readable = stream.is_readable && copy.is_readable;
    ++stream.copies;
  }

  void JudgeAll() {
    for (const auto& [name, homes] : streams_) {
      for (const auto& [home, stream] : homes) Judge(*stream.furthest);
    }
  }

 private:
  using Likeness = OriginCandidate::Likeness;

  // Identifies the server or cluster, and the account, where the server of COPY finds the stream
  // NAME. The nodes of a cluster agree on its creation time.
  std::string HomeOf(const LinkedCopy& copy, const std::string& name) const {
    const std::string qualified = js::QualifiedName(copy.folder->account, name);
    const js::ClusterNode* node = nodes_.NodeOf(*copy.folder);
    const js::StreamAssignment* assigned =
        node != nullptr ? node->FindAssignment(qualified) : nullptr;
    if (assigned != nullptr) return qualified + " " + assigned->stream.created;
    return qualified + " " + js::NodeDirectoryOf(*copy.folder).value_or("");
  }

  // Returns null if the store lacks the stream.
  const LinkedStream* FindBeside(const LinkedCopy& copy, const std::string& name) const {
    const auto homes = streams_.find(name);
    if (homes == streams_.end()) return nullptr;
    const auto found = homes->second.find(HomeOf(copy, name));
    return found == homes->second.end() ? nullptr : &found->second;
  }

  // A mirror that lags gets the missing sequences from its own origin, so that one counts. Returns
  // null if the store lacks it.
  const LinkedStream* BehindMirrors(const LinkedStream* stream) const {
    constexpr int kChainMax = 100;
    for (int i = 0; i < kChainMax && stream != nullptr; ++i) {
      if (!stream->is_mirror()) return stream;
      const js::Origin& origin = stream->furthest->origins.front();
      stream = origin.api.empty() ? FindBeside(*stream->furthest, origin.stream) : nullptr;
    }
    return nullptr;
  }

  // Whether STREAM, if it is the ORIGIN, will use sequences that were copied already.
  bool IsBehind(const LinkedStream& stream, const js::Origin& origin) const {
    const LinkedStream* first = BehindMirrors(&stream);
    if (first == nullptr || origin.IsReplacedBy(stream.furthest->created)) return false;
    // A single replica may lag, but half of them include one with every committed message.
    const bool is_end_known =
        first->is_readable && (2 * first->copies >= first->furthest->replicas ||
                               !js::NotesOf(store_.tree).backups.empty());
    return is_end_known && !first->furthest->is_sealed && first->furthest->last < origin.position;
  }

  // Whether STREAM has replaced the ORIGIN, but has messages from before the last copied one.
  static bool IsRestored(const LinkedCopy& stream, const js::Origin& origin) {
    return origin.IsReplacedBy(stream.created) && stream.first_ns > 0 &&
           stream.first_ns <= origin.copied_ns;
  }

  void ReportRepetition(const LinkedCopy& copy, const js::Origin& origin) {
    findings_.push_back(
        {.id = "origin-restored",
         .effect = Effect::kServedWrongly,
         .stream = copy.folder->shown,
         .folder = copy.folder->path,
         .cause =
             "The origin " + origin.stream +
             " of a sourcing stream was restored from a backup, or converted to another key or "
             "cipher. From 2.15 on, a server takes it for a new stream and copies its messages "
             "again, so they can appear twice.",
         .advice = "If consumers must not get these messages twice, pause them. After the start, " +
                   std::string(kHowToDeleteRepeats)});
  }

  // A conversion writes a new creation time, which a server uses from its next start on.
  void AddConversionFinding(const LinkedCopy& copy, const js::Origin& origin,
                            Findings& findings) const {
    const auto homes = streams_.find(origin.stream);
    if (origin.is_mirrored || homes == streams_.end()) return;
    const LinkedStream* own = FindBeside(copy, origin.stream);
    const bool is_affected = std::ranges::any_of(homes->second, [&](const auto& home) {
      const LinkedCopy& stream = *home.second.furthest;
      return (&home.second == own) == origin.api.empty() && stream.is_converted &&
             stream.first_ns > 0;
    });
    if (!is_affected) return;
    Finding& finding = findings.emplace_back(
        Finding{"conversion-repeats-source", Effect::kServedWrongly, copy.folder->shown});
    if (!origin.api.empty()) finding.effect = Effect::kUnpredictable;
    finding.folder = copy.folder->path;
    finding.cause = "The origin " + origin.stream +
                    " of a sourcing stream gets a new creation time when a server encrypts it or "
                    "changes its key or cipher. At its second start, 2.15 takes the origin for a "
                    "new stream and copies its messages again, so they appear twice.";
    finding.start = 2;
    Recommend(Step::kReseal, commands_, finding);
  }

  void ReportRepeats(const LinkedCopy& copy) {
    if (copy.is_sealed || (copy.origins.empty() && copy.forgetful_sources.empty())) return;
    FindingsByRelease by_release(ranges_);
    for (const Releases& range : ranges_) {
      Findings found;
      for (const js::Origin& origin : copy.origins) {
        if (range.first >= release::kTracksSources) AddConversionFinding(copy, origin, found);
      }
      for (const ForgetfulSource& source : copy.forgetful_sources) {
        const LinkedStream* own =
            source.origin.api.empty() ? FindBeside(copy, source.origin.stream) : nullptr;
        const bool is_known = own != nullptr && own->is_readable;
        // A single server has no other place for an origin that is not external.
        if (own == nullptr && source.origin.api.empty() && !source.is_in_cluster) continue;
        repeats_.Add(*copy.folder, source, is_known ? own->furthest->folder : nullptr, range.first,
                     found);
      }
      by_release.Add(std::move(found));
    }
    std::ranges::move(std::move(by_release).Combined(), std::back_inserter(findings_));
  }

  void Judge(const LinkedCopy& copy) {
    // The cluster has deleted a stream that its metadata does not list.
    if (nodes_.NodeOf(*copy.folder) != nullptr && nodes_.AssignmentOf(*copy.folder) == nullptr)
      return;
    // The findings are about a start on these files, which a backup never gets.
    if (js::NotesOf(store_.tree).backups.empty()) ReportRepeats(copy);
    std::vector<OriginCandidate> candidates;
    for (const js::Origin& origin : copy.origins) {
      if (origin.position == 0) continue;
      const LinkedStream* own = FindBeside(copy, origin.stream);
      if (!origin.api.empty()) {
        AddCandidates(origin, own, candidates);
      } else if (own != nullptr && IsBehind(*own, origin)) {
        ReportAhead(copy, origin, *own, true);
      } else if (own != nullptr && IsRestored(*own->furthest, origin)) {
        ReportRepetition(copy, origin);
      }
    }
    if (candidates.empty()) return;
    CompareMessages(copy, candidates);
    for (const js::Origin& origin : copy.origins) JudgeExternal(copy, origin, candidates);
  }

  // Adds the streams that the external ORIGIN may be, unless none of them is behind. OWN is the
  // stream of that name beside the copy.
  void AddCandidates(const js::Origin& origin, const LinkedStream* own,
                     std::vector<OriginCandidate>& candidates) {
    const auto homes = streams_.find(origin.stream);
    if (homes == streams_.end()) return;
    std::vector<OriginCandidate> found;
    bool is_any_behind = false;
    for (auto& [home, stream] : homes->second) {
      // Leaf nodes often copy a stream of their hub under its name.
      const bool is_sibling =
          std::ranges::any_of(stream.furthest->origins, [&](const js::Origin& its) {
            return its.stream == origin.stream && (its.is_mirrored || its.api == origin.api);
          });
      if (&stream == own || is_sibling) continue;
      found.push_back({&origin, &stream});
      is_any_behind = is_any_behind || IsBehind(stream, origin);
    }
    if (is_any_behind) std::ranges::copy(found, std::back_inserter(candidates));
  }

  void ReadSamples(LinkedStream& stream) const {
    constexpr size_t kSamplesAtEachEnd = 256;
    if (std::exchange(stream.is_sampled, true)) return;
    const js::StreamFolder& folder = *stream.furthest->folder;
    js::Keyring keys(store_.keys);
    const js::StreamFiles files = js::ReadStreamFiles(store_.tree, folder, keys);
    uint64_t last_of_beginning = 0;
    const auto keep = [&](const stores::FoundMessage& message) {
      stream.samples[message.sequence] = {message.timestamp_ns,
                                          js::HashOfSubject(AsText(message.payload))};
      if (stream.samples.size() == kSamplesAtEachEnd) last_of_beginning = message.sequence;
      if (stream.samples.size() <= 2 * kSamplesAtEachEnd) return;
      const auto middle = stream.samples.upper_bound(last_of_beginning);
      stream.samples.erase(middle == stream.samples.end() ? stream.samples.begin() : middle);
    };
    // The last block may be empty, so the one before it is read too.
    size_t left = folder.blocks.size();
    for (const uint64_t number : folder.blocks) {
      if (--left < 2 || stream.samples.empty())
        js::StreamBlocks{store_.tree, folder, files}.Read(number, keep);
    }
  }

  // The first message that COPY and a candidate have under the same sequence decides.
  void CompareMessages(const LinkedCopy& copy, std::vector<OriginCandidate>& candidates) const {
    std::map<const js::Origin*, std::vector<OriginCandidate*>> open;
    for (OriginCandidate& candidate : candidates) {
      ReadSamples(*candidate.stream);
      if (!candidate.stream->samples.empty()) open[candidate.origin].push_back(&candidate);
    }
    const auto compare = [&](const stores::FoundMessage& message) {
      for (auto& [origin, waiting] : open) {
        const uint64_t sequence = origin->SequenceOf(message);
        if (sequence == 0) continue;
        std::erase_if(waiting, [&](OriginCandidate* it) { return Decide(sequence, message, *it); });
      }
      std::erase_if(open, [](const auto& entry) { return entry.second.empty(); });
    };
    js::Keyring keys(store_.keys);
    const js::StreamFiles files = js::ReadStreamFiles(store_.tree, *copy.folder, keys);
    for (const uint64_t number : copy.folder->blocks) {
      if (!open.empty()) js::StreamBlocks{store_.tree, *copy.folder, files}.Read(number, compare);
    }
  }

  // COPIED had SEQUENCE in its origin. Returns false if CANDIDATE has no sample to compare it with.
  static bool Decide(uint64_t sequence, const stores::FoundMessage& copied,
                     OriginCandidate& candidate) {
    const auto& samples = candidate.stream->samples;
    const auto sample = samples.find(sequence);
    if (sample == samples.end()) return false;
    const js::Origin& origin = *candidate.origin;
    // A mirror also keeps the time of a message.
    const bool is_same =
        sample->second.payload_hash == js::HashOfSubject(AsText(copied.payload)) &&
        (!origin.is_mirrored || sample->second.timestamp_ns == copied.timestamp_ns);
    // An origin that was created again has only messages from after the last copied one.
    const bool is_younger = samples.begin()->second.timestamp_ns > origin.copied_ns;
    candidate.likeness = is_younger ? Likeness::kReplaced : Likeness::kOther;
    if (is_same) candidate.likeness = Likeness::kSame;
    return true;
  }

  void JudgeExternal(const LinkedCopy& copy, const js::Origin& origin,
                     const std::vector<OriginCandidate>& candidates) {
    const bool is_domain = origin.api.starts_with("$JS.") && origin.api.ends_with(".API");
    const OriginCandidate* behind = nullptr;
    bool may_be_other = false;
    for (const OriginCandidate& candidate : candidates) {
      if (candidate.origin != &origin || candidate.likeness == Likeness::kOther) continue;
      const bool is_same = candidate.likeness == Likeness::kSame;
      const bool is_on_same_server = js::NodeDirectoryOf(*candidate.stream->furthest->folder) ==
                                         js::NodeDirectoryOf(*copy.folder) &&
                                     js::NotesOf(store_.tree).backups.empty();
      if (is_domain && is_on_same_server && !is_same) continue;
      if (!IsBehind(*candidate.stream, origin)) {
        if (is_same) return;
        may_be_other = may_be_other || candidate.likeness == Likeness::kUnknown;
      } else if (behind == nullptr || is_same) {
        behind = &candidate;
      }
    }
    const bool is_certain = behind != nullptr && behind->likeness == Likeness::kSame;
    if (is_certain || (behind != nullptr && !may_be_other))
      ReportAhead(copy, origin, *behind->stream, is_certain);
  }

  void ReportAhead(const LinkedCopy& copy, const js::Origin& origin, const LinkedStream& stream,
                   bool is_certain) {
    const LinkedCopy& behind = *BehindMirrors(&stream)->furthest;
    Finding finding = is_certain ? Finding{ids::kCopyAheadOfOrigin, Effect::kServedWrongly}
                                 : Finding{"copy-may-be-ahead-of-origin", Effect::kUnpredictable};
    finding.stream = behind.folder->shown;
    finding.folder = behind.folder->path;
    finding.messages = origin.position - behind.last;
    const std::string position = std::to_string(origin.position);
    const std::string last = std::to_string(behind.last);
    finding.cause = (origin.is_mirrored ? "The mirror " : "The sourcing stream ") +
                    copy.folder->shown + " has copied its origin up to sequence " + position;
    const std::string recreate =
        "save it with `" + commands_.Of("backup", "--out DIR") +
        "`, and only then delete the mirror or sourcing stream and create it again. That destroys "
        "its consumers and the messages that its origin no longer has.";
    if (is_certain) {
      finding.cause += ", but the origin ends at " + last +
                       ". It is ahead of its origin, so it can skip the origin's new messages up "
                       "to that sequence.";
      finding.advice =
          "`atrest restore` raises the origin's last sequence, so that nothing is skipped. To keep "
          "this store instead, " +
          recreate;
      finding.command = commands_.Of("restore", "--to URL --target-config CONFIG_FILE");
    } else {
      finding.cause += ". That origin is external, and a stream of its name ends at " + last +
                       ". If that stream is the origin, the copy is ahead of it and can skip its "
                       "new messages.";
      finding.advice = "Check whether the origin was created again or restored. If so, " + recreate;
    }
    findings_.push_back(std::move(finding));
  }

  const stores::StoreToRead& store_;
  const js::ClusterNodes& nodes_;
  const Commands& commands_;
  const std::vector<Releases>& ranges_;
  Findings& findings_;
  RepeatedCopies repeats_;
  std::map<std::string, std::map<std::string, LinkedStream>> streams_;  // By name and by HomeOf.
};

}  // namespace

OriginComparison::OriginComparison(const stores::StoreToRead& store,
                                   const std::vector<js::StreamFolder>& folders,
                                   const js::ClusterNodes& nodes, const NodeServers& servers)
    : store_(store), nodes_(nodes), servers_(servers) {
  for (const js::StreamFolder& folder : folders) {
    if (!folder.is_raft) names_.insert(folder.stream);
  }
}

void OriginComparison::Add(const js::StreamFolder& folder, const js::StreamFiles& files,
                           const js::StreamScan& scan) {
  const nats::StreamSettings settings(files.meta.json);
  const js::StreamAssignment* assigned = nodes_.AssignmentOf(folder);
  const js::LogTail& tail = scan.log.tail;
  const js::Place end = tail.last.sequence > scan.last.sequence ? tail.last : scan.last;
  LinkedCopy copy{&folder};
  copy.created = assigned != nullptr ? assigned->stream.created : settings.created();
  copy.last = std::max({end.sequence, tail.missing ? tail.missing->second : 0,
                        std::max<uint64_t>(scan.rules.first_sequence, 1) - 1});
  copy.replicas = settings.replicas();
  copy.is_sealed = settings.is_sealed();
  copy.is_readable =
      settings.is_readable() && std::ranges::none_of(scan.blocks, &js::BlockScan::is_locked);
  // A cluster takes the creation time from its metadata.
  const AssumedServer& server = servers_.Of(folder).server;
  copy.is_converted =
      !scan.rules.is_in_cluster && (files.meta.key ? IsConverted(files, server) : server.has_key);
  if (settings.has_origin()) {
    const js::StreamBlocks blocks{store_.tree, folder, files};
    const js::Recovery recovery = js::Recover(files, scan, {release::kKnownReleases.last});
    if (copy.is_readable) copy.forgetful_sources = ForgetfulSourcesOf(blocks, scan, recovery);
    copy.origins = js::OriginsOf(files.meta.json);
    std::erase_if(copy.origins, [&](const js::Origin& origin) {
      return !origin.is_mirrored && !names_.contains(origin.stream);
    });
    js::FindPositions(blocks, &tail, recovery.served, end, copy.origins);
  }
  const std::lock_guard lock(mutex_);
  copies_[folder.shown] = std::move(copy);
}

void OriginComparison::Report(const Question& question, const std::vector<Releases>& ranges,
                              Analysis& analysis) {
  OriginJudge judge(store_, nodes_, question, ranges, analysis.findings);
  for (const StreamOutcome& stream : analysis.streams) {
    const auto copy = copies_.find(stream.name);
    if (copy == copies_.end()) continue;
    copy->second.last = std::max(copy->second.last, stream.last_sequence);
    copy->second.first_ns = stream.held > 0 ? stream.first_ns : 0;
    judge.Add(copy->second);
  }
  judge.JudgeAll();
}

}  // namespace atrest::analysis::jetstream
