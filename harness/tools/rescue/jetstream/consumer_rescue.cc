#include "harness/tools/rescue/jetstream/consumer_rescue.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <string>
#include <utility>

#include "harness/base/parse_json.h"
#include "harness/base/shell_word.h"
#include "harness/nats/settings.h"
#include "harness/stores/jetstream/consumer_log.h"
#include "harness/stores/jetstream/stream_rules.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/rescue/jetstream/configuration.h"
#include "harness/tools/rescue/jetstream/losses.h"

namespace atrest::rescue {
namespace {

using stores::jetstream::ConsumerFiles;
using stores::jetstream::ConsumerState;

struct ConsumerCopies {
  const ConsumerFiles* any = nullptr;
  const ConsumerFiles* best = nullptr;  // The merge has made those with a configuration alike.
  // These repeat the findings of the analysis.
  bool has_problem = false;
  bool has_lost_position = false;
  bool is_ahead = false;
  bool is_changed = false;
  bool is_in_memory = false;
};

std::map<std::string, ConsumerCopies> ConsumersIn(const std::vector<const StreamCopy*>& copies,
                                                  bool keeps_cluster) {
  std::map<std::string, ConsumerCopies> consumers;
  for (const StreamCopy* copy : copies) {
    for (const ConsumerFiles& files : copy->files.consumers) {
      ConsumerCopies& found = consumers[files.name];
      found.any = &files;
      if (found.best == nullptr && !files.meta.json.empty()) found.best = &files;
    }
    for (const analysis::Finding& finding : copy->findings) {
      const auto found = consumers.find(finding.consumer);
      if (found == consumers.end() || analysis::IsSafe(finding.effect)) continue;
      // The metadata of a node that stays in its cluster would bring the setting back.
      found->second.is_in_memory |=
          finding.id == analysis::ids::kConsumerInMemory && !(copy->is_of_node && keeps_cluster);
      found->second.has_problem = true;
      found->second.has_lost_position |= finding.id == analysis::ids::kLostPosition;
      found->second.is_ahead |= finding.id == analysis::ids::kConsumerAhead ||
                                finding.id == analysis::ids::kMessagesBehindConsumer;
      found->second.is_changed |= finding.id == analysis::ids::kChangedConsumer;
    }
    // The analysis does not look at the position of a consumer that a server cannot load.
    for (const stores::Unread& damage : copy->files.damage) {
      const std::filesystem::path file = damage.file;
      if (file.filename() != "o.dat" || damage.bytes == 0) continue;
      const auto found = consumers.find(file.parent_path().filename().string());
      if (found != consumers.end()) found->second.has_lost_position = true;
    }
  }
  return consumers;
}

bool IsEncryptedForOthers(const stores::jetstream::Metafile& meta) {
  return meta.is_of_other_key || (meta.key && meta.key->cipher && !meta.key->opened);
}

std::string WhyConsumerIsLost(const ConsumerFiles& files) {
  if (files.meta.is_of_other_key)
    return "its configuration is encrypted with a key that no longer exists";
  std::string why = IsEncryptedForOthers(files.meta) ? "none of the given keys decrypts it"
                                                     : "its configuration is missing or damaged";
  if (!files.state) return why;
  return why + ". It had acknowledged all messages up to " +
         std::to_string(files.state->acknowledged.stream);
}

bool HasMessages(const std::vector<const StreamCopy*>& copies) {
  return std::ranges::any_of(copies,
                             [](const StreamCopy* it) { return !it->contents.held.empty(); });
}

// Without a state file, the new store would look damaged. But only then does a server apply a
// deliver policy.
Bytes InitialState(const std::string& configuration) {
  const bool delivers_all =
      nats::ConsumerSettings(configuration).deliver_policy() == nats::DeliverPolicy::kAll;
  return delivers_all ? stores::jetstream::EncodeConsumerState({}) : Bytes();
}

// Returns whether CONFIGURATION had the setting.
bool TakeOutOfMemory(std::string& configuration) {
  nlohmann::ordered_json json = ParseOrderedJson(configuration);
  if (!json.is_object() || json.erase("mem_storage") == 0) return false;
  configuration = AsServersWrite(json);
  return true;
}

std::string RewindAdvice(const std::string& stream, const std::string& consumer) {
  return "consumer " + consumer +
         " was ahead of the stream, and skips all that was published after the stream fell back. "
         "To deliver such messages, run the command again with --rewind " +
         report::ShellWord(stream + "/" + consumer + "=1") + ", or with the first new sequence";
}

}  // namespace

Result<uint64_t> RescueConsumers(const std::vector<const StreamCopy*>& copies,
                                 const Adapt& adapt, bool keeps_cluster, StreamOutput& output,
                                 Rescued& outcome) {
  const uint64_t last = LastOf(copies).sequence;
  uint64_t passed = 0;
  for (const auto& [name, found] : ConsumersIn(copies, keeps_cluster)) {
    if (found.best == nullptr) {
      // An interrupted creation or deletion leaves a folder that the analysis calls harmless.
      if (found.has_problem || IsEncryptedForOthers(found.any->meta))
        outcome.lost.push_back("consumer " + name + ": " + WhyConsumerIsLost(*found.any));
      continue;
    }
    const std::optional<ConsumerState>& state = found.best->state;
    const uint64_t reached = state ? state->position() : 0;
    const bool has_position = state && !stores::jetstream::IsImpossiblePosition(reached, last);
    stores::FoundConsumer& consumer = outcome.consumers.emplace_back();
    consumer.stream = outcome.name;
    consumer.name = name;
    if (has_position) {
      consumer.acknowledged = state->acknowledged.stream;
      consumer.delivered = state->delivered.stream;
      consumer.pending = state->pending.size();
      // A consumer that has received nothing may have been told to start at a future sequence.
      if (state->delivered.consumer > 0 || found.is_ahead) passed = std::max(passed, reached);
      if (found.is_ahead && reached > last && HasMessages(copies))
        outcome.to_check.push_back(RewindAdvice(outcome.name, name));
    } else if (state || found.has_lost_position) {
      consumer.remark = kStartsOver;
      outcome.lost.push_back("the position of consumer " + name +
                             ": its state file o.dat is damaged or missing");
    } else {
      consumer.remark = "nothing was delivered yet";
    }
    if (found.is_changed && !found.best->is_checksum_right) {
      outcome.to_check.push_back("the settings of consumer " + name +
                                 ": they do not match their checksum");
    }
    std::string json = found.best->meta.json;
    if (found.is_in_memory && TakeOutOfMemory(json))
      outcome.mended.push_back("removed mem_storage from consumer " + name +
                               ", so that a server reads its position");
    ATREST_TRY(output.WriteConsumer(name, adapt(json),
                                    has_position                       ? found.best->state_bytes
                                    : state || found.has_lost_position ? InitialState(json)
                                                                       : Bytes()));
  }
  return passed;
}

}  // namespace atrest::rescue
