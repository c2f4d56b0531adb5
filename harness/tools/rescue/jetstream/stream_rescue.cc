#include "harness/tools/rescue/jetstream/stream_rescue.h"

#include <algorithm>
#include <utility>

#include "harness/base/text.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/rescue/jetstream/backup_copies.h"
#include "harness/tools/rescue/jetstream/consumer_rescue.h"
#include "harness/tools/rescue/jetstream/losses.h"
#include "reference/base/assign.h"

namespace atrest::rescue {

StreamRescue::StreamRescue(const OutputSettings& settings, std::vector<const StreamCopy*> copies,
                           Options options)
    : settings_(settings), copies_(std::move(copies)), first_(*copies_.front()), options_(options) {
  place_.account = first_.folder.account.empty() ? "$G" : first_.folder.account;
  place_.stream = first_.folder.stream;
  place_.folder = "jetstream/" + place_.account + "/streams/" + place_.stream + "/";
  outcome_.name = place_.account + "/" + place_.stream;
}

uint64_t StreamRescue::SizeOnDisk() const {
  uint64_t bytes = 0;
  for (const StreamCopy* copy : copies_) bytes += copy->SizeOnDisk();
  return bytes;
}

// Whether the stream is encrypted, and neither its messages nor its configuration can be read. Its
// consumers alone are worth saving only if no other key could decrypt more.
bool StreamRescue::IsUnreadable() const {
  const auto is_readable = [](const StreamCopy* copy) {
    const bool has_key = std::ranges::any_of(
        copy->files.block_keys, [](const auto& key) { return key.second.opened.has_value(); });
    const bool needs_other_key =
        (copy->files.meta.key && copy->files.meta.key->cipher && !copy->files.meta.key->opened) ||
        std::ranges::any_of(copy->files.block_keys,
                            [](const auto& key) { return key.second.cipher.has_value(); });
    const bool has_consumer = std::ranges::any_of(
        copy->files.consumers, [](const auto& consumer) { return !consumer.meta.json.empty(); });
    return has_key || !copy->files.meta.json.empty() || !copy->contents.held.empty() ||
           (has_consumer && !needs_other_key);
  };
  return std::ranges::any_of(copies_, &StreamCopy::is_sealed) &&
         std::ranges::none_of(copies_, is_readable);
}

void StreamRescue::ExplainUnreadable() {
  for (const StreamCopy* copy : copies_) {
    for (const stores::Unread& unread : copy->contents.damage)
      outcome_.lost.push_back(unread.file + ": " + unread.why);
  }
  if (outcome_.lost.empty())
    outcome_.lost.emplace_back("none of the given keys decrypts this stream");
}

// The length of the plaintext of a meta.inf that cannot be read; 0 if it is unknown.
uint64_t StreamRescue::LostLength() const {
  constexpr uint64_t kTagBytes = 16;
  for (const StreamCopy* copy : copies_) {
    if (!copy->files.meta.json.empty()) continue;
    // If a change of the cipher was interrupted, the last blocks still have the old one.
    std::optional<stores::Cipher> cipher;
    if (!copy->files.block_keys.empty()) cipher = copy->files.block_keys.rbegin()->second.cipher;
    if (copy->files.meta.key && copy->files.meta.key->cipher) cipher = copy->files.meta.key->cipher;
    const uint64_t overhead =
        copy->is_sealed()
            ? stores::jetstream::NonceSize(cipher.value_or(settings_.cipher)) + kTagBytes
            : 0;
    const stores::TreeEntry* file = copy->folder.Find("meta.inf");
    if (file != nullptr && file->size > overhead) return file->size - overhead;
  }
  return 0;
}

// Returns "" if no copy has a configuration that a server would accept.
std::string StreamRescue::StoredConfiguration() {
  for (const StreamCopy* copy : copies_) {
    const stores::jetstream::Metafile& meta = copy->files.meta;
    if (meta.json.empty() || !stores::jetstream::WhyServerRefuses(meta.json).empty()) continue;
    const bool is_refused = std::ranges::any_of(copy->findings, [](const analysis::Finding& it) {
      return it.id == analysis::ids::kInvalidConfiguration ||
             it.id == analysis::ids::kOverlappingSubjects;
    });
    if (is_refused && options_.given != nullptr) continue;
    if (copy != &first_)
      outcome_.mended.push_back("took the stream configuration from " + copy->store_name);
    const auto& damage = copy->files.damage;
    const bool fails_checksum = std::ranges::find(damage, copy->folder.PathOf("meta.inf"),
                                                  &stores::Unread::file) != damage.end();
    // What decrypts is intact, whatever meta.sum says.
    if (fails_checksum && meta.key && !meta.is_plaintext) {
      outcome_.mended.emplace_back("rewrote the checksum of the stream configuration");
    } else if (fails_checksum) {
      outcome_.to_check.emplace_back(
          "the stream configuration did not match its checksum. An interrupted update leaves it "
          "so, but check its settings");
    }
    return meta.json;
  }
  return "";
}

// A consumer that is ahead of its stream would skip the next messages, so the stream goes on from
// DELIVERED. A mirror and a replica instead fetch the missing messages under the same sequences.
stores::jetstream::Place StreamRescue::LastPlace(uint64_t delivered, const std::string& json) {
  auto last = LastOf(copies_);
  const bool catches_up = stores::jetstream::RulesOf(json).is_mirror ||
                          (!options_.is_single_server && ForSingleServer(json) != json);
  if (delivered <= last.sequence || catches_up) return last;
  // A work queue has no use for what its consumers have acknowledged, so that is no loss.
  const bool is_loss = std::ranges::any_of(copies_, [](const StreamCopy* copy) {
    const auto has = [&](const char* id) {
      return std::ranges::count(copy->findings, id, &analysis::Finding::id) > 0;
    };
    return has(analysis::ids::kMessagesBehindConsumer) ||
           has(analysis::ids::kConsumerAheadOfNode) ||
           (!copy->contents.unreadable.empty() &&
            copy->contents.unreadable.back().last == UINT64_MAX);
  });
  if (is_loss) {
    outcome_.lost.push_back(LostRangesText({{last.sequence + 1, delivered}}) +
                            ", which a consumer had reached and no file has");
  }
  outcome_.mended.push_back("raised the last sequence from " + std::to_string(last.sequence) +
                            " to " + std::to_string(delivered) +
                            ", so that no consumer skips new messages");
  last.sequence = delivered;
  return last;
}

Status StreamRescue::CopyMessages() {
  if (!first_.is_sealed() && settings_.sealer != nullptr)
    outcome_.mended.emplace_back("encrypted the stream like the rest of the store");
  return output_->CopyMessages(first_);
}

Status StreamRescue::RewriteMessages(const stores::jetstream::Place& last, const std::string& json,
                                     const StreamOutput::Visitor& visit) {
  ATREST_TRY(output_->RewriteMessages(copies_, last, json, visit));
  const bool was_compressed = std::ranges::any_of(
      copies_, [](const StreamCopy* copy) { return copy->contents.has_compressed_blocks; });
  if (!is_dry_run()) {
    outcome_.mended.push_back(std::string("rewrote the message blocks") +
                              (was_compressed ? ", without compression," : "") +
                              " and gave them a new index");
  }
  const bool is_intact = copies_.size() == 1 && first_.contents.is_settled;
  if (!is_dry_run() || !is_intact) ReportLosses(copies_, written().messages, outcome_);
  return {};
}

Status StreamRescue::Write(const stores::Workers& workers) {
  if (IsUnreadable()) {
    ExplainUnreadable();
    return {};
  }
  for (const StreamCopy* copy : copies_) {
    outcome_.mended.insert(outcome_.mended.end(), copy->repaired.begin(), copy->repaired.end());
    outcome_.had_finding |=
        !copy->repaired.empty() || analysis::AnswerOf(copy->findings) != analysis::Answer::kSafe;
  }
  output_.emplace(settings_, place_, workers);
  const std::string stored = StoredConfiguration();
  uses_given_ = stored.empty() && options_.given != nullptr;
  std::string json = stored;
  if (uses_given_) json = RestoreConfiguration(*options_.given, 0, 0).json;
  json = ForOutput(json);
  const auto adapt = [this](const std::string& consumer) { return ForOutput(consumer); };
  ATREST_ASSIGN(
      const uint64_t delivered,
      RescueConsumers(copies_, adapt, !options_.is_single_server, *output_, outcome_));
  ReportBackups(copies_, outcome_);
  const auto last = LastPlace(delivered, json);
  const bool is_copied =
      !is_dry_run() && copies_.size() == 1 &&
      CanCopyFiles(first_.contents, settings_.sealer != nullptr, settings_.releases) &&
      !stored.empty() && last.sequence == first_.contents.last.sequence;
  std::optional<MessageCensus> census;
  StreamOutput::Visitor visit;
  if (stored.empty()) {
    census.emplace(place_.stream);
    visit = [&](const stores::FoundMessage& message) { census->Add(message); };
  }
  ATREST_TRY(is_copied ? CopyMessages() : RewriteMessages(last, json, visit));
  outcome_.is_written = true;
  outcome_.messages = written().messages.size();
  if (!census) return output_->WriteConfiguration(json);
  unconfigured_ = census->Known();
  unconfigured_->length = LostLength();
  if (!uses_given_) return {};
  return Configure(
      RestoreConfiguration(*options_.given, unconfigured_->length, unconfigured_->first_ns));
}

Status StreamRescue::Configure(const NewConfiguration& made) {
  unconfigured_.reset();
  (made.is_guess ? outcome_.to_check : outcome_.mended).push_back(made.remark);
  return output_->WriteConfiguration(ForOutput(made.json));
}

}  // namespace atrest::rescue
