#include "harness/conformance/oracles/run/opaque/plaintext_copy.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/execute/condensed_file.h"
#include "harness/conformance/oracles/disk/canary_check.h"
#include "harness/scenario/kinds.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"
#include "reference/env/mem_file_system.h"

namespace atrest::runner {
namespace {

constexpr char kSpoiledStore[] = "/store";
constexpr uint64_t kSpoiledFileBytesMax = uint64_t{1} << 30;
constexpr int kSpoiledCopiesMax = 32;

// A message that was published without encryption, and the start that later enabled it.
struct EnabledEncryption {
  std::string channel;
  std::string payload;
  scenario::Settings settings;
};

std::optional<EnabledEncryption> EnabledEncryptionOf(const scenario::Scenario& scenario) {
  const std::string& subject = scenario.requirements.front();
  if (scenario.cluster || (subject != "D-11" && subject != "D-12")) return std::nullopt;
  EnabledEncryption enabled;
  bool is_running = false;
  for (const scenario::Step& step : scenario.steps) {
    if (const auto* start = scenario::As<scenario::Start>(step.action)) {
      enabled.settings = start->settings;
      is_running = true;
    }
    if (scenario::Is<scenario::Stop, scenario::Kill>(step.action)) is_running = false;
    const auto* publish = scenario::As<scenario::Publish>(step.action);
    if (publish != nullptr && !publish->payloads.empty() && enabled.channel.empty() &&
        !enabled.settings.encrypt.value_or(false)) {
      enabled.channel = publish->channel;
      enabled.payload = publish->payloads.front();
    }
  }
  if (is_running || enabled.channel.empty() || !enabled.settings.encrypt.value_or(false))
    return std::nullopt;
  return enabled;
}

// Changes one byte of each occurrence of `payload`, and returns where the first one was. The result
// is empty if there is none, or if one cannot be changed, as in compressed data.
Result<std::optional<disktruth::Finding>> SpoilPlaintext(const std::string& payload,
                                                         env::FileSystem& files) {
  disktruth::CanaryCheck search(disktruth::CanaryCheck::Format::kAny);
  search.AddPayload(payload);
  std::optional<disktruth::Finding> first;
  ATREST_ASSIGN(const auto paths, env::ListFiles(files, kSpoiledStore));
  for (const std::string& name : paths) {
    const std::string path = kSpoiledStore + ("/" + name);
    ATREST_ASSIGN(Bytes bytes, env::ReadWhole(files, path, kSpoiledFileBytesMax));
    for (int spoiled = 0;; ++spoiled) {
      disktruth::Findings found;
      disktruth::CompressedParts streams;
      search.Search({name}, bytes, 0, streams, found);
      if (found.empty()) break;
      if (spoiled == kSpoiledCopiesMax || found.front().offset >= bytes.size())
        return std::optional<disktruth::Finding>();
      if (!first) {
        first = found.front();
        first->offset = judge::FileOffsetOf(AsText(bytes), first->offset);
      }
      // A digit is valid in every encoding that the search knows.
      uint8_t& byte = bytes[found.front().offset];
      byte = byte == '1' ? '2' : '1';
    }
    ATREST_TRY(env::WriteWhole(files, path, bytes));
  }
  return first;
}

Result<bool> StillDelivers(EnabledEncryption enabled, const scenario::Scenario& scenario,
                           driver::Driver& target) {
  ATREST_ASSIGN(verdict::Observation seen, target.Start(enabled.settings, scenario.keys));
  if (std::holds_alternative<verdict::Unimplemented>(seen.outcome)) {
    enabled.settings.cipher.reset();
    ATREST_ASSIGN(seen, target.Start(enabled.settings, scenario.keys));
  }
  ATREST_TRY(CheckAnswered(scenario::Start{enabled.settings}, seen.outcome));
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  if (started == nullptr || !started->ok) return false;
  ATREST_ASSIGN(seen, target.Read({enabled.channel}));
  ATREST_TRY(CheckAnswered(scenario::Read{enabled.channel}, seen.outcome));
  const auto* read = std::get_if<verdict::Read>(&seen.outcome);
  return read != nullptr &&
         std::ranges::contains(read->deliveries, enabled.payload, &verdict::Delivery::payload);
}

}  // namespace

Result<ExperimentResult> FindPlaintextCopy(const ExperimentSetup& setup) {
  driver::Driver& finished = setup.finished;
  const auto enabled = EnabledEncryptionOf(setup.scenario);
  if (!enabled || finished.Info().observables().knows_layout ||
      !finished.files().Exists(finished.directory()))
    return ExperimentResult();
  env::MemFileSystem copy;
  ATREST_TRY(judge::CopyStore(finished.files(), finished.directory(), copy, kSpoiledStore));
  ATREST_ASSIGN(auto plaintext, SpoilPlaintext(enabled->payload, copy));
  if (!plaintext) return ExperimentResult();
  ATREST_ASSIGN(const auto target, setup.make_driver({}));
  ATREST_TRY(judge::CopyStore(copy, kSpoiledStore, target->files(), target->directory()));
  const Result<bool> is_left_over = StillDelivers(*enabled, setup.scenario, *target);
  ExperimentResult result;
  if (!is_left_over.ok()) NoteNoEvidence(kPlaintextCopy, is_left_over.status(), result);
  if (!is_left_over.ok() || !is_left_over.value()) return result;
  plaintext->requirement = kPlaintextCopy;
  plaintext->expected = "no plaintext copy of a message that the store has converted";
  return ExperimentResult{.findings = {ForVerdict(*plaintext)}};
}

}  // namespace atrest::runner
