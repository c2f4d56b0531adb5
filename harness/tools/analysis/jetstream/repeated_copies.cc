#include "harness/tools/analysis/jetstream/repeated_copies.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "harness/nats/settings.h"
#include "harness/nats/subjects.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;

// The last records that a stream has from one source.
struct SourceTrace {
  struct Record {
    uint64_t own = 0;  // Its sequence in the stream.
    uint64_t of_origin = 0;
  };
  Record held = {};
  Record any = {};
};

std::vector<SourceTrace> TraceSources(const js::StreamBlocks& blocks, const js::StreamScan& scan,
                                      const js::Sequences& held,
                                      const std::vector<js::Origin>& origins) {
  std::vector<SourceTrace> traces(origins.size());
  const auto note = [&](const stores::FoundMessage& message) {
    for (size_t i = 0; i < origins.size(); ++i) {
      SourceTrace& trace = traces[i];
      if (message.sequence <= trace.held.own) continue;
      const SourceTrace::Record record{message.sequence, origins[i].SequenceOf(message)};
      if (record.of_origin == 0) continue;
      if (held.Contains(record.own)) trace.held = record;
      if (record.own > trace.any.own) trace.any = record;
    }
  };
  if (scan.log.tail.group != nullptr) {
    for (js::LogCursor cursor(scan.log.tail); cursor.Next();) note(cursor.message());
  }
  for (auto block = scan.blocks.rbegin(); block != scan.blocks.rend(); ++block) {
    if (std::ranges::all_of(traces, [](const SourceTrace& it) { return it.held.own > 0; })) break;
    blocks.Read(block->number, note);
  }
  return traces;
}

// Origin::filters begins with the filters of the source, which form feeds separate.
bool IsSourced(const js::Origin& origin, std::string_view subject) {
  std::string_view rest = std::string_view(origin.filters).substr(0, origin.filters.find(' '));
  while (!rest.empty()) {
    const std::string_view filter = rest.substr(0, rest.find('\f'));
    if (nats::FilterMatches(filter, subject)) return true;
    rest.remove_prefix(std::min(rest.size(), filter.size() + 1));
  }
  return false;
}

// The sequence of the origin at which RELEASE resumes SOURCE; empty if that repeats nothing.
std::optional<uint64_t> ResumptionOf(const ForgetfulSource& source,
                                     const release::Release& release) {
  const bool is_tracked = release >= release::kTracksSources;
  if (is_tracked && source.is_saved) return std::nullopt;
  const uint64_t position = is_tracked ? source.origin.position : source.held;
  if (position > 0) return position + 1;
  if (source.origin.start > 0) return source.origin.start;
  if (source.resumes_by_time || release < release::kRestartsSources) return std::nullopt;
  return 1;
}

}  // namespace

std::vector<ForgetfulSource> ForgetfulSourcesOf(const js::StreamBlocks& blocks,
                                                const js::StreamScan& scan,
                                                const js::Recovery& recovery) {
  const nats::StreamSettings settings(blocks.files.meta.json);
  const js::Sequences& held = recovery.served;
  const uint64_t skipped = std::max<uint64_t>(scan.rules.first_sequence, 1) - 1;
  const uint64_t last = recovery.last_sequence;
  if (settings.is_mirror() || last <= skipped + held.size()) return {};
  std::vector<js::Origin> origins = js::OriginsOf(blocks.files.meta.json);
  const std::vector<SourceTrace> traces = TraceSources(blocks, scan, held, origins);
  js::FindPositions(blocks, &scan.log.tail, held, scan.last, origins);
  std::vector<const js::Sequences*> parts = {&scan.log.block.messages};
  for (const js::BlockScan& block : scan.blocks) parts.push_back(&block.messages);
  const js::Sequences recorded = js::Sequences::UnionOf(parts);
  const bool is_indexed = recovery.index == js::IndexUse::kAccepted;
  const int64_t last_ns = std::max(scan.last.timestamp_ns, scan.log.tail.last.timestamp_ns);
  std::vector<ForgetfulSource> sources;
  size_t i = 0;
  for (const nlohmann::json& entry : settings.sources()) {
    const SourceTrace& trace = traces[i];
    ForgetfulSource source{origins[i++], trace.held.of_origin};
    source.copied = std::max(trace.any.of_origin, source.origin.position);
    // When 2.15 rebuilds the index, it also finds the positions in removed messages.
    if (!is_indexed) source.origin.position = source.copied;
    source.is_saved = is_indexed && blocks.files.side_files.contains("sources.db");
    const js::SequenceRange later{std::max(trace.any.own, skipped) + 1, last};
    if (!source.is_saved && recorded.Within(later).size() < later.size())
      source.untraced_until_ns = last_ns > 0 ? last_ns : INT64_MAX;
    source.is_only_input = origins.size() == 1 && settings.subjects().empty();
    source.resumes_by_time =
        recovery.first_sequence > 1 || !nats::TextOf(entry, "opt_start_time").empty();
    source.is_in_cluster = scan.rules.is_in_cluster;
    source.last = last;
    // A source with a durable consumer of its own keeps its position in the origin.
    const bool is_durable = nats::PartOf(entry, "consumer").is_object();
    if (!is_durable && (source.copied > source.held || source.untraced_until_ns))
      sources.push_back(std::move(source));
  }
  return sources;
}

