#include "harness/conformance/oracles/exhaustive/leak_watch.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "harness/conformance/cases/exhaustive/store_plan.h"
#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/oracles/disk/jetstream/file_kinds.h"
#include "harness/conformance/oracles/disk/jetstream/truth.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/verdict/weight.h"
#include "harness/stores/content_digest.h"
#include "harness/stores/jetstream/streams.h"
#include "reference/base/assign.h"

namespace atrest::enumeration {
namespace {

// The search names a payload by its phase and its history, and any key like this.
constexpr char kKeySecret[] = "k";
// The search for masks is slow. A channel with known plaintext alone has smaller files.
constexpr uint64_t kMaskedFileMax = 60'000;

// What all payloads of one history and phase contain. The search tells its texts apart by their
// first bytes, so this leaves out most of what all histories have in common.
std::string SharedPartOf(const std::string& phase_and_name) {
  constexpr std::string_view kSecret = compare::kSecretText;
  return std::string(kSecret.substr(kSecret.size() - 4)) + phase_and_name + "#0000";
}

disktruth::Finding ExposureOf(const Leak& leak, const ExhaustiveTest& test, bool is_at_end) {
  const char* const of_channels = test.head.cluster ? "D-10" : "D-01";
  const std::string& path = leak.found.file;
  disktruth::Finding found{disktruth::Check::kCanary,
                           scenario::IsOfJetstream(test.head) ? "J-encrypted" : of_channels,
                           verdict::Level::kMust,
                           path,
                           leak.found.offset,
                           "no plaintext",
                           "a payload that was published under a key",
                           ""};
  found.impact = leak.found.impact;
  const bool is_key = leak.history.empty();
  const bool is_old = leak.is_from_before && !HasKey(test.changed.before);
  if (is_key || leak.is_in_output()) {
    found.requirement = leak.is_in_output() ? "H-secret-in-log" : "H-key-on-disk";
    found.level = verdict::Level::kShould;
    if (is_old) found.seen = "a payload from before the first key";
    if (is_key) found.seen = "a key";
    found.evidence = is_key ? "key" : "payload";
  } else if (is_old) {
    const disktruth::StoreFile file = disktruth::ClassifyFile(path);
    const bool is_in_place = file.IsBlockInPlace(test.head.cluster.has_value()) &&
                             file.IsPermanent() &&
                             compare::HistoryOfStream(file.name) == leak.history;
    if (!is_in_place) found.impact = {.stream = leak.history, .facts = {"copied_file"}};
    found.check = disktruth::Check::kCipher;
    found.requirement = "H-js-converted";
    found.level = verdict::Level::kShould;
    found.seen = path.ends_with(".blk") ? "a block of a stream is still in plaintext"
                                        : "a payload from before the first key";
  }
  if (leak.found.is_encoded || (is_old && !is_at_end))
    found.reported_as = verdict::Check::kWiderSearch;
  if (!leak.found.written_to.empty()) {
    found.written_to = leak.found.written_to;
    found.reported_as = leak.found.reported_as;
    found.seen += leak.found.seen.substr(leak.found.seen.find(':'));
  }
  return found;
}

}  // namespace

LeakWatch::LeakWatch(std::span<const ShortHistory> histories, const Course& course,
                     const scenario::Scenario& scenario, driver::Driver& server)
    : histories_(histories),
      course_(course),
      keys_(scenario.keys),
      is_jetstream_(scenario::IsOfJetstream(scenario)),
      knows_blocks_(is_jetstream_ && server.Info().observables().knows_layout),
      server_(server),
      tree_(std::in_place, server),
      writes_(server),
      named_keys_(disktruth::NamedKeysOf(scenario.keys)),
      masks_("H-nonce-reuse", kMaskedFileMax) {
  // Only then does an adapter's standard error count as output. JetStream would be asked more.
  if (!is_jetstream_) server.WatchState();
}

disktruth::ClearWatch LeakWatch::NewWatch() const {
  disktruth::ClearWatch watch({});
  for (const auto& [name, key] : keys_) watch.AddKey(kKeySecret, key);
  disktruth::Mode mode;
  mode.is_judged = mode.encrypt = true;
  watch.Start(mode);
  const bool is_first_key = !HasKey(course_.before) && HasKey(course_.read[0]);
  for (const ShortHistory& history : histories_) {
    const std::string before = kBeforeChange + history.name;
    const std::string after = kAfterChange + history.name;
    watch.Publish(SharedPartOf(after), after);
    if (!is_first_key) watch.Publish(SharedPartOf(before), before);
    if (is_first_key && is_jetstream_) watch.AddUnconverted(SharedPartOf(before), before);
  }
  return watch;
}

Leak LeakWatch::LeakOfSecret(disktruth::Finding found) {
  if (found.secret == kKeySecret) return {"", false, std::move(found)};
  return {found.secret.substr(1), found.secret.front() == kBeforeChange, std::move(found)};
}

std::vector<Leak> LeakWatch::FollowWrites(const scenario::Step& step,
                                          const verdict::Observation& seen,
                                          std::set<std::string>& gaps) {
  disktruth::Findings found;
  gaps.insert_range(writes_.Observe(step, seen, {&secrets_.canaries(), true}, found));
  std::vector<Leak> leaks;
  for (disktruth::Finding& one : found) leaks.push_back(LeakOfSecret(std::move(one)));
  return leaks;
}

Result<std::vector<Leak>> LeakWatch::Look() {
  disktruth::ClearWatch watch = NewWatch();
  judge::DiskTree& tree = *tree_;
  ATREST_ASSIGN(disktruth::Findings found, watch.Look(tree, ""));
  if (!found.empty() && knows_blocks_) {
    for (disktruth::Finding& one : found) {
      if (one.requirement == "D-01") one.requirement = "J-encrypted";
    }
    ATREST_ASSIGN(const Folders folders, FoldersOfStreams(tree));
    disktruth::NoteClosedBlocks(folders, found);
  }
  ATREST_ASSIGN(const disktruth::Findings old, watch.LookForUnconverted(tree, ""));
  found.append_range(old);
  std::vector<Leak> leaks;
  for (disktruth::Finding& one : found) {
    one.offset = tree.FileOffset(one.file, one.offset);
    if (!one.secret.empty()) leaks.push_back(LeakOfSecret(std::move(one)));
  }
  tree_.emplace(server_);
  return leaks;
}

// Raft logs are left out, because elections rewrite them by chance.
Result<LeakWatch::Folders> LeakWatch::FoldersOfStreams(stores::Tree& tree) const {
  ATREST_ASSIGN(std::vector<stores::TreeEntry> files, tree.List());
  std::erase_if(files, [](const stores::TreeEntry& entry) {
    const disktruth::StoreFile file = disktruth::ClassifyFile(entry.path);
    return file.group != disktruth::StoreFile::Group::kStream || !file.IsPermanent();
  });
  return stores::jetstream::FoldersOf({tree, std::move(files), "", named_keys_});
}

Result<std::vector<Leak>> LeakWatch::LookForReuse() {
  disktruth::Findings found;
  judge::DiskTree tree(server_);
  if (knows_blocks_) {
    ATREST_ASSIGN(const Folders folders, FoldersOfStreams(tree));
    ATREST_TRY(key_files_.Read(tree, folders));
    ATREST_TRY(blocks_.Look(tree, folders, key_files_, found));
  } else if (!is_jetstream_ && histories_.front().is_paired()) {
    ATREST_TRY(masks_.Look(tree, found));
  }
  std::vector<Leak> leaks;
  for (disktruth::Finding& one : found) {
    const std::string stream = is_jetstream_ ? disktruth::ClassifyFile(one.file).name : "";
    leaks.push_back({compare::HistoryOfStream(stream), false, std::move(one)});
  }
  return leaks;
}

Status LeakWatch::Adopt() {
  writes_.AssumeWrittenStore();
  return HasKey(course_.before) ? LookForReuse().status() : Status();
}

void AddKnownPlaintext(scenario::Scenario& scenario) {
  constexpr size_t kSmallPayloadMax = 100;
  for (scenario::Step& step : scenario.steps) {
    auto* const publish = std::get_if<scenario::Publish>(&step.action);
    if (publish == nullptr) continue;
    for (std::string& payload : publish->payloads) {
      if (!payload.empty() && payload.size() <= kSmallPayloadMax)
        payload += disktruth::KnownPlaintext(disktruth::ContentDigest(AsBytes(payload)));
    }
  }
}

verdict::Finding FindingOf(const Leak& leak, const ExhaustiveTest& test, bool is_at_end) {
  verdict::Finding finding = disktruth::ForVerdict(leak.found.check == disktruth::Check::kNonces
                                                       ? leak.found
                                                       : ExposureOf(leak, test, is_at_end));
  finding.suite = verdict::SuiteOf(finding.requirement);
  return finding;
}

}  // namespace atrest::enumeration
