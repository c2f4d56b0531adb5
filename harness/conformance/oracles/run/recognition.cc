#include "harness/conformance/oracles/run/recognition.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/execute/disk.h"
#include "harness/conformance/execute/jetstream/disk.h"
#include "harness/conformance/oracles/disk/disk_finding.h"
#include "harness/stores/jetstream/sealed_file.h"
#include "harness/stores/sealing.h"

namespace atrest::runner {
namespace {

constexpr char kProbeKey[] = "K";
constexpr char kProbeStream[] = "ORDERS";
constexpr char kProbeChannel[] = "foo";
constexpr char kProbePayload[] = "a message that shows the file format";

class FormatProbe {
 public:
  FormatProbe(driver::Driver& target, bool is_jetstream, std::vector<std::string> payloads)
      : target_(target), is_jetstream_(is_jetstream), payloads_(std::move(payloads)) {}

  bool StoreMessages() {
    scenario::MakeStream stream;
    stream.stream = kProbeStream;
    if (target_.Trouble() || !Start() ||
        (is_jetstream_ && !Do<verdict::Answered>(scenario::JetstreamStep(stream))))
      return false;
    const auto published = Do<verdict::Published>(scenario::Publish{channel(), payloads_});
    return published && published->acked == payloads_.size() && Do<verdict::Done>(scenario::Stop{});
  }

  Result<verdict::Disk> ReadFiles() {
    if (is_jetstream_)
      return LookAtJetstream(target_.files(), target_.directory(), {kProbeKey}, keys_, {});
    return LookAtDisk(target_.files(), target_.directory(), {kProbeKey}, keys_, {kProbePayload},
                      target_.barrier_channel());
  }

  bool DeliversMessages() {
    if (!Start()) return false;
    const auto read = Do<verdict::Read>(scenario::Read{channel()});
    return read && std::ranges::equal(read->deliveries, payloads_, {}, &verdict::Delivery::payload);
  }

 private:
  const char* channel() const { return is_jetstream_ ? kProbeStream : kProbeChannel; }

  template <typename Outcome>
  std::optional<Outcome> Do(const scenario::Action& action) {
    const auto seen = driver::Do(target_, action, keys_);
    const auto* outcome = seen.ok() ? std::get_if<Outcome>(&seen.value().outcome) : nullptr;
    return outcome == nullptr ? std::nullopt : std::optional(*outcome);
  }

  bool Start() {
    scenario::Start start;
    (is_jetstream_ ? start.settings.key_option : start.settings.key_variable) = kProbeKey;
    if (!is_jetstream_) start.settings.encrypt = true;
    const auto started = Do<verdict::Started>(start);
    return started && started->ok;
  }

  driver::Driver& target_;
  const bool is_jetstream_;
  const std::vector<std::string> payloads_;
  const std::map<std::string, std::string> keys_ = {
      {kProbeKey, "the key of the probe, 32 bytes.."}};
};

// Each key file has the size that its cipher gives it, and nothing but their key is amiss.
bool HasOnlyLockedKeyFiles(const verdict::Disk& disk) {
  const auto has_wrong_size = [](const auto& file) {
    return file.first.ends_with(".key") && !stores::jetstream::CipherOfKeyFile(file.second);
  };
  const auto is_locked = [](const verdict::DiskDamage& damage) { return damage.kind == "locked"; };
  return !disk.damage.empty() && std::ranges::all_of(disk.damage, is_locked) &&
         std::ranges::none_of(disk.sizes, has_wrong_size);
}

}  // namespace

Recognition RecogniseJetstreamFiles(driver::Driver& empty) {
  FormatProbe probe(empty, /*is_jetstream=*/true, {kProbePayload});
  if (!probe.StoreMessages()) return Recognition::kRecognised;
  const auto disk = probe.ReadFiles();
  if (!disk.ok() || !disk.value().messages.empty() || disk.value().sizes.empty() ||
      !probe.DeliversMessages())
    return Recognition::kRecognised;
  const bool has_blocks = std::ranges::any_of(
      disk.value().sizes, [](const auto& file) { return file.first.ends_with(".blk"); });
  if (!has_blocks) return Recognition::kOtherFiles;
  return HasOnlyLockedKeyFiles(disk.value()) ? Recognition::kOtherKey
                                             : Recognition::kUnreadableBlocks;
}

Recognition RecogniseStanFiles(driver::Driver& empty) {
  constexpr size_t kCompressibleBytes = 8000;
  const std::vector<std::string> payloads = {kProbePayload,
                                             kProbePayload + std::string(kCompressibleBytes, '.')};
  FormatProbe probe(empty, /*is_jetstream=*/false, payloads);
  if (!probe.StoreMessages()) return Recognition::kRecognised;
  const auto disk = probe.ReadFiles();
  if (!disk.ok() || disk.value().sizes.empty()) return Recognition::kRecognised;
  const auto is_parsed = [&](const std::string& payload) {
    return std::ranges::any_of(disk.value().messages,
                               [&](const auto& stored) { return stored.payload == payload; });
  };
  const auto is_readable = [](const verdict::ScanHit& hit) { return !hit.contents.empty(); };
  const bool is_other = !std::ranges::all_of(payloads, is_parsed) &&
                        std::ranges::none_of(disk.value().hits, is_readable) &&
                        probe.DeliversMessages();
  if (!is_other) return Recognition::kRecognised;
  const auto is_intact = [&](const std::string& payload) {
    return std::ranges::any_of(disk.value().messages, [&](const verdict::DiskMessage& stored) {
      return !stored.cipher.empty() && stored.data_size == payload.size() + stores::kOverheadBytes;
    });
  };
  return std::ranges::all_of(payloads, is_intact) ? Recognition::kOtherKey
                                                  : Recognition::kOtherRecords;
}

void ReportRecognition(Recognition recognition, verdict::RunSummary& summary) {
  if (recognition == Recognition::kRecognised) return;
  const auto first =
      std::ranges::find(summary.verdicts, false, &verdict::Verdict::is_for_other_server);
  if (recognition == Recognition::kOtherRecords || recognition == Recognition::kOtherKey) {
    if (first == summary.verdicts.end()) return;
    constexpr char kPlace[] = "a trial before the first scenario";
    first->findings.push_back(recognition == Recognition::kOtherKey
                                  ? verdict::OtherKeyAt(kPlace)
                                  : verdict::OtherFormatAt(kPlace));
    first->findings.back().oracle = verdict::Oracle::kExperiment;
    return;
  }
  summary.notices.emplace_back(
      "atrest does not recognise the files of this server, so it judged the server by its "
      "behaviour and by a search of the files. If the server is meant to have another format than "
      "nats-server, add \"format\": \"own\" to its target file.");
  if (recognition != Recognition::kUnreadableBlocks || first == summary.verdicts.end()) return;
  verdict::Finding& finding = first->findings.emplace_back(disktruth::ForVerdict(
      {disktruth::Check::kCipher, "J-key-files", verdict::Level::kMust, "", 0,
       "blocks that open with the configured key",
       "blocks that only the server can read, in a trial before the first scenario", ""}));
  finding.suite = verdict::Suite::kConformance;
}

}  // namespace atrest::runner
