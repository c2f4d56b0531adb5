#include "harness/conformance/runner/jetstream/recognition.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>

#include "harness/conformance/judge/disk/disk_finding.h"
#include "harness/conformance/runner/jetstream/disk.h"

namespace atrest::runner {
namespace {

constexpr char kProbeKey[] = "K";
constexpr char kProbeStream[] = "ORDERS";
constexpr char kProbePayload[] = "a message that shows the file format";

class FormatProbe {
 public:
  explicit FormatProbe(driver::Driver& target) : target_(target) {}

  bool StoreMessage() {
    scenario::MakeStream stream;
    stream.stream = kProbeStream;
    if (!Start() || !Do<verdict::Answered>(scenario::JetstreamStep(stream))) return false;
    const auto published = Do<verdict::Published>(scenario::Publish{kProbeStream, {kProbePayload}});
    return published && published->acked == 1 && Do<verdict::Done>(scenario::Stop{});
  }

  Result<verdict::Disk> ReadFiles() {
    return LookAtJetstream(target_.files(), target_.directory(), {kProbeKey}, keys_, {});
  }

  bool DeliversMessage() {
    if (!Start()) return false;
    const auto read = Do<verdict::Read>(scenario::Read{kProbeStream});
    return read && read->deliveries.size() == 1 && read->deliveries[0].payload == kProbePayload;
  }

 private:
  template <typename Outcome>
  std::optional<Outcome> Do(const scenario::Action& action) {
    const auto seen = driver::Do(target_, action, keys_);
    const auto* outcome = seen.ok() ? std::get_if<Outcome>(&seen.value().outcome) : nullptr;
    return outcome == nullptr ? std::nullopt : std::optional(*outcome);
  }

  bool Start() {
    scenario::Start start;
    start.settings.key_option = kProbeKey;
    const auto started = Do<verdict::Started>(start);
    return started && started->ok;
  }

  driver::Driver& target_;
  const std::map<std::string, std::string> keys_ = {
      {kProbeKey, "the key of the probe, 32 bytes.."}};
};

}  // namespace

Recognition RecogniseJetstreamFiles(driver::Driver& empty) {
  FormatProbe probe(empty);
  if (empty.Trouble() || !probe.StoreMessage()) return Recognition::kRecognised;
  const auto disk = probe.ReadFiles();
  if (!disk.ok() || !disk.value().messages.empty() || disk.value().sizes.empty() ||
      !probe.DeliversMessage())
    return Recognition::kRecognised;
  const bool has_blocks = std::ranges::any_of(
      disk.value().sizes, [](const auto& file) { return file.first.ends_with(".blk"); });
  return has_blocks ? Recognition::kUnreadableBlocks : Recognition::kOtherFiles;
}

void ReportRecognition(Recognition recognition, verdict::RunSummary& summary) {
  if (recognition == Recognition::kRecognised) return;
  summary.notices.emplace_back(
      "atrest does not recognise the files of this server, so it judged the server by its "
      "behaviour and by a search of the files. If the server is meant to have another format than "
      "nats-server, add \"format\": \"own\" to its target file.");
  const auto first =
      std::ranges::find(summary.verdicts, false, &verdict::Verdict::is_for_other_server);
  if (recognition != Recognition::kUnreadableBlocks || first == summary.verdicts.end()) return;
  verdict::Finding& finding = first->findings.emplace_back(disktruth::ForVerdict(
      {disktruth::Check::kCipher, "J-key-files", verdict::Level::kMust, "", 0,
       "blocks that open with the configured key",
       "blocks that only the server can read, in a trial before the first scenario", ""}));
  finding.suite = verdict::Suite::kConformance;
}

}  // namespace atrest::runner