RepeatedCopies::Repeats RepeatedCopies::Count(const ForgetfulSource& source,
                                              const js::StreamFolder& origin, uint64_t from) {
  if (std::exchange(read_, &origin) != &origin) {
    const stores::StoreToRead quiet{store_.tree, {}, store_.place, store_.keys};
    js::Keyring keys(store_.keys);
    files_ = js::ReadStreamFiles(store_.tree, origin, keys);
    scan_ = js::ScanStream(quiet, origin, files_, now_ns_, &nodes_);
    served_ = js::Recover(files_, scan_, {release::kKnownReleases.last}).served;
  }
  // Without records, old messages may also be a backlog that the stream has yet to copy.
  Repeats repeats{0, source.is_only_input && scan_.rules.retention == js::Retention::kLimits};
  bool is_past = false;
  const auto count = [&](const stores::FoundMessage& message) {
    const bool is_recorded = message.sequence <= source.copied;
    is_past = !is_recorded && message.timestamp_ns > source.untraced_until_ns.value_or(INT64_MIN);
    if (is_past || message.sequence < from || !served_.Contains(message.sequence) ||
        !IsSourced(source.origin, message.subject)) {
      return;
    }
    ++repeats.count;
    repeats.is_certain = repeats.is_certain || is_recorded;
  };
  for (const js::BlockScan& block : scan_.blocks) {
    if (!is_past && block.last.sequence >= from)
      js::StreamBlocks{store_.tree, origin, files_}.Read(block.number, count);
  }
  if (scan_.log.tail.group != nullptr) {
    for (js::LogCursor cursor(scan_.log.tail); !is_past && cursor.Next();) count(cursor.message());
  }
  return repeats;
}

void RepeatedCopies::Add(const js::StreamFolder& folder, const ForgetfulSource& source,
                         const js::StreamFolder* origin, const release::Release& release,
                         Findings& findings) {
  const auto from = ResumptionOf(source, release);
  if (!from || (*from > source.copied && !source.untraced_until_ns)) return;
  Repeats repeats;
  if (origin != nullptr) {
    const auto [known, is_new] = counted_.try_emplace({&source, *from});
    if (is_new) known->second = Count(source, *origin, *from);
    repeats = known->second;
    if (repeats.count == 0) return;
  } else if (*from > source.copied && !source.is_only_input && *from != source.origin.start) {
    return;  // Nothing suggests that the removed messages came from this source.
  }
  Finding finding = repeats.is_certain
                        ? Finding{"source-copied-again", Effect::kServedWrongly}
                        : Finding{"source-may-be-copied-again", Effect::kUnpredictable};
  finding.stream = folder.shown;
  finding.folder = folder.path;
  finding.messages = repeats.count;
  finding.cause = std::string("A sourcing stream ") + (repeats.is_certain ? "has" : "may have") +
                  " removed the last messages that it copied from " + source.origin.stream +
                  ". A server resumes at sequence " + std::to_string(*from) +
                  " of that origin, and copies those that the origin still has a second time, so "
                  "that finished jobs can return.";
  finding.advice =
      "Keep the consumers disconnected during the start. The repeated messages follow sequence " +
      std::to_string(source.last) + ". To be rid of them, " + kHowToDeleteRepeats +
      " From 2.15 on, a server remembers what it has copied through a clean stop.";
  findings.push_back(std::move(finding));
}

}  // namespace atrest::analysis::jetstream
